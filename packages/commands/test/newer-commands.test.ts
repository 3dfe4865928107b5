// Commands and options that came after Redis 7.0, against the servers that have them: replies, events, and replication in both directions.

import { expect, test } from 'vitest';
import {
  describeWithNewerServers,
  type NewerServer,
  REDIS_8,
  VALKEY_9,
} from '../../../scripts/testing/newer-servers.ts';
import { describeWithRedis, startRedis, useServer } from '../../../scripts/testing/real-redis.ts';
import { lines, numbersFrom } from './support/corpus.ts';
import { newerEdgeCommands } from './support/edge-commands.ts';
import {
  CLAIMS_AND_TRIMS,
  grow,
  OF_REDIS,
  OF_VALKEY,
  PRODUCERS,
  QUESTIONS,
  replicatedByRedis,
} from './support/newer-commands.ts';
import { applyOnRealReplica } from './support/real-replica.ts';
import { RealStream } from './support/real-stream.ts';
import { type Replicating, replicating } from './support/replicating.ts';
import { describeScenes } from './support/scenes.ts';
import { commonState, timeless, withoutLag } from './support/stream-state.ts';
import type { TestNode } from './support/test-node.ts';
import type { StreamCommand } from './support/test-replication.ts';
import { differences, ourReplies, realReplies, type TestCommand } from './support/transcript.ts';

const SEEDS = [1, 2, 3];
const NODE_ENTRIES_MAX = 5;
const ARGS = [
  ...['--repl-diskless-sync', 'no', '--repl-ping-replica-period', '3600'],
  ...['--stream-node-max-entries', String(NODE_ENTRIES_MAX)],
];
const FIELD_TIMES: TestCommand = ['HPEXPIRETIME', 'hash', 'FIELDS', '3', 'f', 'g', 'h'];

function start(role: 'primary' | 'replica'): Replicating {
  const started = replicating(role);
  started.node.nowMs = Date.now();
  started.node.keyspace.collections.limits.streamNodeMaxEntries = NODE_ENTRIES_MAX;
  return started;
}

function replicaAfter(stream: readonly StreamCommand[]): TestNode {
  const { node, client, fromPrimary } = start('replica');
  for (const { words } of stream) fromPrimary(...words.map((word) => Buffer.from(word, 'latin1')));
  expect(client.run('INFO', 'stats')).toContain('unexpected_error_replies:0\r\n');
  return node;
}

const stateOf = (node: TestNode, questions = QUESTIONS): string[] =>
  ourReplies(node, questions).map(commonState);

function compareWith(newer: NewerServer): void {
  const isRedis = newer === REDIS_8;
  const topics = Object.entries<readonly string[]>(isRedis ? OF_REDIS : OF_VALKEY);
  const server = useServer(() => startRedis({ command: newer.command, args: ARGS }));

  async function differencesOf(commands: readonly TestCommand[], protocol = 2): Promise<string> {
    const all = [['FLUSHALL'], ['HELLO', String(protocol)], ...commands];
    const shown = (replies: string[]): string[] => replies.slice(2).map(timeless);
    const theirs = shown(await realReplies(server.port, all));
    return differences(commands, shown(ourReplies(start('primary').node, all)), theirs)
      .slice(0, 3)
      .join('\n');
  }

  test.each(topics)('replies: %s', async (_, templates) => {
    for (const seed of SEEDS) {
      expect(await differencesOf(grow(templates, seed), 2 + (seed % 2)), `seed ${seed}`).toBe('');
    }
  });

  test('a replica of ours follows it through all of them', async () => {
    const questions = [...QUESTIONS, FIELD_TIMES];
    const all = [
      ...topics.map(([, templates]) => templates),
      ...(isRedis ? [CLAIMS_AND_TRIMS, PRODUCERS] : []),
    ];
    const attached = await RealStream.attach(server.port);
    for (const templates of all) {
      for (const seed of SEEDS) {
        const commands = grow(templates, seed).flatMap(replicatedByRedis);
        const stream = await attached.of(1, [{ client: 0, commands: [['FLUSHALL'], ...commands] }]);
        const theirs = (await realReplies(server.port, questions)).map(commonState);
        expect(
          differences(questions, stateOf(replicaAfter(stream), questions), theirs),
          `${templates.at(-1)}, seed ${seed}`,
        ).toEqual([]);
      }
    }
    attached.close();
  });

  if (!isRedis) return;

  test('numbers at the edges', async () => {
    expect(await differencesOf(newerEdgeCommands())).toBe('');
  });

  test('DIGEST of strings of every length', async () => {
    const below = numbersFrom(1);
    const lengths = [
      ...Array.from({ length: 330 }, (_, i) => i),
      1023,
      1024,
      1025,
      2048,
      2049,
      100_000,
    ];
    const commands = lengths.flatMap((length) => [
      ['SET', 'a', Uint8Array.from({ length }, () => below(256))],
      ['DIGEST', 'a'],
    ]);
    expect(await differencesOf(commands)).toBe('');
  });

  test('XREADGROUP CLAIM serves the longest idle entries first, then new ones', async () => {
    const commands = lines(`
      ${[1, 2, 3, 4, 5, 6].map((id) => `XADD s ${id} a b`).join('\n')}
      XGROUP CREATE s g 0
      XREADGROUP GROUP g alice COUNT 4 CLAIM 999999 STREAMS s >
      XCLAIM s g alice 0 3 TIME 1000
      XCLAIM s g alice 0 1 TIME 2000
      XCLAIM s g alice 0 4 TIME 3000
      XNACK s g FAIL IDS 1 2
      XDEL s 1
      XREADGROUP GROUP g bob CLAIM 999999 COUNT 2 STREAMS s >
      XREADGROUP GROUP g bob CLAIM 999999 COUNT 2 NOACK STREAMS s >
      XREADGROUP GROUP g bob CLAIM 0 STREAMS s 0
      XREADGROUP GROUP g bob CLAIM -1 STREAMS s >
      XREADGROUP GROUP g bob CLAIM x STREAMS s >
      XREAD CLAIM 0 STREAMS s 0
      XREAD STREAMS s +
      XINFO GROUPS s
      XPENDING s g
    `);
    expect(await differencesOf(commands)).toBe('');
  });

  test('released entries in its payloads are loaded', async () => {
    const commands = [
      ['FLUSHALL'],
      ...grow(OF_REDIS['released entries'], 1),
      ['DEL', 't'],
      ['DUMP', 's'],
    ];
    const dump = (await realReplies(server.port, commands)).at(-1)!;
    const { node, client } = start('primary');
    client.run('RESTORE', 's', '0', Buffer.from(dump.slice(dump.indexOf('\n') + 1, -2), 'latin1'));
    const theirs = (await realReplies(server.port, QUESTIONS)).map(commonState);
    expect(theirs.join()).toContain('$0\r\n\r\n:-1\r\n');
    expect(stateOf(node)).toEqual(theirs);
  });
}

describeWithNewerServers('newer commands', compareWith);

describeWithRedis('what we replicate for newer commands', () => {
  const { fields: _needNewerReplicas, ...ofValkey } = OF_VALKEY;
  const all = [...Object.values(OF_REDIS), ...Object.values(ofValkey), CLAIMS_AND_TRIMS];

  test.each(SEEDS)(
    'leads to the same data on a replica of ours and on redis-server 7.0, seed %i',
    async (seed) => {
      const primaries = all.map((templates) => {
        const primary = start('primary');
        for (const command of grow(templates, seed)) primary.client.run(...command);
        return primary;
      });
      const server = await startRedis(ARGS);
      await applyOnRealReplica(
        server.port,
        primaries.map(({ replication }) => replication.stream),
      );
      for (const [i, { node, replication }] of primaries.entries()) {
        expect(stateOf(replicaAfter(replication.stream))).toEqual(stateOf(node));
        // redis-server shows the consumer of released entries. We do so too if it has another name.
        const theirs = await realReplies(server.port, [['SELECT', String(i)], ...QUESTIONS]);
        const renamed = replication.stream.map(({ database, words }) => ({
          database,
          words: words.map(withPlainName),
        }));
        const ours = ourReplies(replicaAfter(renamed), QUESTIONS);
        const shown = (reply: string): string => withoutLag(commonState(withPlainName(reply)));
        expect(differences(QUESTIONS, ours.map(shown), theirs.slice(1).map(shown))).toEqual([]);
      }
      await server.stop();
    },
  );
});

/** The reserved name of the consumer of released entries becomes an ordinary one of the same length. */
function withPlainName(text: string): string {
  return text.replaceAll('slotmesh:released', 'slotmesh_released');
}

describeScenes(
  'events of newer commands',
  {
    'keyspace notifications': `
    0: CONFIG SET notify-keyspace-events KEAn
    1: PSUBSCRIBE __keyevent*
    0: SET a 1 IFNE x; SET a 2 IFEQ 1 EX 100; SET a 3 IFEQ 1; DELEX a IFEQ 1; DELEX a IFEQ 2; MSETEX 2 a 1 b 2; BITOP ONE c a b
    0: INCREX n; INCREX n EX 100; INCREX n EX 100 ENX; INCREX n PERSIST; INCREX n UBOUND 0; INCREX n BYFLOAT 0.5
    0: XADD s 1 a b; XADD s 2 a b; XADD s DELREF MAXLEN 2 3 a b; XGROUP CREATE s g 0; XREADGROUP GROUP g c STREAMS s >
    0: XNACK s g FAIL IDS 1 2; XTRIM s MAXLEN 0 ACKED; XDELEX s ACKED IDS 1 2; XACKDEL s g IDS 1 2; XDELEX s IDS 1 3
  `,
  },
  REDIS_8,
);

describeScenes(
  'events of newer commands',
  {
    'keyspace notifications': `
    0: CONFIG SET notify-keyspace-events KEAn
    1: PSUBSCRIBE __keyevent*
    0: MSETEX 2 a 1 b 2 EX 100; DELIFEQ a 2; DELIFEQ a 1; GEOADD y 1 1 m; GEOSEARCHSTORE z y BYPOLYGON 3 0 0 3 0 0 3
  `,
  },
  VALKEY_9,
);

test('a client that waits with CLAIM gets an entry when it has been pending long enough, or is released', () => {
  const { node, client } = start('primary');
  const waiter = node.connect();
  const wait = () =>
    waiter.run(...'XREADGROUP GROUP g bob BLOCK 0 CLAIM 1000 STREAMS s >'.split(' '));
  const pass = (ms: number): string => {
    node.nowMs += ms;
    node.processor.tick();
    return waiter.take();
  };
  for (const command of lines(
    'XADD s 1 a b\nXGROUP CREATE s g 0\nXREADGROUP GROUP g alice STREAMS s >',
  ))
    client.run(...command);
  pass(400);
  expect(wait()).toBe('');
  expect(pass(599)).toBe('');
  expect(pass(1)).toMatch(/1-0.*:1000\r\n:1\r\n$/s);
  expect(wait()).toBe('');
  client.run('CLIENT', 'PAUSE', '5000', 'WRITE');
  expect(pass(4999)).toBe('');
  expect(pass(1)).toMatch(/1-0.*:5000\r\n:2\r\n$/s);
  expect(wait()).toBe('');
  client.run('XNACK', 's', 'g', 'SILENT', 'IDS', '1', '1');
  expect(waiter.take()).toMatch(/1-0.*:2\r\n$/s);
});

test('a pause does not grow when the clock is set back', () => {
  const { node, client } = start('primary');
  const writer = node.connect();
  const pass = (ms: number): string => {
    node.nowMs += ms;
    node.processor.tick();
    return writer.take();
  };
  client.run('CLIENT', 'PAUSE', '500', 'WRITE');
  expect(writer.run('SET', 'a', '1')).toBe('');
  expect([pass(-3_600_000), pass(499), pass(1)]).toEqual(['', '', '+OK\r\n']);
});

test('clients cannot use idempotent producers', () => {
  const { client } = start('primary');
  for (const command of lines(
    'XADD s IDMP p i * a b\nXADD s IDMPAUTO p * a b\nXCFGSET s IDMP-MAXSIZE 5\nXIDMPRECORD s p i 1-1',
  )) {
    expect(client.run(...command)).toMatch(/^-ERR idempotent producers .* not supported/);
  }
  expect(client.run('EXISTS', 's')).toBe(':0\r\n');
});

test('a replica takes the forms of HPEXPIREAT that only Valkey sends', () => {
  const { client, fromPrimary } = start('replica');
  fromPrimary('HSET', 'hash', 'f', '1');
  fromPrimary('HPEXPIREAT', 'hash', '9223372036854775807', 'NX', 'NX', 'FIELDS', '1', 'f');
  expect(client.run(...FIELD_TIMES)).toContain(`:${2 ** 46 - 1}\r\n`);
});
