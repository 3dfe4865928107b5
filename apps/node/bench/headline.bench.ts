// A single node, beside Valkey 9.1 and Redis 8.8: CPU time at a steady load and at full load, the time of a restart and of a
// save, and memory. `--only=steady,full,files` chooses among the three parts.

import { cpuUsOf, residentBytes } from '../../../scripts/bench/costs.ts';
import { restartSeconds, withServers } from '../../../scripts/bench/peers.ts';
import { Rounds, takeTurns } from '../../../scripts/bench/rounds.ts';
import { type BenchOptions, secondsOf, type TableRow, table } from '../../../scripts/bench-kit.ts';
import { REDIS_8, VALKEY_9 } from '../../../scripts/testing/newer-servers.ts';
import { slotmeshNode } from '../../../scripts/testing/servers/server-process.ts';
import { run as fullLoad } from './redis-benchmark.bench.ts';
import { fillWithSampleData } from './support/sample-data.ts';
import { SteadyLoad } from './support/steady-load.ts';

const SERVERS = [slotmeshNode, VALKEY_9, REDIS_8];
const RATES: readonly number[] = [2000, 8000];
/** Each server gets the steady load for a second, then the next one does. The first seconds are reported apart: V8 compiles in them. */
const FIRST_SECONDS = 10;
const LATER_SECONDS = 10;
const KEYS = 1_800_000;
const FILE_ROUNDS = 5;

/** The median of our values, and for each peer the median of the ratios within a round. */
function row(what: string, results: Rounds): TableRow {
  const ratios = SERVERS.map(({ name }, i) => [
    `against ${name}`,
    `${results.ratio(0, i).toFixed(2)}x`,
  ]);
  return { what, ours: results.median().toFixed(2), ...Object.fromEntries(ratios.slice(1)) };
}

function steadyRows(perSecond: number, quick: boolean): Promise<TableRow[]> {
  return withServers(SERVERS, [], async (servers) => {
    const loads = await Promise.all(servers.map(({ port }) => SteadyLoad.open(port)));
    const count = quick ? 100 : perSecond;
    const cpuUs = async (load: SteadyLoad, { index }: { index: number }): Promise<number> =>
      (await cpuUsOf([servers[index]], () => load.send(count, perSecond))) / count;
    const first = await takeTurns(loads, { rounds: FIRST_SECONDS, quick }, cpuUs);
    const later = await takeTurns(loads, { rounds: LATER_SECONDS, quick }, cpuUs);
    for (const load of loads) load.close();
    const means = first.samples.map((all) => [all.reduce((sum, us) => sum + us) / all.length]);
    return [
      row(`us of CPU per command at ${perSecond}/s, first ${FIRST_SECONDS} s`, new Rounds(means)),
      row(`us of CPU per command at ${perSecond}/s, later`, later),
    ];
  });
}

function fileRows(quick: boolean): Promise<TableRow[]> {
  const keys = quick ? 1000 : KEYS;
  const turns = { rounds: FILE_ROUNDS, quick };
  return withServers(SERVERS, [], async (servers) => {
    const memory = await takeTurns(servers, { rounds: 1 }, async ({ pid, port }) => {
      const before = residentBytes(pid);
      await fillWithSampleData(port, keys);
      return (residentBytes(pid) - before) / keys;
    });
    const saves = await takeTurns(servers, turns, (one) => secondsOf(() => one.call('SAVE')));
    const starts = await takeTurns(servers, turns, (one) => restartSeconds(one, 'SIGKILL', keys));
    return [
      row(`seconds to start from an RDB file of ${keys} keys`, starts),
      row('seconds to SAVE them', saves),
      row('resident bytes per key', memory),
    ];
  });
}

export async function run({ quick, only = [] }: BenchOptions): Promise<void> {
  const isWanted = (part: string): boolean => only.length === 0 || only.includes(part);
  const rows: TableRow[] = [];
  for (const rate of isWanted('steady') ? RATES : []) rows.push(...(await steadyRows(rate, quick)));
  if (isWanted('files')) rows.push(...(await fileRows(quick)));
  if (rows.length > 0) table(rows);
  if (isWanted('full')) await fullLoad({ quick, only: ['GET', 'SET', 'HSET', 'LPUSH', 'ZADD'] });
}
