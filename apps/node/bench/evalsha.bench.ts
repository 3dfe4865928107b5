// Lua scripts: CPU time that the server's process spends on an EVALSHA, as a share of what Valkey spends. The scripts of `bullmq` are
// those of the installed package. redis-benchmark.bench.ts has a script with one GET.

import { sendChecked } from '../../../scripts/bench/loads.ts';
import { PAIR, withServers } from '../../../scripts/bench/peers.ts';
import { Rounds, takeTurns } from '../../../scripts/bench/rounds.ts';
import { type BenchOptions, table } from '../../../scripts/bench-kit.ts';
import type { Reply } from '../../../scripts/testing/clients/resp-connection.ts';
import type { ServerProcess } from '../../../scripts/testing/servers/server-process.ts';
import { type JobCommands, recordJobCommands, type Word } from './support/bullmq-commands.ts';

const PIPELINE = 16;
const ROUNDS = 7;
/** JavaScript's compiler works on a long script for some fifty thousand calls. */
const WARM_UP_ROUNDS = 15;

interface Load {
  readonly what: string;
  /** How many commands make some tenths of a second. */
  readonly count: number;
  /** Prepares a server for `count` commands, and gives the command number `i`. */
  prepare(server: ServerProcess, count: number): Promise<(i: number) => readonly Word[]>;
  readonly isExpected: (reply: Reply) => boolean;
}

const FIBONACCI = `
local function fib(n) if n < 2 then return n end return fib(n - 1) + fib(n - 2) end
return fib(tonumber(ARGV[1]))`;
const WORDS = `
local counts = {}
for word in string.gmatch(ARGV[1], '%a+') do counts[word] = (counts[word] or 0) + 1 end
local names = {}
for name in pairs(counts) do names[#names + 1] = name end
table.sort(names)
for i, name in ipairs(names) do names[i] = name .. '=' .. counts[name] end
return table.concat(names, ',')`;
const TEXT = 'the quick brown fox jumps over the lazy dog and the dog sleeps on '.repeat(10);

/** A script with fixed arguments. */
const script = (
  what: string,
  count: number,
  { code, args, expected }: { code: string; args: readonly string[]; expected: Reply },
): Load => ({
  what,
  count,
  async prepare(server) {
    const words = ['EVALSHA', await server.text('SCRIPT', 'LOAD', code), '0', ...args];
    return () => words;
  },
  isExpected: (reply) => reply === expected,
});

const recorded = new Map<ServerProcess, JobCommands>();

/** In this order, so that there are jobs to take and to finish. */
const job = (
  what: string,
  action: keyof JobCommands,
  isExpected: (reply: Reply) => boolean,
): Load => ({
  what,
  count: 5000,
  async prepare(server, count) {
    const commands = recorded.get(server) ?? (await recordJobCommands(server.port, 'mails'));
    recorded.set(server, commands);
    const lastId = Number(await server.call('GET', '{bullmq}:mails:id'));
    return (i) => commands[action](String(lastId - count + 1 + i));
  },
  isExpected,
});

const LOADS: readonly Load[] = [
  job('bullmq: add a job', 'add', (reply) => Number(reply) > 0),
  job('bullmq: take a job', 'take', (reply) => Array.isArray(reply) && Array.isArray(reply[0])),
  job('bullmq: finish a job', 'finish', (reply) => reply === 0),
  script('fib(18)', 1000, { code: FIBONACCI, args: ['18'], expected: 2584 }),
  script('count words', 2000, {
    code: WORDS,
    args: [TEXT],
    expected:
      'and=10,brown=10,dog=20,fox=10,jumps=10,lazy=10,on=10,over=10,quick=10,sleeps=10,the=30',
  }),
];

/** Prints a row per script: medians of rounds in which the two servers take turns. */
export async function run({ quick, only = [] }: BenchOptions): Promise<void> {
  await withServers(PAIR, [], async (pair) => {
    const loads = LOADS.filter(
      ({ what }) => only.length === 0 || only.some((word) => what.includes(word)),
    );
    // A round has all loads in their order, each on both servers.
    const turns = loads.flatMap((load) => pair.map((server) => ({ load, server })));
    const options = { rounds: ROUNDS, warmUpRounds: WARM_UP_ROUNDS, quick };
    const { samples } = await takeTurns(turns, options, async ({ load, server }) => {
      const count = quick ? 2 * PIPELINE : load.count;
      const command = await load.prepare(server, count);
      return sendChecked(server, { ...load, count, pipeline: PIPELINE, command });
    });
    table(
      loads.map(({ what }, i) => ({
        script: what,
        ...new Rounds(samples.slice(2 * i, 2 * i + 2)).cells('CPU us/command', 'Valkey CPU'),
      })),
    );
  });
}
