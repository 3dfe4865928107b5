// Commands on streams against the real Valkey, in both protocols.

import { expect, test } from 'vitest';
import {
  describeWithNewerServers,
  VALKEY_9,
} from '../../../../../scripts/testing/newer-servers.ts';
import { startRedis, useServer } from '../../../../../scripts/testing/real-redis.ts';
import { lines } from '../../../test/support/corpus.ts';
import {
  grownStreamCommands,
  STREAM_LINES,
  streamNumberCommands,
} from '../../../test/support/stream-data-commands.ts';
import { timeless, withoutLag } from '../../../test/support/stream-state.ts';
import { TestNode } from '../../../test/support/test-node.ts';
import {
  differences,
  ourReplies,
  realReplies,
  type TestCommand,
} from '../../../test/support/transcript.ts';

const SEEDS = 6;
const COMMANDS_PER_SEED = 600;

// Valkey has the fields and the errors that we have. The lag of groups is compared with Redis 8 in replication.test.ts.
const comparable = (reply: string): string => withoutLag(timeless(reply));

describeWithNewerServers(
  'replies of stream commands',
  ({ command }) => {
    const server = useServer(() => startRedis({ command }));

    interface Limits {
      readonly bytes: number;
      readonly entries: number;
    }

    async function compare(
      commands: readonly TestCommand[],
      protocol: 2 | 3,
      { bytes, entries }: Limits = { bytes: 4096, entries: 100 },
    ): Promise<string> {
      const before: TestCommand[] = [
        ['CONFIG', 'SET', 'stream-node-max-bytes', String(bytes)],
        ['CONFIG', 'SET', 'stream-node-max-entries', String(entries)],
        ['FLUSHALL'],
        ['HELLO', String(protocol)],
      ];
      const node = new TestNode();
      node.nowMs = Date.now();
      node.keyspace.collections.limits.streamNodeMaxBytes = bytes;
      node.keyspace.collections.limits.streamNodeMaxEntries = entries;
      const theirs = await realReplies(server.port, [...before, ...commands]);
      const ours = ourReplies(node, [['HELLO', String(protocol)], ...commands]).slice(1);
      const found = differences(
        commands,
        ours.map(comparable),
        theirs.slice(before.length).map(comparable),
      );
      return found.slice(0, 5).join('\n');
    }

    for (const protocol of [2, 3] as const) {
      for (const [name, text] of Object.entries(STREAM_LINES)) {
        test(`${name.toLowerCase()}, RESP${protocol}`, async () => {
          expect(await compare(lines(text), protocol)).toBe('');
        });
      }

      test(`every number in every place, RESP${protocol}`, async () => {
        expect(await compare(streamNumberCommands(), protocol)).toBe('');
      });

      for (const limits of [
        { bytes: 4096, entries: 100 },
        { bytes: 4096, entries: 5 },
        { bytes: 250, entries: 0 },
      ]) {
        const title = `nodes of ${limits.bytes} bytes and ${limits.entries} entries, RESP${protocol}`;
        test(`grown sequences, ${title}`, async () => {
          for (let seed = 1; seed <= SEEDS; seed++) {
            const commands = grownStreamCommands(seed * 10 + protocol, COMMANDS_PER_SEED);
            expect(await compare(commands, protocol, limits), `seed ${seed}`).toBe('');
          }
        });
      }
    }
  },
  [VALKEY_9],
);

test('two servers in one process do not mix up their fields', () => {
  const clients = ['one', 'two'].map((field) => {
    const client = new TestNode().connect();
    client.run('XADD', 's', '1', field, 'value');
    return client;
  });
  const replies = clients.map((client) => client.run('XRANGE', 's', '-', '+'));
  expect(replies[0]).toContain('one');
  expect(replies[1]).toBe(replies[0].replace('one', 'two'));
});

test('XAUTOCLAIM counts a key that does not exist, also if another argument is wrong', () => {
  const client = new TestNode().connect();
  expect(client.run('XAUTOCLAIM', 'none', 'group', 'consumer', 'x', '0')).toContain('min-idle');
  expect(client.run('INFO', 'stats')).toContain('keyspace_misses:1\r\n');
});

test('a consumer that polls an empty stream is not idle, but inactive', () => {
  const node = new TestNode();
  const client = node.connect();
  client.run('XADD', 's', '1', 'a', 'b');
  client.run('XGROUP', 'CREATE', 's', 'g', '0');
  const poll = () => client.run('XREADGROUP', 'GROUP', 'g', 'c', 'STREAMS', 's', '>');
  poll();
  node.nowMs += 2000;
  poll();
  node.nowMs += 5;
  expect(client.run('XINFO', 'CONSUMERS', 's', 'g')).toContain(
    'idle\r\n:5\r\n$8\r\ninactive\r\n:2005\r\n',
  );
});
