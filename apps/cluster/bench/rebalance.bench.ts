// How long a fourth primary takes to get its 4,096 slots: `slotmesh rebalance` on our nodes and on Valkey, and `valkey-cli --cluster
// rebalance` on Valkey. The time is that of the whole program. Meanwhile clients write all over the slots, and check what they read.

import assert from 'node:assert/strict';
import { fileURLToPath } from 'node:url';
import { keyForSlot, SlotSet } from '@slotmesh/crc16-slots';
import { type BenchOptions, ratio, table } from '../../../scripts/bench-kit.ts';
import { clientLibraries } from '../../../scripts/testing/clients/cluster-clients.ts';
import { RespConnection } from '../../../scripts/testing/clients/resp-connection.ts';
import { Writer } from '../../../scripts/testing/clients/writer.ts';
import { VALKEY_9 } from '../../../scripts/testing/newer-servers.ts';
import { outputOf } from '../../../scripts/testing/redis-server.ts';
import { nodeOn } from '../../../scripts/testing/servers/cluster-view.ts';
import { withFleet } from '../../../scripts/testing/servers/fleet.ts';
import type { ServerKind } from '../../../scripts/testing/servers/server-process.ts';
import {
  PATIENT,
  type ServerProcess,
  slotmeshNode,
} from '../../../scripts/testing/servers/server-process.ts';

const bin = fileURLToPath(new URL('../bin/slotmesh-cluster', import.meta.url));
const VALUE = 'x'.repeat(100);
const SLOTS_PER_BATCH = 64;
const WRITERS = 4;
const WRITTEN_SLOTS = Array.from({ length: 64 }, (_, i) => 256 * i);

interface Way {
  readonly name: string;
  readonly kind: ServerKind;
  /** Gives the last of four primaries its share. The others have weight 1. */
  readonly rebalance: (seed: string, id: string, weight: number) => Promise<void>;
}

const WAYS: readonly Way[] = [
  { name: 'valkey-cli on Valkey', kind: VALKEY_9, rebalance: byValkeyCli },
  { name: 'slotmesh on slotmesh', kind: slotmeshNode, rebalance: bySlotmesh },
  { name: 'slotmesh on Valkey', kind: VALKEY_9, rebalance: bySlotmesh },
];

/** `only` chooses the numbers of keys per slot. */
export async function run({ quick, only = [] }: BenchOptions): Promise<void> {
  const rows = [];
  for (const keysPerSlot of quick ? [0] : only.length > 0 ? only.map(Number) : [1, 64]) {
    let peerMs = 0;
    for (const way of quick ? WAYS.slice(0, 2) : WAYS) {
      const { ms, slots, writes } = await measure(way, keysPerSlot, quick ? 0.01 : 1);
      peerMs ||= ms;
      rows.push({
        tool: way.name,
        slots,
        keys: slots * keysPerSlot,
        'writes/s': Math.round((1000 * writes) / ms),
        seconds: (ms / 1000).toFixed(2),
        'faster than valkey-cli': ratio(ms, peerMs),
      });
    }
  }
  table(rows);
}

async function measure({ kind, rebalance }: Way, keysPerSlot: number, weight: number) {
  return withFleet([kind, kind, kind, kind], PATIENT, async (servers) => {
    const [seed, , , newcomer] = servers;
    const owners = servers.slice(0, 3);
    await succeed(process.execPath, bin, 'create', ...owners.map((one) => one.address), '--yes');
    await succeed(process.execPath, bin, 'add-node', seed.address, newcomer.address, '--yes');
    for (const server of owners) await fill(server, keysPerSlot);
    const id = await newcomer.text('CLUSTER', 'MYID');
    const client = await clientLibraries[0].connect(seed.port);
    const writers = Array.from(
      { length: WRITERS },
      (_, i) => new Writer(client, `writer:${i}:`, WRITTEN_SLOTS),
    );
    try {
      const startMs = performance.now();
      await rebalance(seed.address, id, weight);
      const ms = performance.now() - startMs;
      const rounds = writers.reduce((sum, { written }) => sum + written - 0.5, 0);
      await Promise.all(writers.map((writer) => writer.stop()));
      const slots = (await slotsOf(newcomer)).count;
      assert.ok(Number(await newcomer.call('DBSIZE')) >= slots * keysPerSlot, 'keys are missing');
      return { ms, slots, writes: 2 * WRITTEN_SLOTS.length * rounds };
    } finally {
      await client.quit();
    }
  });
}

async function slotsOf(server: ServerProcess): Promise<SlotSet> {
  return SlotSet.parse((await nodeOn(server, server.port)).slots);
}

async function fill(server: ServerProcess, keysPerSlot: number): Promise<void> {
  const connection = await RespConnection.open(server.port);
  const slots = keysPerSlot === 0 ? [] : [...(await slotsOf(server))];
  for (let at = 0; at < slots.length; at += SLOTS_PER_BATCH) {
    const commands = slots.slice(at, at + SLOTS_PER_BATCH).map((slot) => {
      const prefix = keyForSlot(slot, 'key:');
      return ['MSET', ...Array.from({ length: keysPerSlot }, (_, i) => [prefix + i, VALUE]).flat()];
    });
    await connection.callAll(commands);
  }
  connection.close();
}

function bySlotmesh(seed: string, id: string, weight: number): Promise<void> {
  const options = ['--strategy', 'weighted', '--weight', `${id}=${weight}`, '--yes'];
  return succeed(process.execPath, bin, 'rebalance', seed, ...options);
}

function byValkeyCli(seed: string, id: string, weight: number): Promise<void> {
  const options = ['--cluster-use-empty-primaries', '--cluster-weight', `${id}=${weight}`];
  return succeed(VALKEY_9.cli, '--cluster', 'rebalance', seed, ...options);
}

async function succeed(program: string, ...args: string[]): Promise<void> {
  await outputOf(program, args, { timeoutMs: 1_800_000 });
}
