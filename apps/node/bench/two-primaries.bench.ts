// Whether two nodes ever acknowledge writes to one slot: when a primary stood still while its replica took over, and when
// it is cut off from the others without a sound and clients of its own remain. Figures of promises, not of speed: a write
// that a node acknowledges after it has been replaced is lost.

import { seededRandom } from '@slotmesh/machine';
import { PAIR, withClusters } from '../../../scripts/bench/peers.ts';
import { takeTurns } from '../../../scripts/bench/rounds.ts';
import { type BenchOptions, median, table } from '../../../scripts/bench-kit.ts';
import type { ReplicaCluster } from '../../../scripts/testing/servers/replica-cluster.ts';
import type { ServerKind } from '../../../scripts/testing/servers/server-process.ts';
import { type CutPrimaryResult, cutPrimary } from '../test/support/replicas/trials/cut-primary.ts';
import {
  type PausedPrimaryResult,
  pausePrimary,
} from '../test/support/replicas/trials/paused-primary.ts';

const PAUSED_NODE_TIMEOUT_MS = 5000;
/** The default. An election takes some seconds whatever the timeout is: with a short one nobody is in the other's way. */
const CUT_NODE_TIMEOUT_MS = 15_000;
const ROUNDS = 6;

export async function run({ quick }: BenchOptions): Promise<void> {
  const rounds = quick ? 1 : ROUNDS;
  const random = seededRandom(1);

  const pausedTimeoutMs = quick ? 500 : PAUSED_NODE_TIMEOUT_MS;
  const paused = await measure(pausedTimeoutMs, rounds, (cluster) => pausePrimary(cluster));
  console.log(`a primary is paused until its replica has taken over; ${rounds} times each`);
  table(PAIR.map((kind, i) => pausedRow(kind, paused[i])));

  const cutTimeoutMs = quick ? 500 : CUT_NODE_TIMEOUT_MS;
  const leads = Array.from({ length: rounds }, () => random.below(cutTimeoutMs));
  const cut = await measure(cutTimeoutMs, rounds, (cluster, round) =>
    cutPrimary(cluster, { leadMs: leads[round] }),
  );
  console.log(`\na primary is cut off, node timeout ${cutTimeoutMs} ms; ${rounds} times each`);
  table(PAIR.map((kind, i) => cutRow(kind, cut[i])));
}

/** Both servers side by side, each with a cluster of its own: most of the time is waiting. */
async function measure<T>(
  nodeTimeoutMs: number,
  rounds: number,
  trial: (cluster: ReplicaCluster, round: number) => Promise<T>,
): Promise<(readonly T[])[]> {
  const wanted = PAIR.map((kind) => ({ kind, nodeTimeoutMs, cuttable: true }));
  const trials = async (cluster: ReplicaCluster): Promise<readonly T[]> =>
    (await takeTurns([cluster], { rounds }, (_, { round }) => trial(cluster, round))).samples[0];
  return withClusters(wanted, (clusters) => Promise.all(clusters.map(trials)));
}

function pausedRow({ name }: ServerKind, all: readonly PausedPrimaryResult[]) {
  const sum = (of: (one: PausedPrimaryResult) => number): number =>
    all.reduce((total, one) => total + of(one), 0);
  return {
    server: name,
    queued: sum(({ queued }) => queued),
    refused: sum(({ refused }) => refused),
    acknowledged: sum(({ acknowledged }) => acknowledged),
    survived: sum(({ survived }) => survived),
  };
}

function cutRow({ name }: ServerKind, all: readonly CutPrimaryResult[]) {
  const timeouts = all.map(({ isolatedTimeouts }) => isolatedTimeouts);
  const overlaps = all.map((one) => one.overlapMs).filter((ms) => ms > 0);
  const late = all.reduce((sum, one) => sum + one.acknowledgedByIsolated, 0);
  const survived = all.reduce((sum, one) => sum + one.survived, 0);
  return {
    server: name,
    'goes on for, timeouts': `${median(timeouts).toFixed(2)} (${Math.max(...timeouts).toFixed(2)})`,
    'replaced after s': (median(all.map((one) => one.takenOverMs)) / 1000).toFixed(2),
    'two at once': `${overlaps.length} of ${all.length}`,
    'for ms, most': Math.max(0, ...overlaps).toFixed(0),
    'acknowledged by it': late,
    lost: late - survived,
  };
}
