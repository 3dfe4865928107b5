// The keepers of all shards are spread over machines, zones and nodes.

import { afterEach, expect, it, vi } from 'vitest';
import { KeeperBurdens } from '../../src/features/durable/keeper-burdens.ts';
import { DurableCluster } from '../support/durable-cluster.ts';

afterEach(() => vi.restoreAllMocks());

function leadersOf(cluster: DurableCluster): number[] {
  return [...cluster.nodes.keys()].filter(
    (node) => cluster.nodes[node].isRunning && cluster.status(node).role === 'leader',
  );
}

/** The keepers of each shard, as numbers of nodes. */
function keepersOf(cluster: DurableCluster): number[][] {
  const ids = [...cluster.nodes.keys()].map((node) => cluster.idOf(node));
  return leadersOf(cluster).map((node) =>
    cluster
      .status(node)
      .keepers.split(',')
      .map((id) => ids.indexOf(id)),
  );
}

function mostKept(cluster: DurableCluster): number {
  const all = keepersOf(cluster).flat();
  return Math.max(...all.map((node) => all.filter((one) => one === node).length));
}

function expectRest(cluster: DurableCluster): void {
  const versions = () => leadersOf(cluster).map((node) => cluster.status(node).version);
  const before = versions();
  cluster.advance(5000);
  expect(versions()).toEqual(before);
}

it.each([3, 7])('gives each node at most one other of %i shards to keep', (primaries) => {
  const cluster = new DurableCluster({ primaries, replicas: 1 });
  cluster.advance(2000);
  expect(mostKept(cluster)).toBe(2);
  expectRest(cluster);
});

it('replaces three of seven primaries that crash together', () => {
  const cluster = new DurableCluster({ primaries: 7, replicas: 1 });
  cluster.kill(0, 1, 4);
  expect(cluster.until(() => leadersOf(cluster).length === 7)).toBeLessThan(1000);
});

it.each([0, 8])('spreads keepers that have gathered on node %i, and then rests', (favourite) => {
  const cluster = new DurableCluster({ primaries: 6, replicas: 1 });
  const id = cluster.idOf(favourite);
  vi.spyOn(KeeperBurdens.prototype, 'of').mockImplementation((node) => Number(node !== id));
  cluster.until(() => mostKept(cluster) === 6);
  vi.restoreAllMocks();
  cluster.advance(3000);
  expect(mostKept(cluster)).toBe(2);
  expectRest(cluster);
});

it('outlasts the loss of a machine whose nodes have addresses of their own', () => {
  const cluster = new DurableCluster({ primaries: 3, replicas: 1 });
  const machines = ['a', 'b', 'c', 'c', 'a', 'b'];
  for (const [node, name] of machines.entries()) {
    expect(cluster.ask(node, `CONFIG SET cluster-announce-machine ${name}`)).toBe('OK');
  }
  cluster.advance(3000);
  for (const keepers of keepersOf(cluster)) {
    expect(keepers.map((node) => machines[node]).sort()).toEqual(['a', 'b', 'c']);
  }
  expectRest(cluster);
  cluster.kill(0, 4);
  expect(cluster.until(() => leadersOf(cluster).length === 3)).toBeLessThan(1000);
});
