// An empty replica gets a million keys from its primary, which is written to meanwhile: how long it takes, what memory the
// primary takes for it beside the data set, and how long the longest command waits.

import { fill } from '../../../scripts/bench/loads.ts';
import { PacedLoad, WRITES_PER_SECOND } from '../../../scripts/bench/paced-load.ts';
import { PAIR, type Servers } from '../../../scripts/bench/peers.ts';
import { takeTurns } from '../../../scripts/bench/rounds.ts';
import { type BenchOptions, table } from '../../../scripts/bench-kit.ts';
import { joinAll, withFleet } from '../../../scripts/testing/servers/fleet.ts';
import { untilEqual, untilLinkUp } from '../../../scripts/testing/servers/plain-servers.ts';
import { type MemoryPeak, MemoryWatch } from './support/memory-watch.ts';
import type { Stalls } from './support/stall-probe.ts';
import { withProbe } from './support/start-probe.ts';

const VALUE_BYTES = 64;
const ROUNDS = 3;
const SYNC_TIMEOUT_MS = 300_000;
const MIB = 2 ** 20;
/** Enough room for what is written meanwhile. */
const DIRECTIVES = '--client-output-buffer-limit replica 0 0 0 --enable-debug-command yes'.split(
  ' ',
);

interface Sample extends MemoryPeak, Stalls {
  readonly seconds: number;
  readonly writes: number;
}

export async function run({ quick }: BenchOptions): Promise<void> {
  const keys = quick ? 2000 : 1_000_000;
  const rounds = quick ? 1 : ROUNDS;
  const results = await takeTurns(PAIR, { rounds, rotates: true }, (kind) =>
    withFleet([kind, kind], DIRECTIVES, (servers) => measure(servers, keys)),
  );
  console.log(
    `full synchronisation of ${keys} keys of ${VALUE_BYTES} B under ${WRITES_PER_SECOND} writes/s, medians of ${rounds}`,
  );
  table(
    PAIR.map(({ name }, i) => {
      const of = (field: keyof Sample, unit = 1): number => results.of(field).median(i) / unit;
      return {
        server: name,
        seconds: of('seconds').toFixed(2),
        'primary MiB': of('ownBytes', MIB).toFixed(1),
        'its child MiB': of('forkedBytes', MIB).toFixed(1),
        'both MiB': of('bothBytes', MIB).toFixed(1),
        'GET ms, longest': of('longestMs').toFixed(1),
        'p99.9': of('p999Ms').toFixed(2),
        'own ms, longest': of('ownLongestMs').toFixed(1),
        'own p99.9': of('ownP999Ms').toFixed(2),
        writes: of('writes').toFixed(0),
      };
    }),
  );
}

async function measure([primary, replica]: Servers, keys: number): Promise<Sample> {
  await primary.call('CLUSTER', 'ADDSLOTSRANGE', 0, 16383);
  await joinAll([primary, replica]);
  await fill(primary.port, keys, { valueBytes: VALUE_BYTES });
  return withProbe(primary, async (stallsSoFar) => {
    const load = new PacedLoad(primary.port, keys, VALUE_BYTES);
    await load.start();
    const memory = new MemoryWatch(primary.pid);
    const startMs = performance.now();
    await replica.call('CLUSTER', 'REPLICATE', await primary.text('CLUSTER', 'MYID'));
    await untilLinkUp(replica, { timeoutMs: SYNC_TIMEOUT_MS, intervalMs: 10 });
    const seconds = (performance.now() - startMs) / 1000;
    const peak = memory.stop();
    const stalls = await stallsSoFar();
    const writes = await load.stop();
    await untilEqual(primary, [replica]);
    return { seconds, writes, ...peak, ...stalls };
  });
}
