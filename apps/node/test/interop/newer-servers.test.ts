// Redis 8 and Valkey 9 with ours: data of all types go both ways, as a whole, as changes, and with slots that move.

import { keyForSlot } from '@slotmesh/crc16-slots';
import { afterAll, expect, it } from 'vitest';
import { fill, LARGE, SMALL } from '../../../../packages/rdb/test/support/corpus.ts';
import { RedisClient } from '../../../../packages/rdb/test/support/redis.ts';
import { withoutComplaint } from '../../../../scripts/testing/clients/redis-cli.ts';
import { eventually } from '../../../../scripts/testing/eventually.ts';
import { describeWithNewerServers } from '../../../../scripts/testing/newer-servers.ts';
import { runTool } from '../../../../scripts/testing/redis-server.ts';
import {
  Fleet,
  formClusterByHand,
  untilAgreed,
} from '../../../../scripts/testing/servers/fleet.ts';
import { PlainServers } from '../../../../scripts/testing/servers/plain-servers.ts';
import { replicationState } from '../../../../scripts/testing/servers/replication-state.ts';
import {
  ours,
  PATIENT,
  type ServerProcess,
} from '../../../../scripts/testing/servers/server-process.ts';

const EXPIRES_AT = 4_102_444_800;
const HASH = 'h:expiring';

async function fillAll(server: ServerProcess): Promise<void> {
  const client = await RedisClient.open(server.port);
  await fill(client, [
    ...[...SMALL, ...LARGE],
    ['HSET', HASH, 'a', '1', 'b', '2', 'c', '3'],
    ['HEXPIREAT', HASH, EXPIRES_AT, 'FIELDS', '2', 'a', 'b'],
  ]);
  client.close();
}

/**
 * What each key has, as a text. In digests, versions differ in the digits of scores and in the marks for fields that expire, so these are
 * compared otherwise.
 */
async function valuesOf(server: ServerProcess): Promise<Map<string, string>> {
  const names = ((await server.call('KEYS', '*')) as string[]).sort();
  const digests = (await server.call('DEBUG', 'DIGEST-VALUE', ...names)) as string[];
  const values = new Map(names.map((name, i) => [name, digests[i]]));
  for (const name of names) {
    if (name.startsWith('z:')) {
      const items = (await server.call('ZRANGE', name, 0, -1, 'WITHSCORES')) as string[];
      values.set(name, items.map((item, i) => (i % 2 === 0 ? item : Number(item))).join());
    } else if (name.startsWith(HASH)) {
      const fields = await server.call('HMGET', name, 'a', 'b', 'c');
      const times = await server.call('HPEXPIRETIME', name, 'FIELDS', 3, 'a', 'b', 'c');
      values.set(name, `${fields} ${times}`);
    }
  }
  return values;
}

describeWithNewerServers('data of all types', (theirs) => {
  const plain = new PlainServers();
  const fleet = new Fleet();
  afterAll(() => Promise.all([plain.dispose(), fleet.dispose()]));

  it.each([
    ['ours follows', theirs, ours],
    ['ours is followed', ours, theirs],
  ] as const)('%s', async (_name, primaryKind, replicaKind) => {
    const primary = await plain.start(primaryKind);
    await fillAll(primary);
    const replica = await plain.startReplica(replicaKind, primary);
    const expectEqual = async () => {
      await eventually('the replica has everything', async () => {
        const { offset } = await replicationState(primary);
        expect(await replicationState(replica)).toMatchObject({ linkUp: true, offset });
      });
      expect(await valuesOf(replica)).toEqual(await valuesOf(primary));
    };
    await expectEqual();

    await primary.call('HPEXPIREAT', HASH, `${EXPIRES_AT}123`, 'FIELDS', 1, 'c');
    await primary.call('HPERSIST', HASH, 'FIELDS', 1, 'a');
    await primary.call('HSETEX', HASH, 'KEEPTTL', 'FIELDS', 1, 'b', 'new');
    await primary.call('SPOP', 'set:large', 10);
    await primary.call('XADD', 'x:large', 'MAXLEN', 10, '400-*', 'a', 'b');
    await expectEqual();
  });

  it('slots move to ours and back, and a new node gets the functions', async () => {
    const cluster = async (...args: string[]) =>
      withoutComplaint(await runTool(theirs.cli, ['--cluster', ...args, '--cluster-yes']));
    const servers = await fleet.start(
      [theirs, ours],
      [...PATIENT, '--enable-debug-command', 'yes'],
    );
    await formClusterByHand(servers);
    const source = await plain.start(theirs);
    await fillAll(source);
    const client = await RedisClient.open(source.port);
    const target = await RedisClient.open(servers[0].port);
    for (const key of (await source.call('KEYS', '*')) as string[]) {
      const payload = (await client.call('DUMP', key)) as Uint8Array;
      await target.call('RESTORE', keyForSlot(0, `${key}:`), 0, payload);
    }
    await target.call('FUNCTION', 'RESTORE', (await client.call('FUNCTION', 'DUMP')) as Uint8Array);
    for (const one of [client, target]) one.close();

    const before = await valuesOf(servers[0]);
    const [first, second] = await Promise.all(servers.map((one) => one.text('CLUSTER', 'MYID')));
    const move = (from: string, to: string) =>
      cluster(
        ...['reshard', servers[1].address, '--cluster-slots', '1'],
        ...['--cluster-from', from, '--cluster-to', to],
      );
    await move(first, second);
    await untilAgreed(servers);
    expect(await valuesOf(servers[1])).toEqual(before);

    await move(second, first);
    await untilAgreed(servers);
    expect(await valuesOf(servers[0])).toEqual(before);

    const [added] = await fleet.start([ours]);
    await cluster('add-node', added.address, servers[0].address);
    expect(String(await added.call('FUNCTION', 'LIST'))).toContain('lib');
  });
});
