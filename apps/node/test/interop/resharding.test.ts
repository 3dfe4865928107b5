// redis-cli moves slots between our nodes and real ones, in both directions, while clients write. Data of all types are imported from
// servers without a cluster, and move along.

import { keyForSlot, SlotSet } from '@slotmesh/crc16-slots';
import { afterAll, beforeAll, expect, it } from 'vitest';
import { DIGESTIBLE, fill } from '../../../../packages/rdb/test/support/corpus.ts';
import { RedisClient } from '../../../../packages/rdb/test/support/redis.ts';
import {
  type ClusterClient,
  clientLibraries,
} from '../../../../scripts/testing/clients/cluster-clients.ts';
import { cluster, withoutComplaint } from '../../../../scripts/testing/clients/redis-cli.ts';
import { Writer } from '../../../../scripts/testing/clients/writer.ts';
import { describeWithRedis, runRedisCli } from '../../../../scripts/testing/real-redis.ts';
import { nodeOn } from '../../../../scripts/testing/servers/cluster-view.ts';
import { Fleet, formCluster, untilAgreed } from '../../../../scripts/testing/servers/fleet.ts';
import { PlainServers } from '../../../../scripts/testing/servers/plain-servers.ts';
import {
  ours,
  PATIENT,
  redisServer,
  type ServerProcess,
} from '../../../../scripts/testing/servers/server-process.ts';

/** These slots are the first of their node, so they move with every reshard. */
const IMPORTED_SLOTS = 40;
const DIRECTIVES = ['--enable-debug-command', 'yes', ...PATIENT];
/** The digest of a key that does not exist. */
const NO_KEY = '0'.repeat(40);

const EXPIRES_AT = 4_102_444_800;

/** The first slots of each node are the first to move. */
const WRITTEN_SLOTS = [0, 5461, 10_923].flatMap((first) => [0, 10, 20, 30].map((i) => first + i));

describeWithRedis('slots move between two of our nodes and a real one', () => {
  const fleet = new Fleet();
  const clients: ClusterClient[] = [];
  const keys = Array.from({ length: 512 }, (_, i) => keyForSlot(i * 32, 'value:'));
  const plain = new PlainServers();
  /** Imported keys with the digests of their values. */
  let imported = new Map<string, string>();
  let servers: ServerProcess[];

  beforeAll(async () => {
    servers = await fleet.start([ours, redisServer, ours], DIRECTIVES);
    await formCluster(servers);
    for (const { connect } of clientLibraries) clients.push(await connect(servers[0].port));
    for (const key of keys) await clients[0].set(key, `of ${key}`);
    const expiring = keys.map((key) => ['EXPIREAT', key, String(EXPIRES_AT)]);
    for (const command of expiring) await clients[0].pipeline([command]);
  });
  afterAll(async () => {
    for (const client of clients) await client.quit();
    await Promise.all([fleet.dispose(), plain.dispose()]);
  });

  const idOf = (server: ServerProcess): Promise<string> => server.text('CLUSTER', 'MYID');

  async function slotCountOf(server: ServerProcess): Promise<number> {
    await untilAgreed(servers);
    return SlotSet.parse((await nodeOn(servers[0], server.port)).slots).count;
  }

  async function expectAllKeys(): Promise<void> {
    for (const key of keys) expect(await clients[0].get(key)).toBe(`of ${key}`);
    // redis-server sends the time that is left, so the milliseconds on the way are added. EXPIRETIME rounds them off.
    const times = keys.map((key) => clients[0].pipeline([['EXPIRETIME', key]]));
    expect(new Set((await Promise.all(times)).flat())).toEqual(new Set([EXPIRES_AT]));
    const stored = await Promise.all(servers.map((server) => server.call('DBSIZE')));
    expect(stored.reduce<number>((sum, count) => sum + Number(count), 0)).toBe(
      keys.length + imported.size,
    );
    expect(await digests([...imported.keys()], servers)).toEqual(imported);
  }

  it.each([redisServer, ours])('import takes all types of data from $name', async (kind) => {
    const source = await plain.start(kind);
    const client = await RedisClient.open(source.port);
    await fill(client, DIGESTIBLE);
    client.close();
    const names = (await source.call('KEYS', '*')) as string[];
    const moving = names.sort().map((name, i) => keyForSlot(i % IMPORTED_SLOTS, `${name}:`));
    for (const [i, name] of names.entries()) await source.call('RENAME', name, moving[i]);
    imported = await digests(moving, [source]);

    const from = ['--cluster-from', source.address, '--cluster-replace'];
    await cluster('import', servers[0].address, ...from);
    expect(await source.call('DBSIZE')).toBe(0);
    await expectAllKeys();
  });

  it('reshard loses neither a key nor a write', async () => {
    const writers = clients.map((client, i) => new Writer(client, `writer:${i}:`, WRITTEN_SLOTS));
    const ids = await Promise.all(servers.map(idOf));
    for (const [from, to] of [
      [0, 1],
      [1, 2],
      [2, 0],
    ]) {
      await cluster(
        ...['reshard', servers[0].address, '--cluster-yes', '--cluster-slots', '40'],
        ...['--cluster-from', ids[from], '--cluster-to', ids[to]],
      );
    }
    await Promise.all(writers.map((writer) => writer.stop()));
    await untilAgreed(servers);
    for (const { pairs, written: number } of writers) {
      for (const key of pairs.flat()) {
        expect(await clients[0].get(key)).toBe(String(number));
        await clients[0].del(key);
      }
    }
    await expectAllKeys();
    await cluster('check', servers[0].address);
  });

  it('a new node gets its share, gives it back, and leaves', async () => {
    const [added] = await fleet.start([ours], DIRECTIVES);
    await cluster('add-node', added.address, servers[1].address);
    servers.push(added);
    await untilAgreed(servers);
    const id = await idOf(added);
    const rebalance = ['rebalance', servers[0].address, '--cluster-use-empty-masters'];
    const [a, b, c] = await Promise.all(servers.map(idOf));
    await cluster(...rebalance, '--cluster-weight', `${a}=40`, `${b}=40`, `${c}=40`, `${id}=1`);
    expect(await slotCountOf(added)).toBeGreaterThan(100);
    await expectAllKeys();

    await cluster(...rebalance, '--cluster-weight', `${id}=0`);
    expect(await slotCountOf(added)).toBe(0);
    withoutComplaint(await runRedisCli(['--cluster', 'del-node', servers[0].address, id]));
    servers.pop();
    await untilAgreed(servers);
    await expectAllKeys();
  });

  it('fix ends a migration that was interrupted', async () => {
    const [source, , target] = servers;
    const { slots } = await nodeOn(source, source.port);
    const slot = Number.parseInt(slots, 10);
    const key = keyForSlot(slot, 'open:');
    const other = keyForSlot(slot, 'other:');
    for (const one of [key, other]) await clients[0].set(one, 'here');
    await target.call('CLUSTER', 'SETSLOT', slot, 'IMPORTING', await idOf(source));
    await source.call('CLUSTER', 'SETSLOT', slot, 'MIGRATING', await idOf(target));
    expect(await source.call('MIGRATE', '127.0.0.1', target.port, key, 0, 1000)).toBe('OK');
    expect(await clients[1].get(key)).toBe('here');

    const fixed = await runRedisCli(['--cluster', 'fix', source.address]);
    expect(fixed.code, fixed.stdout).toBe(0);
    await untilAgreed(servers);
    await cluster('check', servers[1].address);
    for (const one of [key, other]) expect(await clients[2].get(one)).toBe('here');
  });
});

/** The digest of each value. A key that several servers have gets several. */
async function digests(
  keys: readonly string[],
  servers: readonly ServerProcess[],
): Promise<Map<string, string>> {
  const ask = (server: ServerProcess) => server.call('DEBUG', 'DIGEST-VALUE', ...keys);
  const replies = (await Promise.all(servers.map(ask))) as string[][];
  return new Map(
    keys.map((key, i) => [
      key,
      replies
        .map((reply) => reply[i])
        .filter((digest) => digest !== NO_KEY)
        .join(),
    ]),
  );
}
