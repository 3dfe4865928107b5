import { MemoryCluster } from '@slotmesh/memory-host';
import { expect, it } from 'vitest';
import { shown } from './support/operator.ts';
import { VirtualClient } from './support/virtual-proxy.ts';

it('waits for a slow primary that imports its first slot, as for any other primary', () => {
  const directives = { 'cluster-node-timeout': '30000' };
  const cluster = new MemoryCluster({ primaries: 1, replicas: 1, directives });
  const [source, target] = cluster.nodes.map(
    (_, i) => cluster.call(i, 'CLUSTER', 'MYID') as Uint8Array,
  );
  expect(cluster.call(1, 'CLUSTER', 'REPLICATE', 'NO', 'ONE')).toBe('OK');
  cluster.advance(3000);
  expect(cluster.call(1, 'CLUSTER', 'SETSLOT', '3300', 'IMPORTING', source)).toBe('OK');
  expect(cluster.call(0, 'CLUSTER', 'SETSLOT', '3300', 'MIGRATING', target)).toBe('OK');
  const client = new VirtualClient(cluster, cluster.startProxy({}));
  expect(client.call('SET', 'a', '1')).toBe('OK');
  cluster.setDelay(1, 1200);
  expect(shown(client.call('SET', 'b', '1'))).toContain('OK');
});

it('logs the size of the cluster once, while its first primary is down', () => {
  const cluster = new MemoryCluster({ directives: { 'cluster-node-timeout': '30000' } });
  const lines: string[] = [];
  cluster.nodes[0].kill();
  const proxy = cluster.startProxy({
    settings: { retrySeconds: 2 },
    log: (line) => lines.push(line),
  });
  new VirtualClient(cluster, proxy).call('GET', 'b');
  expect(lines.filter((line) => line.includes('The cluster has 3 primaries'))).toHaveLength(1);
});
