// Real processes without durable writes. SLOTMESH_TEST_ROUNDS=20 runs more rounds.

import { keyForSlot } from '@slotmesh/crc16-slots';
import { afterAll, beforeAll, expect, it } from 'vitest';
import { eventually } from '../../../../scripts/testing/eventually.ts';
import {
  type Member,
  ReplicaCluster,
} from '../../../../scripts/testing/servers/replica-cluster.ts';
import { slotmeshNode } from '../../../../scripts/testing/servers/server-process.ts';
import { lostWrites } from './tool.ts';

const ROUNDS = Number(process.env.SLOTMESH_TEST_ROUNDS ?? 2);
const PATIENTLY = { timeoutMs: 90_000 };
const KEY = keyForSlot(0);

let cluster: ReplicaCluster;
const acknowledged: string[] = [];
let sentCount = 0;

beforeAll(async () => {
  cluster = await ReplicaCluster.start({
    kind: slotmeshNode,
    replicasPerPrimary: 1,
    cuttable: true,
    args: ['--appendonly', 'yes'],
  });
}, 120_000);
afterAll(() => cluster.dispose());

async function write({ server }: Member): Promise<void> {
  const value = `write-${sentCount++}`;
  await server.call('RPUSH', KEY, value);
  acknowledged.push(value);
}

/** Writes until the first refusal. */
async function keepWriting(member: Member): Promise<void> {
  let isRefused = false;
  while (!isRefused)
    isRefused = await write(member).then(
      () => false,
      () => true,
    );
}

async function writablePrimary(): Promise<Member> {
  await cluster.untilSettled(PATIENTLY);
  const [primary] = await cluster.primariesNow();
  await eventually('the primary takes writes', () => write(primary), PATIENTLY);
  return primary;
}

/** Checks that each acknowledged write is served or printed, and none twice. Returns how many are printed. */
async function lostCount(): Promise<number> {
  const { server } = await writablePrimary();
  const { code, stdout, stderr } = await lostWrites(server, '--print');
  expect([code, stderr]).toEqual([0, '']);
  const printed = stdout.match(/write-\d+/g) ?? [];
  const all = [...((await server.call('LRANGE', KEY, 0, -1)) as string[]), ...printed];
  const found = new Set(all);
  expect(acknowledged.filter((value) => !found.has(value))).toEqual([]);
  expect(found.size).toBe(all.length);
  return printed.length;
}

it('clean stops and orderly failovers leave no file', { timeout: ROUNDS * 120_000 }, async () => {
  for (let round = 0; round < ROUNDS; round++) {
    const stopped = await writablePrimary();
    await Promise.all([keepWriting(stopped), cluster.terminate(stopped)]);
    if (round % 2 === 1) await cluster.untilReplaced(stopped, PATIENTLY);
    await cluster.restart(stopped);
    const primary = await writablePrimary();
    const replica = cluster.shards[0].members.find((one) => one !== primary) as Member;
    await Promise.all([keepWriting(primary), replica.server.call('CLUSTER', 'FAILOVER')]);
  }
  expect(await lostCount()).toBe(0);
  expect(JSON.parse((await lostWrites(cluster.members[0].server, '--json')).stdout).files).toEqual(
    [],
  );
});

it('a primary that was cut off saves what its successor lacks', {
  timeout: ROUNDS * 120_000,
}, async () => {
  const network = cluster.network as NonNullable<ReplicaCluster['network']>;
  for (let round = 0; round < ROUNDS; round++) {
    const primary = await writablePrimary();
    const writing = keepWriting(primary);
    for (let i = 0; i < 20; i++) await write(primary);
    network.isolate(primary.seat as NonNullable<Member['seat']>);
    await writing;
    const successor = await cluster.untilReplaced(primary, PATIENTLY);
    await eventually('the successor takes writes', () => write(successor), PATIENTLY);
    // After a crash, only the append-only file has the commands.
    if (round % 2 === 1) await cluster.kill(primary);
    network.healAll();
    if (round % 2 === 1) await cluster.restart(primary);
  }
  expect(await lostCount()).toBeGreaterThan(0);
});
