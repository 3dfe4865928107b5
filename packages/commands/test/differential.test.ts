// Our replies against those of Valkey, byte by byte, in both protocols. What no two servers have in common
// is taken out in support/transcript.ts; where we differ on purpose the README says so, and the corpus leaves it out.

import { expect, test } from 'vitest';
import { eventually } from '../../../scripts/testing/eventually.ts';
import {
  describeOnReference,
  describeWithRedis,
  describeWithReference,
  type RedisServer,
  startRedis,
  startReference,
} from '../../../scripts/testing/real-redis.ts';
import {
  CLUSTER_LINES,
  CLUSTER_TRANSACTIONS,
  DATABASE_LINES,
  SERVING_LINES,
} from './support/cluster-lines.ts';
import { SELF_ID, type TestCluster, testCluster } from './support/cluster-node.ts';
import { grownCommands, grownTransactions, lines, numberCommands } from './support/corpus.ts';
import { LINES } from './support/lines.ts';
import { LIST_TEMPLATES } from './support/list-lines.ts';
import { DEBUG_LINES } from './support/more-lines.ts';
import { CLUSTER_SCRIPTS } from './support/script-commands.ts';
import { TestNode } from './support/test-node.ts';
import {
  anonymous,
  differences,
  differing,
  ourReplies,
  ourSession,
  realReplies,
  realSession,
  type TestCommand,
} from './support/transcript.ts';

const GROWN_SEEDS = 8;
const GROWN_PER_SEED = 500;
const HELLO3: TestCommand = ['HELLO', '3', 'SETNAME', 'x'];
/** Commands that are left out. docs/internals/conformance.md names both differences. */
const DIFFERENT: readonly RegExp[] = [
  /^MODULE LIST$/i, // Valkey lists its Lua engine.
  /^CLIENT SETNAME \S*\0\S*$/i, // Valkey checks a name only up to its first zero byte.
];

function isComparable(command: TestCommand): boolean {
  const line = command.map((word) => Buffer.from(word).toString('latin1')).join(' ');
  return !DIFFERENT.some((pattern) => pattern.test(line));
}

describeOnReference('replies equal those of Valkey', (server) => {
  async function compare(commands: readonly TestCommand[], protocol: 2 | 3): Promise<string[]> {
    const first: TestCommand[] = protocol === 3 ? [HELLO3, ['FLUSHALL']] : [['FLUSHALL']];
    const all = [...first, ...commands.filter(isComparable)];
    const theirs = await realReplies(server.port, all);
    const node = new TestNode();
    node.nowMs = Date.now();
    const ours = ourReplies(node, all);
    return differences(all.slice(1), ours.slice(1), theirs.slice(1));
  }

  for (const protocol of [2, 3] as const) {
    for (const [family, text] of Object.entries(LINES)) {
      test(`${family}, RESP${protocol}`, async () => {
        expect((await compare(lines(text), protocol)).join('\n')).toBe('');
      });
    }

    test(`every number in every place, RESP${protocol}`, async () => {
      expect((await compare(numberCommands(), protocol)).join('\n')).toBe('');
    });

    test(`grown commands, RESP${protocol}`, async () => {
      for (let seed = 1; seed <= GROWN_SEEDS; seed++) {
        const found = await compare(grownCommands(seed, GROWN_PER_SEED), protocol);
        expect(found.join('\n'), `seed ${seed}`).toBe('');
      }
    });

    test(`grown commands on lists, RESP${protocol}`, async () => {
      for (let seed = 1; seed <= GROWN_SEEDS; seed++) {
        const found = await compare(grownCommands(seed, GROWN_PER_SEED, LIST_TEMPLATES), protocol);
        expect(found.join('\n'), `seed ${seed}`).toBe('');
      }
    });

    test(`transactions, RESP${protocol}`, async () => {
      for (let seed = 1; seed <= GROWN_SEEDS; seed++) {
        const hello = protocol === 3 ? [HELLO3] : [];
        const commands = [...hello, ['FLUSHALL'], ...grownTransactions(seed, 200)];
        const node = new TestNode();
        node.nowMs = Date.now();
        const ours = anonymous(ourSession(node, commands)).split('\r\n');
        const theirs = anonymous(await realSession(server.port, commands)).split('\r\n');
        const at = ours.findIndex((line, i) => line !== theirs[i]);
        if (at >= 0) expect(ours.slice(at - 4, at + 4)).toEqual(theirs.slice(at - 4, at + 4));
        expect(ours.length).toBe(theirs.length);
      }
    });
  }
});

describeWithReference('DEBUG answers as Valkey does', () => {
  for (const protocol of [2, 3] as const) {
    test(`RESP${protocol}`, async () => {
      const server = await startReference(['--enable-debug-command', 'yes']);
      const commands = [
        ...(protocol === 3 ? [HELLO3] : []),
        ...lines(DEBUG_LINES).filter(isComparable),
      ];
      const node = new TestNode({ debug: 'yes' });
      node.nowMs = Date.now();
      expect(await differing(server.port, commands, node)).toBe('');
      await server.stop();
    });
  }
});

describeWithReference('in cluster mode replies equal those of Valkey', () => {
  for (const protocol of [2, 3] as const) {
    test(`a node alone, RESP${protocol}`, async () => {
      const server = await startReference({ cluster: true });
      const cluster = testCluster({ port: server.port });
      const compare = await comparison(server, cluster, protocol);
      expect(await compare(lines(CLUSTER_LINES))).toBe('');

      expect(await compare([['CLUSTER', 'ADDSLOTSRANGE', '0', '16383']])).toBe('');
      await untilServing(server, cluster);
      expect(await compare(lines(SERVING_LINES))).toBe('');
      expect(await compare(CLUSTER_SCRIPTS)).toBe('');
      expect(await compare([['FLUSHALL'], ...grownCommands(100, 1000)])).toBe('');
      for (const session of CLUSTER_TRANSACTIONS) {
        const commands = [...(protocol === 3 ? [HELLO3] : []), ...lines(session)];
        const theirs = anonymous(await realSession(server.port, commands));
        expect(anonymous(ourSession(cluster.node, commands)), session).toBe(theirs);
      }
      await server.stop();
    });

    test(`with cluster-databases, RESP${protocol}`, async () => {
      const server = await startReference({ cluster: true, args: ['--cluster-databases', '4'] });
      const cluster = testCluster({ port: server.port, databases: 4 });
      const compare = await comparison(server, cluster, protocol);
      expect(await compare([['CLUSTER', 'ADDSLOTSRANGE', '0', '16383']])).toBe('');
      await untilServing(server, cluster);
      expect(await compare(lines(DATABASE_LINES))).toBe('');
      await server.stop();
    });
  }
});

type Comparison = (commands: readonly TestCommand[]) => Promise<string>;

/** In commands and replies `SELF` stands for the node's own id. */
async function comparison(
  server: RedisServer,
  cluster: TestCluster,
  protocol: 2 | 3,
): Promise<Comparison> {
  const [reply] = await realReplies(server.port, [['CLUSTER', 'MYID']]);
  const theirId = reply.split('\r\n')[1];
  const hello = protocol === 3 ? [HELLO3] : [];
  return async (commands) => {
    const as = (id: string): TestCommand[] => [
      ...hello,
      ...commands
        .filter(isComparable)
        .map((command) => command.map((word) => (word === 'SELF' ? id : word))),
    ];
    const theirs = await realReplies(server.port, as(theirId));
    cluster.node.nowMs = Date.now();
    const ours = ourReplies(cluster.node, as(SELF_ID));
    const from = hello.length;
    return differences(
      as('SELF').slice(from),
      ours.slice(from).map((text) => text.replaceAll(SELF_ID, 'SELF')),
      theirs.slice(from).map((text) => text.replaceAll(theirId, 'SELF')),
    ).join('\n');
  };
}

/** A primary waits a while after its start before it serves. */
async function untilServing(server: RedisServer, cluster: TestCluster): Promise<void> {
  await eventually('the server serves', async () => {
    const [info] = await realReplies(server.port, [['CLUSTER', 'INFO']]);
    expect(info).toContain('cluster_state:ok');
  });
  cluster.settle(3000);
  cluster.settle(3000);
}

describeWithRedis('INFO', () => {
  test('has the sections and the fields of Redis 7.0, in its order, among newer ones', async () => {
    const server = await startRedis();
    const client = new TestNode().connect();
    for (const words of [
      '',
      'all',
      'everything',
      'default',
      'server memory',
      'ALL foo',
      'foo',
      'cpu',
    ]) {
      const command = ['INFO', ...words.split(' ').filter(Boolean)];
      const [theirs] = await realReplies(server.port, [command]);
      const ours = client.run(...command);
      expect(titles(ours), words).toEqual(titles(theirs));
      expect(
        names(ours).filter((name) => names(theirs).includes(name)),
        words,
      ).toEqual(names(theirs));
    }
    await server.stop();
  });

  const titles = (text: string): string[] => [...text.matchAll(/# \w+/g)].map(([title]) => title);
  const names = (text: string): string[] =>
    [...text.matchAll(/\n(?!cmdstat_|errorstat_|latency)(\w+):/g)].map(([, name]) => name);
});
