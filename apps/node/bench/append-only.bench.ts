// The append-only file, beside that of Valkey 9.1: throughput of SET, the time of a load, reads while the disk is slow, and the memory
// of a rewrite. `npm run bench -- append-only.bench.ts --only=throughput,load` measures those parts.

import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { setTimeout as delay } from 'node:timers/promises';
import { benchmark, fill } from '../../../scripts/bench/loads.ts';
import { PacedLoad, WRITES_PER_SECOND } from '../../../scripts/bench/paced-load.ts';
import { PAIR, restartSeconds, withServers } from '../../../scripts/bench/peers.ts';
import { type Rounds, takeTurns } from '../../../scripts/bench/rounds.ts';
import { type BenchOptions, table } from '../../../scripts/bench-kit.ts';
import { eventually } from '../../../scripts/testing/eventually.ts';
import { VALKEY_9 } from '../../../scripts/testing/newer-servers.ts';
import { temporaryDirectory } from '../../../scripts/testing/ports.ts';
import type { ServerProcess } from '../../../scripts/testing/servers/server-process.ts';
import { MemoryWatch } from './support/memory-watch.ts';
import { SLOW_FLAG, withSlowFsync } from './support/slow-fsync.ts';
import { withProbe } from './support/start-probe.ts';

const APPENDING = ['--appendonly', 'yes', '--auto-aof-rewrite-percentage', '0'];
const VALUE_BYTES = 64;
const MIB = 2 ** 20;

const FULL = { keys: 1_000_000, requests: 50_000, rounds: 7, fsyncMs: 1000, loadMs: 15_000 };
const QUICK = { keys: 1000, requests: 500, rounds: 1, fsyncMs: 10, loadMs: 50 };
type Sizes = typeof FULL;

function print(what: string, results: Rounds): void {
  table([{ what, ...results.cells('slotmesh', VALKEY_9.name) }]);
}

async function throughput({ keys, requests, rounds }: Sizes): Promise<void> {
  const words = ['SET', 'key:__rand_int__', 'x'.repeat(VALUE_BYTES)];
  for (const policy of ['everysec', 'always']) {
    await withServers(PAIR, [...APPENDING, '--appendfsync', policy], async (servers) => {
      for (const pipeline of [1, 16]) {
        const load = { words, requests: requests * Math.sqrt(pipeline), pipeline, keys };
        const thousands = async (server: ServerProcess): Promise<number> =>
          (await benchmark(server, load)).perSecond / 1000;
        const results = await takeTurns(servers, { rounds, warmUpRounds: 1 }, thousands);
        print(`1000 SET/s, ${policy}, pipeline ${pipeline}`, results);
      }
    });
  }
}

async function load({ keys, rounds }: Sizes): Promise<void> {
  const passes = 5;
  const results = await withServers(PAIR, APPENDING, async (servers) => {
    for (const { port } of servers) {
      for (let pass = 0; pass < passes; pass++) await fill(port, keys, { valueBytes: VALUE_BYTES });
    }
    return takeTurns(servers, { rounds: Math.min(rounds, 3) }, (server) =>
      restartSeconds(server, 'SIGTERM', keys),
    );
  });
  print(`seconds to start with ${passes * keys} SETs of ${keys} keys`, results);
}

async function slowDisk({ keys, fsyncMs, loadMs }: Sizes): Promise<void> {
  const getMs = async (server: ServerProcess): Promise<number> => {
    await fill(server.port, keys / 10, { valueBytes: VALUE_BYTES });
    const writes = new PacedLoad(server.port, keys, VALUE_BYTES);
    const { p999Ms } = await withProbe(server, async (stalls) => {
      writeFileSync(join(server.directory.path, SLOW_FLAG), '');
      await writes.start();
      await delay(loadMs);
      return stalls();
    });
    await writes.stop();
    return p999Ms;
  };
  const folder = temporaryDirectory('slotmesh-slow-fsync-');
  try {
    const kinds = withSlowFsync(PAIR, folder.path, fsyncMs);
    if (kinds === null) console.log('A slow disk is not measured: that needs a C compiler.');
    else {
      const what = `p99.9 of GET in ms, everysec, fsyncs of ${fsyncMs} ms`;
      print(
        what,
        await withServers(kinds, APPENDING, (all) => takeTurns(all, { rounds: 1 }, getMs)),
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
  await withServers(PAIR, APPENDING, async (servers) => {
    for (const { port } of servers) await fill(port, keys, { valueBytes: VALUE_BYTES });
    const what = `MiB more in a rewrite of ${keys} keys, ${WRITES_PER_SECOND} writes/s`;
    print(what, await takeTurns(servers, { rounds: 1 }, extraMib));
  });
}

export async function run({ quick, only = [] }: BenchOptions): Promise<void> {
  for (const [name, part] of Object.entries({ throughput, load, 'slow-disk': slowDisk, rewrite })) {
    if (only.length === 0 || only.includes(name)) await part(quick ? QUICK : FULL);
  }
}
