// How long a slot is not served when its primary is killed: from kill -9 to the first write that its replica acknowledges.
// Three primaries with a replica each; a client asks the replica every few milliseconds.

import { seededRandom } from '@slotmesh/machine';
import { PAIR, withClusters } from '../../../scripts/bench/peers.ts';
import { takeTurns } from '../../../scripts/bench/rounds.ts';
import { type BenchOptions, median, table } from '../../../scripts/bench-kit.ts';
import { slotmeshNode } from '../../../scripts/testing/servers/server-process.ts';
import { killPrimary } from '../test/support/replicas/trials/killed-primary.ts';

const NODE_TIMEOUTS_MS = [2000, 5000];
const ROUNDS = 10;
/** Our default strategy is compatible with all versions. The last kind has the elections of Valkey 9. */
const KINDS = [
  ...PAIR,
  {
    ...slotmeshNode,
    name: `${slotmeshNode.name}, valkey9`,
    directives: ['--slotmesh-election-strategy', 'valkey9'],
  },
];

export async function run({ quick }: BenchOptions): Promise<void> {
  const rounds = quick ? 1 : ROUNDS;
  const rows = [];
  for (const nodeTimeoutMs of quick ? [500] : NODE_TIMEOUTS_MS) {
    const random = seededRandom(nodeTimeoutMs);
    const leadsMs = Array.from({ length: rounds }, () => random.below(nodeTimeoutMs));
    const wanted = KINDS.map((kind) => ({ kind, nodeTimeoutMs }));
    const { samples } = await withClusters(wanted, (clusters) =>
      takeTurns(clusters, { rounds, rotates: true }, (cluster, { round }) =>
        killPrimary(cluster, { leadMs: leadsMs[round], shard: round % cluster.shards.length }),
      ),
    );
    for (const [i, { name }] of KINDS.entries()) {
      const seconds = samples[i].map((ms) => ms / 1000);
      rows.push({
        'node timeout ms': nodeTimeoutMs,
        server: name,
        'median s': median(seconds).toFixed(2),
        'least s': Math.min(...seconds).toFixed(2),
        'most s': Math.max(...seconds).toFixed(2),
      });
    }
  }
  console.log(`kill -9 of a primary to the first write to its slots, ${rounds} times each`);
  table(rows);
}
