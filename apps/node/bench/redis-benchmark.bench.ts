// The tests of `redis-benchmark -t`, and commands on collections of a million elements: CPU time that the server's process
// spends on a command, as a multiple of what Valkey 9.1 and Redis 8.8 spend.
// `npm run bench -- redis-benchmark.bench.ts --only=HGET,SADD` measures the rows of those commands.

import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { setTimeout as delay } from 'node:timers/promises';
import { cpuMicroseconds } from '../../../scripts/bench/costs.ts';
import {
  benchmark,
  benchmarkArgs,
  CONNECTIONS,
  fill,
  keyName,
} from '../../../scripts/bench/loads.ts';
import { withServers } from '../../../scripts/bench/peers.ts';
import { takeTurns } from '../../../scripts/bench/rounds.ts';
import type { BenchOptions } from '../../../scripts/bench-kit.ts';
import { REDIS_8, VALKEY_9 } from '../../../scripts/testing/newer-servers.ts';
import {
  type ServerProcess,
  slotmeshNode,
} from '../../../scripts/testing/servers/server-process.ts';

const PEERS = [VALKEY_9, REDIS_8];
/** Different numbers in the names of keys, fields and members. */
const NAMES = 1_000_000;
/** Elements that one command adds while a server is filled. */
const BATCH = 1000;
const RANGE_LENGTH = 600;
/** Commands in flight on each connection. */
const PIPELINES: readonly number[] = [1, 16, 100];

/** How long each server works under one load before it is the next one's turn. */
const SLICE_MS = 100;
const SLICES = 9;
/** Load before each slice: opening the connections costs more than their first commands. */
const SETTLE_MS = 100;
/** Commands before the first slice of a row. On a busy machine the compiler is not done after any fixed time. */
const WARM_UP_COMMANDS = 300_000;

interface CommandLoad {
  readonly what: string;
  readonly words: readonly string[];
}

const load = (words: string, what = words.split(' ')[0]): CommandLoad => ({
  what,
  words: words.split(' '),
});

/** A script with one GET, and its SHA-1. */
const SCRIPT = "return redis.call('get', KEYS[1])";
const SCRIPT_SHA = '4e6d8fc8bb01276962cce5371fa795a7763657ae';

const LOADS: readonly CommandLoad[] = [
  // What every command costs: the calls of the system, decoding and dispatch.
  load('PING'),
  load('SET key:__rand_int__ xxx'),
  load('GET key:__rand_int__'),
  load('INCR counter:__rand_int__'),
  load(`EVALSHA ${SCRIPT_SHA} 1 key:__rand_int__`, 'EVALSHA with a GET'),
  load(`MSET${' {tag}:__rand_int__ xxx'.repeat(10)}`, 'MSET of 10 keys'),
  load('LPUSH mylist xxx'),
  load('RPUSH mylist xxx'),
  load('LPOP mylist'),
  load('RPOP mylist'),
  ...[100, 300, 500, 600].map((length) =>
    load(`LRANGE range 0 ${length - 1}`, `LRANGE of ${length}`),
  ),
  load('SADD myset element:__rand_int__'),
  load('SISMEMBER myset element:__rand_int__'),
  load('SPOP myset'),
  load('HSET myhash element:__rand_int__ xxx'),
  load('HGET myhash element:__rand_int__'),
  load('HSET small:__rand_int__ name Ada visits 17', 'HSET, small hashes'),
  load('HGET small:__rand_int__ visits', 'HGET, small hashes'),
  load('PFADD myhll element:__rand_int__'),
  load('ZADD myzset __rand_int__ element:__rand_int__'),
  load('ZRANGE myzset __rand_int__ +inf BYSCORE LIMIT 0 10', 'ZRANGE of 10'),
  load('ZPOPMIN myzset'),
  load('XADD mystream * field __rand_int__'),
  load('XREADGROUP GROUP g c COUNT 1 STREAMS mystream >', 'XREADGROUP COUNT 1'),
];

/** Adds the elements of the given numbers to a key. */
type AddElements = (server: ServerProcess, numbers: readonly number[]) => Promise<unknown>;

const elementName = (number: number): string => keyName(number, 'element:');

/** Adds `count` elements, unless most of them are there: pops take some of them in each slice. */
async function refill(
  server: ServerProcess,
  [sizeCommand, key]: readonly [string, string],
  count: number,
  add: AddElements,
): Promise<void> {
  if (Number(await server.call(sizeCommand, key)) > 0.8 * count) return;
  for (let first = 0; first < count; first += BATCH) {
    const size = Math.min(BATCH, count - first);
    await add(
      server,
      Array.from({ length: size }, (_, i) => first + i),
    );
  }
}

async function fillStrings(server: ServerProcess, names: number): Promise<void> {
  if ((await server.call('EXISTS', keyName(0))) === 1) return;
  await fill(server.port, names, { valueBytes: 3 });
}

/** Fills the key that a load works on, by the first word of the load that is here. */
const FILLS: Readonly<Record<string, (server: ServerProcess, names: number) => Promise<void>>> = {
  'key:__rand_int__': fillStrings,
  [SCRIPT_SHA]: async (server, names) => {
    await server.call('SCRIPT', 'LOAD', SCRIPT);
    await fillStrings(server, names);
  },
  'small:__rand_int__': async (server, names) => {
    if ((await server.call('EXISTS', keyName(0, 'small:'))) === 1) return;
    for (let first = 0; first < names; first += BATCH) {
      const keys = Array.from({ length: BATCH }, (_, i) => keyName(first + i, 'small:'));
      await Promise.all(keys.map((key) => server.call('HSET', key, 'name', 'Ada', 'visits', 17)));
    }
  },
  range: (server) =>
    refill(server, ['LLEN', 'range'], RANGE_LENGTH, (to, numbers) =>
      to.call('RPUSH', 'range', ...numbers.map(() => 'xxx')),
    ),
  mylist: (server, names) =>
    refill(server, ['LLEN', 'mylist'], names, (to, numbers) =>
      to.call('RPUSH', 'mylist', ...numbers.map(() => 'xxx')),
    ),
  myset: (server, names) =>
    refill(server, ['SCARD', 'myset'], names, (to, numbers) =>
      to.call('SADD', 'myset', ...numbers.map(elementName)),
    ),
  myhash: (server, names) =>
    refill(server, ['HLEN', 'myhash'], names, (to, numbers) =>
      to.call('HSET', 'myhash', ...numbers.flatMap((number) => [elementName(number), 'xxx'])),
    ),
  myzset: (server, names) =>
    refill(server, ['ZCARD', 'myzset'], names, (to, numbers) =>
      to.call('ZADD', 'myzset', ...numbers.flatMap((number) => [number, elementName(number)])),
    ),
  mystream: async (server, names) => {
    // Far more than a slice reads, and all unread again before each slice.
    await refill(server, ['XLEN', 'mystream'], names / 5, (to, numbers) =>
      Promise.all(numbers.map((number) => to.call('XADD', 'mystream', '*', 'field', number))),
    );
    await server.call('XGROUP', 'DESTROY', 'mystream', 'g');
    await server.call('XGROUP', 'CREATE', 'mystream', 'g', 0);
  },
};

async function prepare(
  server: ServerProcess,
  { words }: CommandLoad,
  names: number,
): Promise<void> {
  await FILLS[words.find((word) => Object.hasOwn(FILLS, word)) ?? '']?.(server, names);
}

/** CPU time that a server has used so far, and its calls of one command. The commands that a script calls do not count. */
async function progress(
  server: ServerProcess,
  name: string,
): Promise<{ cpuUs: number; commands: number }> {
  const stats = await server.text('INFO', 'commandstats');
  const commands = Number(new RegExp(`^cmdstat_${name}:calls=(\\d+)`, 'im').exec(stats)?.[1] ?? 0);
  return { cpuUs: cpuMicroseconds(server.pid), commands };
}

/**
 * CPU time per command, microseconds, while redis-benchmark keeps the server busy for `ms`. Its connections are opened
 * before and closed after the part that is measured.
 */
async function slice(
  server: ServerProcess,
  { words }: CommandLoad,
  options: { readonly pipeline: number; readonly names: number; readonly ms: number },
): Promise<number> {
  const { pipeline, names, ms } = options;
  const settleMs = Math.min(ms, SETTLE_MS);
  const idle = await progress(server, words[0]);
  const args = benchmarkArgs(server.port, { words, pipeline, keys: names, requests: 2 ** 31 - 1 });
  const client = spawn('redis-benchmark', args, { stdio: ['ignore', 'ignore', 'inherit'] });
  const closed = once(client, 'close');
  const progressAfter = async (waitMs: number): ReturnType<typeof progress> => {
    if (client.exitCode !== null) throw new Error(`redis-benchmark ended: ${words.join(' ')}`);
    await delay(waitMs);
    return progress(server, words[0]);
  };
  try {
    let before = idle;
    while (before.commands - idle.commands < CONNECTIONS * pipeline) {
      before = await progressAfter(settleMs);
    }
    let after = before;
    // With long replies, a server may execute no command for a whole slice.
    while (after.commands === before.commands) after = await progressAfter(ms);
    return (after.cpuUs - before.cpuUs) / (after.commands - before.commands);
  } finally {
    client.kill('SIGKILL');
    await closed;
  }
}

const cells = (name: string, others: readonly string[]): string =>
  [name.padEnd(20), ...others.map((cell) => cell.padStart(24))].join('');

/** Prints a row per command, each as soon as it is measured. */
export async function run({ quick, only = [] }: BenchOptions): Promise<void> {
  const isWanted = ({ words }: CommandLoad): boolean =>
    only.length === 0 || only.some((word) => word.toUpperCase() === words[0]);
  await withServers([slotmeshNode, ...PEERS], [], async (servers) => {
    const names = quick ? BATCH : NAMES;
    const peers = PEERS.map(({ name }) => name).join(' and of ');
    console.log(`Our CPU time per command in us, and as a multiple of that of ${peers}`);
    console.log(
      cells(
        'command',
        PIPELINES.map((pipeline) => `pipeline ${pipeline}`),
      ),
    );
    for (const commandLoad of LOADS.filter(isWanted)) {
      for (const server of servers) {
        await prepare(server, commandLoad, names);
        const requests = quick ? BATCH : WARM_UP_COMMANDS;
        await benchmark(server, { ...commandLoad, requests, pipeline: 100, keys: names });
      }
      const row: string[] = [];
      for (const pipeline of PIPELINES) {
        const results = await takeTurns(servers, { rounds: SLICES, quick }, async (server) => {
          await prepare(server, commandLoad, names);
          return slice(server, commandLoad, { pipeline, names, ms: quick ? 1 : SLICE_MS });
        });
        const ratios = PEERS.map((_, peer) => `${results.ratio(0, peer + 1).toFixed(2)}x`);
        row.push([results.median().toFixed(2), ...ratios].join(' '));
      }
      console.log(cells(commandLoad.what, row));
    }
  });
}
