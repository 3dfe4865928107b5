// `migrateSlots` with real clients, on Valkey. The tests share one cluster, and each has slots of its own.

import { keyForSlot, SlotSet } from '@slotmesh/crc16-slots';
import { Cluster, Redis } from 'ioredis';
import { Redis as Valkey } from 'iovalkey';
import { createClient, createClientPool, createCluster } from 'redis';
import { afterAll, beforeAll, describe, expect, it, onTestFinished } from 'vitest';
import { VALKEY_9 } from '../../../../scripts/testing/newer-servers.ts';
import { freePort } from '../../../../scripts/testing/ports.ts';
import { describeWithReference } from '../../../../scripts/testing/real-redis.ts';
import { formCluster } from '../../../../scripts/testing/servers/fleet.ts';
import { PATIENT } from '../../../../scripts/testing/servers/server-process.ts';
import { useFleet } from '../../../../scripts/testing/servers/use-servers.ts';
import {
  type MigrationProgress,
  migrateSlots,
  type RebalanceStep,
  type RedisClient,
} from '../../src/index.ts';

const host = '127.0.0.1';
const LOGIN = { username: 'mover', password: 'secret' };
const KEYS_PER_SLOT = 20;

type Open = (port: number, password?: string) => RedisClient | Promise<RedisClient>;

const OF_ONE_NODE: Record<string, Open> = {
  ioredis: (port, password = LOGIN.password) =>
    new Redis({ host, port, ...LOGIN, password, lazyConnect: true, keyPrefix: 'app:', db: 1 }),
  'node-redis': (port, password = LOGIN.password) =>
    createClient({ url: `redis://mover:${password}@${host}:${port}/1`, keyPrefix: 'app:' }),
};
const CLIENTS: Record<string, Open> = {
  ...OF_ONE_NODE,
  iovalkey: (port) => new Valkey({ host, port, ...LOGIN, lazyConnect: true }),
  'a cluster of ioredis'(port) {
    const client = new Cluster([{ host, port }], { redisOptions: LOGIN });
    onTestFinished(() => client.disconnect());
    return client;
  },
  'a cluster of node-redis'(port) {
    const client = createCluster({ rootNodes: [{ socket: { host, port } }], defaults: LOGIN });
    onTestFinished(() => client.destroy());
    return client.connect();
  },
};

describeWithReference('migrateSlots', () => {
  const fleet = useFleet();
  const { servers } = fleet;
  let nodes: Redis[] = [];
  let nextSlot = 0;

  beforeAll(async () => {
    const args = [...PATIENT, '--cluster-databases', '2'];
    await formCluster(await fleet.start([VALKEY_9, VALKEY_9, VALKEY_9], args));
    for (const one of servers)
      await one.call('ACL', 'SETUSER', 'mover', 'on', '>secret', '~*', '+@all');
    nodes = servers.map(({ port }) => new Redis({ host, port }));
  });
  afterAll(() => {
    for (const node of nodes) node.disconnect();
  });

  /** Fills three slots of the first node, in both databases. The keys are not UTF-8, and each is its own value. */
  async function fill() {
    const slots = [nextSlot++, nextSlot++, nextSlot++];
    const keys = slots.flatMap((slot) =>
      Array.from({ length: KEYS_PER_SLOT }, (_, i) =>
        Buffer.concat([Buffer.from(`{${keyForSlot(slot)}}`), Buffer.of(0, 0xff - i)]),
      ),
    );
    const inDatabase = (node: Redis, i: number) => node.pipeline().select(i % 2);
    await Promise.all(keys.map((key, i) => inDatabase(nodes[0], i).set(key, key).exec()));
    const served = async (node: Redis) => {
      const read = await Promise.all(
        keys.map((key, i) => inDatabase(node, i).getBuffer(key).exec()),
      );
      return keys.filter((key, i) => key.equals((read[i]?.[1][1] as Buffer) ?? Buffer.of())).length;
    };
    /** How many keys each node serves. No slot may be open. */
    const counts = async () => {
      for (const one of servers) expect(await one.text('CLUSTER', 'NODES')).not.toContain('[');
      return Promise.all(nodes.map(served));
    };
    return { job: { slots, to: servers[1].address }, counts };
  }

  describe.each(Object.entries(CLIENTS))('with %s', (_, open) => {
    it.each([undefined, true])('moves binary keys, with keyByKey %s', async (keyByKey) => {
      const { job, counts } = await fill();
      const seen: MigrationProgress[] = [];
      const options = { ...job, keyByKey: keyByKey as boolean, onProgress: seen.push.bind(seen) };
      await servers[0].call('CONFIG', 'RESETSTAT');
      const result = await migrateSlots(await open(servers[2].port), options);
      const done = { slotsDone: 3, slotsLeft: 0, keysDone: 60 };
      expect([result, seen.at(-1)]).toMatchObject([done, done]);
      expect(await counts()).toEqual([0, 60, 0]);
      const commands = await servers[0].text('INFO', 'commandstats');
      expect(commands.includes('cmdstat_migrate:')).toBe(keyByKey === true);
    });
  });

  describe.each(Object.entries(OF_ONE_NODE))('with %s', (_, open) => {
    const client = () => open(servers[0].port) as RedisClient;

    it.each(['an abort', 'an error of a callback'])('closes the slots after %s', async (cause) => {
      const { job, counts } = await fill();
      const [stop, reason] = [new AbortController(), new Error('enough')];
      const onProgress = () => {
        if (cause !== 'an abort') throw reason;
        stop.abort(reason);
      };
      const options = { ...job, keysPerMigrate: 2, signal: stop.signal, onProgress };
      await expect(migrateSlots(client(), options)).rejects.toBe(reason);
      expect(await counts()).toEqual([40, 20, 0]);
      await migrateSlots(client(), job);
      expect(await counts()).toEqual([0, 60, 0]);
      await expect.poll(() => servers[0].text('CLIENT', 'LIST')).not.toContain('user=mover');
    });

    it('rejects after an abort of an atomic migration', async () => {
      const { job, counts } = await fill();
      const stop = new AbortController();
      const options = { ...job, signal: stop.signal, onProgress: () => stop.abort() };
      await expect(migrateSlots(client(), options)).rejects.toMatchObject({ name: 'AbortError' });
      expect((await counts()).sort()).toEqual([0, 0, 60]);
    });

    it.each([
      ['KILL', 'USER', 'mover'],
      ['PAUSE', '4000'],
    ])('continues after CLIENT %s', async (...fault) => {
      const { job, counts } = await fill();
      const problems: (string | null)[] = [];
      const onProgress = async ({ problem }: MigrationProgress) => {
        if (problems.push(problem) === 1) await nodes[0].call('CLIENT', ...fault);
      };
      const limits = { keysPerMigrate: 2, replyTimeoutMs: 3000, migrateTimeoutMs: 100 };
      await migrateSlots(client(), { ...job, ...limits, onProgress });
      if (fault[0] === 'KILL') expect(problems.join()).toContain('does not answer');
      expect(await counts()).toEqual([0, 60, 0]);
    });

    it('keeps the keys that it may not list', async () => {
      const { job, counts } = await fill();
      await servers[0].call('ACL', 'SETUSER', 'mover', '-cluster|getkeysinslot');
      onTestFinished(async () => void (await servers[0].call('ACL', 'SETUSER', 'mover', '+@all')));
      const moved = migrateSlots(client(), { ...job, keyByKey: true });
      await expect(moved).rejects.toMatchObject({ code: 'ACCESS_DENIED' });
      expect(await counts()).toEqual([60, 0, 0]);
    });

    it("copies functions, and logs in to the target with the client's user", async () => {
      const { job, counts } = await fill();
      const name = `f${nextSlot}`;
      const code = `#!lua name=${name}\nredis.register_function('${name}', function() return 7 end)`;
      await servers[0].call('FUNCTION', 'LOAD', code);
      await servers[1].call('CLIENT', 'KILL', 'USER', 'mover');
      await migrateSlots(client(), { ...job, keyByKey: true });
      expect(await servers[1].text('CLIENT', 'LIST')).toContain('cmd=restore-asking user=mover');
      expect(await servers[1].call('FCALL', name, 0)).toBe(7);
      expect(await counts()).toEqual([0, 60, 0]);
    });

    it('says why it cannot begin', async () => {
      const job = { slots: '5000', to: servers[1].address };
      const denied = migrateSlots(await open(servers[0].port, 'wrong'), job);
      await expect(denied).rejects.toMatchObject({ code: 'ACCESS_DENIED' });
      await expect(migrateSlots(await open(await freePort()), job)).rejects.toThrow('ECONNREFUSED');
      await expect(migrateSlots(client(), { ...job, to: 'b' })).rejects.toThrow(/^to must name/);
      const signal = AbortSignal.abort('early');
      await expect(migrateSlots(client(), { ...job, signal })).rejects.toBe('early');
    });
  });

  it('moves key by key the slot of which the target has a leftover key', async () => {
    const { job, counts } = await fill();
    const [slot] = job.slots;
    await servers[1].call(
      'CLUSTER',
      'SETSLOT',
      slot,
      'IMPORTING',
      await servers[0].text('CLUSTER', 'MYID'),
    );
    await nodes[1].pipeline().select(1).asking().set(keyForSlot(slot), 'left').exec();
    await servers[1].call('CLUSTER', 'SETSLOT', slot, 'STABLE');
    const notes: string[] = [];
    await migrateSlots(nodes[0], { ...job, onNote: (text) => notes.push(text) });
    expect(notes.join()).toContain(`leftover keys of slots ${slot}.`);
    expect(await nodes[1].get(keyForSlot(slot))).toBe('left');
    expect(await counts()).toEqual([0, 60, 0]);
  });

  it('says that the target of an atomic migration is full', async () => {
    const { job } = await fill();
    await servers[1].call('CONFIG', 'SET', 'maxmemory', 1);
    onTestFinished(async () => void (await servers[1].call('CONFIG', 'SET', 'maxmemory', 0)));
    await expect(migrateSlots(nodes[0], job)).rejects.toMatchObject({
      code: 'TARGET_OUT_OF_MEMORY',
    });
  });

  it('says in one line why it moves key by key', async () => {
    const { job } = await fill();
    await servers[1].call('CONFIG', 'SET', 'requirepass', 'other');
    onTestFinished(async () => void (await servers[1].call('CONFIG', 'SET', 'requirepass', '')));
    const notes: string[] = [];
    await migrateSlots(await CLIENTS.ioredis(servers[0].port), {
      ...job,
      onNote: (text) => notes.push(text),
    });
    expect(notes.join()).toContain('required. Set masterauth');
  });

  it('finds the wrong password of a cluster of ioredis', async () => {
    const options = {
      redisOptions: { ...LOGIN, password: 'wrong' },
      clusterRetryStrategy: () => null,
    };
    const client = new Cluster([servers[0].address], options).on('error', () => {});
    onTestFinished(() => client.disconnect());
    await expect(migrateSlots(client, { slots: '0', to: 'a' })).rejects.toThrow('WRONGPASS');
  });

  it('takes one slot, and a step of a plan while its source has the slots', async () => {
    const { job, counts } = await fill();
    const [from, to, other] = await Promise.all(servers.map((one) => one.text('CLUSTER', 'MYID')));
    await migrateSlots(nodes[0], { slots: job.slots[0], to });
    expect(await counts()).toEqual([40, 20, 0]);
    const step: RebalanceStep = { from, to, slots: SlotSet.from(job.slots), reason: 'balance' };
    const outdated = migrateSlots(nodes[0], { ...step, from: other });
    await expect(outdated).rejects.toMatchObject({ code: 'PLAN_OUTDATED' });
    expect(await migrateSlots(nodes[0], step)).toMatchObject({ slotsDone: 2 });
    expect(await migrateSlots(nodes[0], step)).toMatchObject({ slotsDone: 0 });
    expect(await counts()).toEqual([0, 60, 0]);
  });

  it('fetches a slot that an interrupted migration takes elsewhere', async () => {
    const { job, counts } = await fill();
    const [a, b, c] = await Promise.all(servers.map((one) => one.text('CLUSTER', 'MYID')));
    await servers[2].call('CLUSTER', 'SETSLOT', job.slots[0], 'IMPORTING', a);
    await servers[0].call('CLUSTER', 'SETSLOT', job.slots[0], 'MIGRATING', c);
    await migrateSlots(nodes[0], { ...job, to: b });
    expect(await counts()).toEqual([0, 60, 0]);
  });
});

it.each([
  ['slots', undefined],
  ['slots', '0-16384'],
  ['slots', 16_384],
  ['from', 5],
  ['slots', ''],
  ['slots', Buffer.from('10')],
  ['credentials', { user: 'u' }],
  ['slots', [1.5]],
  ['to', undefined],
  ['signal', new AbortController()],
  ['onProgress', 'log'],
  ['keysPerMigrate', 0],
  ['timeLimitMs', 5],
])('migrateSlots names a wrong %s: %s', async (name, value) => {
  const moved = migrateSlots({} as RedisClient, { slots: '0', to: 'a', [name]: value });
  await expect(moved).rejects.toThrow(new RegExp(`^${name} must`));
});

it.each<[string, object, unknown?]>([
  ['dryRun does not exist', { dryRun: true }],
  ['seeds does not exist', { seeds: [] }],
  ['credentials.username does not exist', { credentials: LOGIN }],
  ["not the string '5'", { keysPerSecond: '5' }],
  ['client must be', {}],
  ['not a promise', {}, Promise.resolve()],
  ['not a pool', {}, createClientPool()],
  // The members of a cluster client of node-redis 4.
  ['node-redis 5 or later', {}, { duplicate() {}, disconnect() {}, nodeClient() {}, masters: [] }],
])('migrateSlots says: %s', async (message, options, client = {}) => {
  await expect(
    migrateSlots(client as RedisClient, { slots: '0', to: 'a', ...options }),
  ).rejects.toThrow(message);
});
