// From kill -9 of the primary to the next acknowledged write of each client library in Sentinel mode: a single shard with durable writes,
// beside Valkey with three Sentinels. It fails if the single shard loses an acknowledged write.

import { setTimeout as delay } from 'node:timers/promises';
import { seededRandom } from '@slotmesh/machine';
import { type BenchOptions, median, table } from '../../../scripts/bench-kit.ts';
import { ensureNewerServers } from '../../../scripts/testing/newer-servers.ts';
import { ensureRedisPy } from '../../../scripts/testing/redis-py.ts';
import { Kills } from '../test/sentinel/kills.ts';
import {
  ADVISED_REDIS_PY,
  IOREDIS,
  NODE_REDIS,
  PLAIN_REDIS_PY,
} from '../test/sentinel/libraries.ts';
import {
  DOWN_AFTER_MS,
  NODE_TIMEOUT_MS,
  startSlotmesh,
  startValkey,
} from '../test/sentinel/services.ts';

const LIBRARIES = [IOREDIS, NODE_REDIS, PLAIN_REDIS_PY, ADVISED_REDIS_PY];
const KILLS = 20;
/** Each kill meets another phase of the timers of servers and clients. */
const LEAD_MS_MAX = 1000;

export async function run({ quick }: BenchOptions): Promise<void> {
  const problem = ensureRedisPy(console.log) ?? ensureNewerServers(console.log);
  if (problem !== null) throw new Error(problem);
  const count = quick ? 1 : KILLS;
  console.log(
    `ms from a kill to the next write, of ${count} kills each; ` +
      `node timeout ${NODE_TIMEOUT_MS} ms, down-after-milliseconds ${DOWN_AFTER_MS}`,
  );
  const sides: Kills[] = [];
  try {
    for (const start of [startSlotmesh, startValkey]) {
      const side = new Kills(await start());
      sides.push(side);
      await side.service.untilSettled();
      for (const library of LIBRARIES) await side.add(library);
    }
    await report(sides, await takeTurns(sides, count));
  } finally {
    await Promise.all(sides.map((side) => side.dispose()));
  }
}

/** Returns the outages by side, kill and library. */
async function takeTurns(sides: readonly Kills[], count: number): Promise<number[][][]> {
  const random = seededRandom(1);
  const outages: number[][][] = sides.map(() => []);
  for (let kill = 0; kill < count; kill++) {
    for (const [i, side] of sides.entries()) {
      await side.untilServed();
      await delay(random.below(LEAD_MS_MAX));
      outages[i].push(await side.killPrimary());
    }
  }
  return outages;
}

async function report(sides: readonly Kills[], outages: readonly number[][][]): Promise<void> {
  const tallies = await Promise.all(sides.map((side) => side.tally()));
  table(
    sides.flatMap(({ service }, side) =>
      LIBRARIES.map(({ name }, library) => {
        const timesMs = outages[side].map((kill) => kill[library]);
        return {
          server: service.name,
          client: name,
          median: Math.round(median(timesMs)),
          longest: Math.round(Math.max(...timesMs)),
          'over 1 s': timesMs.filter((ms) => ms > 1000).length,
          ...tallies[side][library],
        };
      }),
    ),
  );
  if (tallies[0].some(({ lost }) => lost > 0)) throw new Error('an acknowledged write is lost');
}
