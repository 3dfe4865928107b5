import { ServerConnection } from '@slotmesh/connect';
import { expect, it } from 'vitest';
import { forTest } from '../../../scripts/testing/lifetimes.ts';
import { formCluster } from '../src/index.ts';
import { startCluster } from '../src/testing/index.ts';

it('finds a cluster formed while a slot is open, and leaves the slot so', async () => {
  const cluster = forTest(await startCluster({ primaries: 2 }));
  const nodes = cluster.nodes.map(({ port, busPort }) => ({ host: '127.0.0.1', port, busPort }));
  const formed = await formCluster(nodes, { timeoutMs: 10_000 });
  const [source, target] = await Promise.all(
    nodes.map((node) => ServerConnection.open(node, [], 10_000)),
  );
  expect(await target.call(['CLUSTER', 'SETSLOT', '0', 'IMPORTING', formed[0].id])).toBe('OK');
  expect(await source.call(['CLUSTER', 'SETSLOT', '0', 'MIGRATING', formed[1].id])).toBe('OK');

  expect(await formCluster(nodes, { timeoutMs: 10_000 })).toEqual(formed);
  const table = (await source.call(['CLUSTER', 'NODES'])) as Uint8Array;
  expect(new TextDecoder().decode(table)).toContain(`[0->-${formed[1].id}]`);
});
