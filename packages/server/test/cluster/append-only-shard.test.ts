// A shard whose nodes have append-only files: who may lead, and what a node does while it loads.

import { type DiskOperation, MemoryCluster } from '@slotmesh/memory-host';
import { expect, it } from 'vitest';

/** Node 0 serves the key `b`. */
const [PRIMARY, REPLICA] = [0, 3];

function started(more: Record<string, string> = {}) {
  const lines: string[] = [];
  const directives = { appendonly: 'yes', 'cluster-node-timeout': '2000', save: '', ...more };
  const log = (node: number, line: string) => lines.push(`${node} ${line}`);
  const cluster = new MemoryCluster({ primaries: 3, replicas: 1, directives, log });
  cluster.call(PRIMARY, 'INCR', 'b');
  cluster.advance(1500);
  return {
    cluster,
    lines,
    roleOf: (node: number) => cluster.nodes[node].server.replication.role,
    /** Holds operations of one kind. The returned function ends that. */
    hold(node: number, kind: DiskOperation['step']) {
      const { disk } = cluster.nodes[node];
      const held: (() => void)[] = [];
      disk.intercept = ({ step }, proceed) => (step === kind ? void held.push(proceed) : proceed());
      return () => {
        disk.intercept = null;
        for (const proceed of held) proceed();
      };
    },
  };
}

it('a replica that hears from the cluster while it loads follows its primary afterwards', () => {
  const { cluster, hold, roleOf } = started();
  cluster.nodes[REPLICA].kill();
  const release = hold(REPLICA, 'sync');
  cluster.nodes[REPLICA].start();
  cluster.advance(3000);
  release();
  cluster.agree();
  expect(roleOf(REPLICA)).toBe('replica');
  expect(cluster.nodes[REPLICA].server.replication.isLinkUp).toBe(true);
});

it('a manual failover waits for the fsync of the replica, under any policy', () => {
  const { cluster, hold, roleOf } = started({ appendfsync: 'no' });
  const release = hold(REPLICA, 'sync');
  cluster.call(REPLICA, 'CLUSTER', 'FAILOVER');
  cluster.advance(2000);
  expect(roleOf(REPLICA)).toBe('replica');
  release();
  cluster.advance(500);
  expect(roleOf(REPLICA)).toBe('primary');
});

it('a replica is not elected while its files have the data from before a full synchronization', () => {
  const { cluster, hold, roleOf } = started({ 'enable-debug-command': 'yes' });
  cluster.nodes[REPLICA].kill();
  cluster.call(PRIMARY, 'SET', '{b}other', '1');
  cluster.call(PRIMARY, 'DEBUG', 'CHANGE-REPL-ID');
  cluster.call(PRIMARY, 'INCR', 'b');
  const release = hold(REPLICA, 'create');
  cluster.nodes[REPLICA].start();
  cluster.advance(1500);
  expect(cluster.call(REPLICA, 'DBSIZE')).toBe(2);
  cluster.nodes[PRIMARY].kill();
  cluster.advance(10_000);
  expect(roleOf(REPLICA)).toBe('replica');
  release();
  cluster.agree();
  expect(cluster.call(REPLICA, 'INCR', 'b')).toBe(3);
});

it('a crashed primary that is stopped again still yields to a restarted replica with more', () => {
  const { cluster, hold, lines } = started();
  const [primary, replica] = [cluster.nodes[PRIMARY], cluster.nodes[REPLICA]];
  hold(PRIMARY, 'write');
  cluster.connect(PRIMARY).send(['INCR', 'b'], () => undefined);
  cluster.advance(100);
  for (const node of [primary, replica]) node.kill();
  primary.disk.intercept = null;
  primary.start();
  cluster.advance(1700);
  cluster.connect(PRIMARY).send(['SHUTDOWN', 'NOSAVE', 'NOW'], () => undefined);
  cluster.advance(100);
  for (const node of [primary, replica]) node.start();
  cluster.agree();
  expect(lines.filter((line) => /^0 A replica is ahead/.test(line))).toHaveLength(1);
  expect(cluster.call(REPLICA, 'INCR', 'b')).toBe(3);
});

it('a replica syncs its file before it replaces a primary that has stepped down', () => {
  const { cluster, hold, roleOf } = started({ appendfsync: 'no' });
  const primary = cluster.nodes[PRIMARY];
  hold(PRIMARY, 'write');
  const release = hold(REPLICA, 'sync');
  cluster.connect(PRIMARY).send(['INCR', 'b'], () => undefined);
  cluster.advance(100);
  primary.kill();
  primary.disk.intercept = null;
  primary.start();
  cluster.advance(5000);
  expect([primary.server.cluster?.core.hasSteppedDown, roleOf(REPLICA)]).toEqual([true, 'replica']);
  release();
  cluster.agree(5000);
  expect(cluster.call(REPLICA, 'INCR', 'b')).toBe(3);
});

it.each([
  ['everysec', true],
  ['always', false],
])('under %s a replica writes its file in batches: %s', (appendfsync, isBatched) => {
  const { cluster } = started({ appendfsync });
  let writeCount = 0;
  cluster.nodes[REPLICA].disk.intercept = ({ step }, proceed) => {
    if (step === 'write') writeCount++;
    proceed();
  };
  for (let i = 0; i < 100; i++) {
    cluster.call(PRIMARY, 'INCR', 'b');
    cluster.advance(2);
  }
  expect(writeCount < 20).toBe(isBatched);
  cluster.advance(200);
  for (const node of [PRIMARY, REPLICA]) cluster.nodes[node].kill();
  cluster.nodes[REPLICA].start();
  cluster.advance(500);
  cluster.call(REPLICA, 'CLUSTER', 'FAILOVER', 'TAKEOVER');
  cluster.advance(5000);
  expect(cluster.call(REPLICA, 'INCR', 'b')).toBe(102);
});
