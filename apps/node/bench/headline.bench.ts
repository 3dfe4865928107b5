// What users notice first, beside Valkey 9.1 and Redis 8.8: CPU time at a steady load and at full load, the time of a restart and of a
// save, and memory. `--only=steady,full,files` chooses among the three parts.

import { cpuMicroseconds, residentBytes, withServers } from '../../../scripts/bench/peers.ts';
import { median, type TableRow, table } from '../../../scripts/bench-kit.ts';
import { ensureNewerServers, REDIS_8, VALKEY_9 } from '../../../scripts/testing/newer-servers.ts';
import {
  type ServerProcess,
  slotmeshNode,
} from '../../../scripts/testing/servers/server-process.ts';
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

/** A value for each server, ours first. */
type Round = readonly number[];

/** Lets the servers take turns. */
async function measure(
  servers: readonly ServerProcess[],
  count: number,
  sample: (server: ServerProcess, index: number) => Promise<number>,
): Promise<Round[]> {
  const rounds: Round[] = [];
  while (rounds.length < count) {
    const round: number[] = [];
    for (const [index, server] of servers.entries()) round.push(await sample(server, index));
    rounds.push(round);
  }
  return rounds;
}

/** The median of our values, and for each peer the median of the ratios within a round. */
function row(what: string, rounds: readonly Round[]): TableRow {
  const ratios = SERVERS.slice(1).map(({ name }, peer) => {
    const ratio = median(rounds.map((round) => round[0] / round[peer + 1]));
    return [`against ${name}`, `${ratio.toFixed(2)}x`];
  });
  return {
    what,
    ours: median(rounds.map(([ours]) => ours)).toFixed(2),
    ...Object.fromEntries(ratios),
  };
}

function meanOf(rounds: readonly Round[]): Round {
  return SERVERS.map((_, i) => rounds.reduce((sum, round) => sum + round[i], 0) / rounds.length);
}

async function steadyRows(perSecond: number, quick: boolean): Promise<TableRow[]> {
  const rows: TableRow[] = [];
  await withServers(SERVERS, async (servers) => {
    const loads = await Promise.all(servers.map(({ port }) => SteadyLoad.open(port)));
    const count = quick ? 100 : perSecond;
    const cpuUs = async ({ pid }: ServerProcess, index: number): Promise<number> => {
      const before = cpuMicroseconds(pid);
      await loads[index].send(count, perSecond);
      return (cpuMicroseconds(pid) - before) / count;
    };
    const first = await measure(servers, quick ? 1 : FIRST_SECONDS, cpuUs);
    const later = await measure(servers, quick ? 1 : LATER_SECONDS, cpuUs);
    for (const load of loads) load.close();
    rows.push(
      row(`us of CPU per command at ${perSecond}/s, first ${FIRST_SECONDS} s`, [meanOf(first)]),
    );
    rows.push(row(`us of CPU per command at ${perSecond}/s, later`, later));
  });
  return rows;
}

async function secondsOf(work: () => Promise<unknown>): Promise<number> {
  const startMs = performance.now();
  await work();
  return (performance.now() - startMs) / 1000;
}

async function fileRows(quick: boolean): Promise<TableRow[]> {
  const [keys, rounds] = quick ? [1000, 1] : [KEYS, FILE_ROUNDS];
  const rows: TableRow[] = [];
  await withServers(SERVERS, async (servers) => {
    const memory = await measure(servers, 1, async ({ pid, port }) => {
      const before = residentBytes(pid);
      await fillWithSampleData(port, keys);
      return (residentBytes(pid) - before) / keys;
    });
    const saves = await measure(servers, rounds, (server) => secondsOf(() => server.call('SAVE')));
    const starts = await measure(servers, rounds, async (server) => {
      await server.kill();
      const seconds = await secondsOf(() => server.start());
      const loaded = await server.call('DBSIZE');
      if (loaded !== keys) throw new Error(`${server.kind.name} has loaded ${loaded} keys`);
      return seconds;
    });
    rows.push(row(`seconds to start from an RDB file of ${keys} keys`, starts));
    rows.push(row('seconds to SAVE them', saves), row('resident bytes per key', memory));
  });
  return rows;
}

export async function run(options: {
  readonly quick: boolean;
  readonly only?: readonly string[];
}): Promise<void> {
  const { quick, only = [] } = options;
  const problem = ensureNewerServers(console.log);
  if (problem !== null) throw new Error(problem);
  const isWanted = (part: string): boolean => only.length === 0 || only.includes(part);
  const rows: TableRow[] = [];
  for (const rate of isWanted('steady') ? RATES : []) rows.push(...(await steadyRows(rate, quick)));
  if (isWanted('files')) rows.push(...(await fileRows(quick)));
  if (rows.length > 0) table(rows);
  if (isWanted('full')) await fullLoad({ quick, only: ['GET', 'SET', 'HSET', 'LPUSH', 'ZADD'] });
}
