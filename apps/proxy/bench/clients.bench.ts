// From a crash or the silence of a primary to the next served write of each client library, with the settings of docs/clients.md.

import { setTimeout as delay } from 'node:timers/promises';
import { seededRandom } from '@slotmesh/machine';
import { takeTurns } from '../../../scripts/bench/rounds.ts';
import { median, table } from '../../../scripts/bench-kit.ts';
import { ensureRedisPy } from '../../../scripts/testing/redis-py.ts';
import { type Layout, NODE_TIMEOUT_MS, Stage } from '../test/advice/stage.ts';

const LAYOUTS = [
  { name: 'one shard', primaries: 1, replicasPerPrimary: 2 },
  { name: 'three shards', primaries: 3, replicasPerPrimary: 1 },
];
const ROUNDS = 5;
/** Each fault meets another phase of the timers of nodes and clients. */
const LEAD_MS_MAX = 1000;

const FAULTS = ['crash', 'silence'] as const;
type Fault = (typeof FAULTS)[number];

export async function run({ quick }: { readonly quick: boolean }): Promise<void> {
  const problem = ensureRedisPy(console.log);
  if (problem !== null) throw new Error(problem);
  for (const layout of quick ? LAYOUTS.slice(0, 1) : LAYOUTS) {
    const rounds = quick ? 1 : ROUNDS;
    console.log(
      `${layout.name}, node timeout ${NODE_TIMEOUT_MS} ms: ms to the next write, of ${rounds} faults each`,
    );
    await measure(layout, rounds);
  }
}

async function measure(layout: Layout, rounds: number): Promise<void> {
  const stage = await Stage.start(layout);
  const random = seededRandom(1);
  const results = await takeTurns(FAULTS, { rounds }, async (fault) => {
    await stage.cluster.untilSettled();
    await stage.untilServed();
    await delay(random.below(LEAD_MS_MAX));
    return suffer(stage, fault);
  }).finally(() => stage.dispose());
  const of = (fault: Fault, writer: number) => results.of(writer).samples[FAULTS.indexOf(fault)];
  table(
    stage.writers.map(({ name }, i) => ({
      client: name,
      'crash: median': Math.round(median(of('crash', i))),
      'crash: longest': Math.round(Math.max(...of('crash', i))),
      'silence: median': Math.round(median(of('silence', i))),
      'silence: longest': Math.round(Math.max(...of('silence', i))),
    })),
  );
}

/** Returns the time of each writer. The node comes back only when all have been served. */
async function suffer(stage: Stage, fault: Fault): Promise<number[]> {
  const { cluster } = stage;
  const primary = await stage.primary();
  // The signal is sent before the clock starts, so the primary serves no write that counts.
  const ending = fault === 'crash' ? cluster.kill(primary) : cluster.pause(primary);
  const [timesMs] = await Promise.all([stage.untilServed(), ending]);
  if (fault === 'crash') await cluster.restart(primary);
  else cluster.resume(primary);
  return timesMs;
}
