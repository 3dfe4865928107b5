// `migrateSlots` on Redis and Valkey, with a target that is full or cannot take an atomic migration.

import { Cluster, Redis } from 'ioredis';
import { afterEach, describe, expect, it, onTestFinished } from 'vitest';
import { testCertificates } from '../../../../scripts/testing/certificates.ts';
import { describeWithNewerServers, VALKEY_9 } from '../../../../scripts/testing/newer-servers.ts';
import {
  describeWithRedis,
  describeWithReference,
} from '../../../../scripts/testing/real-redis.ts';
import { follow, formCluster, joinAll } from '../../../../scripts/testing/servers/fleet.ts';
import {
  PATIENT,
  redisServer,
  type ServerKind,
  type ServerProcess,
} from '../../../../scripts/testing/servers/server-process.ts';
import { BY_TLS, startWithTls } from '../../../../scripts/testing/servers/tls.ts';
import { useFleet } from '../../../../scripts/testing/servers/use-servers.ts';
import { migrateSlots } from '../../src/index.ts';

const host = '127.0.0.1';
/** Of the tag `{b}`. The first node has it, and the second one has that of `{a}`. */
const SLOT = 3300;
const KEY_COUNT = 100;

const fleet = useFleet(afterEach);

async function start(kinds: readonly ServerKind[], args: readonly string[] = []) {
  const servers = await fleet.start(kinds, [...PATIENT, ...args]);
  await formCluster(servers);
  const client = new Redis({ host, port: servers[0].port });
  onTestFinished(() => client.disconnect());
  return { servers, client };
}

/** Writes 5 MB. */
async function fill(server: ServerProcess, tag: string): Promise<void> {
  for (let i = 0; i < KEY_COUNT; i++) await server.call('SET', `{${tag}}${i}`, 'x'.repeat(50_000));
}

async function limit(server: ServerProcess, freeBytes: number): Promise<void> {
  const used = Number(/used_memory:(\d+)/.exec(await server.text('INFO', 'memory'))?.[1]);
  await server.call('CONFIG', 'SET', 'maxmemory', used + freeBytes);
}

const sizesOf = (servers: readonly ServerProcess[]) =>
  Promise.all(servers.map((one) => one.call('DBSIZE')));

function goesBack(kind: ServerKind): void {
  it.each([
    [2, false],
    [3, false],
    [3, true],
  ])(
    'a slot goes back from a full target, and a reader misses no key; %i primaries, replicas: %s',
    async (primaries, hasReplicas) => {
      const { servers, client } = await start(Array(primaries).fill(kind));
      const [source, target] = servers;
      const replicas = await fleet.start(hasReplicas ? [kind, kind] : [], PATIENT);
      await joinAll(fleet.servers);
      for (const [i, replica] of replicas.entries())
        await follow(replica, servers[i], fleet.servers);
      await fill(source, 'b');
      await limit(target, 2_500_000);
      const job = { slots: SLOT, to: target.address, keyByKey: true };
      await expect(migrateSlots(client, job)).rejects.toThrow('left of its maxmemory');
      expect(await target.call('DBSIZE')).toBe(0);
      await expect(migrateSlots(client, { ...job, ignoreMemory: true })).rejects.toThrow(
        `move them to ${source.address}`,
      );
      expect(await target.call('DBSIZE')).toBeGreaterThan(0);

      const reader = new Cluster([{ host, port: source.port }], { maxRedirections: 100_000 });
      onTestFinished(() => reader.disconnect());
      const answers = new Set([await reader.exists('{b}0')]);
      let isDone = false;
      const reading = (async () => {
        for (let i = 0; !isDone; i++) answers.add(await reader.exists(`{b}${i % KEY_COUNT}`));
      })();
      await migrateSlots(client, { slots: SLOT, to: source.address }).finally(() => {
        isDone = true;
      });
      await reading;
      // A target of Valkey with replicas needs two commands to take and migrate the slot: see docs/resharding.md.
      if (!(hasReplicas && kind === VALKEY_9)) expect([...answers]).toEqual([1]);
      const expected = [KEY_COUNT, 0, 0, KEY_COUNT, 0].slice(0, fleet.servers.length);
      await expect.poll(() => sizesOf(fleet.servers), { timeout: 30_000 }).toEqual(expected);
      for (const one of servers) expect(await one.text('CLUSTER', 'NODES')).not.toContain('[');
    },
  );
}

describeWithRedis('Redis 7.0', () => goesBack(redisServer));
describeWithNewerServers('a full target', goesBack);

describeWithReference('Valkey', () => {
  it('a slot stays open if the user lacks a right that going back needs', async () => {
    const { servers, client } = await start([VALKEY_9, VALKEY_9]);
    const [source, target] = servers;
    const [replica] = await fleet.start([VALKEY_9], PATIENT);
    await joinAll(fleet.servers);
    await follow(replica, target, fleet.servers);
    await fill(source, 'b');
    await limit(target, 2_500_000);
    const job = { slots: SLOT, to: target.address, keyByKey: true, ignoreMemory: true };
    await expect(migrateSlots(client, job)).rejects.toThrow('stay open');
    for (const one of servers) await one.call('ACL', 'SETUSER', 'default', '-cluster|bumpepoch');
    const back = migrateSlots(client, { slots: SLOT, to: source.address });
    await expect(back).rejects.toThrow('BUMPEPOCH');
    expect(await source.text('CLUSTER', 'NODES')).toContain(`[${SLOT}->-`);
    expect(await target.text('CLUSTER', 'NODES')).toContain(`[${SLOT}-<-`);
  });

  it('a cache with room to spare is refused, and with ignoreMemory its evictions are counted', async () => {
    const { servers, client } = await start(
      [VALKEY_9, VALKEY_9],
      ['--maxmemory-policy', 'allkeys-lru'],
    );
    await Promise.all([fill(servers[0], 'b'), fill(servers[1], 'a')]);
    await limit(servers[1], 2_500_000);
    const job = { slots: SLOT, to: servers[1].address, keyByKey: true };
    await expect(migrateSlots(client, job)).rejects.toThrow('so it would evict keys');
    const { keysEvicted } = await migrateSlots(client, { ...job, ignoreMemory: true });
    expect(keysEvicted).toBeGreaterThan(KEY_COUNT / 4);
  });

  describe('moves key by key, and says why', () => {
    async function notesOfMove(client: Redis, to: string): Promise<string> {
      const notes: string[] = [];
      await client.set('{b}', 'kept');
      const result = await migrateSlots(client, {
        slots: SLOT,
        to,
        onNote: (text) => notes.push(text),
      });
      expect(result).toMatchObject({ slotsDone: 1, keysDone: 1 });
      return notes.join();
    }

    it('if the replication user may not write', async () => {
      const user =
        '--masteruser node --masterauth secret --user node on >secret +ping +psync +replconf +cluster|syncslots';
      const { servers, client } = await start([VALKEY_9, VALKEY_9], user.split(' '));
      expect(await notesOfMove(client, servers[1].address)).toContain(
        'needs the permission to write',
      );
    });

    it('with TLS but without tls-replication', async () => {
      const certificates = testCertificates();
      onTestFinished(() => certificates.remove());
      const servers = await startWithTls(fleet, [VALKEY_9, VALKEY_9], certificates, [
        ...PATIENT,
        '--tls-cluster',
        'yes',
      ]);
      await servers[0].call('CLUSTER', 'ADDSLOTSRANGE', 0, 16_383);
      await joinAll(servers, BY_TLS);
      const id = await servers[1].text('CLUSTER', 'MYID');
      await servers[1].call('CONFIG', 'SET', 'port', 0);
      const client = new Redis({ host, port: servers[0].tlsPort, tls: certificates.client });
      onTestFinished(() => client.disconnect());
      expect(await notesOfMove(client, id)).toContain('Set tls-replication yes');
    });
  });
});
