// From kill -9 of a primary to the next acknowledged write, at the default node timeout: with durable writes, directly and through the
// proxy, and in Valkey 9.1. Valkey cannot replace the primary of a single shard, so its three shards are the peer of both layouts.

import { keyForSlot } from '@slotmesh/crc16-slots';
import { seededRandom } from '@slotmesh/machine';
import { median, table } from '../../../scripts/bench-kit.ts';
import { VALKEY_9 } from '../../../scripts/testing/newer-servers.ts';
import { ReplicaCluster } from '../../../scripts/testing/servers/replica-cluster.ts';
import { slotmeshNode } from '../../../scripts/testing/servers/server-process.ts';
import { RedisProxy } from '../../proxy/src/index.ts';
import { killPrimary } from '../test/support/replicas/trials/killed-primary.ts';
import { Probe } from '../test/support/replicas/trials/probe.ts';
import { within } from '../test/support/replicas/within.ts';

/** A failover of Valkey is nearly all waiting, so several of its clusters run side by side. */
const FULL = { kills: 20, nodeTimeoutMs: 15_000, peerClusters: 5 };
const QUICK = { kills: 1, nodeTimeoutMs: 500, peerClusters: 1 };
const LAYOUTS = [
  { name: 'three shards', primaries: 3, replicasPerPrimary: 1 },
  { name: 'one shard', primaries: 1, replicasPerPrimary: 2 },
];
/** Each kill meets another phase of the nodes' ticks. */
const LEAD_MS_MAX = 1000;
const SERVED_TIMEOUT_MS = 30_000;

type Size = typeof FULL;

export async function run({ quick }: { readonly quick: boolean }): Promise<void> {
  const size = quick ? QUICK : FULL;
  const peerMs = await measurePeer(size);
  const rows: [name: string, timesMs: number[]][] = [[`${VALKEY_9.name}, three shards`, peerMs]];
  for (const layout of LAYOUTS) {
    const [directMs, proxyMs] = await measure(layout, size);
    rows.push([`durable, ${layout.name}`, directMs], [`durable, ${layout.name}, proxy`, proxyMs]);
  }
  console.log(
    `kill -9 to the next write, ${size.kills} times; node timeout ${size.nodeTimeoutMs} ms`,
  );
  table(
    rows.map(([server, timesMs]) => ({
      server,
      'median ms': Math.round(median(timesMs)),
      'most ms': Math.round(Math.max(...timesMs)),
      "of Valkey's": (median(timesMs) / median(peerMs)).toFixed(3),
    })),
  );
}

async function measurePeer({ kills, nodeTimeoutMs, peerClusters }: Size): Promise<number[]> {
  const timesMs: number[] = [];
  const killInOne = async (_: unknown, seed: number): Promise<void> => {
    const cluster = await ReplicaCluster.start({ kind: VALKEY_9, nodeTimeoutMs });
    const random = seededRandom(seed);
    try {
      for (let round = 0; round < kills / peerClusters; round++) {
        const leadMs = random.below(LEAD_MS_MAX);
        timesMs.push(await killPrimary(cluster, { leadMs, shard: round % cluster.shards.length }));
      }
    } finally {
      await cluster.dispose();
    }
  };
  const ends = await Promise.allSettled(Array.from({ length: peerClusters }, killInOne));
  for (const end of ends) if (end.status === 'rejected') throw end.reason;
  return timesMs;
}

async function measure(
  layout: (typeof LAYOUTS)[number],
  { kills, nodeTimeoutMs }: Size,
): Promise<[directMs: number[], proxyMs: number[]]> {
  const [directMs, proxyMs]: number[][] = [[], []];
  const random = seededRandom(nodeTimeoutMs);
  const options = { ...layout, kind: slotmeshNode, durable: true, nodeTimeoutMs };
  const cluster = await ReplicaCluster.start(options);
  let proxy: RedisProxy | undefined;
  try {
    const seeds = cluster.members.map(({ server }) => ({ host: '127.0.0.1', port: server.port }));
    proxy = await RedisProxy.start({ cluster: seeds, port: 0, logFile: '/dev/null' });
    const { port } = proxy;
    const meanwhile = async (key: string, killedMs: number): Promise<void> => {
      proxyMs.push((await firstWriteMs(port, key)) - killedMs);
    };
    for (let round = 0; round < kills; round++) {
      const shard = round % cluster.shards.length;
      // The proxy has a connection to the primary that will be killed.
      await firstWriteMs(port, keyForSlot(cluster.shards[shard].firstSlot, 'warm:'));
      const leadMs = random.below(LEAD_MS_MAX);
      directMs.push(await killPrimary(cluster, { leadMs, shard, meanwhile }));
    }
  } finally {
    await proxy?.stop();
    await cluster.dispose();
  }
  return [directMs, proxyMs];
}

/** When a write that is sent from now on was acknowledged, by the monotonic clock. */
async function firstWriteMs(port: number, key: string): Promise<number> {
  const probe = new Probe(port, key);
  try {
    await within(SERVED_TIMEOUT_MS, probe.nextAcknowledged());
  } finally {
    await probe.stop();
  }
  return probe.rows[0].fromMs;
}
