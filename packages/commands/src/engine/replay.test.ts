// Loading the commands of append-only files: ours, those of real servers, and files that no server would write.

import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { encodeCommands } from '@slotmesh/resp';
import { describe, expect, test } from 'vitest';
import { describeWithNewerServers, REDIS_8 } from '../../../../scripts/testing/newer-servers.ts';
import { describeWithRedis, startRedis } from '../../../../scripts/testing/real-redis.ts';
import { testCluster } from '../../test/support/cluster-node.ts';
import { grownCommands, grownTransactions } from '../../test/support/corpus.ts';
import { LIST_TEMPLATES } from '../../test/support/list-lines.ts';
import {
  CLAIMS_AND_TRIMS,
  grow,
  OF_REDIS,
  OF_VALKEY,
  replicatedByRedis,
} from '../../test/support/newer-commands.ts';
import { set } from '../../test/support/replicating.ts';
import { grownStreamCommands } from '../../test/support/stream-data-commands.ts';
import { commonState, STREAM_QUESTIONS } from '../../test/support/stream-state.ts';
import { appending, load, replayed } from '../../test/support/test-file.ts';
import type { TestNode } from '../../test/support/test-node.ts';
import { ourReplies, realReplies, type TestCommand, words } from '../../test/support/transcript.ts';

const problems = (node: TestNode, ...lines: string[]): string[] =>
  replayed(node, encodeCommands(lines.map(words)));

describe('a replay', () => {
  test.each([
    ['Redis', 'SELECT', '6'],
    ['slotmesh 0.5.0', 'select', '3'],
  ])('chooses among equal weights as %s, which wrote the file', (_, select, chosen) => {
    const { node, client } = appending();
    const data = ['RPUSH a 3 7 11 6 6 0 4', 'MSET w0 2 w3 3 w4 1 w6 3'];
    problems(node, `${select} 0`, ...data, 'SORT a BY w* ALPHA DESC LIMIT 0 1 STORE c');
    expect(client.run('LPOP', 'c')).toBe(`$1\r\n${chosen}\r\n`);
  });

  test('is refused nothing, and is noticed by no client and no sink', () => {
    const { node, client, file, replication } = appending();
    set(node, 'notify-keyspace-events', 'KEA');
    set(node, 'maxmemory', '1');
    const [subscriber, monitor] = [node.connect(), node.connect()];
    subscriber.run('PSUBSCRIBE', '*');
    monitor.run('MONITOR');
    const lines = ['select 1', 'SET a 1', 'PUBLISH c m', 'PING', 'BLPOP l 0', 'SHUTDOWN', 'INCR a'];
    expect(problems(node, ...lines)).toEqual([]);
    expect([subscriber.take(), monitor.take()]).toEqual(['', '']);
    expect([...file.take(), ...replication.take(), ...node.calls]).toEqual([]);
    expect(client.run('INFO', 'commandstats')).not.toContain('cmdstat_set');
    client.run('SELECT', '1');
    expect(client.run('GET', 'a')).toBe('$1\r\n2\r\n');
  });

  test.each(['primary', 'replica'] as const)('lets nothing expire on a %s', (role) => {
    const { node } = appending(role);
    node.nowMs = 5000;
    problems(
      node,
      'SET n 1 PXAT 2000',
      'INCR n',
      'EVAL redis.call([[incr]],[[n]]) 0',
      'HSET h f 1',
      'HPEXPIREAT h 2000 FIELDS 1 f',
      'PEXPIREAT h 2000',
      'HINCRBY h f 1',
    );
    node.nowMs = 1000;
    expect(ourReplies(node, [words('GET n'), words('HGET h f')])).toEqual([
      '$1\r\n3\r\n',
      '$1\r\n2\r\n',
    ]);
  });

  test('continues a transaction after a command that fails, and drops one without EXEC', () => {
    const { node, client, replication } = appending();
    const lines = ['MULTI', 'SET a 1', 'LPUSH a 1', 'INCR a', 'EXEC', 'MULTI', 'INCR a'];
    expect(problems(node, ...lines)[0]).toMatch(/^4 failed: 'lpush' has failed: WRONGTYPE/);
    expect(client.run('GET', 'a')).toBe('$1\r\n2\r\n');
    expect(replication.calls).toEqual([]);
  });

  test.each([
    'NOSUCH a',
    'SET a',
    'CLUSTER NOSUCH',
    'SET a 1 NEWER',
    'PEXPIREAT a 1 NEWER',
    'XADD s NEWER 1-1 a b',
    'ZADD z NEWER 1 a',
    'HSETEX h NEWER FIELDS 1 f v',
    'HPEXPIREAT h 1 NEWER FIELDS 1 f',
    'XDELEX s NEWER IDS 1 1-1',
    'RESTORE a 0 newer',
    'FUNCTION LOAD #!newer',
    'SELECT 16',
    'SWAPDB 0 16',
    'CLUSTER FLUSHSLOT 1',
  ])('must not skip %s', (line) => {
    expect(problems(appending().node, line)[0]).toMatch(/^0 unknown: /);
  });

  test('in a cluster takes keys of any slots, and the commands that delete slots', () => {
    const { node } = testCluster();
    const lines = [
      'MULTI',
      'SET a 1',
      'SET b 1',
      'EXEC',
      'MSET c 1 d 1',
      'SET e 1',
      'SET f 1',
      'DEL e f',
    ];
    expect(problems(node, ...lines)).toEqual([]);
    const [database] = node.keyspace.databases;
    // The slots of a, b, c and d.
    const slots = [15495, 3300, 7365, 11298];
    expect(slots.map((slot) => database.countInSlot(slot))).toEqual([1, 1, 1, 1]);
    problems(node, 'CLUSTER FLUSHSLOT 15495', 'TRIMSLOTS RANGES 1 0 4000', 'SFLUSH 7000 12000');
    expect(database.size).toBe(0);
    expect(problems(node, 'SET a 1', 'RENAME a b', 'COPY b c')).toEqual([]);
    expect(slots.map((slot) => database.countInSlot(slot))).toEqual([0, 1, 1, 0]);
  });
});

const SEEDS = Number(process.env.SLOTMESH_SEEDS ?? 1);
/** Valkey's digest ignores whether a field expires. */
const FIELD_QUESTIONS: readonly TestCommand[] = [
  words('HPEXPIRETIME hash FIELDS 3 f g h'),
  words('HPERSIST hash FIELDS 3 f g h'),
];
const QUESTIONS: readonly TestCommand[] = [words('DEBUG DIGEST'), ...STREAM_QUESTIONS];
const isHarmless = ([name]: TestCommand): boolean =>
  !/^(debug|shutdown|config|client|hello|auth|waitaof)$/i.test(Buffer.from(name).toString());

/** Runs of commands that every server has, and of those from `templates`. */
function workloads(templates: readonly (readonly string[])[]): TestCommand[][] {
  return Array.from({ length: SEEDS }, (_, i) => i + 1).flatMap((seed) =>
    [
      grownCommands(seed, 300),
      grownCommands(seed, 200, LIST_TEMPLATES),
      grownTransactions(seed, 40),
      ...templates.map((some) => grow(some, seed, 150)),
    ].map((commands) => commands.filter(isHarmless)),
  );
}

test('the files of a primary and of its replica give the same data', () => {
  const templates = [...Object.values(OF_REDIS), ...Object.values(OF_VALKEY), CLAIMS_AND_TRIMS];
  for (const commands of [...workloads(templates), grownStreamCommands(1, 300)]) {
    const [primary, replica] = [appending(), appending('replica')];
    for (const command of commands) primary.client.run(...command);
    for (const { database, words } of primary.replication.stream) {
      if (database >= 0) replica.fromPrimary('SELECT', String(database));
      replica.fromPrimary(...words.map((word) => Buffer.from(word, 'latin1')));
    }
    const copies = [primary, replica].map(({ file }) => load(appending().node, file.bytes));
    const state = ourReplies(primary.node, QUESTIONS).map(commonState);
    for (const loaded of copies) {
      expect(ourReplies(loaded, QUESTIONS).map(commonState)).toEqual(state);
    }
  }
});

/** Valkey 9.1 cuts the index of LSET to 32 bits. */
const isPlainIndex = (command: TestCommand): boolean => !/^lset,.*\d{10}/is.test(command.join());

/** Compares a server with what we load from the file that it has written. */
async function compareWithFileOf(
  command: string | undefined,
  templates: readonly (readonly string[])[],
): Promise<void> {
  const args = ['--appendonly', 'yes', '--appendfsync', 'no', '--enable-debug-command', 'yes'];
  const server = await startRedis({ command, args });
  try {
    const path = join(server.dir, 'appendonlydir', 'appendonly.aof.1.incr.aof');
    const questions = command === undefined ? QUESTIONS : [...FIELD_QUESTIONS, ...QUESTIONS];
    const { node } = appending();
    let loadedBytes = 0;
    for (const workload of workloads(templates)) {
      const commands = workload.filter(isPlainIndex).flatMap(replicatedByRedis);
      // The server writes its file before it replies.
      await realReplies(server.port, [['FLUSHALL'], ...commands]);
      const bytes = readFileSync(path);
      const theirs = await realReplies(server.port, questions);
      node.nowMs = Date.now();
      load(node, bytes.subarray(loadedBytes));
      loadedBytes = bytes.length;
      expect(ourReplies(node, questions).map(commonState)).toEqual(theirs.map(commonState));
    }
  } finally {
    await server.stop();
  }
}

describeWithRedis('the file of redis-server', () => {
  test('gives the same data', () => compareWithFileOf(undefined, []));
});

describeWithNewerServers('the file of a newer server', (newer) => {
  const templates = Object.values<readonly string[]>(newer === REDIS_8 ? OF_REDIS : OF_VALKEY);
  test('gives the same data', () => compareWithFileOf(newer.command, templates));
});
