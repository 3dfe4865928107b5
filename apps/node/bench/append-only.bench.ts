// The append-only file, beside that of Valkey 9.1: throughput of SET, the time of a load, reads while the disk is slow, and the memory
// of a rewrite. `npm run bench -- append-only.bench.ts --only=throughput,load` measures those parts.

import { once } from 'node:events';
import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { setTimeout as delay } from 'node:timers/promises';
import { PacedLoad, WRITES_PER_SECOND } from '../../../scripts/bench/paced-load.ts';
import { benchmark, fill, withServers } from '../../../scripts/bench/peers.ts';
import { median, table } from '../../../scripts/bench-kit.ts';
import { eventually } from '../../../scripts/testing/eventually.ts';
import { ensureNewerServers, VALKEY_9 } from '../../../scripts/testing/newer-servers.ts';
import { temporaryDirectory } from '../../../scripts/testing/ports.ts';
import {
  type ServerProcess,
  slotmeshNode,
} from '../../../scripts/testing/servers/server-process.ts';
import { MemoryWatch } from './support/memory-watch.ts';
import { SLOW_FLAG, withSlowFsync } from './support/slow-fsync.ts';
import type { Stalls } from './support/stall-probe.ts';
import { startProbe } from './support/start-probe.ts';

const SERVERS = [slotmeshNode, VALKEY_9];
const APPENDING = ['--appendonly', 'yes', '--auto-aof-rewrite-percentage', '0'];
const VALUE_BYTES = 64;
const CONNECTIONS = 50;
const MIB = 2 ** 20;

const FULL = { keys: 1_000_000, requests: 50_000, rounds: 7, fsyncMs: 1000, loadMs: 15_000 };
const QUICK = { keys: 1000, requests: 500, rounds: 1, fsyncMs: 10, loadMs: 50 };
type Sizes = typeof FULL;

/** One row: the medians of both servers, and the median of the ratios within a round. */
async function inTurns(
  what: string,
  [ours, peer]: readonly ServerProcess[],
  rounds: number,
  measure: (server: ServerProcess) => Promise<number>,
): Promise<Record<string, string>> {
  const pairs: [number, number][] = [];
  for (let round = 0; round < rounds; round++)
    pairs.push([await measure(ours), await measure(peer)]);
  return {
    what,
    slotmesh: median(pairs.map(([value]) => value)).toFixed(2),
    [VALKEY_9.name]: median(pairs.map(([, value]) => value)).toFixed(2),
    ratio: `${median(pairs.map(([a, b]) => a / b)).toFixed(2)}x`,
  };
}

async function throughput({ keys, requests, rounds }: Sizes): Promise<void> {
  const words = ['SET', 'key:__rand_int__', 'x'.repeat(VALUE_BYTES)];
  for (const policy of ['everysec', 'always']) {
    const measure = async (servers: readonly ServerProcess[]): Promise<void> => {
      for (const pipeline of [1, 16]) {
        const load = { words, requests: requests * Math.sqrt(pipeline), connections: CONNECTIONS };
        const thousands = async (server: ServerProcess): Promise<number> =>
          (await benchmark(server, { ...load, pipeline, keys })).perSecond / 1000;
        for (const server of servers) await thousands(server);
        const what = `1000 SET/s, ${policy}, pipeline ${pipeline}`;
        table([await inTurns(what, servers, rounds, thousands)]);
      }
    };
    await withServers(SERVERS, measure, [...APPENDING, '--appendfsync', policy]);
  }
}

async function load({ keys, rounds }: Sizes): Promise<void> {
  const passes = 5;
  const restartSeconds = async (server: ServerProcess): Promise<number> => {
    await server.kill('SIGTERM');
    const startedMs = performance.now();
    await server.start();
    const seconds = (performance.now() - startedMs) / 1000;
    if ((await server.call('DBSIZE')) !== keys) throw new Error(`${server.kind.name} lost keys`);
    return seconds;
  };
  const measure = async (servers: readonly ServerProcess[]): Promise<void> => {
    for (const { port } of servers) {
      for (let pass = 0; pass < passes; pass++) await fill(port, keys, { valueBytes: VALUE_BYTES });
    }
    const what = `seconds to start with ${passes * keys} SETs of ${keys} keys`;
    table([await inTurns(what, servers, Math.min(rounds, 3), restartSeconds)]);
  };
  await withServers(SERVERS, measure, APPENDING);
}

async function slowDisk({ keys, fsyncMs, loadMs }: Sizes): Promise<void> {
  const getMs = async (server: ServerProcess): Promise<number> => {
    await fill(server.port, keys / 10, { valueBytes: VALUE_BYTES });
    const probe = await startProbe({ port: server.port, pid: server.pid });
    writeFileSync(join(server.directory.path, SLOW_FLAG), '');
    const writes = new PacedLoad(server.port, keys, VALUE_BYTES);
    await writes.start();
    await delay(loadMs);
    probe.send('longest');
    const [{ p999Ms }] = (await once(probe, 'message')) as [Stalls];
    probe.kill();
    await writes.stop();
    return p999Ms;
  };
  const folder = temporaryDirectory('slotmesh-slow-fsync-');
  try {
    const kinds = withSlowFsync(SERVERS, folder.path, fsyncMs);
    if (kinds === null) console.log('A slow disk is not measured: that needs a C compiler.');
    else {
      const what = `p99.9 of GET in ms, everysec, fsyncs of ${fsyncMs} ms`;
      await withServers(
        kinds,
        async (all) => table([await inTurns(what, all, 1, getMs)]),
        APPENDING,
      );
    }
  } finally {
    await folder.remove();
  }
}

async function rewrite({ keys, loadMs }: Sizes): Promise<void> {
  const extraMib = async (server: ServerProcess): Promise<number> => {
    const writes = new PacedLoad(server.port, keys, VALUE_BYTES);
    await writes.start();
    await delay(loadMs / 5);
    const memory = new MemoryWatch(server.pid);
    await server.call('BGREWRITEAOF');
    const hasEnded = async (): Promise<void> => {
      const info = await server.text('INFO', 'persistence');
      if (!/in_progress:0\s+aof_rewrite_scheduled:0.*bgrewrite_status:ok/s.test(info))
        throw new Error(info);
    };
    await eventually('the rewrite has ended', hasEnded, { timeoutMs: 120_000, intervalMs: 50 });
    const { bothBytes } = memory.stop();
    await writes.stop();
    return bothBytes / MIB;
  };
  const measure = async (servers: readonly ServerProcess[]): Promise<void> => {
    for (const { port } of servers) await fill(port, keys, { valueBytes: VALUE_BYTES });
    const what = `MiB more in a rewrite of ${keys} keys, ${WRITES_PER_SECOND} writes/s`;
    table([await inTurns(what, servers, 1, extraMib)]);
  };
  await withServers(SERVERS, measure, APPENDING);
}

export async function run(options: {
  readonly quick: boolean;
  readonly only?: readonly string[];
}): Promise<void> {
  const { quick, only = [] } = options;
  const problem = ensureNewerServers(console.log);
  if (problem !== null) throw new Error(problem);
  for (const [name, part] of Object.entries({ throughput, load, 'slow-disk': slowDisk, rewrite })) {
    if (only.length === 0 || only.includes(name)) await part(quick ? QUICK : FULL);
  }
}
