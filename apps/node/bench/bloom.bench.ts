// Bloom filters: CPU time of the node's process per command. If the environment variable REDISBLOOM is the path of redisbloom.so, Redis 8
// with that module takes turns with it.

import { benchmark, type Sample } from '../../../scripts/bench/loads.ts';
import { STANDALONE } from '../../../scripts/bench/peers.ts';
import { takeTurns } from '../../../scripts/bench/rounds.ts';
import { type TableRow, table } from '../../../scripts/bench-kit.ts';
import { REDIS_8 } from '../../../scripts/testing/newer-servers.ts';
import { withFleet } from '../../../scripts/testing/servers/fleet.ts';
import { slotmeshNode } from '../../../scripts/testing/servers/server-process.ts';

const TURNS = { rounds: 5, warmUpRounds: 2 };
const REQUESTS = 100_000;
const PIPELINES = [1, 16];
const COMMANDS = ['BF.ADD', 'BF.EXISTS'];

/** The capacity is that of BF.RESERVE. Without it, BF.ADD creates the filters with the defaults. */
const FILTERS: readonly { name: string; key: string; items: number; capacity?: number }[] = [
  { name: '2,000 small', key: 'f:__rand_int__', items: 2000 },
  { name: 'one of 1.4 MB', key: 'f', items: REQUESTS, capacity: 1_000_000 },
  { name: 'one of 10 layers', key: 'f', items: REQUESTS },
];

/** Prints a row per command and kind of filter: medians of rounds that each begin with empty filters. */
export async function run({ quick }: { readonly quick: boolean }): Promise<void> {
  const { REDISBLOOM } = process.env;
  const peers = REDISBLOOM ? [{ ...REDIS_8, directives: ['--loadmodule', REDISBLOOM] }] : [];
  await withFleet([slotmeshNode, ...peers], STANDALONE, async (servers) => {
    const rows: TableRow[] = [];
    const loads = PIPELINES.flatMap((pipeline) => FILTERS.map((one) => ({ ...one, pipeline })));
    for (const { name, key, items, capacity, pipeline } of loads) {
      const load = { requests: quick ? pipeline : REQUESTS, pipeline, keys: items };
      const results = await takeTurns(servers, { ...TURNS, quick }, async (server) => {
        await server.call('FLUSHALL');
        if (capacity !== undefined) await server.call('BF.RESERVE', key, '0.01', capacity);
        const samples: Sample[] = [];
        for (const command of COMMANDS) {
          samples.push(
            await benchmark(server, { ...load, words: [command, key, 'item:__rand_int__'] }),
          );
        }
        return samples;
      });
      for (const [i, command] of COMMANDS.entries()) {
        const cells = results.of(i).of('cpuUs').cells('CPU us/command', 'RedisBloom');
        rows.push({ command, filters: name, pipeline, ...cells });
      }
    }
    table(rows);
  });
}
