// What durable writes cost: SETs of 50 clients at a primary with two replicas. Ours with the mode and without it, and Valkey 9.1 with
// WAIT after each write. redis-benchmark cannot send that, so all get the same load from this process.

import { withClusters } from '../../../scripts/bench/peers.ts';
import { takeTurns } from '../../../scripts/bench/rounds.ts';
import { ratio, table } from '../../../scripts/bench-kit.ts';
import { VALKEY_9 } from '../../../scripts/testing/newer-servers.ts';
import { slotmeshNode } from '../../../scripts/testing/servers/server-process.ts';
import { CLIENTS, waitFor, writesPerSecond } from './support/closed-load.ts';

const REPLICAS = 2;
const FULL = { warmUpRounds: 2, rounds: 9, rotates: true, roundMs: 3000 };
const QUICK = { rounds: 1, roundMs: 50 };

// biome-ignore format: one variant a line
const VARIANTS = [
  { name: 'slotmesh, durable', kind: slotmeshNode, durable: true, waiting: null },
  { name: 'slotmesh', kind: slotmeshNode, durable: false, waiting: null },
  { name: `${VALKEY_9.name}, WAIT after the reply`, kind: VALKEY_9, durable: false, waiting: waitFor(REPLICAS, false) },
  { name: `${VALKEY_9.name}, WAIT pipelined`, kind: VALKEY_9, durable: false, waiting: waitFor(REPLICAS) },
] as const;

export async function run({ quick }: { readonly quick: boolean }): Promise<void> {
  const size = quick ? QUICK : FULL;
  const shape = { primaries: 1, replicasPerPrimary: REPLICAS, nodeTimeoutMs: 15_000 };
  const wanted = VARIANTS.map(({ kind, durable }) => ({ kind, durable, ...shape }));
  const rates = await withClusters(wanted, async (clusters) => {
    const results = await takeTurns(clusters, size, async (cluster, { index }) => {
      const { port } = cluster.members[0].server;
      const rate = await writesPerSecond(port, VARIANTS[index].waiting, size.roundMs);
      await cluster.untilSettled({ atRest: true });
      return rate;
    });
    const info = await clusters[0].members[0].server.text('INFO', 'slotmesh');
    if (!quick && !info.includes('durable_members_dropped:0')) {
      throw new Error('a replica was dropped, so some replies did not wait for it');
    }
    return results;
  });
  console.log(`SET by ${CLIENTS} clients, ${REPLICAS} replicas; medians of ${size.rounds} rounds`);
  table(
    VARIANTS.map(({ name }, i) => ({
      server: name,
      'writes/s': Math.round(rates.median(i)),
      'durable reaches': ratio(1, rates.ratio(0, i)),
    })),
  );
}
