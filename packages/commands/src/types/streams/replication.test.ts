// A stream with its groups is the same on a primary, on its replicas of every kind, and in the copies that files and migrations make.

import { BufferCell } from '@slotmesh/collections';
import { copyBytes } from '@slotmesh/keyspace';
import { describe, expect, test } from 'vitest';
import { describeWithNewerServers, REDIS_8 } from '../../../../../scripts/testing/newer-servers.ts';
import {
  describeWithRedis,
  type RedisServer,
  startRedis,
  useServer,
} from '../../../../../scripts/testing/real-redis.ts';
import { lines } from '../../../test/support/corpus.ts';
import { applyOnRealReplica } from '../../../test/support/real-replica.ts';
import { RealStream } from '../../../test/support/real-stream.ts';
import { type Replicating, replicating } from '../../../test/support/replicating.ts';
import { grownStreamCommands, STREAM_LINES } from '../../../test/support/stream-data-commands.ts';
import { commonState, STREAM_QUESTIONS, withoutLag } from '../../../test/support/stream-state.ts';
import { TestNode } from '../../../test/support/test-node.ts';
import type { StreamCommand } from '../../../test/support/test-replication.ts';
import { ourReplies, realReplies, type TestCommand } from '../../../test/support/transcript.ts';
import { latin1Bytes, latin1Of } from '../../bytes/bytes.ts';
import { Rebuilder } from '../../data/registry/rebuilder.ts';
import { STREAM_TYPE } from './stream-type.ts';

const NODE_ENTRIES_MAX = 10;
const ARGS = [
  ...['--repl-diskless-sync', 'no', '--repl-ping-replica-period', '3600'],
  ...['--stream-node-max-entries', String(NODE_ENTRIES_MAX)],
];

const READ_ALL = `
  XGROUP CREATE s g 0 MKSTREAM ENTRIESREAD 0
  XADD s 1 a b
  XADD s 2 a b
  XREADGROUP GROUP g c STREAMS s >
  XACK s g 1 2
`;
const TRIMMED_PAST = `
  XADD s 1 a b
  XADD s 2 a b
  XADD s 3 a b
  XGROUP CREATE s g 0
  XREADGROUP GROUP g c COUNT 1 STREAMS s >
  XADD s MAXLEN 1 4 a b
`;
const WITHOUT_DELIVERY = `
  XADD s 1 a b
  XADD s 2 a b
  XGROUP CREATE s g 0
  XREADGROUP GROUP g c NOACK COUNT 1 STREAMS s >
  XREADGROUP GROUP g d STREAMS s >
  XREADGROUP GROUP g d STREAMS s 0
  XREADGROUP GROUP g polls STREAMS s >
  XCLAIM s g claims 0 9
  XAUTOCLAIM s g looks 999999 0
  XCLAIM s g d 0 1 FORCE RETRYCOUNT 9223372036854775807
`;

const HISTORIES: readonly (readonly TestCommand[])[] = [
  ...[READ_ALL, TRIMMED_PAST, WITHOUT_DELIVERY, ...Object.values(STREAM_LINES)].map(lines),
  ...[1, 2, 3, 4, 5, 6].map((seed) => grownStreamCommands(seed, 100 * seed)),
];

/** Redis 8 lowers ENTRIESREAD to the number of entries added; Valkey and Redis 7.0 take it as it is, and so do we. */
const withoutGivenCounters = (commands: readonly TestCommand[]): readonly TestCommand[] =>
  commands.filter((words) => !words.includes('ENTRIESREAD') && !words.includes('ENTRIESADDED'));

function start(role: 'primary' | 'replica'): Replicating {
  const started = replicating(role);
  started.node.nowMs = Date.now();
  started.node.keyspace.collections.limits.streamNodeMaxEntries = NODE_ENTRIES_MAX;
  return started;
}

function primaryAfter(commands: readonly TestCommand[]): Replicating {
  const primary = start('primary');
  for (const command of commands) primary.client.run(...command);
  return primary;
}

function replicaAfter(stream: readonly StreamCommand[]): TestNode {
  const { node, fromPrimary } = start('replica');
  for (const { words } of stream) fromPrimary(...words);
  return node;
}

const stateOf = (node: TestNode): string[] => ourReplies(node, STREAM_QUESTIONS).map(commonState);
const realStateOf = async ({ port }: RedisServer, database: number): Promise<string[]> =>
  (await realReplies(port, [['SELECT', String(database)], ...STREAM_QUESTIONS]))
    .slice(1)
    .map(commonState);

/** A new node that has got each stream of `node` from `copy`. */
function copyOf(
  node: TestNode,
  copy: (key: string, cell: BufferCell) => Iterable<TestCommand>,
): TestNode {
  const target = new TestNode();
  target.nowMs = node.nowMs;
  const client = target.connect();
  const [database] = node.keyspace.databases;
  for (const key of ['s', 't', 'u']) {
    if (!database.find(0, latin1Bytes(key), 0, 1, node.nowMs)) continue;
    const value = copyBytes(database.foundBytes, database.foundStart, database.foundEnd);
    const cell = new BufferCell();
    cell.show(value, 0, value.length);
    for (const command of copy(key, cell)) expect(client.run(...command)).not.toMatch(/^-/);
  }
  return target;
}

describe('streams are equal', () => {
  test('on a replica of ours', () => {
    for (const history of HISTORIES) {
      const { node, replication } = primaryAfter(history);
      expect(stateOf(replicaAfter(replication.stream))).toEqual(stateOf(node));
    }
  });

  test('after DUMP and RESTORE, as in a file and after MIGRATE', () => {
    for (const history of HISTORIES) {
      const { node, client } = primaryAfter(history);
      const copy = copyOf(node, (key) => {
        const reply = client.run('DUMP', key);
        return [['RESTORE', key, '0', latin1Bytes(reply.slice(reply.indexOf('\n') + 1, -2))]];
      });
      expect(stateOf(copy)).toEqual(stateOf(node));
    }
  });

  test('when commands create them at the target of a slot migration', () => {
    for (const history of HISTORIES) {
      // XSETID cannot set a counter that has overflowed.
      const { node } = primaryAfter(
        history.filter((words) => words[0] !== 'XSETID' || !words.includes(String(2n ** 63n - 1n))),
      );
      const copy = copyOf(node, function* (key, cell) {
        const out = new Rebuilder(latin1Bytes(key));
        for (const args of STREAM_TYPE.rebuild(
          cell,
          out,
          node.keyspace.collections.withOwnReaders(),
        )) {
          yield Array.from({ length: args.count }, (_, i) => latin1Of(args, i));
        }
      });
      expect(stateOf(copy)).toEqual(stateOf(node));
    }
  });
});

test('a group that has read all that a trim has left has no lag', () => {
  const { client } = primaryAfter(lines(TRIMMED_PAST));
  expect(client.run('XINFO', 'GROUPS', 's')).toContain('lag\r\n:1\r\n');
  client.run('XREADGROUP', 'GROUP', 'g', 'c', 'STREAMS', 's', '>');
  expect(client.run('XINFO', 'GROUPS', 's')).toContain('entries-read\r\n:4\r\n$3\r\nlag\r\n:0\r\n');
});

function withRealServer(command?: string): void {
  const isRedis8 = command === REDIS_8.command;
  const histories = isRedis8 ? HISTORIES.map(withoutGivenCounters) : HISTORIES;
  const comparable = (state: string[]): string[] => (isRedis8 ? state : state.map(withoutLag));
  const server = useServer(() => startRedis({ command, args: ARGS }));

  test('as our replica it has what we have', async () => {
    const primaries = histories.map(primaryAfter);
    await applyOnRealReplica(
      server.port,
      primaries.map(({ replication }) => replication.stream),
    );
    for (const [i, { node }] of primaries.entries()) {
      expect(comparable(await realStateOf(server, i))).toEqual(comparable(stateOf(node)));
    }
  });

  // Real servers keep some changes from their replicas, such as the delivery counts of entries that are read again.
  test('as its replica we have what its own replica has', async () => {
    const streams: StreamCommand[][] = [];
    const attached = await RealStream.attach(server.port);
    for (const history of histories) {
      streams.push(await attached.of(1, [{ client: 0, commands: [['FLUSHDB'], ...history] }]));
    }
    attached.close();
    // Replicas of Redis 7.0 do not count the entries read.
    const shown = (state: string[]): string[] =>
      comparable(state).map((reply) =>
        command ? reply : reply.replaceAll(/(entries-read\r\n)[^\r]+/g, '$1'),
      );
    await applyOnRealReplica(server.port, streams);
    for (const [i, stream] of streams.entries()) {
      expect(shown(stateOf(replicaAfter(stream)))).toEqual(shown(await realStateOf(server, i)));
    }
    expect(stateOf(replicaAfter(streams[0])).join()).not.toMatch(/lag\r\n:[1-9]/);
  });

  if (!isRedis8) return;
  test('it has the same lag after each command', async () => {
    for (const history of histories.slice(-3)) {
      const commands = [
        ['FLUSHALL'],
        ...history.flatMap((words) => [words, ['XINFO', 'GROUPS', 's']]),
      ];
      const lags = (replies: string[]): string[] => replies.filter((_, i) => i % 2 === 0);
      const theirs = lags(await realReplies(server.port, commands));
      expect(lags(ourReplies(start('primary').node, commands))).toEqual(theirs);
    }
  });
}

describeWithRedis('replication of streams', () => withRealServer());
describeWithNewerServers('replication of streams', ({ command }) => withRealServer(command));
