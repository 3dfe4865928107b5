// CPU time of every command, with small and with large arguments, as a multiple of a peer's. The worst rows come first.
// `--only=` takes commands (`SINTER`), starts of rows (`'CLIENT LIST'`), and the groups of stages.ts (`sorted-sets`).

import { type Servers, STANDALONE, withServers } from '../../../../scripts/bench/peers.ts';
import { type BenchOptions, formatNs, table } from '../../../../scripts/bench-kit.ts';
import { withFleet } from '../../../../scripts/testing/servers/fleet.ts';
import { slotmeshNode } from '../../../../scripts/testing/servers/server-process.ts';
import { Client } from '../growth/client.ts';
import { commandsOf } from './coverage.ts';
import { compare, measureRow, type Result } from './measure.ts';
import { partsOf, store } from './row.ts';
import { STAGES, type Stage } from './stages.ts';
import { WORKLOADS } from './workloads.ts';

const WORKLOAD_ROUNDS = 3;
const DIRECTIVES = [...STANDALONE, '--enable-debug-command', 'local'];

type Line = Result & { readonly row: string; readonly peer: string };

export async function run({ quick, only = [] }: BenchOptions): Promise<void> {
  const lines: Line[] = [];
  const failures: string[] = [];
  for (const stage of STAGES) {
    const rows = chosenRows(stage, only);
    if (rows.length === 0) continue;
    await withStage(stage, async (pair) => {
      for (const row of rows) {
        await measure(row, pair, quick).then(
          (result) => lines.push({ row, peer: stage.peer?.name ?? '', ...result }),
          (error) => failures.push(`${row}: ${error}`),
        );
      }
    });
  }
  const compared = lines.filter(({ peer }) => peer !== '');
  const alone = lines.filter(({ peer }) => peer === '');
  if (compared.length > 0) print(compared);
  if (alone.length > 0)
    table(
      alone.map(({ oursUs, row }) => ({ ours: formatNs(oursUs * 1000), 'without a peer': row })),
    );
  if (failures.length > 0) throw new Error(`these rows have failed:\n${failures.join('\n')}`);
  if (lines.length === 0) console.log(`no row matches ${only.join(', ')}`);
}

function chosenRows({ groups }: Stage, only: readonly string[]): string[] {
  const matches = (word: string, group: string, row: string): boolean =>
    word === group ||
    commandsOf(row).includes(word) ||
    `${partsOf(row).measured} `.toLowerCase().startsWith(`${word} `);
  return Object.entries(groups).flatMap(([group, rows]) =>
    rows.filter(
      (row) => only.length === 0 || only.some((word) => matches(word.toLowerCase(), group, row)),
    ),
  );
}

function withStage(stage: Stage, work: (pair: Servers) => Promise<void>): Promise<void> {
  const kinds = stage.peer === null ? [slotmeshNode] : [slotmeshNode, stage.peer];
  const fillAndWork = async (pair: Servers): Promise<void> => {
    for (const { port } of pair) {
      await Client.with(port, async (client) => {
        for (const [text, count] of stage.data) await store(client, text, count);
      });
    }
    await work(pair);
  };
  if (stage.isCluster) return withServers(kinds, [], fillAndWork);
  return withFleet(kinds, DIRECTIVES, fillAndWork);
}

function measure(row: string, pair: Servers, quick: boolean): Promise<Result> {
  const workload = WORKLOADS.get(row);
  if (workload === undefined) return measureRow(row, pair, quick);
  const turns = pair.map((server) => () => workload(server, quick ? 0.01 : 1));
  return compare(turns, quick ? 1 : WORKLOAD_ROUNDS);
}

function print(lines: Line[]): void {
  lines.sort((a, b) => b.ratio - a.ratio);
  table(
    lines.map(({ ratio, oursUs, theirsUs, peer, row }) => ({
      ratio: ratio.toFixed(2),
      ours: formatNs(oursUs * 1000),
      theirs: formatNs(theirsUs * 1000),
      peer,
      row,
    })),
  );
  const mean = Math.exp(lines.reduce((sum, { ratio }) => sum + Math.log(ratio), 0) / lines.length);
  const above = (limit: number): string =>
    `${lines.filter(({ ratio }) => ratio > limit).length} above ${limit}`;
  console.log(
    `\ngeometric mean of ${lines.length} rows: ${mean.toFixed(2)}; ${above(1.5)}, ${above(3)}`,
  );
}
