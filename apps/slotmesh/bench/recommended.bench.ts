// The recommended setups as the manual starts them, through the proxy, beside a Valkey 9.1 with two replicas and no proxy.
// Valkey waits for no replica. Beside `store` it has an append-only file with `always`. `--only=store` chooses a preset.

import { join } from 'node:path';
import { createClient } from 'redis';
import { benchmark, keyName } from '../../../scripts/bench/loads.ts';
import {
  median,
  type RoundOptions,
  type Rounds,
  takeTurns,
} from '../../../scripts/bench/rounds.ts';
import { type BenchOptions, type TableRow, table } from '../../../scripts/bench-kit.ts';
import { VALKEY_9 } from '../../../scripts/testing/newer-servers.ts';
import { temporaryDirectory } from '../../../scripts/testing/ports.ts';
import type { ServerProcess } from '../../../scripts/testing/servers/server-process.ts';
import { endAll } from '../test/support/program.ts';
import { askAt, logIn, PASSWORD, RecommendedSetup } from '../test/support/recommended-setup.ts';
import { startValkey } from './support/valkey-shard.ts';

const KEYS = 50_000;
const CACHED_KEYS = 5000;
const GET = ['GET', 'key:__rand_int__'];
const SET = ['SET', 'key:__rand_int__', 'v'.repeat(200)];
const KILLS = 3;

/** `requests` last about a second. */
const LOADS = [
  { what: 'SET/s, 50 clients', words: SET, connections: 50, requests: 10_000, lease: 'no' },
  { what: 'SET/s, one client', words: SET, connections: 1, requests: 700, lease: 'no' },
  { what: 'GET/s, 50 clients', words: GET, connections: 50, requests: 30_000, lease: 'no' },
  { what: 'the same with the lease', words: GET, connections: 50, requests: 30_000, lease: 'yes' },
  { what: 'GET/s, one client', words: GET, connections: 1, requests: 2000, lease: 'no' },
  { what: 'the same with the lease', words: GET, connections: 1, requests: 8000, lease: 'yes' },
];

export async function run({ quick, only = [] }: BenchOptions): Promise<void> {
  const rows: TableRow[] = [];
  for (const preset of ['store', 'cache']) {
    if (only.length > 0 && !only.includes(preset)) continue;
    const { path, remove } = temporaryDirectory();
    const peers: ServerProcess[] = [];
    try {
      const setup = new RecommendedSetup(join(path, preset), preset);
      await setup.start();
      await startValkey(peers, preset === 'store');
      const measured = await measure(setup, peers[0].port, quick === true);
      rows.push(...measured.map((row) => ({ preset, ...row })));
    } finally {
      await Promise.all([endAll(), ...peers.map((peer) => peer.dispose())]);
      await remove();
    }
  }
  table(rows);
}

async function measure(
  setup: RecommendedSetup,
  peerPort: number,
  quick: boolean,
): Promise<TableRow[]> {
  const rows: TableRow[] = [];
  const ports = [setup.proxyPort, peerPort];
  const turns = { rounds: 3, warmUpRounds: 1, quick };
  const setLease = (word: string): Promise<unknown> =>
    Promise.all(
      setup.ports.map((port) => askAt(port, 'CONFIG', 'SET', 'slotmesh-read-lease', word)),
    );
  const flags = ['-a', PASSWORD];
  for (const port of quick ? [] : ports) {
    for (const words of [SET, GET]) {
      await benchmark(
        { pid: process.pid, port },
        { words, keys: KEYS, requests: 100_000, pipeline: 8, flags },
      );
    }
  }
  for (const { what, lease, requests, ...load } of LOADS) {
    await setLease(lease);
    const sized = { ...load, requests: quick ? 100 : requests, keys: KEYS, pipeline: 1 };
    const rates = await takeTurns(ports, turns, async (port) => {
      return (await benchmark({ pid: process.pid, port }, { ...sized, flags })).perSecond;
    });
    rows.push({ what, ...rates.cells('slotmesh', VALKEY_9.name, 0) });
  }
  await setLease('no');
  const cached = await compareClients(ports, turns, quick ? 100 : 10_000);
  rows.push({
    what: 'skewed GET/s of node-redis; ours with its cache',
    ...cached.cells('slotmesh', VALKEY_9.name, 0),
  });
  for (const lease of quick ? ['yes'] : ['no', 'yes']) {
    const pauses: number[] = [];
    for (let i = 0; i < (quick ? 1 : KILLS); i++) {
      await setLease(lease);
      pauses.push(await pauseOfCrashMs(setup));
    }
    rows.push({ what: `ms of a crash, lease ${lease}`, slotmesh: median(pauses).toFixed(0) });
  }
  return rows;
}

/** Only the client of the first port has a cache. Each reads one key after the other, and every hundredth command is a write. */
async function compareClients(
  ports: readonly number[],
  turns: RoundOptions,
  count: number,
): Promise<Rounds> {
  const clients = ports.map((port, i) => {
    const options = { socket: { host: '127.0.0.1', port }, password: PASSWORD, RESP: 3 } as const;
    return createClient({ ...options, ...(i === 0 && { clientSideCache: {} }) });
  });
  try {
    for (const client of clients) await client.connect();
    return await takeTurns(clients, turns, async (client) => {
      const startMs = performance.now();
      for (let i = 0; i < count; i++) {
        const key = keyName(Math.floor(CACHED_KEYS * Math.random() ** 3));
        await (i % 100 === 99 ? client.set(key, SET[2]) : client.get(key));
      }
      return (1000 * count) / (performance.now() - startMs);
    });
  } finally {
    for (const client of clients) if (client.isOpen) client.destroy();
  }
}

/** From kill -9 of the primary until the proxy acknowledges a write. */
async function pauseOfCrashMs(setup: RecommendedSetup): Promise<number> {
  const primary = await setup.leader();
  const client = await logIn(setup.proxyPort);
  try {
    // A node that has just started does not yet believe a refused connection.
    for (const endMs = performance.now() + 2500; performance.now() < endMs; ) {
      await client.call('GET', 'a');
    }
    const startMs = performance.now();
    await Promise.all([setup.nodes[primary].end('SIGKILL'), client.call('SET', 'a', '1')]);
    await client.call('SET', 'a', '2');
    return performance.now() - startMs;
  } finally {
    client.close();
    setup.startNode(primary);
    await setup.leader();
  }
}
