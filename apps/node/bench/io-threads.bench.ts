// What `io-threads 2` takes from the main thread, and what it adds in all: CPU time per GET of 50 clients without a pipeline.

import { threadMicroseconds } from '../../../scripts/bench/costs.ts';
import { benchmark, fill } from '../../../scripts/bench/loads.ts';
import { withServers } from '../../../scripts/bench/peers.ts';
import { type Rounds, takeTurns } from '../../../scripts/bench/rounds.ts';
import { type BenchOptions, type TableRow, table } from '../../../scripts/bench-kit.ts';
import { slotmeshNode } from '../../../scripts/testing/servers/server-process.ts';

const KEYS = 100_000;
const REQUESTS = 100_000;
const ROUNDS = 7;
const KINDS = [{ ...slotmeshNode, directives: ['--io-threads', '2'] }, slotmeshNode];

export async function run({ quick }: BenchOptions): Promise<void> {
  const [keys, requests] = quick ? [1000, 1000] : [KEYS, REQUESTS];
  const load = { words: ['GET', 'key:__rand_int__'], requests, keys, pipeline: 1 };
  const results = await withServers(KINDS, [], async (servers) => {
    for (const { port } of servers) await fill(port, keys, { valueBytes: 3 });
    return takeTurns(servers, { rounds: ROUNDS, warmUpRounds: 2, quick }, async ({ pid, port }) => {
      const beforeUs = threadMicroseconds(pid, pid);
      const sample = await benchmark({ pid, port }, load);
      return { ...sample, mainUs: (threadMicroseconds(pid, pid) - beforeUs) / requests };
    });
  });
  const row = (what: string, of: Rounds): TableRow => ({
    what,
    ...of.cells('io-threads 2', 'io-threads 1', 1),
  });
  table([
    row('us of the main thread per GET', results.of('mainUs')),
    row('us of all threads per GET', results.of('cpuUs')),
    row('GETs per second', results.of('perSecond')),
  ]);
}
