// `slotmesh lost-writes`, with files that the tests put into the folders of real nodes.

import { randomBytes } from 'node:crypto';
import { copyFileSync, statSync, truncateSync, writeFileSync } from 'node:fs';
import { AofReader } from '@slotmesh/aof';
import { encodeCommands } from '@slotmesh/resp';
import { afterEach, describe, expect, it } from 'vitest';
import {
  CommandFile,
  type HistoryEnd,
} from '../../../../packages/server/src/lost-writes/command-file.ts';
import { eventually } from '../../../../scripts/testing/eventually.ts';
import { describeWithRedis } from '../../../../scripts/testing/real-redis.ts';
import { dumpPath } from '../../../../scripts/testing/servers/plain-servers.ts';
import {
  redisServer,
  type ServerProcess,
  slotmeshNode,
} from '../../../../scripts/testing/servers/server-process.ts';
import { useCluster, usePlainServers } from '../../../../scripts/testing/servers/use-servers.ts';
import { lostWrites, replay, slotmesh } from './tool.ts';

const servers = usePlainServers(afterEach);

/** Gives a node the file of these commands after offset 100. Returns its path. */
function give(
  node: ServerProcess,
  id: string,
  commands: string[],
  earlier: HistoryEnd[] = [],
): string {
  const bytes = encodeCommands(
    commands.map((line) => line.split(' ').map((word) => Buffer.from(word, 'latin1'))),
  );
  const endOffset = 100 + bytes.length;
  const file = new CommandFile(100, [...earlier, { id, endOffset }]);
  const reader = new AofReader(100);
  reader.push(bytes);
  while (reader.next() !== null) file.add(reader, reader.entryEnd);
  const path = `${dumpPath(node)}.lost-${endOffset}-${id}.from-100.${file.count}-writes.aof`;
  writeFileSync(path, file.end());
  return path;
}

describe('in a cluster', () => {
  const nodes = useCluster([slotmeshNode, slotmeshNode]);

  it('prints shared writes once, and leads a transaction to its node', async () => {
    give(nodes[0], 'aa', ['INCR b']);
    give(nodes[1], 'aa', ['INCR b', 'INCR b', 'MULTI', 'INCR a', 'INCR a', 'EXEC', 'FLUSHALL']);
    // This history has forked after the first INCR, so its second one is another write.
    give(nodes[0], 'bb', ['INCR b', 'INCR b'], [{ id: 'aa', endOffset: 121 }]);
    const { stdout, code } = await lostWrites(nodes[0], '--print');
    expect([code, stdout]).toEqual([0, expect.stringContaining('ECHO "not replayed: FLUSHALL"')]);
    expect(await replay(nodes[0], stdout)).toMatchObject({ code: 0 });
    expect([await nodes[0].call('GET', 'b'), await nodes[1].call('GET', 'a')]).toEqual(['3', '2']);
  });

  it('is a note of check', async () => {
    const { code, stdout } = await slotmesh(['check', nodes[0].address, '--replicas', '0']);
    expect(stdout).toContain(`note: ${nodes[0].address} has 2 files of lost writes.`);
    expect(code).toBe(0);
  });

  it('deletes the chosen file, and fails while a node does not answer', async () => {
    const name = 'dump.rdb.lost-121-aa.from-100.1-writes.aof';
    expect(await lostWrites(nodes[1], '--delete', '--file', name)).toMatchObject({ code: 0 });
    await nodes[1].kill();
    const { code, stdout, stderr } = await lostWrites(nodes[0]);
    expect(stdout).toMatch(/^node .*\n.* 2 writes .*-bb\..*\n$/);
    expect([code, stderr]).toEqual([
      1,
      expect.stringContaining(`${nodes[1].address} may have more`),
    ]);
  });
});

describe('a lost function library', () => {
  const nodes = useCluster([slotmeshNode, slotmeshNode]);

  it('is loaded in its own shard', async () => {
    const code = "#!lua\tname=lib\nredis.register_function('f',function()return(7)end)";
    give(nodes[1], 'aa', [`FUNCTION LOAD ${code}`]);
    const { stdout } = await lostWrites(nodes[0], '--print');
    expect(await replay(nodes[0], stdout)).toMatchObject({ code: 0 });
    expect(await nodes[1].call('FCALL', 'f', 0)).toBe(7);
  });

  it('fails a strict replay if it is refused inside a transaction', async () => {
    const lines = 'MULTI\nFUNCTION LOAD bad\nEXEC\n';
    expect(await replay(nodes[0], lines)).toMatchObject({ code: 1 });
    expect(await slotmesh(['cli', '-p', String(nodes[0].port)], lines)).toMatchObject({ code: 0 });
  });
});

it('prints bytes and databases, and ends a damaged transaction', async () => {
  const node = await servers.start(slotmeshNode);
  const path = give(node, 'aa', ['SET \xff"\n ', 'SELECT 2', 'MULTI', 'DEL a', "DEL 'b", 'EXEC']);
  const start = `SET "\\xff\\"\\n" ""\nSELECT 2\nEXISTS a\nMULTI\nDEL a\nDEL "'b"\n`;
  expect(await lostWrites(node, '--print')).toMatchObject({ code: 0, stdout: `${start}EXEC\n` });
  truncateSync(path, statSync(path).size - 3);
  expect(await lostWrites(node, '--print')).toMatchObject({ code: 1, stdout: `${start}DISCARD\n` });
});

it('brings back the library of a server without keys that has become a replica', async () => {
  const [primary, node] = [
    await servers.start(slotmeshNode, '--repl-diskless-sync-delay', '0'),
    await servers.start(slotmeshNode, '--save', '3600 1'),
  ];
  await node.call(
    'FUNCTION',
    'LOAD',
    "#!lua name=lib\nredis.register_function('f', function() return 7 end)",
  );
  await node.call('REPLICAOF', '127.0.0.1', primary.port);
  await eventually('the library is gone', async () =>
    expect(await node.call('FUNCTION', 'LIST')).toEqual([]),
  );
  await replay(primary, (await lostWrites(node, '--print')).stdout);
  expect(await primary.call('FCALL', 'f', 0)).toBe(7);
});

it('gives an entry a new id if its stream has a later one', async () => {
  const node = await servers.start(slotmeshNode);
  await node.call('XADD', 'live', '9-0', 'job', 'new');
  give(node, 'aa', [
    'MULTI',
    'XADD live MINID = 1-0 5-0 job lost',
    'XADD idle 5-0 job lost',
    'EXEC',
  ]);
  await replay(node, (await lostWrites(node, '--print')).stdout);
  expect(await node.call('XRANGE', 'live', '(9-0', '+')).toEqual([
    [expect.any(String), ['job', 'lost']],
  ]);
  expect(await node.call('XRANGE', 'idle', '-', '+')).toEqual([['5-0', ['job', 'lost']]]);
});

it('brings the missing keys of a whole copy back, and changes no others', async () => {
  const node = await servers.start(slotmeshNode, '--enable-debug-command', 'yes');
  const lines = [
    ...[
      'SET s old',
      'RPUSH l old',
      'SET t "\\x00\\xff" EX 9999',
      'SADD "}{" a',
      'ZADD z 1.5 a',
      'EXPIRE z 9999',
    ],
    ...['HSET h a 1', 'HEXPIRE h 9999 FIELDS 1 a', 'XADD x * a 1', 'XGROUP CREATE x g 0'],
    ...['JSON.SET j $ [1]', 'BF.ADD f a', `SET long ${randomBytes(700_000).toString('hex')}`],
    `FUNCTION LOAD "#!lua name=lib\\nredis.register_function('f', function() return 7 end)"`,
    ...['SELECT 3', 'RPUSH l a b', 'SAVE', 'SELECT 0', 'SET s new', 'LSET l 0 new'],
  ];
  expect(await replay(node, lines.join('\n'))).toMatchObject({ code: 0 });
  // The name is that of release 0.5.0.
  copyFileSync(dumpPath(node), `${dumpPath(node)}.set-aside-7-0123abcd`);
  const digest = await node.call('DEBUG', 'DIGEST');
  for (const line of ['FLUSHALL', 'FUNCTION FLUSH', 'SET s new', 'RPUSH l new'])
    await node.call(...line.split(' '));
  const { stdout, stderr } = await lostWrites(node, '--print');
  expect(stderr).toContain('only create missing keys');
  expect(await replay(node, stdout)).toMatchObject({ code: 0 });
  expect(await node.call('DEBUG', 'DIGEST')).toBe(digest);
  expect(await node.call('FCALL', 'f', 0)).toBe(7);
});

it('prints a copy that stands beside its commands only on request', async () => {
  const node = await servers.start(slotmeshNode);
  await replay(node, 'SET deleted 1\nSAVE');
  give(node, 'aa', ['INCR b']);
  copyFileSync(dumpPath(node), `${dumpPath(node)}.set-aside-121-aa.1-keys.extra.rdb`);
  expect((await lostWrites(node, '--print')).stdout).toMatch(/^(SELECT 0\n)?INCR b\n$/);
  const chosen = await lostWrites(
    node,
    '--print',
    '--file',
    'dump.rdb.set-aside-121-aa.1-keys.extra.rdb',
  );
  expect(chosen.stdout).toContain('SET deleted 1 NX');
  // The node has given up the same copy again, from an earlier fork.
  copyFileSync(dumpPath(node), `${dumpPath(node)}.set-aside-121-aa.1-keys.rdb`);
  expect((await lostWrites(node, '--print')).stdout).toContain('SET deleted 1 NX');
});

describeWithRedis('beside Redis', () => {
  it('says that it keeps none', async () => {
    const { code, stderr } = await lostWrites(await servers.start(redisServer));
    expect([code, stderr]).toEqual([0, expect.stringContaining('keeps no lost writes')]);
  });
});
