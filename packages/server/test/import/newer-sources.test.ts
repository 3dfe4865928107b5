// Handmade snapshots and streams of Redis 8.12, at a shard that imports and at a replica.

import { encodeCommands } from '@slotmesh/resp';
import { expect, it } from 'vitest';
import { concat } from '../../../rdb/test/support/bytes.ts';
import { payloadOf } from '../../../rdb/test/support/handmade.ts';
import { BODIES, EXPIRY_MS, fileOf, ITEMS, moduleData } from '../../../rdb/test/support/newer.ts';
import { ALWAYS, DurableCluster } from '../support/durable-cluster.ts';
import { MockPrimary } from '../support/mock-primary.ts';
import { plain } from '../support/moving.ts';

const FILE = fileOf('REDIS0017', moduleData('ft_index0'), ITEMS, moduleData('Vk-Search'));
const wordsOf = (...lines: string[]) => lines.map((line) => line.split(' '));

function importing() {
  const directives = { ...ALWAYS, 'enable-debug-command': 'yes' };
  const shard = new DurableCluster({ primaries: 1, isOn: false, directives });
  const step = (line: string, ...bytes: Uint8Array[]) =>
    String(plain(shard.call(0, 'CLUSTER', 'IMPORT', ...line.split(' '), ...bytes)));
  const slots = '0-16383';
  const parts = [{ slots, position: null }];
  const record = { version: 1, id: 'i', source: 'old', state: 'copying', slots, parts };
  expect(step(`BEGIN ${JSON.stringify(record)}`)).toBe('OK');
  return { shard, step };
}

it.each([1, 1000])('imports chunks of %i bytes, for its replicas and its file too', (size) => {
  const { shard, step } = importing();
  for (let at = 0; at < FILE.length; at += size) {
    expect(step(`SNAPSHOT i 0 ${at}`, FILE.subarray(at, at + size))).toBe('OK');
  }
  expect(step('LOADED i 0 h 0')).toBe('OK');
  const stream = encodeCommands([
    ...wordsOf('_FT._CREATEIFNX i SCHEMA name TEXT', 'FT.INTERNAL_UPDATE i a b'),
    ...wordsOf('MULTI', 'DEL last', 'FT._DROPINDEXIFX i _FORCEKEEPDOCS', 'EXEC'),
    ...wordsOf('BLESS SET plain NO-EVICT'),
    ...BODIES.map((body, i) => ['RESTORE', `r${i}`, '0', concat(body, [17], new Uint8Array(9))]),
  ]);
  expect(step('STREAM i 0 h 0 KEYS', stream)).toContain(`${stream.length},`);
  expect(step('FINISH i 100')).toBe('OK');
  shard.advance(1000);
  for (const key of ['packed', 'array', 'r0', 'r1', 'r2', 'r3']) {
    expect(shard.ask(0, `HMGET ${key} age name`)).toEqual(['42', 'Ada']);
  }
  const digest = shard.ask(0, 'DEBUG DIGEST');
  expect(shard.ask(1, 'DEBUG DIGEST')).toBe(digest);
  for (const node of [2, 1, 0]) shard.stop(node, 'NOSAVE');
  shard.start(0, 1, 2);
  shard.until(() => shard.ask(0, 'GET text') === 'v');
  expect(shard.ask(0, 'DEBUG DIGEST')).toBe(digest);
  expect(shard.ask(0, 'PEXPIRETIME array')).toBe(EXPIRY_MS);
});

it('skips nothing that has data', () => {
  const { step } = importing();
  expect(step('SNAPSHOT i 0 0', fileOf('REDIS0017', moduleData('graphdata')))).toContain(
    'graphdata',
  );
  for (const [command, error] of [
    [['FT.DROPINDEX', 'i', 'DD'], 'IMPORTPOSITION'],
    [['FT.DROP', 'i'], 'IMPORTPOSITION'],
    [['FT.SUGADD', 'k', 'a', '1'], 'search indexes'],
    [['SPEXPIREAT', 'k', '1'], 'set members that expire'],
    [['RESTORE', 'k', '0', payloadOf(Uint8Array.of(33), 17)], /Roaring bitmap.*key "k"/],
  ] as const) {
    step('SNAPSHOT i 0 0', FILE);
    expect(step('LOADED i 0 h 0')).toBe('OK');
    expect(step('STREAM i 0 h 0 KEYS', encodeCommands([command]))).toMatch(error);
  }
});

it('follows a primary of Redis 8.12', () => {
  const primary = new MockPrimary();
  const { replica } = primary;
  primary.snapshot = fileOf('REDIS0017', ITEMS);
  primary.send('FROBNICATE');
  replica.time.advance(6000);
  primary.send('MULTI', 'BLESS SET packed NO-EVICT', 'HINCRBY packed age 1', 'EXEC');
  expect(primary.info('master_link_stall_reason')).toBeUndefined();
  expect(replica.run('HGET packed age')).toBe('$2\r\n43\r\n');
});
