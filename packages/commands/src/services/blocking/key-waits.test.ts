// Clients that wait for keys. The order in which clients are served is compared with redis-server in apps/node/test/scenes/blocking.txt.

import { describe, expect, test } from 'vitest';
import { type TestCluster, testCluster } from '../../../test/support/cluster-node.ts';
import { replicating } from '../../../test/support/replicating.ts';
import { type TestClient, TestNode } from '../../../test/support/test-node.ts';

function clientsOf(node: TestNode, count: number): TestClient[] {
  return Array.from({ length: count }, () => node.connect());
}

const popped = (key: string, element: string): string =>
  `*2\r\n$${key.length}\r\n${key}\r\n$${element.length}\r\n${element}\r\n`;
const WAITS = '';

describe('clients that wait for a key', () => {
  test('keep their place and their deadline if nothing is left for them', () => {
    const node = new TestNode();
    const [first, second, pusher] = clientsOf(node, 3);
    first.run('BLPOP', 'k', 'other', '0.1');
    node.nowMs += 50;
    second.run('BLPOP', 'k', '9');
    // The key holds a value when the command is over, but none for these clients.
    pusher.run('SET', 'k', 'a string');
    pusher.run('DEL', 'k');
    pusher.run('RPUSH', 'other', 'a');
    expect(first.take()).toBe(popped('other', 'a'));
    first.run('BLPOP', 'k', '0.1');
    node.nowMs += 99;
    node.processor.tick();
    expect(first.take()).toBe(WAITS);
    node.nowMs += 1;
    node.processor.tick();
    expect(first.take()).toBe('*-1\r\n');
    pusher.run('RPUSH', 'k', 'b');
    expect([first.take(), second.take()]).toEqual(['', popped('k', 'b')]);
  });

  test('count as one call, and replicas get their change after the one that woke them', () => {
    const { node, client, replication } = replicating('primary');
    const waiting = node.connect();
    const streamOf = (command: string, ...push: string[]): string[] => {
      expect(waiting.run(...command.split(' '))).toBe(WAITS);
      client.run(...push);
      expect(waiting.take()).not.toBe(WAITS);
      return replication.take();
    };
    expect(streamOf('BLPOP k 0', 'RPUSH', 'k', 'a')).toEqual(['0 RPUSH k a', '0 LPOP k']);
    expect(streamOf('BRPOP k 0', 'LPUSH', 'k', 'a')).toEqual(['0 LPUSH k a', '0 RPOP k']);
    expect(streamOf('BLMPOP 0 1 k LEFT COUNT 9', 'LPUSH', 'k', 'a', 'b')).toEqual([
      '0 LPUSH k a b',
      '0 LPOP k 2',
    ]);
    expect(streamOf('BLMOVE k l LEFT RIGHT 0', 'LPUSH', 'k', 'a')).toEqual([
      '0 LPUSH k a',
      '0 LMOVE k l LEFT RIGHT',
    ]);
    expect(streamOf('BRPOPLPUSH k l 0', 'LPUSH', 'k', 'a')).toEqual([
      '0 LPUSH k a',
      '0 RPOPLPUSH k l',
    ]);
    expect(client.run('INFO', 'commandstats')).toMatch(/cmdstat_blpop:calls=1,/);
  });

  test('are redirected when the node loses the slot of their key', () => {
    const { node, settle }: TestCluster = testCluster();
    const [waiting, admin] = clientsOf(node, 2);
    admin.run('CLUSTER', 'ADDSLOTSRANGE', '0', '16383');
    settle(3000);
    settle(3000);
    expect(waiting.run('BLPOP', 'k', '0')).toBe(WAITS);
    node.processor.tick();
    expect(waiting.take()).toBe(WAITS);
    admin.run('CLUSTER', 'DELSLOTS', '7629');
    node.processor.tick();
    expect(waiting.take()).toBe('-CLUSTERDOWN Hash slot not served\r\n');
  });
});

test('XREADGROUP fails when its key is removed', () => {
  for (const change of ['DEL k', 'RENAME k other', 'FLUSHDB', 'FLUSHALL', 'SWAPDB 0 1']) {
    const [waiting, other] = clientsOf(new TestNode(), 2);
    other.run('XGROUP', 'CREATE', 'k', 'g', '$', 'MKSTREAM');
    waiting.run('XREADGROUP', 'GROUP', 'g', 'c', 'BLOCK', '0', 'STREAMS', 'k', '>');
    other.run('EXPIRE', 'k', '100');
    expect(waiting.take()).toBe(WAITS);
    expect(other.run('INFO', 'clients')).toContain('total_blocking_keys_on_nokey:1\r\n');
    other.run(...change.split(' '));
    expect(waiting.take(), change).toMatch(/^-NOGROUP No such key 'k'/);
  }
});
