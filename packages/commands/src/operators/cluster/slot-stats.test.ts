// CLUSTER SLOT-STATS: its replies, and what counts for which slot. Sizes are those of the bytes on the wire.

import { keySlot, SlotSet } from '@slotmesh/crc16-slots';
import { ValueKind } from '@slotmesh/keyspace';
import { encodeCommand } from '@slotmesh/resp';
import { describe, expect, test } from 'vitest';
import { argumentsOf, wordsOf } from '../../../../../scripts/testing/resp.ts';
import { type TestCluster, testCluster } from '../../../test/support/cluster-node.ts';
import { replicating } from '../../../test/support/replicating.ts';
import { withCommands } from '../../../test/support/test-commands.ts';
import type { TestClient } from '../../../test/support/test-node.ts';
import { TestReplication } from '../../../test/support/test-replication.ts';
import { findForWrite } from '../../data/lookup.ts';

const KEY = keySlot('key');
const OTHER_ID = 'f'.repeat(40);
const DIRECTIVE = 'cluster-slot-stats-enabled';
const NO_COSTS = { 'cpu-usec': 0, 'network-bytes-in': 0, 'network-bytes-out': 0 };

interface Serving {
  readonly cluster: TestCluster;
  readonly client: TestClient;
}

/** A node that serves all slots, and knows another one. Every look at its clock takes a microsecond. */
function serving(enabled: 'yes' | 'no', options: Parameters<typeof testCluster>[0] = {}): Serving {
  const cluster = testCluster(options);
  const { node, topology } = cluster;
  let us = 0;
  node.monotonicUs = () => us++;
  node.config.set(DIRECTIVE, enabled);
  node.processor.readSettings();
  topology.addNode({
    id: OTHER_ID,
    address: { host: '10.0.0.2', port: 7001, altPort: 0, busPort: 17_001 },
    createdMs: 0,
    labels: topology.labelsOf(topology.self),
  });
  topology.assignSlots(SlotSet.ALL, topology.self);
  cluster.settle(3000);
  cluster.settle(3000);
  topology.clusterState = 'ok';
  return { cluster, client: node.connect() };
}

/** The slots in a reply, with their figures. */
function read(reply: string): [slot: number, figures: Record<string, number>][] {
  return reply
    .split(/\*2\r\n(?=:)/)
    .slice(1)
    .map((entry) => {
      const figures = [...entry.matchAll(/\r\n([a-z-]+)\r\n:(\d+)/g)];
      return [
        Number(/\d+/.exec(entry)),
        Object.fromEntries(figures.map(([, name, value]) => [name, Number(value)])),
      ];
    });
}

function stats(client: TestClient, ...args: string[]): ReturnType<typeof read> {
  return read(client.run('CLUSTER', 'SLOT-STATS', ...args));
}

/** The bytes of all slots that have cost something: three at most in these tests. */
function costs(client: TestClient): Record<number, readonly [bytesIn: number, bytesOut: number]> {
  const slots = stats(client, 'ORDERBY', 'network-bytes-in', 'LIMIT', '4')
    .map(([slot, figures]) => ({
      slot,
      bytesIn: figures['network-bytes-in'],
      bytesOut: figures['network-bytes-out'],
    }))
    .filter(({ bytesIn, bytesOut }) => bytesIn + bytesOut > 0);
  return Object.fromEntries(
    slots.map(({ slot, bytesIn, bytesOut }) => [slot, [bytesIn, bytesOut]]),
  );
}

describe('replies', () => {
  test('key-count alone where the directive is off', () => {
    const { client } = serving('no');
    client.run('MSET', 'key', '1', '{key}2', '2');
    expect(client.run('CLUSTER', 'SLOT-STATS', 'SLOTSRANGE', String(KEY), String(KEY + 1))).toBe(
      `*2\r\n*2\r\n:${KEY}\r\n*2\r\n$9\r\nkey-count\r\n:2\r\n` +
        `*2\r\n:${KEY + 1}\r\n*2\r\n$9\r\nkey-count\r\n:0\r\n`,
    );
    for (const metric of ['cpu-usec', 'network-bytes-in', 'network-bytes-out', 'memory-bytes']) {
      expect(client.run('CLUSTER', 'SLOT-STATS', 'ORDERBY', metric)).toBe(
        '-ERR Unrecognized sort metric for ORDERBY.\r\n',
      );
    }
  });

  test('all figures where it is on', () => {
    const { client } = serving('yes');
    client.run('SET', 'key', 'value');
    const memory = Number(client.run('MEMORY', 'USAGE', 'key').slice(1));
    client.run('CONFIG', 'RESETSTAT');
    expect(stats(client, 'SLOTSRANGE', String(KEY), String(KEY))).toEqual([
      [KEY, { 'key-count': 1, ...NO_COSTS, 'memory-bytes': memory }],
    ]);
    client.run('HELLO', '3');
    expect(client.run('CLUSTER', 'SLOT-STATS', 'SLOTSRANGE', '0', '0')).toMatch(
      /^\*1\r\n\*2\r\n:0\r\n%5\r\n/,
    );
  });

  test('ordered by each figure; equal slots by their number', () => {
    const { client } = serving('yes');
    const [low, high] = ['key', 'foo'].sort((a, b) => keySlot(a) - keySlot(b));
    client.run('SET', low, 'v');
    client.run('SET', `{${high}}1`, 'v'.repeat(100));
    client.run('MSET', `{${high}}2`, 'v', `{${high}}3`, 'v');
    for (const metric of ['KEY-COUNT', 'network-bytes-in', 'memory-bytes', 'cpu-usec']) {
      const slots = (...order: string[]): number[] =>
        stats(client, 'ORDERBY', metric, ...order).map(([slot]) => slot);
      expect(slots('LIMIT', '3')).toEqual([keySlot(high), keySlot(low), 0]);
      expect(slots('desc', 'limit', '1')).toEqual([keySlot(high)]);
      expect(slots('ASC', 'LIMIT', '2')).toEqual([0, 1]);
    }
    expect(stats(client, 'ORDERBY', 'network-bytes-out')).toHaveLength(16384);
  });

  test('errors', () => {
    const { client } = serving('yes');
    const error = (...args: string[]): string => client.run('CLUSTER', 'SLOT-STATS', ...args);
    expect(error('ORDERBY', 'size')).toBe('-ERR Unrecognized sort metric for ORDERBY.\r\n');
    for (const limit of ['0', '16385', 'x']) {
      expect(error('ORDERBY', 'key-count', 'LIMIT', limit)).toBe(
        '-ERR Limit has to lie in between 1 and 16384 (maximum number of slots).\r\n',
      );
    }
    for (const filters of ['LIMIT 1 LIMIT 2', 'ASC DESC', 'ASC ASC']) {
      expect(error('ORDERBY', 'key-count', ...filters.split(' '))).toBe(
        '-ERR Multiple filters of the same type are disallowed.\r\n',
      );
    }
    expect(error('ORDERBY', 'key-count', 'LIMIT')).toBe('-ERR syntax error\r\n');
    expect(error('ORDERBY', 'key-count', 'UP')).toBe('-ERR syntax error\r\n');
    expect(error('SLOTSRANGE', '5', '1')).toBe(
      '-ERR Start slot number 5 is greater than end slot number 1\r\n',
    );
    expect(error('SLOTSRANGE', '5', 'x')).toBe('-ERR Invalid or out of range slot\r\n');
    expect(error('SLOTSRANGE', '0', '16384')).toBe('-ERR Invalid or out of range slot\r\n');
    expect(error('FOO', 'x')).toMatch(/^-ERR unknown subcommand or wrong number/);
  });
});

describe('what counts', () => {
  test('a command and its reply, for the slot of its keys', () => {
    const { client } = serving('yes');
    client.run('SET', 'key', 'value');
    expect(costs(client)).toEqual({ [KEY]: [33, 5] });
    client.run('GET', 'key');
    client.run('MGET', '{foo}1', '{foo}2');
    client.feed(Buffer.from('SET key value\r\n'));
    client.take();
    expect(costs(client)).toEqual({
      [KEY]: [33 + 22 + 33, 5 + 11 + 5],
      [keySlot('foo')]: [38, 14],
    });
  });

  test('no command without keys, and none that is refused', () => {
    const { cluster, client } = serving('yes');
    const { topology } = cluster;
    client.run('PING');
    client.run('PUBLISH', 'key', 'message');
    client.run('MGET', 'key', 'foo');
    client.run('SET', 'key');
    topology.assignSlots(SlotSet.of(KEY), topology.find(OTHER_ID));
    client.run('GET', 'key');
    topology.assignSlots(SlotSet.of(KEY), topology.self);
    expect(costs(client)).toEqual({});
  });

  test('no reply that the client does not want', () => {
    const { cluster, client } = serving('yes');
    client.run('CLIENT', 'REPLY', 'OFF');
    client.run('SET', 'key', 'value');
    expect(costs(cluster.node.connect())).toEqual({ [KEY]: [33, 0] });
  });

  test('a transaction when it is executed, with MULTI and EXEC', () => {
    const { cluster, client } = serving('yes');
    const other = cluster.node.connect();
    client.run('MULTI');
    client.run('PING');
    client.run('SET', 'key', 'value');
    expect(costs(other)).toEqual({});
    client.run('EXEC');
    expect(costs(other)).toEqual({ [KEY]: [15 + 33 + 14, '*2\r\n+PONG\r\n+OK\r\n'.length] });
    client.run('MULTI');
    client.run('EXEC');
    expect(costs(other)).toEqual({ [KEY]: [62, 16] });
  });

  test('a script as one command', () => {
    const ofScript = replicating().client.session;
    const set = argumentsOf(['SET', 'key', 'value']);
    const commands = withCommands({
      runs: {
        keys: [{ kind: 'range', first: 1, last: 1, step: 1, flags: 'RW' }],
        run: (context, _args, reply) => {
          context.call(ofScript, context.server.table.resolve(set)!, set);
          reply.simple('OK');
        },
      },
    });
    const { client } = serving('yes', { commands });
    client.run('RUNS', 'key');
    expect(costs(client)).toEqual({ [KEY]: [23, 5] });
  });

  test('the time of calls; those that are not timed count as much as the others', () => {
    const { client } = serving('yes');
    const cpu = (): number =>
      stats(client, 'SLOTSRANGE', String(KEY), String(KEY))[0][1]['cpu-usec'];
    client.run('MULTI');
    for (let i = 0; i < 5; i++) client.run('MSET', 'key', 'value');
    client.run('EXEC');
    // EXEC itself looks at the clock twice, and so does each command in it.
    expect(cpu()).toBe(11);
    client.run('CONFIG', 'RESETSTAT');
    for (let i = 0; i < 100; i++) client.run('SET', 'key', 'value');
    expect(cpu()).toBe(100);
  });

  test('shard channels: subscriptions, publications, and each delivered message', () => {
    const { cluster, client } = serving('yes');
    const channel = keySlot('channel');
    const subscribers = [cluster.node.connect(), cluster.node.connect()];
    for (const subscriber of subscribers) subscriber.run('SSUBSCRIBE', 'channel');
    expect(costs(client)).toEqual({ [channel]: [2 * 34, 2 * 38] });
    client.run('CONFIG', 'RESETSTAT');
    client.run('SPUBLISH', 'channel', 'hello');
    expect(costs(client)).toEqual({ [channel]: [42, 4 + 2 * 42] });
    expect(subscribers[0].take()).toHaveLength(42);
    const [name, message] = [Buffer.from('channel'), Buffer.from('hello')];
    cluster.node.processor.deliver(true, name, message);
    cluster.node.processor.deliver(false, name, message);
    expect(costs(client)).toEqual({ [channel]: [42, 4 + 4 * 42] });
  });

  test('the replication stream, for each replica', () => {
    const replication = new TestReplication();
    replication.feed.isActive = true;
    replication.feed.command = (_, args) => {
      replication.offset += encodeCommand(wordsOf(args)).length;
    };
    replication.goodReplicaCount = 2;
    const { client } = serving('yes', { replication });
    client.run('SET', 'key', 'value');
    expect(costs(client)).toEqual({ [KEY]: [33, 5 + 2 * 33] });
  });

  test('what a replica executes, but no replies', () => {
    const { cluster } = serving('yes');
    const { ports } = cluster.node;
    const { node, client, fromPrimary } = replicating('replica', { cluster: ports.cluster });
    node.config.set(DIRECTIVE, 'yes');
    node.processor.readSettings();
    fromPrimary('SET', 'key', 'value');
    expect(costs(client)).toEqual({ [KEY]: [33, 0] });
    for (const line of ['MULTI', 'SET key value', 'EXEC']) fromPrimary(...line.split(' '));
    expect(costs(client)).toEqual({ [KEY]: [33 + 62, 0] });
  });

  test('a command that blocks: nothing until it is served', () => {
    const commands = withCommands({
      await: {
        arity: 2,
        keys: [{ kind: 'range', first: 1, last: 1, step: 1, flags: 'RW' }],
        run: (context, args, reply) => {
          if (findForWrite(context, args, 1)) reply.simple('OK');
          else context.blockOnKeys(args, 1, 1, ValueKind.string, Number.POSITIVE_INFINITY);
        },
      },
    });
    const { cluster, client } = serving('yes', { commands });
    const waiting = cluster.node.connect();
    waiting.run('AWAIT', 'key');
    expect(costs(client)).toEqual({});
    client.run('SET', 'key', 'value');
    expect(waiting.take()).toBe('+OK\r\n');
    expect(costs(client)).toEqual({ [KEY]: [24 + 33, 5 + 5] });
  });
});

describe('counters begin at 0', () => {
  const used = (): Serving => {
    const one = serving('yes');
    one.client.run('SET', 'key', 'value');
    expect(costs(one.client)).toEqual({ [KEY]: [33, 5] });
    return one;
  };

  test('after CONFIG RESETSTAT', () => {
    const { client } = used();
    client.run('CONFIG', 'RESETSTAT');
    expect(costs(client)).toEqual({});
  });

  test('when CONFIG SET turns them on', () => {
    const { client } = used();
    client.run('CONFIG', 'SET', DIRECTIVE, 'no');
    client.run('SET', 'key', 'value');
    client.run('CONFIG', 'SET', DIRECTIVE, 'yes');
    expect(costs(client)).toEqual({});
    client.run('GET', 'key');
    expect(costs(client)).toEqual({ [KEY]: [22, 11] });
  });

  test('of a slot that leaves and comes back', () => {
    const { client } = used();
    client.run('SET', 'foo', 'value');
    client.run('CLUSTER', 'DELSLOTS', String(KEY));
    client.run('CLUSTER', 'ADDSLOTS', String(KEY));
    expect(costs(client)).toEqual({ [keySlot('foo')]: [33, 5] });
  });

  test('of a slot that was imported', () => {
    const { cluster, client } = used();
    const { topology } = cluster;
    const other = topology.find(OTHER_ID);
    topology.assignSlots(SlotSet.of(KEY), other);
    topology.setImporting(KEY, other);
    client.run('ASKING');
    expect(client.run('SET', 'key', 'value')).toBe('+OK\r\n');
    topology.closeSlot(KEY);
    topology.assignSlots(SlotSet.of(KEY), topology.self);
    expect(costs(client)).toEqual({});
  });
});

describe('METRICS', () => {
  const range = ['SLOTSRANGE', `${KEY}`, `${KEY}`];

  test('shows only the named figures, and counts a transaction as one command', () => {
    const { client } = serving('yes');
    for (const line of ['SET key 1', 'GET key', 'PING', 'MULTI', 'INCR key', 'INCR key', 'EXEC']) {
      client.run(...line.split(' '));
    }
    expect(stats(client, ...range, 'metrics', 'Command-Count', 'key-count')).toEqual([
      [KEY, { 'key-count': 1, 'command-count': 3 }],
    ]);
    expect(stats(client, ...range)[0][1]).not.toHaveProperty('command-count');
  });

  test('leaves out a figure that is turned off, and refuses an unknown one', () => {
    const { client } = serving('no');
    expect(stats(client, ...range, 'METRICS', 'key-count', 'command-count')).toEqual([
      [KEY, { 'key-count': 0 }],
    ]);
    const refusal = (...args: string[]) => client.run('CLUSTER', 'SLOT-STATS', ...range, ...args);
    expect(refusal('METRICS', 'nosuch')).toMatch(/^-ERR Unrecognized metric. METRICS takes key-/);
    expect(refusal('METRICS')).toMatch(/^-ERR /);
  });
});
