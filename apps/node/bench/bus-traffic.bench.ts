// What the cluster bus costs a real node, beside Valkey: at rest, and for a PUBLISH. Half of the nodes are replicas, and all settings
// are the defaults. Both clusters of a size run at the same time. `--only=24` chooses sizes.

import { setTimeout as delay } from 'node:timers/promises';
import { cpuSeconds, sumOver } from '../../../scripts/bench/costs.ts';
import { PAIR } from '../../../scripts/bench/peers.ts';
import { type BenchOptions, type TableRow, table } from '../../../scripts/bench-kit.ts';
import { BUS_PORT_OFFSET } from '../../../scripts/testing/ports.ts';
import { clusterInfo } from '../../../scripts/testing/servers/cluster-view.ts';
import { Fleet } from '../../../scripts/testing/servers/fleet.ts';
import type { ServerProcess } from '../../../scripts/testing/servers/server-process.ts';
import { formCluster } from '../src/forming/form-cluster.ts';

const SIZES = [24, 60];
const NODE_TIMEOUT_MS = 15_000;
const FORMING_MS_MAX = 600_000;
/** After a cluster is formed: until its nodes have released what that took. */
const SETTLE_MS = 45_000;
const WINDOW_MS = 60_000;
const PUBLISHED = 100;

interface Sample {
  readonly atMs: number;
  readonly cpuMs: number;
  readonly bytes: number;
  readonly messages: number;
}

export async function run({ quick, only = [] }: BenchOptions): Promise<void> {
  const rows: TableRow[] = [];
  const sizes = quick ? [2] : only.length > 0 ? only.map(Number) : SIZES;
  for (const size of sizes) rows.push(...(await measure(size, quick)));
  table(rows);
}

async function measure(size: number, quick: boolean): Promise<TableRow[]> {
  const fleets = PAIR.map(() => new Fleet());
  try {
    for (const [i, fleet] of fleets.entries()) {
      while (fleet.servers.length < size) {
        await fleet.start([PAIR[i]], ['--cluster-node-timeout', String(NODE_TIMEOUT_MS)]);
      }
      await formCluster(
        fleet.servers.map(({ port }) => ({
          host: '127.0.0.1',
          port,
          busPort: port + BUS_PORT_OFFSET,
        })),
        { replicas: quick ? 0 : 1, timeoutMs: FORMING_MS_MAX },
      );
    }
    await delay(quick ? 0 : SETTLE_MS);
    return await Promise.all(
      fleets.map(async ({ servers }, i) => ({
        nodes: size,
        server: PAIR[i].name,
        ...(await idleCosts(servers, quick ? 100 : WINDOW_MS)),
        'bytes of a PUBLISH': await publishedBytes(servers),
      })),
    );
  } finally {
    for (const fleet of fleets) await fleet.dispose();
  }
}

async function idleCosts(servers: readonly ServerProcess[], forMs: number): Promise<TableRow> {
  const before = await sample(servers);
  // Answering CLUSTER INFO is no part of the rest.
  const cpuMs = sumOver(servers, cpuSeconds) * 1000;
  await delay(forMs);
  const after = await sample(servers);
  const nodeSeconds = (servers.length * (after.atMs - before.atMs)) / 1000;
  return {
    'kB/s': ((after.bytes - before.bytes) / 1000 / nodeSeconds).toFixed(2),
    'messages/s': ((after.messages - before.messages) / nodeSeconds).toFixed(1),
    'CPU ms/s': ((after.cpuMs - cpuMs) / nodeSeconds).toFixed(2),
  };
}

async function sample(servers: readonly ServerProcess[]): Promise<Sample> {
  const [atMs, cpuMs] = [performance.now(), sumOver(servers, cpuSeconds) * 1000];
  const infos = await Promise.all(servers.map(clusterInfo));
  const sum = (name: string): number =>
    infos.reduce((all, info) => all + Number(info.get(`cluster_stats_${name}_sent`)), 0);
  return { atMs, cpuMs, bytes: sum('bytes'), messages: sum('messages') };
}

/** For each receiver of a message of 5 bytes, on a channel of 7. */
async function publishedBytes(servers: readonly ServerProcess[]): Promise<string> {
  const [first] = servers;
  for (let i = 0; i < PUBLISHED; i++) await first.call('PUBLISH', 'channel', 'hello');
  const bytes = Number((await clusterInfo(first)).get('cluster_stats_pubsub_bytes_sent'));
  return (bytes / PUBLISHED / (servers.length - 1)).toFixed(0);
}
