// A stream that is created anew by commands, on this server and on redis-server.

import { BufferCell } from '@slotmesh/collections';
import { copyBytes } from '@slotmesh/keyspace';
import { describe, expect, test } from 'vitest';
import { describeWithRedis, startRedis } from '../../../../../scripts/testing/real-redis.ts';
import { RedisClient } from '../../../../rdb/test/support/redis.ts';
import { type TestClient, TestNode } from '../../../test/support/test-node.ts';
import { latin1Bytes, latin1Of } from '../../bytes/bytes.ts';
import { Rebuilder } from '../../data/registry/rebuilder.ts';
import { STREAM_TYPE } from './stream-type.ts';

const ENTRIES = 1000;

/** A stream with two groups, of which one has consumers and pending entries. */
function filledStream(): { node: TestNode; client: TestClient } {
  const node = new TestNode();
  node.nowMs = Date.now();
  const client = node.connect();
  for (let i = 1; i <= ENTRIES; i++) {
    const more = i % 7 === 0 ? ['another field', ''] : [];
    client.run('XADD', 'key', `${i}-${i % 3}`, 'field', `value ${i}`, 'number', `${i}`, ...more);
  }
  client.run('XGROUP', 'CREATE', 'key', 'all', '$');
  client.run('XGROUP', 'CREATE', 'key', 'readers', '0', 'ENTRIESREAD', '0');
  client.run('XGROUP', 'CREATECONSUMER', 'key', 'readers', 'idle');
  for (const [consumer, count] of [
    ['one', '200'],
    ['two', '5'],
    ['one', '1'],
  ]) {
    client.run('XREADGROUP', 'GROUP', 'readers', consumer, 'COUNT', count, 'STREAMS', 'key', '>');
  }
  client.run('XCLAIM', 'key', 'readers', 'two', '0', '10-1', 'RETRYCOUNT', '7');
  return { node, client };
}

function commandsOf({ keyspace, nowMs }: TestNode): string[][] {
  const [database] = keyspace.databases;
  const key = latin1Bytes('key');
  expect(database.find(0, key, 0, key.length, nowMs)).toBe(true);
  const { foundBytes, foundStart, foundEnd } = database;
  const value = copyBytes(foundBytes, foundStart, foundEnd);
  const cell = new BufferCell();
  cell.show(value, 0, value.length);
  const commands: string[][] = [];
  for (const args of STREAM_TYPE.rebuild(
    cell,
    new Rebuilder(key),
    keyspace.collections.withOwnReaders(),
  )) {
    commands.push(Array.from({ length: args.count }, (_, i) => latin1Of(args, i)));
  }
  return commands;
}

describe('the commands of a stream', () => {
  function copyOf(node: TestNode): TestClient {
    const copy = new TestNode();
    copy.nowMs = node.nowMs;
    const client = copy.connect();
    for (const command of commandsOf(node)) {
      expect(client.run(...command), command.join(' ')).not.toMatch(/^-/);
    }
    return client;
  }

  test('create an equal one', () => {
    const { node, client } = filledStream();
    expect(copyOf(node).run('DUMP', 'key')).toBe(client.run('DUMP', 'key'));
  });

  test('create no entries that were deleted, but count them and keep them pending', () => {
    const { node, client } = filledStream();
    client.run('XDEL', 'key', '5-2', '500-2', `${ENTRIES}-1`);
    client.run('XTRIM', 'key', 'MINID', '3');
    const copy = copyOf(node);
    for (const command of [
      ['XRANGE', 'key', '-', '+'],
      ['XINFO', 'GROUPS', 'key'],
      ['XPENDING', 'key', 'readers', '-', '+', '1000'],
      ['XADD', 'key', `${ENTRIES}-*`, 'a', 'b'],
    ]) {
      expect(copy.run(...command)).toBe(client.run(...command));
    }
  });

  test('create one without entries', () => {
    const { node, client } = filledStream();
    client.run('XTRIM', 'key', 'MAXLEN', '0');
    const [info, copy] = [client, copyOf(node)].map((on) => on.run('XINFO', 'STREAM', 'key'));
    expect(copy).toBe(info);
  });
});

describeWithRedis('redis-server', () => {
  test('takes the commands of a stream', async () => {
    const { node, client } = filledStream();
    const server = await startRedis();
    const real = await RedisClient.open(server.port);
    for (const command of commandsOf(node)) await real.call(...command);
    const payload = (await real.call('DUMP', 'key')) as Uint8Array;
    real.close();
    await server.stop();
    client.run('RESTORE', 'copy', '0', payload);
    for (const command of ['XRANGE KEY - +', 'XPENDING KEY readers - + 1000']) {
      const [own, theirs] = ['key', 'copy'].map((key) =>
        client.run(...command.replace('KEY', key).split(' ')),
      );
      expect(theirs).toBe(own);
    }
  });
});
