// Numbers at the edges of 32, 53 and 64 bits: every command takes, refuses and gives back the same ones as Valkey.

import { expect, test } from 'vitest';
import {
  describeWithReference,
  type RedisServer,
  startReference,
  useServer,
} from '../../../scripts/testing/real-redis.ts';
import { testCluster } from './support/cluster-node.ts';
import { edgeCommands } from './support/edge-commands.ts';
import { set } from './support/replicating.ts';
import { TestNode } from './support/test-node.ts';
import { TestReplication } from './support/test-replication.ts';
import { ourReplies, realReplies, type TestCommand } from './support/transcript.ts';

/** Between the moments at which two servers read their clocks. */
const CLOCKS_APART_MS = 100_000n;
/** Idle times are whole seconds of a clock with 24 bits. */
const IDLE_CLOCK_BITS = 24;
/** Of a mistake there are dozens. */
const SHOWN_MAX = 5;
/** Its lines differ between any two servers. client-filters.test.ts compares the rest. */
const INCOMPARABLE = 'client|list';

describeWithReference('numbers at the edges', () => {
  for (const isCluster of [false, true]) {
    const name = isCluster ? 'in cluster mode' : 'alone';
    const args = ['--slowlog-log-slower-than', '-1'];
    const server = useServer(() => startReference({ cluster: isCluster, args }));

    for (const [command, commands] of edgeCommands(isCluster)) {
      if (command === INCOMPARABLE) continue;
      test(`${command}, ${name}`, async () => {
        const theirs = await realReplies(server.port, [['FLUSHALL'], ...commands]);
        const ours = ourReplies(nodeFor(server, isCluster), [['FLUSHALL'], ...commands]);
        const found: string[] = [];
        let tried = '';
        for (const [i, line] of commands.entries()) {
          const shown = shownLine(line);
          if (line[0] !== line[0].toString().toUpperCase()) tried = shown;
          const [our, their] = [ours, theirs].map((replies) => comparable(shown, replies[i + 1]));
          if (our === their || isSameMoment(tried, shown, our, their)) continue;
          if (isSameIdleTime(shown, our, their)) continue;
          found.push(`${tried}, then ${shown}\n   ours: ${our}\n   real: ${their}`);
        }
        expect(found.slice(0, SHOWN_MAX).join('\n')).toBe('');
      });
    }
  }
});

function nodeFor(server: RedisServer, isCluster: boolean): TestNode {
  const replication = new TestReplication();
  const options = { replication };
  const node = isCluster
    ? testCluster({ port: server.port, ...options }).node
    : new TestNode(options);
  replication.onChange = () => node.processor.replicationChanged();
  node.nowMs = Date.now();
  // The first clients of a server have gone when a test begins.
  for (let i = 0; i < 3; i++) node.processor.disconnect(node.connect().session);
  return node;
}

function shownLine(command: TestCommand): string {
  return command.map((word) => (typeof word === 'string' ? word.slice(0, 40) : '...')).join(' ');
}

/** Without what no two servers have in common: ids, counts of messages, which keys a part of a scan visits. */
function comparable(line: string, reply = 'nothing'): string {
  if (line.startsWith('acl genpass ')) return reply.replaceAll(/[0-9a-f]/g, 'x');
  if (line.startsWith('memory usage ')) return reply.replace(/\d+/, 'some bytes');
  return reply
    .replace(/^\$\d+\r\n(cluster_enabled|cluster_state)[\s\S]*?(?=cluster_known)/, '')
    .replace(/cluster_(size|stats)\S*\r\n/g, '')
    .replace(/total_cluster\S*\r\n/g, '')
    .replace(/^\*2\r\n\$\d+\r\n\d+\r\n\*\d[\s\S]*$/, 'keys and a cursor');
}

/** Times that count from now differ by a moment; those that were given as they are do not. */
function isSameMoment(tried: string, line: string, ours: string, theirs: string): boolean {
  const isCounted = /^P?TTL /.test(line) || !/(EX|PX|expire)AT /i.test(tried);
  if (!isCounted || !/TTL|EXPIRETIME/.test(line)) return false;
  const apart = difference(ours, theirs);
  return apart !== null && isMoment(apart);
}

/** Valkey's LRU clock can tick between two commands. The test node has a fake clock, which does not advance. */
function isSameIdleTime(line: string, ours: string, theirs: string): boolean {
  if (!line.startsWith('OBJECT IDLETIME ')) return false;
  const apart = difference(theirs, ours);
  return apart !== null && isMoment(BigInt.asIntN(IDLE_CLOCK_BITS, apart) * 1000n);
}

/** Null unless both replies are numbers that are not negative. */
function difference(reply: string, other: string): bigint | null {
  const [a, b] = [reply, other].map((one) => /^:(\d+)\r\n$/.exec(one)?.[1]);
  return a === undefined || b === undefined ? null : BigInt(a) - BigInt(b);
}

function isMoment(ms: bigint): boolean {
  return ms < CLOCKS_APART_MS && -ms < CLOCKS_APART_MS;
}

test('no string becomes longer than a value can be, whatever the configuration allows', () => {
  const node = new TestNode();
  const client = node.connect();
  set(node, 'proto-max-bulk-len', String(2n ** 63n - 1n));
  const tooLong = '-ERR string exceeds maximum allowed size (proto-max-bulk-len)\r\n';
  for (const offset of [2 ** 30, 2 ** 31, 2 ** 32, 2 ** 53]) {
    expect(client.run('SETRANGE', 'k', String(offset), 'x')).toBe(tooLong);
  }
  expect(client.run('SETBIT', 'k', String(2 ** 33), '1')).toMatch(/^-ERR bit offset/);
  expect(client.run('BITFIELD', 'k', 'SET', 'u8', String(2 ** 33), '1')).toMatch(
    /^-ERR bit offset/,
  );
  expect(client.run('EXISTS', 'k')).toBe(':0\r\n');
});
