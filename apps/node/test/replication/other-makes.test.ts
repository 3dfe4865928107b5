// One primary of ours with replicas of Valkey 9, Redis 8 and Redis 7.0. They get every write command, the payloads of every make, and
// both kinds of migration.

import { existsSync } from 'node:fs';
import { connect } from 'node:net';
import { keySlot } from '@slotmesh/crc16-slots';
import { beforeAll, expect, it, onTestFinished } from 'vitest';
import { RedisClient } from '../../../../packages/rdb/test/support/redis.ts';
import { eventually } from '../../../../scripts/testing/eventually.ts';
import { describeIfInstalled } from '../../../../scripts/testing/installed.ts';
import { NEWER_SERVERS, REDIS_8, VALKEY_9 } from '../../../../scripts/testing/newer-servers.ts';
import { describeWithRedis } from '../../../../scripts/testing/real-redis.ts';
import { formClusterByHand } from '../../../../scripts/testing/servers/fleet.ts';
import {
  PATIENT,
  redisServer,
  type ServerKind,
  type ServerProcess,
  slotmeshNode,
} from '../../../../scripts/testing/servers/server-process.ts';
import { useFleet } from '../../../../scripts/testing/servers/use-servers.ts';

const LATER = 4_000_000_000_000;
const FAST_SYNC = ['--repl-diskless-sync-delay', '0'];
const LIBRARY = "#!lua name=lib\nredis.register_function('one',function()return(1)end)";

/** Writes that every replica can be given. */
const COMMON = `
  SET a 1; FLUSHALL; SET a 1; FLUSHDB; SET a 1; MOVE a 1; SWAPDB 0 1; APPEND a 0; INCR a; INCRBY a 2; DECR a; DECRBY a 3;
  INCRBYFLOAT a 1.5; INCREX n; SETNX b 1; GETSET b 2; SET b 3 IFEQ 2; SETRANGE b 3 x; SETEX c 9000 1; PSETEX d 9000000 1;
  MSET e 1 f 1 g 1 h 1 i 1; MSETNX j 1; MSETEX 2 k 1 l 1 EX 9000; DEL e; UNLINK f; GETDEL g; DELEX h IFEQ 1; DELIFEQ i 1;
  GETEX j EX 9000; PERSIST j; EXPIRE a 9000; PEXPIRE b 9000000; EXPIREAT c 4000000000; PEXPIREAT d ${LATER}; COPY a m;
  RENAME m o; RENAMENX o p; SETBIT bits 9 1; BITFIELD bits SET u8 16 7; BITOP XOR xor bits a; BITOP DIFF diff bits a;
  PFADD hll a b; PFMERGE merged hll; PFDEBUG TODENSE merged;
  RPUSH list a b c d e f g h i j k l m n o p; LPUSH list z; LPUSHX list y; RPUSHX list q; LINSERT list BEFORE c x; LSET list 3 w;
  LREM list 1 x; LTRIM list 1 -1; LPOP list; RPOP list; BLPOP list 1; BRPOP list 1; LMPOP 1 list LEFT; BLMPOP 1 1 list LEFT;
  LMOVE list other LEFT LEFT; BLMOVE list other LEFT LEFT 1; RPOPLPUSH list other; BRPOPLPUSH list other 1; SORT list ALPHA STORE sorted;
  SADD set a b c d e; SREM set a; SMOVE set set2 b; SPOP set; SUNIONSTORE s1 set set2; SINTERSTORE s2 s1 set; SDIFFSTORE s3 s1 set;
  ZADD z 1 a 2 b 3 c 4 d 5 e 6 f 7 g 8 h 9 i 10 j 11 k 12 l; ZINCRBY z 1 l; ZREM z a; ZPOPMIN z; ZPOPMAX z; BZPOPMIN z 1; BZPOPMAX z 1;
  ZMPOP 1 z MIN; BZMPOP 1 1 z MIN; ZRANGESTORE z1 z 0 3; ZUNIONSTORE z2 2 z z1 AGGREGATE COUNT; ZINTERSTORE z3 2 z z1; ZDIFFSTORE z4 2 z z1;
  ZREMRANGEBYRANK z 0 0; ZREMRANGEBYSCORE z 7 7; ZREMRANGEBYLEX z2 - [f;
  RPUSH bulk a b c d e; LMOVEM bulk bulk2 LEFT LEFT COUNT 2 BULK; BLMOVEM bulk bulk2 RIGHT LEFT 1 EXACTLY 2 OBO;
  ZADD z5 1 a 2 b 3 c 4 d 5 e; ZMOVE z5 z6 MIN; BZMOVE z5 z6 MAX 1 COUNT 2; ZMOVEMEMBER z5 z6 MEMBERS 1 b;
  GEOADD geo 13 38 a 15 37 b; GEORADIUS geo 13 38 500 km STORE g1; GEORADIUSBYMEMBER geo a 500 km STORE g2;
  GEOSEARCHSTORE g3 geo FROMMEMBER a BYRADIUS 500 km;
  HSET hash a 1 b 2 c 3; HMSET hash d 4; HSETNX hash e 5; HINCRBY hash a 1; HINCRBYFLOAT hash b 0.5; HDEL hash c; HGETDEL hash FIELDS 1 d;
  XADD x 1-1 a 1; XADD x 2-1 a 2; XADD x 3-1 a 3; XADD x 4-1 a 4; XADD x 5-1 a 5; XADD x 6-1 a 6; XADD x 7-1 a 7; XTRIM x MAXLEN 6;
  XGROUP CREATE x g 0; XGROUP CREATE x gone 0; XGROUP SETID x gone 2-1; XGROUP DESTROY x gone; XGROUP CREATECONSUMER x g idle;
  XGROUP DELCONSUMER x g idle; XREADGROUP GROUP g one STREAMS x >; XACK x g 2-1; XDEL x 2-1; XACKDEL x g IDS 1 3-1;
  XDELEX x DELREF IDS 1 4-1; XCLAIM x g two 0 5-1; XAUTOCLAIM x g two 0 0 COUNT 2; XSETID x 9-1;
  XADD released 1-1 a 1; XGROUP CREATE released g 0; XREADGROUP GROUP g one STREAMS released >; XNACK released g FAIL IDS 1 1-1`;

const FIELD_TIMES = `
  HSET timed a 1 b 2 c 3 d 4 e 5 f 6; HEXPIRE timed 9000 FIELDS 2 a b; HPEXPIRE timed 9000000 FIELDS 1 c;
  HEXPIREAT timed 4000000000 FIELDS 1 d; HPEXPIREAT timed ${LATER} FIELDS 1 e; HPERSIST timed FIELDS 1 b;
  HGETEX timed EX 8000 FIELDS 1 c; HSETEX timed EX 7000 FIELDS 1 g 7; HINCRBYFLOAT timed g 0.5`;

/** Writes of the bundled extensions, which these replicas lack, and the values that they change. */
const MODULE_VALUES = 'JSON.SET doc $ {"a":[1,2],"b":true,"n":2,"s":"x"}; BF.ADD seen a';
const MODULE_WRITES = `
  JSON.SET doc $.n 3; JSON.MSET doc $.n 3; JSON.MERGE doc $ {"n":3}; JSON.DEL doc $.n; JSON.FORGET doc $.n; JSON.CLEAR doc $.a;
  JSON.TOGGLE doc $.b; JSON.STRAPPEND doc $.s "y"; JSON.NUMINCRBY doc $.n 2; JSON.NUMMULTBY doc $.n 2; JSON.NUMPOWBY doc $.n 2;
  JSON.ARRAPPEND doc $.a 3; JSON.ARRINSERT doc $.a 0 3; JSON.ARRPOP doc $.a; JSON.ARRTRIM doc $.a 0 0;
  BF.RESERVE new 0.01 100; BF.ADD seen b; BF.MADD seen b c; BF.INSERT seen ITEMS b; BF.LOADCHUNK seen 4 abc`;

/** The other tests of this file send them, or they are refused to clients, or only a cluster has them. */
const NOT_IN_LISTS =
  /^(restore|migrate|function\||xcfgset|xidmprecord|cluster\|(flushslot|import)|slotmesh\.patch)/;

const commandsOf = (text: string): string[][] =>
  text.split(';').map((line) => line.trim().split(' '));

async function run(server: ServerProcess, text: string): Promise<void> {
  for (const command of commandsOf(text)) await server.call(...command);
}

async function contentOf(server: ServerProcess, key: string): Promise<unknown> {
  const type = await server.text('TYPE', key);
  if (type === 'string') return server.call('GET', key);
  if (type === 'list') return server.call('LRANGE', key, 0, -1);
  if (type === 'set') return ((await server.call('SMEMBERS', key)) as string[]).sort();
  if (type === 'zset') return server.call('ZRANGE', key, 0, -1, 'WITHSCORES');
  if (type === 'stream') {
    const entries = await server.call('XRANGE', key, '-', '+');
    // The other makes show the consumer that has the released entries.
    return [entries, ((await server.call('XPENDING', key, 'g')) as unknown[]).slice(0, 3)];
  }
  const fields = ((await server.call('HKEYS', key)) as string[]).sort();
  const times = key.includes('timed')
    ? await server.call('HPEXPIRETIME', key, 'FIELDS', fields.length, ...fields)
    : null;
  return [fields, await server.call('HMGET', key, ...fields), times];
}

async function dataOf(server: ServerProcess): Promise<unknown[]> {
  const data: unknown[] = [];
  for (const key of ((await server.call('KEYS', '*')) as string[]).sort()) {
    data.push([key, await server.call('PEXPIRETIME', key), await contentOf(server, key)]);
  }
  return data;
}

async function expectSameData(primary: ServerProcess, replicas: readonly ServerProcess[]) {
  const offsetOf = async (server: ServerProcess) =>
    Number(/master_repl_offset:(\d+)/.exec(await server.text('INFO', 'replication'))?.[1]);
  const [data, offset] = [await dataOf(primary), await offsetOf(primary)];
  for (const replica of replicas) {
    await eventually('the stream', async () =>
      expect(await offsetOf(replica)).toBeGreaterThanOrEqual(offset),
    );
    expect(await dataOf(replica), replica.kind.name).toEqual(data);
    expect(await replica.text('INFO', 'stats')).toContain('unexpected_error_replies:0\r');
  }
}

function replicasOfOtherMakes(): void {
  const fleet = useFleet();
  const startPlain = (...kinds: ServerKind[]) =>
    fleet.start(kinds, [...FAST_SYNC, '--cluster-enabled', 'no']);
  let primary: ServerProcess;
  /** Valkey 9, Redis 8, Redis 7.0. */
  let replicas: ServerProcess[];
  let sources: ServerProcess[];

  async function follow(leader: ServerProcess, followers: readonly ServerProcess[]) {
    for (const one of followers) await one.call('REPLICAOF', '127.0.0.1', leader.port);
    await eventually('the replicas', async () => {
      for (const one of followers)
        expect(await one.text('ROLE')).toContain(`${leader.port},connected`);
      const online = (await leader.text('INFO', 'replication')).match(/state=online/g);
      expect(online).toHaveLength(followers.length);
    });
  }

  /** Sends the source's keys to the primary with MIGRATE, under names of their own. */
  async function migrateAll(source: ServerProcess, prefix: string) {
    for (const key of (await source.call('KEYS', '*')) as string[]) {
      await source.call('RENAME', key, prefix + key);
      await source.call('MIGRATE', '127.0.0.1', primary.port, prefix + key, 0, 10_000);
    }
  }

  beforeAll(async () => {
    [primary, ...replicas] = await startPlain(slotmeshNode, VALKEY_9, REDIS_8, redisServer);
    sources = await startPlain(slotmeshNode, VALKEY_9, REDIS_8);
    await follow(primary, replicas);
  });

  it('the lists have every write command', async () => {
    const sent = commandsOf(`${COMMON};${FIELD_TIMES};${MODULE_WRITES}`).flatMap(([name, sub]) => [
      name.toLowerCase(),
      `${name}|${sub}`.toLowerCase(),
    ]);
    const writes = (await primary.call('ACL', 'CAT', 'write')) as string[];
    expect(writes.filter((name) => !sent.includes(name) && !NOT_IN_LISTS.test(name))).toEqual([]);
  });

  it('all apply the commands, and the payloads of every make', async () => {
    await run(primary, COMMON);
    for (const [i, source] of sources.entries()) {
      await run(
        source,
        `SET a 1 PXAT ${LATER}; RPUSH l a; SADD s a; ZADD z 1 a; HSET h a 1; XADD x 1-1 a 1; XGROUP CREATE x g 0;
         XREADGROUP GROUP g one STREAMS x >`,
      );
      await migrateAll(source, `${i}:`);
      await source.call('FUNCTION', 'LOAD', LIBRARY.replaceAll(/lib|one/g, `f${i}`));
      const [from, to] = await Promise.all([source, primary].map((s) => RedisClient.open(s.port)));
      await to.call('FUNCTION', 'RESTORE', (await from.call('FUNCTION', 'DUMP')) as Uint8Array);
      for (const client of [from, to]) client.close();
    }
    await primary.call('FUNCTION', 'LOAD', LIBRARY);
    await primary.call('FUNCTION', 'DELETE', 'f0');
    expect(await primary.call('WAIT', 3, 20_000)).toBe(3);
    await expectSameData(primary, replicas);
    for (const replica of replicas) expect(await replica.call('FUNCTION', 'LIST')).toHaveLength(3);
  });

  it('writes of modules are refused, because the replicas would skip them', async () => {
    const creations = commandsOf(MODULE_VALUES);
    for (const command of creations) {
      await expect(primary.call(...command)).rejects.toThrow('has not announced the extension');
    }
    // Such a replica cannot load these values, so this one only asks for the stream.
    const [other] = await startPlain(slotmeshNode);
    await run(other, MODULE_VALUES);
    const before = await other.call('JSON.GET', 'doc');
    const link = connect(other.port, '127.0.0.1').resume();
    onTestFinished(() => void link.destroy());
    link.write('PSYNC ? -1\r\n');
    await eventually('the replica', async () =>
      expect(await other.text('INFO', 'replication')).toContain('state=online'),
    );
    for (const command of commandsOf(MODULE_WRITES)) {
      await expect(other.call(...command), command[0]).rejects.toThrow('has not announced');
    }
    expect(await other.call('JSON.GET', 'doc')).toBe(before);
    expect(await other.call('BF.CARD', 'seen')).toBe(1);
  });

  it('the newer ones get fields that expire, and Redis 7.0 stops counting', async () => {
    await run(primary, FIELD_TIMES);
    for (const [i, source] of sources.entries()) {
      await run(source, FIELD_TIMES);
      await migrateAll(source, `${i}:`);
    }
    await expectSameData(primary, replicas.slice(0, 2));
    expect(await primary.call('WAIT', 2, 20_000)).toBe(2);
    await eventually('every acknowledgement', async () => {
      const info = await primary.text('INFO', 'replication');
      expect(new Set(info.match(/(?<=,offset=|master_repl_offset:)\d+/g)).size).toBe(1);
    });
    expect(await primary.call('WAIT', 3, 10)).toBe(2);
  });

  it('a full synchronization has the fields that expire', async () => {
    const newer = replicas.slice(0, 2);
    for (const replica of replicas) await run(replica, 'REPLICAOF NO ONE; FLUSHALL');
    await follow(primary, newer);
    await expectSameData(primary, newer);
  });

  it('both migrations reach the replicas of their target', async () => {
    const [source, target] = await fleet.start(
      [slotmeshNode, slotmeshNode],
      [...PATIENT, ...FAST_SYNC],
    );
    await formClusterByHand([source, target]);
    const [sourceId, targetId] = await Promise.all(
      [source, target].map((node) => node.text('CLUSTER', 'MYID')),
    );
    await follow(target, replicas);
    const many = Array.from({ length: 200 }, (_, i) => `field${i} ${i}`).join(' ');
    for (const tag of ['{b}', '{c}']) {
      await run(source, `SET ${tag}a 1; RPUSH ${tag}l a; HSET ${tag}h a 1; SADD ${tag}s 1`);
      await run(source, FIELD_TIMES.replaceAll('timed', `${tag}timed`));
      await run(source, `HSETEX ${tag}timed:many EX 9000 FIELDS 200 ${many}`);
    }
    const data = await dataOf(source);
    const [atomic, byKey] = [keySlot('b'), keySlot('c')];
    await run(source, `CLUSTER MIGRATESLOTS SLOTSRANGE ${atomic} ${atomic} NODE ${targetId}`);
    await eventually('the migration', async () =>
      expect(await source.text('CLUSTER', 'GETSLOTMIGRATIONS')).toContain('success'),
    );
    await eventually('the import', () =>
      run(target, `CLUSTER SETSLOT ${byKey} IMPORTING ${sourceId}`),
    );
    await eventually('the export', () =>
      run(source, `CLUSTER SETSLOT ${byKey} MIGRATING ${targetId}`),
    );
    const keys = (await source.call('CLUSTER', 'GETKEYSINSLOT', byKey, 100)) as string[];
    await source.call('MIGRATE', '127.0.0.1', target.port, '', 0, 10_000, 'KEYS', ...keys);
    for (const node of [target, source])
      await run(node, `CLUSTER SETSLOT ${byKey} NODE ${targetId}`);
    expect(await dataOf(target)).toEqual(data);
    for (const replica of replicas.slice(0, 2)) {
      await eventually('the keys', async () => expect(await dataOf(replica)).toEqual(data));
    }
    // Redis 7.0 lacks only the hashes that it cannot hold.
    await eventually('the other keys', async () =>
      expect(await replicas[2].call('DBSIZE')).toBe(8),
    );
  });
}

describeWithRedis('replicas of other makes', () => {
  const isInstalled = NEWER_SERVERS.every(({ command }) => existsSync(command));
  const where = 'where micromamba or conda is';
  describeIfInstalled('Redis 8 and Valkey 9', isInstalled, 'of', replicasOfOtherMakes, where);
});
