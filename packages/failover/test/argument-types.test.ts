// Calls that only plain JavaScript can make.

import { seededRandom } from '@slotmesh/machine';
import { Topology } from '@slotmesh/topology';
import { expect, test } from 'vitest';
import { Failover } from '../src/index.ts';

function failoverWith(change: object): Failover {
  const address = { host: '127.0.0.1', port: 7000, altPort: 0, busPort: 17000 };
  const topology = new Topology({ id: 'a'.repeat(40), address, createdMs: 1 });
  return new Failover({ topology, nowMs: 1, random: seededRandom(1), ...change });
}

test.each<[string, () => unknown]>([
  ['nowMs must be a number, not undefined', () => failoverWith({ nowMs: undefined })],
  ['random must be an object with uint32()', () => failoverWith({ random: Math.random })],
  [
    'mode must be one of graceful, force, takeover',
    () => failoverWith({}).failover(1, 'FORCE' as never, { push: () => 0 }),
  ],
])('%s', (message, call) => {
  expect(call).toThrow(message);
});
