// How long slots with keys take to another node: one by one, by the same redis-cli on our nodes and on Valkey, and as a whole, by
// CLUSTER MIGRATESLOTS. Meanwhile a client reads keys that stay, one after the other: what it has to wait for is the price for others.

import { keyForSlot } from '@slotmesh/crc16-slots';
import { ratio, table } from '../../../scripts/bench-kit.ts';
import { RespConnection } from '../../../scripts/testing/clients/resp-connection.ts';
import { eventually } from '../../../scripts/testing/eventually.ts';
import { VALKEY_9 } from '../../../scripts/testing/newer-servers.ts';
import { runRedisCli } from '../../../scripts/testing/redis-server.ts';
import { Fleet, formCluster } from '../../../scripts/testing/servers/fleet.ts';
import {
  type ServerKind,
  type ServerProcess,
  slotmeshNode,
} from '../../../scripts/testing/servers/server-process.ts';

const VALUE = 'x'.repeat(100);
const KEYS_PER_SLOT = 500;

interface Way {
  readonly name: string;
  readonly kind: ServerKind;
  readonly move: (source: ServerProcess, target: ServerProcess, slots: number) => Promise<void>;
}

const WAYS: readonly Way[] = [
  { name: 'Valkey, one by one', kind: VALKEY_9, move: reshard },
  { name: 'slotmesh-node, one by one', kind: slotmeshNode, move: reshard },
  { name: 'slotmesh-node, as a whole', kind: slotmeshNode, move: migrate },
];

export async function run({ quick }: { quick: boolean }): Promise<void> {
  const slots = quick ? 5 : 1000;
  const results: Result[] = [];
  for (const way of WAYS) results.push(await measure(way, slots));
  console.log(`${slots} slots with ${slots * KEYS_PER_SLOT} keys of ${VALUE.length} bytes`);
  table(
    results.map(({ ms, waits }, i) => ({
      way: WAYS[i].name,
      seconds: (ms / 1000).toFixed(2),
      'against Valkey': ratio(ms, results[0].ms),
      'GET p50 ms': quantile(waits, 0.5),
      'p99.9 ms': quantile(waits, 0.999),
    })),
  );
}

interface Result {
  readonly ms: number;
  /** How long each GET took, in ascending order. */
  readonly waits: readonly number[];
}

async function measure({ kind, move }: Way, slots: number): Promise<Result> {
  const fleet = new Fleet();
  try {
    const servers = await fleet.start([kind, kind, kind]);
    await formCluster(servers);
    const [source, target] = servers;
    await fill(source, slots);
    const reader = new Reader(await RespConnection.open(source.port));
    const startMs = performance.now();
    await move(source, target, slots);
    const ms = performance.now() - startMs;
    return { ms, waits: await reader.stop() };
  } finally {
    await fleet.dispose();
  }
}

async function fill(source: ServerProcess, slots: number): Promise<void> {
  const connection = await RespConnection.open(source.port);
  for (let slot = 0; slot < slots; slot++) {
    const prefix = keyForSlot(slot, 'key:');
    const commands = Array.from({ length: KEYS_PER_SLOT }, (_, i) => [
      'SET',
      `${prefix}${i}`,
      VALUE,
    ]);
    await connection.callAll(commands);
  }
  connection.close();
}

async function reshard(source: ServerProcess, target: ServerProcess, slots: number): Promise<void> {
  const [from, to] = await Promise.all(
    [source, target].map((server) => server.text('CLUSTER', 'MYID')),
  );
  const { code, stdout } = await runRedisCli(
    [
      ...['--cluster', 'reshard', source.address, '--cluster-yes', '--cluster-slots', `${slots}`],
      ...['--cluster-from', from, '--cluster-to', to],
    ],
    { timeoutMs: 600_000 },
  );
  if (code !== 0) throw new Error(stdout.slice(-2000));
}

async function migrate(source: ServerProcess, target: ServerProcess, slots: number): Promise<void> {
  const id = await target.text('CLUSTER', 'MYID');
  await source.call('CLUSTER', 'MIGRATESLOTS', 'SLOTSRANGE', 0, slots - 1, 'NODE', id);
  const isOver = async (): Promise<void> => {
    const [latest] = (await source.call('CLUSTER', 'GETSLOTMIGRATIONS')) as unknown[][];
    if (!latest.includes('success')) throw new Error(String(latest));
  };
  await eventually('the slots have moved', isOver, { intervalMs: 10 });
}

/** Reads a key of a slot that stays, again and again. */
class Reader {
  readonly #connection: RespConnection;
  readonly #waits: number[] = [];
  readonly #done: Promise<void>;
  #isStopped = false;

  constructor(connection: RespConnection) {
    this.#connection = connection;
    this.#done = this.#run(keyForSlot(5000, 'stays:'));
  }

  async #run(key: string): Promise<void> {
    while (!this.#isStopped) {
      const startMs = performance.now();
      await this.#connection.call('GET', key);
      this.#waits.push(performance.now() - startMs);
    }
  }

  async stop(): Promise<readonly number[]> {
    this.#isStopped = true;
    await this.#done;
    this.#connection.close();
    return this.#waits.sort((a, b) => a - b);
  }
}

function quantile(sorted: readonly number[], share: number): string {
  return sorted[Math.floor(share * (sorted.length - 1))].toFixed(2);
}
