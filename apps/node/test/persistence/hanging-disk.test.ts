// A primary whose main thread hangs in a write of the append-only file.

import { existsSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { afterEach, expect, it } from 'vitest';
import { eventually, until } from '../../../../scripts/testing/eventually.ts';
import { follow, joinAll } from '../../../../scripts/testing/servers/fleet.ts';
import { PATIENT, slotmeshNode } from '../../../../scripts/testing/servers/server-process.ts';
import { useFleet } from '../../../../scripts/testing/servers/use-servers.ts';

const fleet = useFleet(afterEach);
const preload = new URL('./hanging-disk.mjs', import.meta.url).href;
const hanging = { ...slotmeshNode, args: ['--import', preload, ...slotmeshNode.args] };

async function startShard(replicaCount, args) {
  const nodes = await fleet.start([hanging, ...Array(replicaCount).fill(slotmeshNode)], args);
  await nodes[0].call('CLUSTER', 'ADDSLOTSRANGE', 0, 16383);
  await joinAll(nodes);
  for (const replica of nodes.slice(1)) await follow(replica, nodes[0], nodes);
  return nodes;
}

/** Counts until a write hangs: the thread takes those that meet an fsync. Returns how many were acknowledged. */
async function stall(primary) {
  let acknowledged = 0;
  const count = async () => {
    for (;;) acknowledged = await primary.call('INCR', 'STALL');
  };
  const isStalled = () => existsSync(join(primary.directory.path, 'stalled'));
  await Promise.race([count(), until('the primary hangs', isStalled)]);
  return acknowledged;
}

it.each(['1', '2', '3'])(
  'the replica has the write that hangs, with io-threads %s',
  async (threads) => {
    const [primary, replica] = await startShard(1, [
      ...PATIENT,
      '--appendonly',
      'yes',
      '--io-threads',
      threads,
    ]);
    const acknowledged = await stall(primary);
    await replica.call('READONLY');
    await eventually('the replica has the write', async () => {
      expect(Number(await replica.text('GET', 'STALL'))).toBeGreaterThan(acknowledged);
    });
  },
);

it('a store replaces that primary, which follows the new one when its disk works again', async () => {
  const [primary, ...replicas] = await startShard(2, [
    '--slotmesh-preset',
    'store',
    '--appendonly',
    'yes',
  ]);
  await eventually('the primary takes the order', () => primary.call('CLUSTER', 'DURABLE', 'ON'));
  await until('durable writes are on', async () =>
    (await primary.text('INFO', 'slotmesh')).includes('durable_mode:on'),
  );
  await primary.call('SET', 'before', 41);
  await stall(primary);
  const heir = await eventually('a replica takes writes', () =>
    Promise.any(replicas.map((replica) => replica.call('SET', 'after', 1).then(() => replica))),
  );
  expect(await heir.call('INCR', 'before')).toBe(42);
  writeFileSync(join(primary.directory.path, 'healed'), '');
  await until(
    'both others follow',
    async () => (await heir.text('INFO', 'replication')).match(/state=online/g)?.length === 2,
  );
});
