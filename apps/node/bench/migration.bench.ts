// How long slots with keys take to another node: one by one, by the same redis-cli on our nodes and on Valkey, and as a whole, by
// CLUSTER MIGRATESLOTS. Meanwhile a client reads keys that stay, one after the other: what it has to wait for is the price for others.

import { keyForSlot } from '@slotmesh/crc16-slots';
import { quantile, ratio, secondsOf, table } from '../../../scripts/bench-kit.ts';
import { RespConnection } from '../../../scripts/testing/clients/resp-connection.ts';
import { VALKEY_9 } from '../../../scripts/testing/newer-servers.ts';
import { outputOf } from '../../../scripts/testing/redis-server.ts';
import { formCluster, migrateSlots, withFleet } from '../../../scripts/testing/servers/fleet.ts';
import type { ServerKind } from '../../../scripts/testing/servers/server-process.ts';
import {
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
      'GET p50 ms': quantile(waits, 0.5).toFixed(2),
      'p99.9 ms': quantile(waits, 0.999).toFixed(2),
    })),
  );
}

interface Result {
  readonly ms: number;
  /** How long each GET took. */
  readonly waits: readonly number[];
}

async function measure({ kind, move }: Way, slots: number): Promise<Result> {
  return withFleet([kind, kind, kind], [], async (servers) => {
    await formCluster(servers);
    const [source, target] = servers;
    await fill(source, slots);
    const reader = await RespConnection.open(source.port);
    const staying = keyForSlot(5000, 'stays:');
    const waits: number[] = [];
    let isMoving = true;
    const read = async (): Promise<void> => {
      while (isMoving) waits.push(1000 * (await secondsOf(() => reader.call('GET', staying))));
    };
    const moved = secondsOf(() => move(source, target, slots)).finally(() => {
      isMoving = false;
    });
    const [seconds] = await Promise.all([moved, read()]);
    return { ms: 1000 * seconds, waits };
  });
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
  const options = ['--cluster-from', from, '--cluster-to', to, '--cluster-slots', `${slots}`];
  const args = ['--cluster', 'reshard', source.address, '--cluster-yes', ...options];
  await outputOf('redis-cli', args, { timeoutMs: 600_000 });
}

function migrate(source: ServerProcess, target: ServerProcess, slots: number): Promise<void> {
  return migrateSlots(source, target, [0, slots - 1], { intervalMs: 10 });
}
