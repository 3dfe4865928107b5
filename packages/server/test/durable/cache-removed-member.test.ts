import { expect, test } from 'vitest';
import { DurableCluster } from '../support/durable-cluster.ts';

const CACHE = { 'slotmesh-disposable': 'yes', save: '', 'maxmemory-policy': 'allkeys-lru' };

/** Node 2 is the primary and no member. Of the members, node 0 has lost its data, and node 1 stays away. */
function cacheWithStalePrimary(): { cluster: DurableCluster; away: string } {
  const cluster = new DurableCluster({ primaries: 1, replicas: 2, directives: CACHE });
  const away = cluster.idOf(1);
  expect(cluster.ask(0, 'SET b old')).toBe('OK');
  cluster.isolate(2);
  expect(cluster.ask(0, 'SET b new')).toBe('OK');
  cluster.until(() => cluster.status(0).member_count === '2');
  cluster.kill(0, 1);
  expect(cluster.ask(2, 'CLUSTER FAILOVER TAKEOVER')).toBe('OK');
  for (const node of [0, 1]) cluster.setCut(2, node, false);
  cluster.start(0);
  cluster.advance(8000);
  expect([2, 0].map((node) => (cluster.ask(node, 'ROLE') as unknown[])[0])).toEqual([
    'master',
    'slave',
  ]);
  expect(`${cluster.ask(2, 'GET b')}`).toContain('CLUSTERDOWN');
  return { cluster, away };
}

test('a primary that was no member starts a cache empty when the last member is removed', () => {
  const { cluster, away } = cacheWithStalePrimary();
  for (const node of [2, 0]) cluster.ask(node, `CLUSTER FORGET ${away}`);
  const leader = cluster.settled(2);
  expect(cluster.ask(leader, 'GET b')).toBeNull();
  expect(cluster.ask(leader, 'SET b again')).toBe('OK');
});
