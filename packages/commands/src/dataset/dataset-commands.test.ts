// Databases as commands, executed here and by real servers.

import { describe, expect, test } from 'vitest';
import { describeWithNewerServers } from '../../../../scripts/testing/newer-servers.ts';
import { describeWithRedis, startRedis } from '../../../../scripts/testing/real-redis.ts';
import { RedisClient } from '../../../rdb/test/support/redis.ts';
import { type TestClient, TestNode } from '../../test/support/test-node.ts';
import { latin1Bytes, latin1Of } from '../bytes/bytes.ts';
import { DatasetCommands } from '../index.ts';

const LIBRARY = "#!lua name=greetings\nredis.register_function('hello', function() return 7 end)";
const YEAR_2100_MS = '4102444800123';
const STREAMS = ['stream', 'trimmed', 'emptied', 'never-used'];
const numbers = (count: number): string[] => Array.from({ length: count }, (_, i) => `${i}`);

function newNode(): { node: TestNode; client: TestClient } {
  const node = new TestNode({ debug: 'yes' });
  node.nowMs = Date.now();
  return { node, client: node.connect() };
}

/** All types, small and large, in two databases. */
function filled({ fieldsExpire = true } = {}): { node: TestNode; client: TestClient } {
  const { node, client } = newNode();
  const run = (line: string, ...more: string[]): void => {
    expect(client.run(...line.split(' '), ...more), line).not.toMatch(/^-/);
  };
  run('SELECT 3');
  run('SET elsewhere 3');
  run('SELECT 0');
  for (const i of numbers(300)) run(`SET key:${i} ${i}`);
  run(`SET expiring value PXAT ${YEAR_2100_MS}`);
  client.run('SET', Uint8Array.of(0, 13, 10, 255), '');
  for (const count of [4, 1000]) {
    run(`RPUSH list:${count}`, ...numbers(count).map((i) => i.padEnd(80)));
    run(`SADD set:${count}`, ...numbers(count).map((i) => i.padEnd(80)));
    run(`ZADD zset:${count} -inf low 0.5 half`, ...numbers(count));
    run(`HSET hash:${count}`, ...numbers(count));
    run(`PEXPIREAT set:${count} ${YEAR_2100_MS}`);
    if (fieldsExpire) run(`HPEXPIREAT hash:${count} ${YEAR_2100_MS} FIELDS 2 2 998`);
  }
  for (const key of ['stream', 'trimmed', 'emptied']) {
    for (let i = 1; i <= 200; i++) run(`XADD ${key} ${i}-1 field ${i}`);
  }
  for (const key of ['stream', 'trimmed']) {
    run(`XGROUP CREATE ${key} late $`);
    run(`XGROUP CREATE ${key} readers 0 ENTRIESREAD 0`);
    run(`XGROUP CREATECONSUMER ${key} readers idle`);
    run(`XREADGROUP GROUP readers one COUNT 100 STREAMS ${key} >`);
    run(`XCLAIM ${key} readers two 0 10-1 TIME 1700000000000 RETRYCOUNT 7`);
  }
  run('XDEL stream 5-1 200-1');
  run('XTRIM trimmed MAXLEN 0');
  run('XDEL emptied 7-1');
  run('XTRIM emptied MAXLEN 0');
  run('XGROUP CREATE never-used group 0 MKSTREAM');
  run('XGROUP DESTROY never-used group');
  return { node, client };
}

function open({ keyspace }: TestNode, functions: string[] = []): DatasetCommands {
  return new DatasetCommands(keyspace.databases, keyspace.collections, { functions });
}

/** The commands of each step, with SELECT where the database changes. */
function stepsOf(source: DatasetCommands, between = (): unknown => null): string[][][] {
  const steps: string[][][] = [];
  let selected = -1;
  for (let hasMore = true; hasMore; between()) {
    const commands: string[][] = [];
    hasMore = source.step(16, {
      command(database, args) {
        if (database !== selected) commands.push(['SELECT', `${database}`]);
        selected = database;
        commands.push(Array.from({ length: args.count }, (_, i) => latin1Of(args, i)));
      },
    });
    steps.push(commands);
  }
  return steps;
}

function rebuilt(commands: string[][]): TestClient {
  const { client } = newNode();
  for (const command of commands) {
    expect(client.run(...command.map(latin1Bytes)), command[0]).not.toMatch(/^-/);
  }
  client.run('SELECT', '0');
  return client;
}

/** What a digest leaves out: the facts and groups of a stream. Without the times of consumers, and the division into nodes. */
function streamFacts(client: TestClient, key: string): string {
  return client
    .run('XINFO', 'STREAM', key, 'FULL', 'COUNT', '0')
    .replaceAll(/((?:-time|radix-tree-\w+)\r\n):-?\d+/g, '$1');
}

describe('the commands of a data set', () => {
  test('rebuild it', () => {
    const { node, client } = filled();
    const source = open(node, [LIBRARY]);
    const copy = rebuilt(stepsOf(source).flat());
    expect([source.keyCount, source.writtenKeys]).toEqual([315, 315]);
    expect(copy.run('FCALL', 'hello', '0')).toBe(':7\r\n');
    for (const line of [
      'DEBUG DIGEST',
      'PEXPIRETIME expiring',
      'PEXPIRETIME set:1000',
      'HPEXPIRETIME hash:1000 FIELDS 3 0 2 998',
    ]) {
      expect(copy.run(...line.split(' ')), line).toBe(client.run(...line.split(' ')));
    }
    for (const key of STREAMS) expect(streamFacts(copy, key)).toBe(streamFacts(client, key));
  });

  test.each([
    'SET key:# other',
    'DEL list:1000 hash:4 stream key:#',
    'LPOP list:1000 50',
    'SWAPDB 0 3',
    'XADD stream * later #',
    'FLUSHALL',
  ])('are those of its first moment, with %s between the steps', (line) => {
    const { node, client } = filled();
    const digest = client.run('DEBUG', 'DIGEST');
    let count = 0;
    const change = (): string => client.run(...line.replace('#', `${count++}`).split(' '));
    const source = open(node);
    change();
    expect(rebuilt(stepsOf(source, change).flat()).run('DEBUG', 'DIGEST')).toBe(digest);
  });

  test('come in short steps, also after all keys were overwritten at once', () => {
    const { node, client } = filled();
    const source = open(node);
    for (const i of numbers(300)) client.run('SET', `key:${i}`, 'other');
    const sizes = stepsOf(source).map((commands) => commands.flat().length);
    expect(Math.max(...sizes)).toBeLessThan(300);
  });

  test.each([0, 30, 200, 100_000])('keep no memory when closed after %i steps', (steps) => {
    const { node, client } = filled();
    const { blocks } = node.keyspace.collections;
    const source = open(node);
    client.run('DEL', 'list:1000', 'set:1000');
    for (let i = 0; i < steps && source.step(16, { command: () => undefined }); i++);
    source.close();
    source.close();
    expect(source.step(16, { command: () => expect.unreachable() })).toBe(false);
    client.run('FLUSHALL');
    while (node.keyspace.reclaim(1000) > 0);
    expect(blocks.arena.usedBytes).toBe(0);
  });
});

async function expectRebuiltBy(command: string | undefined, fieldsExpire: boolean): Promise<void> {
  const { node, client } = filled({ fieldsExpire });
  const server = await startRedis({ command, args: ['--enable-debug-command', 'yes'] });
  const real = await RedisClient.open(server.port);
  try {
    const commands = stepsOf(open(node, [LIBRARY])).flat();
    await Promise.all(commands.map((words) => real.call(...words.map(latin1Bytes))));
    await real.call('SELECT', 0);
    expect(await real.call('FCALL', 'hello', 0)).toBe(7);
    // Servers differ in their digests of fields that expire, so the times are compared and then removed.
    for (const key of fieldsExpire ? ['hash:4', 'hash:1000'] : []) {
      expect(await real.call('HPEXPIRETIME', key, 'FIELDS', 2, 0, 2)).toEqual([-1, +YEAR_2100_MS]);
      await real.call('HPERSIST', key, 'FIELDS', 2, 2, 998);
      client.run('HPERSIST', key, 'FIELDS', '2', '2', '998');
    }
    expect(`+${await real.text('DEBUG', 'DIGEST')}\r\n`).toBe(client.run('DEBUG', 'DIGEST'));
    for (const key of STREAMS) {
      client.run('RESTORE', 'copy', '0', (await real.call('DUMP', key)) as Uint8Array, 'REPLACE');
      expect(streamFacts(client, 'copy'), key).toBe(streamFacts(client, key));
    }
  } finally {
    real.close();
    await server.stop();
  }
}

describeWithRedis('redis-server', () => {
  test('rebuilds a data set from its commands', () => expectRebuiltBy(undefined, false));
});

describeWithNewerServers('the commands of a data set', ({ command }) => {
  test('rebuild it', () => expectRebuiltBy(command, true));
});
