// What an operator does to a running cluster. None of it may lose a write. Each function resolves when the operation is complete.

import assert from 'node:assert/strict';
import { eventually } from '../../../../scripts/testing/eventually.ts';
import type { Member } from '../../../../scripts/testing/servers/replica-cluster.ts';

const KEYS_PER_MIGRATE = 50;
const MIGRATE_TIMEOUT_MS = 10_000;
/** A manual failover gives up after five seconds, which a busy machine can cause. */
const FAILOVER_TIMEOUT_MS = 6000;
const POLL_MS = 20;

/** CLUSTER MIGRATESLOTS. */
export async function moveAtomically(slot: number, source: Member, target: Member): Promise<void> {
  const { server } = source;
  const migrations = async () => (await server.call('CLUSTER', 'GETSLOTMIGRATIONS')) as unknown[][];
  const field = (entry: unknown[], name: string) => String(entry[entry.indexOf(name) + 1]);
  const earlier = new Set((await migrations()).map((entry) => field(entry, 'name')));
  await server.call('CLUSTER', 'MIGRATESLOTS', 'SLOTSRANGE', slot, slot, 'NODE', target.id);
  const ended = await eventually(
    `the migration of slot ${slot} ends`,
    async () => {
      const entry = (await migrations()).find((one) => !earlier.has(field(one, 'name'))) ?? [];
      assert.match(field(entry, 'state'), /^(success|failed|cancelled)$/);
      return entry;
    },
    { intervalMs: POLL_MS },
  );
  assert.equal(field(ended, 'state'), 'success', `slot ${slot}: ${field(ended, 'message')}`);
}

/** CLUSTER SETSLOT and MIGRATE, in the order of `redis-cli --cluster reshard`. */
export async function moveKeyByKey(slot: number, source: Member, target: Member): Promise<void> {
  const [from, to] = [source.server, target.server];
  await to.call('CLUSTER', 'SETSLOT', slot, 'IMPORTING', source.id);
  await from.call('CLUSTER', 'SETSLOT', slot, 'MIGRATING', target.id);
  for (;;) {
    const keys = (await from.call('CLUSTER', 'GETKEYSINSLOT', slot, KEYS_PER_MIGRATE)) as string[];
    if (keys.length === 0) break;
    await from.call('MIGRATE', '127.0.0.1', to.port, '', 0, MIGRATE_TIMEOUT_MS, 'KEYS', ...keys);
  }
  for (const server of [to, from]) await server.call('CLUSTER', 'SETSLOT', slot, 'NODE', target.id);
}

/** CLUSTER FAILOVER, repeated if it times out. */
export async function failOver({ server }: Member): Promise<void> {
  const isPrimary = async () => ((await server.call('ROLE')) as unknown[])[0] === 'master';
  await eventually(`${server.address} takes over`, async () => {
    if (await isPrimary()) return;
    await server.call('CLUSTER', 'FAILOVER');
    await eventually('it is a primary', async () => assert(await isPrimary()), {
      timeoutMs: FAILOVER_TIMEOUT_MS,
      intervalMs: POLL_MS,
    });
  });
}
