// What `io-threads 2` takes from the main thread, and what it adds in all: CPU time per GET of 50 clients without a pipeline.

import {
  benchmark,
  cpuMicroseconds,
  fill,
  threadMicroseconds,
  withServers,
} from '../../../scripts/bench/peers.ts';
import { median, table } from '../../../scripts/bench-kit.ts';
import {
  type ServerProcess,
  slotmeshNode,
} from '../../../scripts/testing/servers/server-process.ts';

const KEYS = 100_000;
const REQUESTS = 100_000;
const ROUNDS = 7;

interface Sample {
  readonly mainUs: number;
  readonly allUs: number;
  readonly perSecond: number;
}

async function sample(server: ServerProcess, requests: number, keys: number): Promise<Sample> {
  const { pid } = server;
  const [mainUs, allUs] = [threadMicroseconds(pid, pid), cpuMicroseconds(pid)];
  const words = ['GET', 'key:__rand_int__'];
  const { perSecond } = await benchmark(server, {
    words,
    requests,
    keys,
    connections: 50,
    pipeline: 1,
  });
  return {
    mainUs: (threadMicroseconds(pid, pid) - mainUs) / requests,
    allUs: (cpuMicroseconds(pid) - allUs) / requests,
    perSecond,
  };
}

export async function run({ quick }: { readonly quick: boolean }): Promise<void> {
  const [keys, requests, count] = quick ? [1000, 1000, 1] : [KEYS, REQUESTS, ROUNDS];
  await withServers([slotmeshNode], ([one]) =>
    withServers(
      [slotmeshNode],
      async ([two]) => {
        for (const server of [one, two]) {
          await fill(server.port, keys, { valueBytes: 3 });
          await sample(server, 2 * requests, keys);
        }
        const rounds: (readonly [Sample, Sample])[] = [];
        while (rounds.length < count) {
          rounds.push([await sample(one, requests, keys), await sample(two, requests, keys)]);
        }
        const row = (what: string, field: keyof Sample) => ({
          what,
          'io-threads 1': median(rounds.map(([first]) => first[field])).toFixed(1),
          'io-threads 2': median(rounds.map(([, second]) => second[field])).toFixed(1),
          ratio: `${median(rounds.map(([a, b]) => b[field] / a[field])).toFixed(2)}x`,
        });
        table([
          row('us of the main thread per GET', 'mainUs'),
          row('us of all threads per GET', 'allUs'),
          row('GETs per second', 'perSecond'),
        ]);
      },
      ['--io-threads', '2'],
    ),
  );
}
