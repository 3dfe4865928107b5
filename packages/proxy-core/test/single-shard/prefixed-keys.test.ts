// A new proxy scans database 0 for keys of emulated databases. Reads in other databases do not wait for a long scan, and miss no key.

import { expect, it } from 'vitest';
import { utf8Text } from '../../src/runtime/bytes.ts';
import { last, oneShard, replies } from '../support/single-shard.ts';
import type { VirtualProxy } from '../support/virtual-proxy.ts';

const HAS_PREFIX = expect.stringMatching(/^-ERR database 0 has keys with the prefix __db1__:/);
const FILL = "for i = 1, ARGV[1] do redis.call('SET', i, 1) end";
/** The scan takes 8 steps, and finds a key in the last slot at its end. */
const KEY_COUNT = 40_000;
const LATE = '{rosined}';

function filled(count: number, ...keys: string[]): VirtualProxy {
  const scene = oneShard('ON');
  scene.cluster.call(0, 'EVAL', FILL, '0', `${count}`);
  for (const key of keys) scene.cluster.call(0, 'SET', key, 'old');
  scene.cluster.advance(500);
  return scene;
}

function callsOf({ cluster }: VirtualProxy, name: string): number {
  const info = utf8Text(cluster.call(0, 'INFO', 'commandstats') as Uint8Array);
  return Number(new RegExp(`cmdstat_${name}:calls=(\\d+)`).exec(info)?.[1] ?? 0);
}

it('reads during the scan, writes after it, and asks nothing from then on', () => {
  const scene = filled(KEY_COUNT);
  const [writer, reader] = [scene.connect(), scene.connect()];
  for (const client of [writer, reader]) last(client, 'SELECT 1');
  writer.send('SET', 'a', '1');
  expect(last(reader, 'MGET a b')).toEqual([null, null]);
  expect(writer.next()).toBe('OK');
  expect(last(reader, 'GET a')).toBe('1');
  expect(callsOf(scene, 'scan')).toBeGreaterThanOrEqual(8);
  expect(callsOf(scene, 'exists')).toBe(2);
});

it.each([
  `GET ${LATE}`,
  `MGET a ${LATE}`,
  'SET a 1',
  'KEYS *',
  'SORT_RO a BY *',
  'EVAL_RO return(1) 1 a',
])('refuses %s behind a read that has passed', (line) => {
  const client = filled(KEY_COUNT, `__db1__:${LATE}`).connect();
  expect(replies(client, 'SELECT 1', 'GET a', line, 'GET a')).toEqual([
    'OK',
    null,
    HAS_PREFIX,
    HAS_PREFIX,
  ]);
});

it('waits for the scan if its user may not send EXISTS', () => {
  const scene = filled(KEY_COUNT, `__db1__:${LATE}`);
  scene.cluster.call(0, 'ACL', 'SETUSER', 'default', '-exists');
  expect(last(scene.connect(), 'SELECT 1', 'GET a')).toEqual(HAS_PREFIX);
});

it('refuses the first read of any key if the scan is short', () => {
  expect(last(filled(100, '__db1__:b').connect(), 'SELECT 1', 'GET a')).toEqual(HAS_PREFIX);
});
