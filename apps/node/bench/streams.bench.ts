// Commands on one long stream through a socket: our node against Valkey, each under the same redis-benchmark. What counts is the CPU
// that the server's process spends on a command, and the memory that a stream takes.

import { benchmark, type Pair, withPair } from '../../../scripts/bench/peers.ts';
import { median, type TableRow, table } from '../../../scripts/bench-kit.ts';
import type { ServerProcess } from '../../../scripts/testing/servers/server-process.ts';

const CONNECTIONS = 10;
const PIPELINE = 100;
/** Commands that are sent at once while a stream with known ids is filled. */
const BATCH = 1000;
const MEGABYTE = 1024 * 1024;

interface Load {
  readonly what: string;
  readonly words: readonly string[];
  readonly requests: number;
}

const ENTRY = ['temperature', '__rand_int__', 'humidity', '55'];
const readNew = (count: number): string[] =>
  `XREADGROUP GROUP g c COUNT ${count} STREAMS stream >`.split(' ');

/** In this order: entries are read after they were added, and acknowledged after they were read. */
const LOADS: readonly Load[] = [
  { what: 'XADD', words: ['XADD', 'stream', '*', ...ENTRY], requests: 300_000 },
  { what: 'XLEN', words: ['XLEN', 'stream'], requests: 500_000 },
  { what: 'XRANGE COUNT 100', words: 'XRANGE stream - + COUNT 100'.split(' '), requests: 20_000 },
  {
    what: 'XREVRANGE COUNT 1',
    words: 'XREVRANGE stream + - COUNT 1'.split(' '),
    requests: 200_000,
  },
  { what: 'XREADGROUP COUNT 1', words: readNew(1), requests: 100_000 },
  { what: 'XREADGROUP COUNT 10', words: readNew(10), requests: 10_000 },
  { what: 'XACK', words: ['XACK', 'known', 'g', '__rand_int__-1'], requests: 100_000 },
  { what: 'XDEL', words: ['XDEL', 'known', '__rand_int__-1'], requests: 50_000 },
];

/** Prints a row per command: medians of rounds in which the two servers take turns. */
export async function run({ quick }: { quick: boolean }): Promise<void> {
  const rounds = quick ? 1 : 3;
  const known = quick ? BATCH : 100_000;
  await withPair(async (pair) => {
    for (const server of pair) await prepare(server, known);
    const rows: TableRow[] = [];
    for (const load of LOADS) {
      rows.push(await compare(pair, quick ? { ...load, requests: 1000 } : load, rounds, known));
    }
    table(rows);
    await printMemory(pair, quick ? BATCH : 1_000_000);
  });
}

/** Makes a group for each stream. One stream has the ids 1-1, 2-1 and so on, all of them pending. */
async function prepare(server: ServerProcess, known: number): Promise<void> {
  await server.call('XGROUP', 'CREATE', 'stream', 'g', 0, 'MKSTREAM');
  for (let first = 1; first <= known; first += BATCH) {
    const ids = Array.from({ length: BATCH }, (_, i) => `${first + i}-1`);
    await Promise.all(ids.map((id) => server.call('XADD', 'known', id, 'field', 'value')));
  }
  await server.call('XGROUP', 'CREATE', 'known', 'g', 0);
  await server.call('XREADGROUP', 'GROUP', 'g', 'c', 'STREAMS', 'known', '>');
}

async function compare(
  pair: Pair,
  { what, words, requests }: Load,
  rounds: number,
  keys: number,
): Promise<TableRow> {
  const cpu = new Map<ServerProcess, number[]>(pair.map((server) => [server, []]));
  // The first round warms up both (compiler, caches) and does not count. A single round is a quick look, which needs none.
  for (let round = rounds === 1 ? 0 : -1; round < rounds; round++) {
    for (const server of round % 2 === 0 ? pair : [...pair].reverse()) {
      const load = { words, requests, keys, pipeline: PIPELINE, connections: CONNECTIONS };
      const { cpuUs } = await benchmark(server, load);
      if (round >= 0) cpu.get(server)?.push(cpuUs);
    }
  }
  const [ours, theirs] = pair.map((server) => median(cpu.get(server) ?? []));
  return {
    command: what,
    'CPU us/command': ours.toFixed(2),
    'Valkey CPU': theirs.toFixed(2),
    'CPU ratio': `${(ours / theirs).toFixed(2)}x`,
  };
}

async function printMemory(pair: Pair, entries: number): Promise<void> {
  const grown: number[] = [];
  for (const server of pair) {
    const before = await usedMemory(server);
    const words = ['XADD', 'long', '*', ...ENTRY];
    const load = { words, requests: entries, keys: entries, pipeline: PIPELINE, connections: 1 };
    await benchmark(server, load);
    grown.push(((await usedMemory(server)) - before) / MEGABYTE);
  }
  const [ours, theirs] = grown;
  console.log(
    `${entries} entries: ${ours.toFixed(1)} MiB, Valkey ${theirs.toFixed(1)} MiB, ` +
      `${(ours / theirs).toFixed(2)}x`,
  );
}

async function usedMemory(server: ServerProcess): Promise<number> {
  const info = await server.text('INFO', 'memory');
  return Number(/used_memory:(\d+)/.exec(info)?.[1]);
}
