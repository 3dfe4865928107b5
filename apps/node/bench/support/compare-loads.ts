// The same load of redis-benchmark on our node and on Valkey, as a row of a table.

import { benchmark, type Pair, type Sample } from '../../../../scripts/bench/peers.ts';
import { median, type TableRow } from '../../../../scripts/bench-kit.ts';
import type { ServerProcess } from '../../../../scripts/testing/servers/server-process.ts';

const CONNECTIONS = 50;

export interface Load {
  readonly what: string;
  /** The command. `__rand_int__` is a number below `keys`. */
  readonly words: readonly string[];
  readonly pipeline: number;
  /** Enough for a second or so, so that the 10 ms steps of the process times do not show. */
  readonly requests: number;
}

/** Medians of rounds in which the two servers take turns. */
export async function compareLoad(
  pair: Pair,
  { what, words, pipeline, requests }: Load,
  { rounds, keys }: { readonly rounds: number; readonly keys: number },
): Promise<TableRow> {
  const samples = new Map<ServerProcess, Sample[]>(pair.map((server) => [server, []]));
  // The first round warms up both (compiler, caches) and does not count. A single round is a quick look, which needs none.
  for (let round = rounds === 1 ? 0 : -1; round < rounds; round++) {
    for (const server of round % 2 === 0 ? pair : [...pair].reverse()) {
      const options = { words, pipeline, requests, keys, connections: CONNECTIONS };
      const sample = await benchmark(server, options);
      if (round >= 0) samples.get(server)?.push(sample);
    }
  }
  const of = (server: ServerProcess, field: keyof Sample): number =>
    median((samples.get(server) ?? []).map((sample) => sample[field]));
  const [ours, theirs] = pair;
  const [cpuOurs, cpuTheirs] = [of(ours, 'cpuUs'), of(theirs, 'cpuUs')];
  const [rateOurs, rateTheirs] = [of(ours, 'perSecond'), of(theirs, 'perSecond')];
  return {
    command: what,
    pipeline,
    'requests/s': Math.round(rateOurs),
    Valkey: Math.round(rateTheirs),
    ratio: `${(rateOurs / rateTheirs).toFixed(2)}x`,
    'CPU us/command': cpuOurs.toFixed(2),
    'Valkey CPU': cpuTheirs.toFixed(2),
    'CPU ratio': `${(cpuOurs / cpuTheirs).toFixed(2)}x`,
  };
}
