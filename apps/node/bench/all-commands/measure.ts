// Measures one row on our node and on its peer, which take turns.

import { readdirSync, readFileSync } from 'node:fs';
import { setTimeout as delay } from 'node:timers/promises';
import { cpuMicroseconds, threadMicroseconds } from '../../../../scripts/bench/costs.ts';
import type { Servers } from '../../../../scripts/bench/peers.ts';
import { takeTurns } from '../../../../scripts/bench/rounds.ts';
import type { ServerProcess } from '../../../../scripts/testing/servers/server-process.ts';
import { Client } from '../growth/client.ts';
import type { Requests } from '../growth/template.ts';
import { encoderOf, partsOf } from './row.ts';

const ROUNDS = 5;
/** A turn costs the slower server about this much CPU time, with its setup. */
const TURN_US = 8000;
/** A turn is this many round trips, or more if the pipeline would be longer than its limit. */
const ROUND_TRIPS = 8;
const PIPELINE_MAX = 100;
/** Our node is warm when V8's other threads, which compile, have been almost idle for this many turns in a row. */
const QUIET_TURNS = 6;
const WARM_UP_TURNS_MAX = 40;
const SETTLING_MS_MAX = 500;

/** Both servers begin their background work at a timer, ten times a second. */
const DEFERRED_MS = 110;
const IDLE_SAMPLE_MS = 1000;

/** The CPU time of all rounds per repetition. Without a peer, its time and the ratio are NaN. */
export interface Result {
  readonly oursUs: number;
  readonly theirsUs: number;
  readonly ratio: number;
}

/** Does the work of one turn on one server, and returns its CPU time per repetition. */
export type Turn = () => Promise<number>;

export async function compare(turns: readonly Turn[], rounds: number): Promise<Result> {
  const results = await takeTurns(turns, { rounds }, (turn) => turn());
  return resultOf(results.samples.map((all) => all.reduce((sum, us) => sum + us) / rounds));
}

function resultOf([oursUs, theirsUs = Number.NaN]: readonly number[]): Result {
  return { oursUs, theirsUs, ratio: oursUs / theirsUs };
}

/** Adds what the servers do between their turns and after them, beyond the cost of being idle: they collect garbage and free memory. */
async function compareWithDeferred(
  pair: Servers,
  turns: readonly Turn[],
  count: number,
): Promise<Result> {
  const rates = await Promise.all(pair.map(idleRateOf));
  // What the warm-up has deferred does not count.
  await delay(DEFERRED_MS);
  const busyUs = (i: number): number => cpuMicroseconds(pair[i].pid) - rates[i] * performance.now();
  const counted = pair.map((_, i) => busyUs(i));
  const watched = turns.map((turn, i) => async () => {
    const before = busyUs(i);
    const us = await turn();
    await delay(1);
    counted[i] += busyUs(i) - before;
    return us;
  });
  const { oursUs, theirsUs } = await compare(watched, ROUNDS);
  await delay(DEFERRED_MS);
  const deferredUs = pair.map((_, i) => Math.max(0, busyUs(i) - counted[i]) / ROUNDS / count);
  return resultOf(deferredUs.map((us, i) => us + [oursUs, theirsUs][i]));
}

const idleRates = new WeakMap<ServerProcess, number>();

/** Microseconds of CPU time per millisecond. It is measured once for each server. */
async function idleRateOf(server: ServerProcess): Promise<number> {
  const rate =
    idleRates.get(server) ?? (await cpuOf(server, () => delay(IDLE_SAMPLE_MS))) / IDLE_SAMPLE_MS;
  idleRates.set(server, rate);
  return rate;
}

/** The CPU time that all threads of a server take during `work`, in microseconds. */
export async function cpuOf({ pid }: ServerProcess, work: () => Promise<unknown>): Promise<number> {
  // The kernel's count is exact only for a thread that has gone to sleep.
  await delay(1);
  const before = cpuMicroseconds(pid);
  await work();
  await delay(1);
  return cpuMicroseconds(pid) - before;
}

/** Rejects if any reply is an error, or if a pipeline ends with a null, which means that the row has missed its data. */
export async function measureRow(row: string, pair: Servers, quick: boolean): Promise<Result> {
  const clients = await Promise.all(pair.map(({ port }) => Client.open(port)));
  const turnsOf = (count: number) =>
    Promise.all(pair.map((server, i) => turnOf(row, count, server, clients[i])));
  try {
    let count = 1;
    let turns = await turnsOf(count);
    if (quick) return await compare(turns, 1);
    for (let turn = 0, quiet = 0; turn < WARM_UP_TURNS_MAX && quiet < QUIET_TURNS; turn++) {
      const ours = await threadsOf(pair[0], turns[0]);
      quiet = ours.othersUs < ours.mainUs / 10 ? quiet + 1 : 0;
      if (ours.mainUs > TURN_US / 2) continue;
      const theirs = pair.length > 1 ? await threadsOf(pair[1], turns[1]) : ours;
      const slowerUs = Math.max(ours.mainUs, theirs.mainUs);
      if (slowerUs > TURN_US / 2) continue;
      count = Math.floor((count * TURN_US) / Math.max(slowerUs, TURN_US / PIPELINE_MAX));
      turns = await turnsOf(count);
      quiet = 0;
    }
    return await compareWithDeferred(pair, turns, count);
  } finally {
    for (const client of clients) client.close();
  }
}

/** What a whole turn costs the main thread and the others. */
async function threadsOf(
  { pid }: ServerProcess,
  turn: Turn,
): Promise<{ mainUs: number; othersUs: number }> {
  const [mainBefore, allBefore] = [threadMicroseconds(pid, pid), cpuMicroseconds(pid)];
  await turn();
  // On a busy machine a compiler's thread may still wait for a CPU.
  for (let i = 0; i < SETTLING_MS_MAX && hasRunningThread(pid); i += 5) await delay(5);
  const mainUs = threadMicroseconds(pid, pid) - mainBefore;
  return { mainUs, othersUs: cpuMicroseconds(pid) - allBefore - mainUs };
}

function hasRunningThread(pid: number): boolean {
  const threads = readdirSync(`/proc/${pid}/task`);
  return threads.some((id) =>
    readFileSync(`/proc/${pid}/task/${id}/stat`, 'latin1').includes(') R '),
  );
}

async function turnOf(
  row: string,
  count: number,
  server: ServerProcess,
  client: Client,
): Promise<Turn> {
  const { setup, measured } = partsOf(row);
  const prepare = await encoderOf(setup, client);
  const cleanUp = await encoderOf(row.includes('$k') ? 'DEL $k' : '', client);
  const encode = await encoderOf(measured, client);
  const pipeline = Math.min(PIPELINE_MAX, Math.ceil(count / ROUND_TRIPS));
  let first = 0;
  return async () => {
    const [before, after] = [prepare(first, count), cleanUp(first, count)];
    const batches: Requests[] = [];
    for (let i = 0; i < count; i += pipeline)
      batches.push(encode(first + i, Math.min(pipeline, count - i)));
    first += count;
    if (before.count > 0) await client.send(before);
    const us = await cpuOf(server, async () => {
      for (const batch of batches) {
        const start = String.fromCharCode(...(await client.send(batch)).subarray(0, 2));
        if (start === '$-' || start === '*-') throw new Error(`${server.kind.name} replies null`);
      }
    });
    if (after.count > 0) await client.send(after);
    return us / count;
  };
}
