// `slotmesh import` from append-only files and folders.

import { appendFileSync, readFileSync, utimesSync, writeFileSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { functionPayload } from '@slotmesh/rdb';
import { encodeCommands } from '@slotmesh/resp';
import { afterAll, beforeAll, beforeEach, expect, it } from 'vitest';
import { until } from '../../../../scripts/testing/eventually.ts';
import { testFolder } from '../../../../scripts/testing/lifetimes.ts';
import { describeWithRedis } from '../../../../scripts/testing/real-redis.ts';
import { Fleet } from '../../../../scripts/testing/servers/fleet.ts';
import { dumpPath, infoNumber } from '../../../../scripts/testing/servers/plain-servers.ts';
import {
  redisServer,
  type ServerProcess,
  slotmeshNode,
} from '../../../../scripts/testing/servers/server-process.ts';
import { cluster, importing, newFleet } from './lifetimes.ts';
import { askCluster, fillAllTypes, pipeline, STANDALONE, succeed, tool } from './scene.ts';

const fleet = new Fleet();
let nodes: ServerProcess[];
beforeAll(async () => {
  nodes = await cluster(fleet, 3, [], ['--cluster-databases', '4']);
});
afterAll(() => fleet.dispose());
beforeEach(async () => {
  for (const node of nodes) await node.call('CLUSTER', 'IMPORT', 'ABORT');
  for (const node of nodes) await pipeline(node, [['FLUSHALL'], ['FUNCTION', 'FLUSH']]);
});

/** The key `a` is 100. It is in the last shard, and `b` in the first. */
const RDB = 'REDIS0009\xfe\0\0\x01a\x03100\xff\0\0\0\0\0\0\0\0';
const MANIFEST =
  'file x.2.base.rdb seq 2 type b\nfile x.1.incr.aof seq 1 type h\nfile x.2.incr.aof seq 2 type i\nfile x.3.incr.aof seq 3 type i\n';
const encoded = (...commands: (string | Uint8Array)[][]) =>
  Buffer.from(encodeCommands(commands)).toString('latin1');
const resp = (lines: string) => encoded(...lines.split(', ').map((line) => line.split(' ')));
const library = (name: string) =>
  `#!lua name=${name}\nredis.register_function('${name}', function() return 1 end)`;
const get = (key: string) => askCluster(nodes, ['GET', key]);
const run = (path: string) => succeed(...importing(nodes[0], path));

function folderWith(files: Record<string, string>): string {
  const folder = testFolder();
  for (const [name, text] of Object.entries(files))
    writeFileSync(join(folder, name), text, 'latin1');
  return folder;
}

const fileWith = (text: string, name = 'appendonly.aof') =>
  join(folderWith({ [name]: text }), name);

it('does not choose between an append-only file and a newer RDB file', async () => {
  const folder = folderWith({ 'appendonly.aof': resp('SET a 1'), 'dump.rdb': RDB });
  utimesSync(join(folder, 'appendonly.aof'), 2000, 2000);
  expect(await tool(importing(nodes[0], folder))).toEqual({
    code: 1,
    output: expect.stringContaining('dump.rdb is newer'),
  });
  utimesSync(join(folder, 'dump.rdb'), 1000, 1000);
  await run(folder);
  expect(await get('a')).toBe('1');
});

it.each([
  ['a preamble', RDB + resp('DECRBY a 70'), '30', '1 keys were compared, and then 1 commands'],
  [
    'timestamps',
    `#TS:1\r\n${resp('SET a 1, MULTI')}#TS:2\r\n${resp('INCR a, EXEC')}`,
    '2',
    '0 keys were',
  ],
  ['half a command', RDB + resp('INCR a, INCR a').slice(0, -3), '101', 'last 18 bytes'],
  ['an open MULTI', RDB + resp('INCR a, MULTI, INCR a'), '101', 'inside the transaction'],
  ['the mark of a transfer', RDB + 'f'.repeat(40), '100', 'last 40 bytes'],
  ['a key that was renewed', RDB + resp('PEXPIREAT a 5, INCR a, PERSIST a'), '101', 'Done'],
  [
    'a search index',
    RDB + resp('FT.CREATE books SCHEMA t TEXT, INCR a'),
    '101',
    'skips the search index "books"',
  ],
  ['flushes', RDB + resp('FLUSHALL, SELECT 1, MSET a 1 b 2, SWAPDB 0 1'), '1', 'Done'],
])('imports a file with %s', async (_, text, value, said) => {
  expect(await run(fileWith(text))).toContain(said);
  expect(await get('a')).toBe(value);
});

it('does not revive a key that has expired since', async () => {
  await run(fileWith(RDB + resp('PEXPIREAT a 5, INCR a')));
  expect(await nodes[2].call('EXISTS', 'a')).toBe(0);
});

it.each([
  ['neither an RDB file', ''],
  ['neither an RDB file', 'SET a 1\n'],
  ["no '*' at byte 27", `${RDB}more`],
  ['slotmesh aof check', `${resp('SET a 1')}?${resp('SET a 2')}`],
  ['runs a script', resp('EVAL return 0')],
  ['the cluster lacks', resp('TS.ADD a 1 1')],
  ['with its documents', resp('FT.DROPINDEX books DD')],
  ['wrong number', resp('SET a')],
  ['that servers write', resp('BLPOP a 0')],
  ['several shards', resp('SET a 1, RENAME a b')],
  ['several shards', resp('SORT a BY w* STORE {a}2')],
  ['several shards', resp('MSETEX 2 a 1 b 2 KEEPTTL')],
  ['database 9', resp('SELECT 9, SET a 1')],
  ['database 9', resp('SET a 1, MOVE a 9')],
  ['names no database', resp('SELECT -1')],
  ['slots were moving', resp('ECHO slotmesh-slot-imports\nslotmesh-slot-import=0-9:x')],
])('refuses in the plan: %s (%#)', async (said, text) => {
  const result = await tool(importing(nodes[0], fileWith(text), '--dry-run'));
  expect(result).toEqual({ code: 1, output: expect.stringContaining(said) });
});

it('begins each file of a folder in database 0, and skips the history', async () => {
  const folder = folderWith({
    'x.manifest': MANIFEST,
    'x.1.incr.aof': resp('SET a 0'),
    'x.2.base.rdb': RDB,
    'x.2.incr.aof': resp('INCR a, SELECT 1, INCR a'),
  });
  const plan = async (name: string) =>
    (await tool(importing(nodes[0], join(folder, name), '--dry-run'))).output;
  expect(await plan('')).toContain('x.3.incr.aof cannot be imported: the manifest lists it');
  expect(await plan('x.2.incr.aof')).toContain('has only the writes since a rewrite');
  expect(await plan('x.2.base.rdb')).toContain('x.2.base.rdb has only a part of the data');
  writeFileSync(join(folder, 'x.3.incr.aof'), resp('INCR a'));
  await run(join(folder, 'x.manifest'));
  expect(await get('a')).toBe('102');
  appendFileSync(join(folder, 'x.2.incr.aof'), '*1');
  expect(await plan('')).toContain('another file follows');
});

const partsWith = (base: string, later: string) => ({
  'x.manifest': `file ${base} seq 2 type b\nfile x.2.incr.aof seq 2 type i\n`,
  [base]: RDB,
  'x.2.incr.aof': later,
});

it.each([
  ['x.2.base.rdb', 1, 'only a part', partsWith('x.2.base.rdb', resp('DECRBY a 70'))],
  ['x', 1, 'only a part', partsWith('x', resp('DECRBY a 70'))],
  ['x.1.base.rdb', 1, 'only a part', { ...partsWith('x.2.base.rdb', ''), 'x.1.base.rdb': RDB }],
  ['x.2.base.rdb', 0, 'lacks the writes', partsWith('x.2.base.rdb', '#TS:1\r\n')],
  [
    'renamed.rdb',
    0,
    'lacks the writes',
    { 'renamed.rdb': RDB.replace('\xfe', '\xfa\x08aof-base\xc0\x01\xfe') },
  ],
  ['dump.rdb', 0, 'may be stale', { 'dump.rdb': RDB, 'appendonly.aof': resp('SET a 30') }],
])('exits for the single file %s with %i, and says "%s"', async (name, code, said, files) => {
  const result = await tool(importing(nodes[0], join(folderWith(files), name)));
  expect(result).toEqual({ code, output: expect.stringContaining(said) });
  expect(await get('a')).toBe(code === 0 ? '100' : 'null');
});

it('loads the function libraries that are left at the end', async () => {
  const payload = functionPayload([Buffer.from(library('kept'))]);
  const load = (name: string) => ['FUNCTION', 'LOAD', library(name)];
  const restore = ['FUNCTION', 'RESTORE', payload, 'FLUSH'];
  await run(
    fileWith(encoded(load('old'), restore, load('x'), load('y')) + resp('FUNCTION DELETE x')),
  );
  const calls = ['old', 'kept', 'x', 'y'].map((name) => ['FCALL', name, 0]);
  expect((await pipeline(nodes[1], calls)).map((one) => one === 1)).toEqual([
    false,
    true,
    false,
    true,
  ]);
});

it.each([
  ['grows', (path: string) => appendFileSync(path, resp('INCR a')), '102'],
  ['is overwritten', (path: string) => writeFileSync(path, RDB + resp('DECR a'), 'latin1'), '99'],
])('does not serve a file that %s meanwhile', async (_, change, value) => {
  const path = fileWith(RDB + resp('INCR a'));
  const result = await tool(
    importing(nodes[0], path),
    (text) => text.startsWith('> Run') && change(path),
  );
  expect(result).toEqual({ code: 1, output: expect.stringContaining('has changed during') });
  await run(path);
  expect(await get('a')).toBe(value);
});

it('continues each shard at its own place', async () => {
  const path = fileWith(RDB + resp('MULTI, INCR a, INCR b, EXEC').repeat(10_000));
  const whole = readFileSync(path);
  const { code } = await tool(
    importing(nodes[0], path),
    (text) => text.startsWith('> Run') && writeFileSync(path, whole.subarray(0, -1)),
  );
  expect(code).toBe(1);
  writeFileSync(path, whole);
  expect(await nodes[0].text('INFO', 'slotmesh')).toMatch(/"offset":[1-9]/);
  // The last shard loses its snapshot.
  const [, id] = /"id":"(.*?)"/.exec(await nodes[2].text('INFO', 'slotmesh')) ?? [];
  await nodes[2].call('CLUSTER', 'IMPORT', 'SNAPSHOT', id, 0, 0, 'REDIS');
  expect(await run(path)).not.toContain('This deletes');
  expect([await get('a'), await get('b')]).toEqual(['10100', '10000']);
});

describeWithRedis('the data folder of a server', () => {
  it.each([
    ['Redis', redisServer, 'no'],
    ['slotmesh', slotmeshNode, 'yes'],
  ])('of %s', async (_, kind, preamble) => {
    const flags = [
      '--appendonly',
      'yes',
      '--appendfsync',
      'always',
      '--aof-use-rdb-preamble',
      preamble,
    ];
    const [source] = await newFleet().start([kind], [...STANDALONE, ...flags]);
    await fillAllTypes([source], 20);
    await source.call('BGREWRITEAOF');
    await until(
      'the rewrite ends',
      async () => (await infoNumber(source, 'aof_rewrite_in_progress')) === 0,
    );
    await fillAllTypes([source], 40);
    // Redis refuses these two.
    await pipeline(source, [
      ['JSON.SET', 'key:40', '$', '[1]'],
      ['BF.ADD', 'key:41', 'x'],
    ]);
    const keys = Array.from({ length: 42 }, (_, i) => `key:${i}`);
    const digests = async (server: ServerProcess) =>
      String(await server.call('DEBUG', 'DIGEST-VALUE', ...keys))
        .split(',')
        .filter((one) => /[^0]/.test(one));
    const wanted = await digests(source);
    await source.kill('SIGTERM');
    await run(dirname(dumpPath(source)));
    expect(wanted.length).toBeGreaterThanOrEqual(40);
    expect((await Promise.all(nodes.map(digests))).flat().sort()).toEqual(wanted.sort());
  });
});
