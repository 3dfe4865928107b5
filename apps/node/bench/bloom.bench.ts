// Bloom filters: CPU time of the node's process per command. If the environment variable REDISBLOOM is the path of redisbloom.so, Redis 8
// with that module takes turns with it.

import { benchmark, cpuMicroseconds } from '../../../scripts/bench/peers.ts';
import { median, type TableRow, table } from '../../../scripts/bench-kit.ts';
import { REDIS_8 } from '../../../scripts/testing/newer-servers.ts';
import { ServerProcess, slotmeshNode } from '../../../scripts/testing/servers/server-process.ts';

const ROUNDS = 5;
const WARM_UP_ROUNDS = 2;
const REQUESTS = 100_000;
const PIPELINES = [1, 16];
const STANDALONE = ['--cluster-enabled', 'no'];

/** The capacity is that of BF.RESERVE. Without it, BF.ADD creates the filters with the defaults. */
const FILTERS: readonly { name: string; key: string; items: number; capacity?: number }[] = [
  { name: '2,000 small', key: 'f:__rand_int__', items: 2000 },
  { name: 'one of 1.4 MB', key: 'f', items: REQUESTS, capacity: 1_000_000 },
  { name: 'one of 10 layers', key: 'f', items: REQUESTS },
];

/** Prints a row per command and kind of filter: medians of rounds that each begin with empty filters. */
export async function run({ quick }: { readonly quick: boolean }): Promise<void> {
  const { REDISBLOOM } = process.env;
  const servers = [await ServerProcess.start(slotmeshNode, STANDALONE)];
  try {
    if (REDISBLOOM)
      servers.push(await ServerProcess.start(REDIS_8, [...STANDALONE, '--loadmodule', REDISBLOOM]));
    const rows: TableRow[] = [];
    const loads = PIPELINES.flatMap((pipeline) => FILTERS.map((one) => ({ ...one, pipeline })));
    for (const filter of loads) {
      const rounds: Map<string, number>[][] = [];
      for (let round = quick ? 0 : -WARM_UP_ROUNDS; round < (quick ? 1 : ROUNDS); round++) {
        const sample = [];
        for (const server of servers)
          sample.push(await measure(server, filter, quick ? filter.pipeline : REQUESTS));
        if (round >= 0) rounds.push(sample);
      }
      for (const command of rounds[0][0].keys()) {
        const times = rounds.map((sample) => sample.map((one) => one.get(command) as number));
        rows.push({
          command,
          filters: filter.name,
          pipeline: filter.pipeline,
          'CPU us/command': median(times.map(([ours]) => ours)).toFixed(2),
          ...(REDISBLOOM && {
            'ours / RedisBloom': `${median(times.map(([ours, theirs]) => ours / theirs)).toFixed(2)}x`,
          }),
        });
      }
    }
    table(rows);
  } finally {
    for (const server of servers) await server.dispose();
  }
}

/** Microseconds by command. */
async function measure(
  server: ServerProcess,
  { key, items, capacity, pipeline }: (typeof FILTERS)[number] & { pipeline: number },
  requests: number,
): Promise<Map<string, number>> {
  await server.call('FLUSHALL');
  if (capacity !== undefined) await server.call('BF.RESERVE', key, '0.01', capacity);
  const times = new Map<string, number>();
  for (const command of ['BF.ADD', 'BF.EXISTS']) {
    const words = [command, key, 'item:__rand_int__'];
    const before = cpuMicroseconds(server.pid);
    await benchmark(server, { words, requests, connections: 50, pipeline, keys: items });
    times.set(command, (cpuMicroseconds(server.pid) - before) / requests);
  }
  return times;
}
