// Changes of consumer groups are no changes of the key for clients. They must reach the target of a migration all the same.

import { expect, it } from 'vitest';
import { keyOf, Moving, SOURCE, TARGET } from '../support/moving.ts';

const REPLICA_OF_TARGET = 4;
const CHANGES = [
  'XACK KEY g 1',
  'XREADGROUP GROUP g c STREAMS KEY >',
  'XREADGROUP GROUP g c NOACK STREAMS KEY >',
  'XREADGROUP GROUP g c STREAMS KEY 0',
  'XCLAIM KEY g other 0 1',
  'XAUTOCLAIM KEY g other 0 0',
  'XNACK KEY g FATAL IDS 1 1',
  'XACKDEL KEY g ACKED IDS 1 1',
  'XGROUP CREATE KEY new $',
  'XGROUP SETID KEY g 0',
  'XGROUP DESTROY KEY slow',
  'XGROUP CREATECONSUMER KEY g other',
  'XGROUP DELCONSUMER KEY g c',
  'XSETID KEY 9',
];

it('a small stream that has been copied is sent again when its groups change', () => {
  const moving = new Moving(1, 2);
  const keys = CHANGES.map((_, i) => `${keyOf(0, 0)}stream${i}`);
  const run = (node: number, line: string, key: string) => {
    const [name, ...words] = line.replace('KEY', key).split(' ');
    return moving.call(node, name, ...words);
  };
  const stateOf = (node: number): string[] =>
    keys.map((key) =>
      JSON.stringify(run(node, 'XINFO STREAM KEY FULL', key), (_, value) =>
        typeof value === 'bigint' ? String(value) : value,
      ).replaceAll(/("active-time"),-?\d+/g, '$1'),
    );
  for (const key of keys) {
    for (const line of [
      'XADD KEY 1 a b',
      'XADD KEY 2 a b',
      'XGROUP CREATE KEY g 0',
      'XGROUP CREATE KEY slow 0',
      'XREADGROUP GROUP g c COUNT 1 STREAMS KEY >',
    ])
      run(SOURCE, line, key);
  }
  // This key takes seconds to copy.
  moving.call(SOURCE, 'RPUSH', keyOf(1, 0), ...Array(20).fill('x'.repeat(50_000)));
  moving.call(SOURCE, 'CONFIG', 'SET', 'slotmesh-slot-migration-rate', '200000');
  expect(moving.migrate(1)).toBe('OK');
  moving.cluster.advance(1000);
  const before = stateOf(SOURCE);
  for (const [i, line] of CHANGES.entries()) run(SOURCE, line, keys[i]);
  const after = stateOf(SOURCE);
  expect(after.filter((state, i) => state === before[i])).toEqual([]);
  expect(moving.latest(SOURCE).state).toMatch(/ing$/);
  expect(moving.until('success', 'failed')).toMatchObject({ state: 'success', message: '' });
  moving.cluster.agree();
  expect(stateOf(TARGET)).toEqual(after);
  moving.call(REPLICA_OF_TARGET, 'CLUSTER', 'FAILOVER');
  moving.cluster.advance(2000);
  expect(stateOf(REPLICA_OF_TARGET)).toEqual(after);
});
