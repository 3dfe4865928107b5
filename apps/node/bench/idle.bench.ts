// What a cluster costs in which nothing happens: processor time and resident memory of six nodes together, three primaries
// with a replica each. Once with slots in three ranges, as redis-cli deals them out, and once with every slot next to
// slots of other nodes, which makes 16,384 ranges. Also how long the six take to become a cluster.

import { setTimeout as delay } from 'node:timers/promises';
import { SLOT_COUNT } from '@slotmesh/crc16-slots';
import { cpuSeconds, residentBytes, sumOver } from '../../../scripts/bench/costs.ts';
import { PAIR } from '../../../scripts/bench/peers.ts';
import { type BenchOptions, type TableRow, table } from '../../../scripts/bench-kit.ts';
import { eventually } from '../../../scripts/testing/eventually.ts';
import { outputOf } from '../../../scripts/testing/redis-server.ts';
import { clusterInfo } from '../../../scripts/testing/servers/cluster-view.ts';
import { withFleet } from '../../../scripts/testing/servers/fleet.ts';
import type { ServerKind, ServerProcess } from '../../../scripts/testing/servers/server-process.ts';

const NODES = 6;
const PRIMARIES = 3;
const NODE_TIMEOUT_MS = 5000;
/** After the cluster is formed: until the nodes have given back what that took. */
const SETTLE_MS = 10_000;
const WINDOW_MS = 30_000;
const SLOTS_CALLS = 20;

const LAYOUTS = ['three ranges', 'single slots'] as const;
type Layout = (typeof LAYOUTS)[number];

export async function run({ quick }: BenchOptions): Promise<void> {
  const rows: TableRow[] = [];
  for (const layout of LAYOUTS) {
    for (const kind of PAIR) rows.push(await measure(kind, layout, quick));
  }
  console.log(`${NODES} idle nodes together, node timeout ${NODE_TIMEOUT_MS / 1000} s`);
  table(rows);
}

async function measure(kind: ServerKind, layout: Layout, quick: boolean): Promise<TableRow> {
  const args = ['--cluster-node-timeout', String(NODE_TIMEOUT_MS)];
  return withFleet(Array(NODES).fill(kind), args, async (servers) => {
    const startMs = performance.now();
    if (layout === 'three ranges') await createByRedisCli(servers);
    else await dealOutSingleSlots(servers);
    await untilOk(servers);
    const formedMs = performance.now() - startMs;
    await delay(quick ? 0 : SETTLE_MS);
    const before = sumOver(servers, cpuSeconds);
    const beforeMs = performance.now();
    await delay(quick ? 100 : WINDOW_MS);
    const seconds = (performance.now() - beforeMs) / 1000;
    const cpuMs = (sumOver(servers, cpuSeconds) - before) * 1000;
    const memoryMb = sumOver(servers, residentBytes) / 2 ** 20;
    return {
      slots: layout,
      server: kind.name,
      'until ok s': (formedMs / 1000).toFixed(2),
      'CPU ms/s': (cpuMs / seconds).toFixed(1),
      'memory MB': memoryMb.toFixed(0),
      'CLUSTER SLOTS ms': (await slotsCallMs(servers[0], quick ? 1 : SLOTS_CALLS)).toFixed(2),
    };
  });
}

async function createByRedisCli(servers: readonly ServerProcess[]): Promise<void> {
  const addresses = servers.map(({ address }) => address);
  const args = ['--cluster', 'create', ...addresses, '--cluster-replicas', '1', '--cluster-yes'];
  await outputOf('redis-cli', args, { timeoutMs: 90_000 });
}

async function dealOutSingleSlots(servers: readonly ServerProcess[]): Promise<void> {
  for (const [i, server] of servers.entries()) {
    await server.call('CLUSTER', 'SET-CONFIG-EPOCH', i + 1);
    if (i > 0) await servers[0].call('CLUSTER', 'MEET', '127.0.0.1', server.port);
    if (i >= PRIMARIES) continue;
    const slots = Array.from({ length: SLOT_COUNT }, (_, slot) => slot);
    await server.call('CLUSTER', 'ADDSLOTS', ...slots.filter((slot) => slot % PRIMARIES === i));
  }
  await untilOk(servers);
  for (let i = PRIMARIES; i < NODES; i++) {
    const primary = await servers[i - PRIMARIES].text('CLUSTER', 'MYID');
    await servers[i].call('CLUSTER', 'REPLICATE', primary);
  }
}

async function untilOk(servers: readonly ServerProcess[]): Promise<void> {
  await eventually(
    'all nodes serve the cluster',
    async () => {
      for (const server of servers) {
        const info = await clusterInfo(server);
        if (info.get('cluster_state') !== 'ok' || info.get('cluster_known_nodes') !== `${NODES}`) {
          throw new Error(`${server.address}: ${[...info].join(' ')}`);
        }
      }
    },
    { timeoutMs: 60_000, intervalMs: 20 },
  );
}

async function slotsCallMs(server: ServerProcess, calls: number): Promise<number> {
  const startMs = performance.now();
  for (let i = 0; i < calls; i++) await server.call('CLUSTER', 'SLOTS');
  return (performance.now() - startMs) / calls;
}
