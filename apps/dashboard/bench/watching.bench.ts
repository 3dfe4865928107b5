// What an open page costs a node: its CPU time with and without a viewer, as a share of one core. The node is the worst case, because it
// owns all slots. It gets writes at a fixed rate, so its other work is the same in all windows. Each watched window opens a new page, so
// it includes a first sweep of the slots.

import { existsSync } from 'node:fs';
import { setTimeout as delay } from 'node:timers/promises';
import { cpuMicroseconds } from '../../../scripts/bench/costs.ts';
import { fill } from '../../../scripts/bench/loads.ts';
import { PacedLoad, WRITES_PER_SECOND } from '../../../scripts/bench/paced-load.ts';
import { withServers } from '../../../scripts/bench/peers.ts';
import { type BenchOptions, median, type TableRow, table } from '../../../scripts/bench-kit.ts';
import { NEWER_SERVERS } from '../../../scripts/testing/newer-servers.ts';
import { type ServerKind, slotmeshNode } from '../../../scripts/testing/servers/server-process.ts';
import { startDashboard } from '../src/index.ts';
import { Viewer } from '../test/support/viewer.ts';

const VALUE_BYTES = 100;

interface Size {
  readonly keys: number;
  readonly rounds: number;
  readonly windowMs: number;
}

/** `only` chooses servers by the beginning of their names. */
export async function run({ quick, only = [] }: BenchOptions): Promise<void> {
  const size: Size = quick
    ? { keys: 1000, rounds: 1, windowMs: 200 }
    : { keys: 1_000_000, rounds: 3, windowMs: 30_000 };
  const kinds = [slotmeshNode, ...NEWER_SERVERS.filter(({ command }) => existsSync(command))];
  const rows: TableRow[] = [];
  for (const kind of kinds) {
    if (only.length > 0 && !only.some((word) => kind.name.startsWith(word))) continue;
    rows.push(await measure(kind, size));
  }
  console.log(
    `One node with ${size.keys} keys, slot statistics and ${WRITES_PER_SECOND} writes a second; % of a core`,
  );
  table(rows);
}

async function measure(kind: ServerKind, { keys, rounds, windowMs }: Size): Promise<TableRow> {
  return withServers([kind], ['--cluster-slot-stats-enabled', 'yes'], async ([server]) => {
    await fill(server.port, keys, { valueBytes: VALUE_BYTES });
    const load = new PacedLoad(server.port, keys, VALUE_BYTES);
    await load.start();
    const dashboard = await startDashboard({
      seeds: [{ host: '127.0.0.1', port: server.port }],
      port: 0,
    });
    const [alone, watched]: number[][] = [[], []];
    try {
      // The node settles after the fill.
      await delay(windowMs / 3);
      for (let round = 0; round < rounds; round++) {
        alone.push(await percentOfCore(server.pid, windowMs));
        const viewer = await Viewer.open(dashboard.url);
        watched.push(await percentOfCore(server.pid, windowMs));
        await viewer.until(({ totals }) => totals.at(-1)?.keys === keys);
        viewer.close();
      }
    } finally {
      await Promise.all([dashboard.stop(), load.stop()]);
    }
    return {
      server: kind.name,
      alone: median(alone).toFixed(2),
      watched: median(watched).toFixed(2),
      cost: median(watched.map((percent, round) => percent - alone[round])).toFixed(2),
    };
  });
}

async function percentOfCore(pid: number, windowMs: number): Promise<number> {
  const [startUs, startMs] = [cpuMicroseconds(pid), performance.now()];
  await delay(windowMs);
  return (cpuMicroseconds(pid) - startUs) / 10 / (performance.now() - startMs);
}
