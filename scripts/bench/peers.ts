// Starts the servers that a benchmark compares, and stops them afterwards.

import { secondsOf } from '../bench-kit.ts';
import { eventually } from '../testing/eventually.ts';
import { VALKEY_9 } from '../testing/newer-servers.ts';
import { withFleet } from '../testing/servers/fleet.ts';
import { ReplicaCluster, type ReplicaClusterOptions } from '../testing/servers/replica-cluster.ts';
import type { ServerKind } from '../testing/servers/server-process.ts';
import { type ServerProcess, slotmeshNode } from '../testing/servers/server-process.ts';
/** Our node first, then Valkey. */
export const PAIR: readonly ServerKind[] = [slotmeshNode, VALKEY_9];
export const STANDALONE: readonly string[] = ['--cluster-enabled', 'no'];

export type Servers = readonly ServerProcess[];

/** Runs `work` with a server of each kind, in cluster mode, each alone with all slots. */
export function withServers<Result>(
  kinds: readonly ServerKind[],
  args: readonly string[],
  work: (servers: Servers) => Promise<Result>,
): Promise<Result> {
  return withFleet(kinds, args, async (servers) => {
    for (const server of servers) await server.call('CLUSTER', 'ADDSLOTSRANGE', 0, 16383);
    for (const server of servers) {
      await eventually(`${server.kind.name} serves`, () => server.call('SET', 'key', 'x'));
      await server.call('FLUSHALL');
    }
    return work(servers);
  });
}

/** Runs `work` with a cluster of each description. */
export async function withClusters<Result>(
  wanted: readonly ReplicaClusterOptions[],
  work: (clusters: readonly ReplicaCluster[]) => Promise<Result>,
): Promise<Result> {
  const clusters: ReplicaCluster[] = [];
  try {
    for (const options of wanted) clusters.push(await ReplicaCluster.start(options));
    return await work(clusters);
  } finally {
    await Promise.all(clusters.map((cluster) => cluster.dispose()));
  }
}

/** The time of a start from the files that the server leaves at `signal`. Rejects unless it has `keys` keys then. */
export async function restartSeconds(
  server: ServerProcess,
  signal: NodeJS.Signals,
  keys: number,
): Promise<number> {
  await server.kill(signal);
  const seconds = await secondsOf(() => server.start());
  const loaded = await server.call('DBSIZE');
  if (loaded !== keys) throw new Error(`${server.kind.name} has loaded ${loaded} of ${keys} keys`);
  return seconds;
}
