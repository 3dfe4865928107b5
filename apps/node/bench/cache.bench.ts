// A cache at its limit for 20 minutes, beside Valkey. Types and sizes of values keep changing, while the server saves, rewrites its
// append-only file, and synchronizes a replica again and again. Fails if resident memory, CPU time or the hit rate misses its target.
// CACHE_MINUTES=2 runs each phase once, and faster. Linux only.

import { setTimeout as delay } from 'node:timers/promises';
import {
  cpuSecondsWithForks,
  peakResidentBytes,
  residentBytes,
} from '../../../scripts/bench/costs.ts';
import { PAIR, STANDALONE } from '../../../scripts/bench/peers.ts';
import { type TableRow, table } from '../../../scripts/bench-kit.ts';
import { type Reply, RespConnection } from '../../../scripts/testing/clients/resp-connection.ts';
import { withFleet } from '../../../scripts/testing/servers/fleet.ts';
import { infoNumber } from '../../../scripts/testing/servers/plain-servers.ts';
import type { ServerProcess } from '../../../scripts/testing/servers/server-process.ts';
import { CacheWorkload, type Item, KINDS, kindOf } from './support/cache-workload.ts';
import { MemoryWatch } from './support/memory-watch.ts';

const MIB: number = 2 ** 20;
/** The targets: resident memory above an idle node's as a multiple of `maxmemory`, and percentage points below Valkey's hit rate. */
const RESIDENT_RATIO_MAX = 1.4;
const HIT_POINTS_MAX = 3;
/** The primary's CPU time, as a multiple of that of Valkey with its forked children. */
const CPU_RATIO_MAX = 2;
/** Bytes of the items that are read in one pipeline. */
const BATCH_BYTES: number = 512 * 1024;
const QUICK_BATCHES = 9;
const SETTLE_MS = 2000;

export async function run({ quick }: { quick: boolean }): Promise<void> {
  if (process.platform !== 'linux') throw new Error('needs Linux');
  const minutes = quick ? 0 : Number(process.env.CACHE_MINUTES ?? 20);
  if (!(minutes >= 0)) throw new Error('CACHE_MINUTES must be a number of minutes');
  const cacheBytes = (quick ? 24 : 256) * MIB;
  const phases = Math.max(KINDS.length, Math.round(minutes));
  const caches: Cache[] = [];
  const limit = ['--maxmemory', String(cacheBytes), '--maxmemory-policy', 'allkeys-lru'];
  const file = ['--appendonly', 'yes', '--auto-aof-rewrite-percentage', '0'];
  await withFleet(PAIR, [...STANDALONE, ...limit, ...file], async (primaries, fleet) => {
    const replicas = await fleet.start(PAIR, STANDALONE);
    for (const [i, primary] of primaries.entries()) {
      caches.push(new Cache(primary, replicas[i], await RespConnection.open(primary.port)));
    }
    await delay(quick ? 0 : SETTLE_MS);
    const idleBytes = residentBytes(primaries[0].pid);
    const workload = new CacheWorkload(cacheBytes);
    const batches = quick ? QUICK_BATCHES : Math.ceil(workload.phaseBytes / BATCH_BYTES);
    const pace = { batches, durationMs: (minutes * 60_000) / phases };
    const rows: TableRow[] = [];
    try {
      for (let phase = 0; phase < phases; phase++) {
        rows.push(await runPhase(caches, workload, phase, pace));
      }
    } finally {
      for (const { memory } of caches) memory.stop();
    }
    table(rows);
    const misses = await report(caches, cacheBytes, idleBytes);
    if (!quick && misses.length > 0) throw new Error(misses.join('; '));
  });
}

/** A server, its replica, and the application that reads through it. */
class Cache {
  readonly server: ServerProcess;
  readonly connection: RespConnection;
  readonly memory: MemoryWatch;
  reads = 0;
  hits = 0;
  readonly #replica: ServerProcess;

  constructor(server: ServerProcess, replica: ServerProcess, connection: RespConnection) {
    this.server = server;
    this.memory = new MemoryWatch(server.pid);
    this.#replica = replica;
    this.connection = connection;
  }

  /** Reads items, and stores those that are missing. */
  async readThrough(items: readonly Item[], workload: CacheWorkload): Promise<void> {
    const replies = await this.connection.pipeline(items.map(({ kind, key }) => kind.read(key)));
    const missing = items.filter((_, i) => !isHit(replies[i]));
    this.reads += items.length;
    this.hits += items.length - missing.length;
    await this.connection.pipeline(missing.flatMap((item) => workload.commandsOf(item)));
  }

  /** Begins a save, a rewrite or a full synchronization, in turn. One that is still running is left alone. */
  async beginSnapshot(turn: number): Promise<void> {
    try {
      if (turn % 3 === 0) await this.server.call('BGSAVE', 'SCHEDULE');
      else if (turn % 3 === 1) await this.server.call('BGREWRITEAOF');
      else {
        // A promoted replica has a history of its own, so it cannot continue the primary's.
        await this.#replica.call('REPLICAOF', 'NO', 'ONE');
        await this.#replica.call('REPLICAOF', '127.0.0.1', this.server.port);
      }
    } catch (error) {
      if (!/already in progress|LOADING/.test(String(error))) throw error;
    }
  }
}

function isHit(reply: Reply): boolean {
  return Array.isArray(reply) ? reply.length > 0 && !reply.includes(null) : reply !== null;
}

/** Each phase has all three kinds of snapshots. It takes longer than `durationMs` if the servers cannot keep pace. */
async function runPhase(
  caches: readonly Cache[],
  workload: CacheWorkload,
  phase: number,
  { batches, durationMs }: { readonly batches: number; readonly durationMs: number },
): Promise<TableRow> {
  const startedMs = performance.now();
  const before = caches.map(({ reads, hits }) => ({ reads, hits }));
  const peaks = caches.map(() => 0);
  let snapshots = 0;
  for (let batch = 0; batch < batches; batch++) {
    if (batch >= (batches * snapshots) / 3) {
      await Promise.all(caches.map((cache) => cache.beginSnapshot(phase + snapshots)));
      snapshots++;
    }
    const items = workload.nextItems(phase, BATCH_BYTES);
    await Promise.all(caches.map((cache) => cache.readThrough(items, workload)));
    for (const [i, { server }] of caches.entries()) {
      peaks[i] = Math.max(peaks[i], residentBytes(server.pid));
    }
    const aheadMs = startedMs + (durationMs * (batch + 1)) / batches - performance.now();
    if (aheadMs >= 1) await delay(aheadMs);
  }
  const rates = caches.map(({ reads, hits }, i) =>
    percent(hits - before[i].hits, reads - before[i].reads),
  );
  return {
    phase: kindOf(phase).name,
    seconds: Math.round((performance.now() - startedMs) / 1000),
    'resident MiB': Math.round(peaks[0] / MIB),
    "Valkey's, without forks": Math.round(peaks[1] / MIB),
    'hits, %': rates[0].toFixed(1),
    "Valkey's": rates[1].toFixed(1),
  };
}

/** Prints the results, and returns the targets that were missed. */
async function report(
  [ours, theirs]: readonly Cache[],
  cacheBytes: number,
  idleBytes: number,
): Promise<string[]> {
  const peakBytes = peakResidentBytes(ours.server.pid);
  const cpuRatio = cpuSecondsWithForks(ours.server.pid) / cpuSecondsWithForks(theirs.server.pid);
  const cpu = `CPU time: ${cpuRatio.toFixed(2)} times Valkey's (target: ${CPU_RATIO_MAX} times)`;
  const ratio = (peakBytes - idleBytes) / cacheBytes;
  const [rate, theirRate] = [ours, theirs].map(({ hits, reads }) => percent(hits, reads));
  const memory =
    `peak of resident memory: ${Math.round(peakBytes / MIB)} MiB = ${ratio.toFixed(2)} times maxmemory ` +
    `plus ${Math.round(idleBytes / MIB)} MiB of an idle node (target: ${RESIDENT_RATIO_MAX} times)`;
  const hits = `hit rate: ${rate.toFixed(1)} %, Valkey ${theirRate.toFixed(1)} % (target: at most ${HIT_POINTS_MAX} points lower)`;
  console.log(`\n${memory}\n${cpu}\n${hits}`);
  for (const cache of [ours, theirs]) {
    const { kind, pid } = cache.server;
    console.log(
      `${kind.name}: ${await infoNumber(cache.server, 'rdb_saves')} saves, ${await infoNumber(cache.server, 'aof_rewrites')} rewrites, ` +
        `${await infoNumber(cache.server, 'sync_full')} full synchronizations, ${Math.round(cpuSecondsWithForks(pid))} s of CPU, ` +
        `${Math.round(cache.memory.stop().bothBytes / MIB)} MiB above idle at the most, both with forked children`,
    );
  }
  return [
    ...(ratio < RESIDENT_RATIO_MAX ? [] : [memory]),
    ...(cpuRatio <= CPU_RATIO_MAX ? [] : [cpu]),
    ...(rate >= theirRate - HIT_POINTS_MAX ? [] : [hits]),
  ];
}

function percent(part: number, whole: number): number {
  return (100 * part) / Math.max(1, whole);
}
