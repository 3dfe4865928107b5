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

test.each(['nowMs', 'random'])('starts without %s, which a voter does not need', (name) => {
  const effects: unknown[] = [];
  failoverWith({ [name]: undefined }).step(100, { kind: 'tick' }, effects);
  expect(effects).toEqual([]);
});
