// What `slotmesh import` does to its source and to other servers, and the kinds of sources.

import { randomBytes } from 'node:crypto';
import { expect, it } from 'vitest';
import { eventually } from '../../../../scripts/testing/eventually.ts';
import {
  describeWithNewerServers,
  REDIS_6,
  VALKEY_9,
} from '../../../../scripts/testing/newer-servers.ts';
import {
  errorOf,
  infoNumber,
  untilLinkUp,
} from '../../../../scripts/testing/servers/plain-servers.ts';
import { PATIENT, type ServerProcess } from '../../../../scripts/testing/servers/server-process.ts';
import { CAUGHT_UP, cluster, follow, importing, newFleet, pair, write } from './lifetimes.ts';
import { FAR_MS, fillAllTypes, pipeline, STANDALONE, succeed, tool } from './scene.ts';

const cutOver = (target: ServerProcess, from: ServerProcess | string, ...flags: string[]) =>
  importing(target, from, '--cut-over', ...flags);
const withoutFence = (target: ServerProcess, { address }: ServerProcess) => [
  'import',
  target.address,
  '--from',
  address,
  '--cut-over',
  '--writes-stopped',
];
const refusal = (text: string) => ({ code: 1, output: expect.stringContaining(text) });

async function copy(target: ServerProcess, source: ServerProcess): Promise<void> {
  const running = follow(target, source);
  await running.printed(CAUGHT_UP);
  await running.end('SIGINT');
}

/** A large value of each type, under the names `hash1`, `list1` and so on. */
const LARGE = `local n, pad = ARGV[1], string.rep('x', 200)
  for i = 1, 2000 do
    redis.call('HSET', 'hash' .. n, i, pad) redis.call('RPUSH', 'list' .. n, i .. pad)
    redis.call('SADD', 'set' .. n, i .. pad) redis.call('ZADD', 'zset' .. n, i / 10, i .. pad)
    redis.call('XADD', 'stream' .. n, i .. '-1', 'a', pad) redis.call('APPEND', 'string' .. n, pad)
  end
  redis.call('XGROUP', 'CREATE', 'stream' .. n, 'group', 0)
  redis.call('XREADGROUP', 'GROUP', 'group', 'one', 'STREAMS', 'stream' .. n, '>')`;

describeWithNewerServers(
  'the source of an import',
  (kind) => {
    it('evicts nothing for the tool, whose backlog has to fit too', async () => {
      const { source, target } = await pair(kind);
      await fillAllTypes([source], 1500);
      const page = randomBytes(75_000).toString('base64');
      await pipeline(source, [
        ['SELECT', 1],
        ...Array.from({ length: 100 }, (_, i) => ['SET', i, page]),
      ]);
      await pipeline(source, [
        ['RPUSH', 'list', 1, page.repeat(40), 2],
        ['HSET', 'hash', 'a', 1, 'b', page.repeat(40)],
        ['XADD', 'stream', '*', 'a', page.repeat(40)],
      ]);
      const limit = (await infoNumber(source, 'used_memory')) + 3_000_000;
      await source.call('CONFIG', 'SET', 'maxmemory', limit, 'maxmemory-policy', 'allkeys-lru');
      expect(await tool(cutOver(target, source))).toEqual(refusal('lower its repl-backlog-size'));
      await source.call('CONFIG', 'SET', 'repl-backlog-size', '100kb');
      const output = await succeed(...cutOver(target, source));
      expect(output.match(/(?<=")\w+(?=" in database 0)/g)!.sort()).toEqual([
        'hash',
        'list',
        'stream',
      ]);
      expect(await infoNumber(source, 'evicted_keys')).toBe(0);
      expect(await target.call('DBSIZE')).toBe(1503);
    });

    it('sends large values in pieces while they change, and whole only if they differ', async () => {
      const { source, target } = await pair(kind);
      for (const n of [1, 2, 3]) await source.call('EVAL', LARGE, 0, n);
      await copy(target, source);
      const hidden = `redis.set_repl(redis.REPL_NONE)
      redis.call('HSET', 'hash1', 1500, 'y') redis.call('LSET', 'list1', 1999, 'y')
      redis.call('SPOP', 'set1') redis.call('SADD', 'set1', 'y') redis.call('SETRANGE', 'string1', 399999, 'y')
      redis.call('ZINCRBY', 'zset1', 0.01, '7' .. string.rep('x', 200))
      redis.call('XACK', 'stream1', 'group', '1900-1') redis.call('XSETID', 'stream2', '9999-1')
      redis.call('HPEXPIREAT', 'hash2', '${FAR_MS}', 'FIELDS', 1, 7) redis.call('SPOP', 'set2') redis.call('SET', 'list2', 'y')`;
      await source.call('EVAL', hidden, 0);
      const ledger = write(source, 0, (n) => [
        ['HINCRBY', 'hash3', 'hot', 1],
        ['LMOVE', 'list3', 'list3', 'LEFT', 'RIGHT'],
        ['SPOP', 'set3'],
        ['ZINCRBY', 'zset3', 0.1, 'hot'],
        ['XADD', 'stream3', '*', 'n', n],
        ['APPEND', 'string3', n],
      ]);
      await source.call(
        'CONFIG',
        'SET',
        'commandlog-reply-larger-than',
        0,
        'commandlog-large-reply-max-len',
        100_000,
      );
      const output = await succeed(...cutOver(target, source));
      await ledger.check([target]);
      const copied = [...output.matchAll(/Copied again: "(.*)"/g)].map(([, key]) => key);
      expect(copied.sort().join(' ')).toBe(
        'hash1 hash2 list1 list2 set1 set2 stream1 stream2 string1 zset1',
      );
      const digests = ['DEBUG', 'DIGEST-VALUE', 'hash1', 'list1', 'list2', 'set1', 'string1'];
      expect(await target.call(...digests)).toEqual(await source.call(...digests));
      const log = String(await source.call('COMMANDLOG', 'GET', -1, 'LARGE-REPLY'));
      expect(log.match(/(?<=DUMP,)\w+\d/g)!.sort()).toEqual(copied);
    });

    it.each([
      ['no expiry time', `redis.call('HPERSIST', 'hash1', 'FIELDS', 1, 7)`],
      [
        'another name',
        `redis.call('HDEL', 'hash1', 7) redis.call('HSETEX', 'hash1', 'EX', 9999, 'FIELDS', 1, 'new', 1)`,
      ],
    ])('sends a large hash again whose expiring field has got %s', async (_, change) => {
      const { source, target } = await pair(kind);
      await source.call('EVAL', LARGE, 0, 1);
      await source.call('HPEXPIREAT', 'hash1', FAR_MS, 'FIELDS', 1, 7);
      await copy(target, source);
      await source.call('EVAL', `redis.set_repl(redis.REPL_NONE) ${change}`, 0);
      expect(await succeed(...cutOver(target, source))).toContain('Copied again: "hash1"');
    });

    it('is not confused with the server at an announced address', async () => {
      const { fleet, source, target } = await pair(kind);
      const [other] = await fleet.start([kind], STANDALONE);
      const follows = [
        '--replicaof',
        '127.0.0.1',
        `${source.port}`,
        '--replica-announce-port',
        `${other.port}`,
      ];
      const [replica] = await fleet.start([kind], [...STANDALONE, ...follows]);
      await untilLinkUp(replica);
      expect(await succeed(...cutOver(target, replica))).toContain(
        `${other.address} gets no fence`,
      );
      expect(await errorOf(source, 'SET', 'a', 1)).toMatch(/^NOREPLICAS/);
      expect(await other.call('SET', 'a', 1)).toBe('OK');
      await other.call('ACL', 'SETUSER', 'default', '-psync', '-sync');
      await replica.call('REPLICAOF', '127.0.0.1', other.port);
      expect(await tool(cutOver(target, replica))).toEqual(refusal("Give the primary's address"));
    });

    it('has no later writes if a second run succeeds', async () => {
      const { source, target } = await pair(kind);
      await source.call('SET', 'balance', 100);
      await succeed(...cutOver(target, source));
      expect(await succeed(...importing(target, source, '--abort'))).toContain('To lift the fence');
      await source.call('PUBLISH', 'channel', 1);
      expect(await succeed(...cutOver(target, source))).toContain('Nothing to do');
      await source.call('CONFIG', 'SET', 'min-replicas-to-write', 0);
      expect(await tool(cutOver(target, source))).toEqual(refusal('takes writes'));
      await source.call('DECRBY', 'balance', 70);
      await source.call('CONFIG', 'SET', 'min-replicas-to-write', 1_000_000);
      expect(await tool(cutOver(target, source))).toEqual(refusal('have changed since'));
      await target.call('FLUSHALL');
      await succeed(...cutOver(target, source));
      expect(await target.call('GET', 'balance')).toBe('30');
    });

    it('needs no CONFIG once its writes have stopped, while keys expire', async () => {
      const { source, target } = await pair(kind);
      await source.call('ACL', 'SETUSER', 'default', '-config');
      await source.call('MSET', 'a', 1, 'b', 2);
      expect(await tool(cutOver(target, source))).toEqual(refusal('--writes-stopped'));
      const writeLate = (text: string) => {
        if (text.startsWith('> Compare')) void source.call('DEL', 'a');
      };
      expect(await tool(withoutFence(target, source), writeLate)).toEqual(
        refusal('writes still arrive'),
      );
      await pipeline(source, [
        ['SET', 'short', 1, 'PX', 1500],
        ['HSETEX', 'fields', 'PX', 1500, 'FIELDS', 1, 'a', 1],
      ]);
      expect(await succeed(...withoutFence(target, source))).toContain('has no fence');
      expect(await target.call('KEYS', '*')).toEqual(['b']);
    });

    it('is found through a Sentinel, which does not list the tool', async () => {
      const { fleet, source, target } = await pair(kind);
      const [sentinel] = await fleet.start([kind], ['--cluster-enabled', 'no', '--sentinel']);
      await source.call('SET', 'a', 1);
      await source.call('ACL', 'SETUSER', 'mover', 'on', '>pw', '~*', '+@all');
      const running = follow(target, source);
      await running.printed(CAUGHT_UP);
      for (const name of ['shop', 'blog'])
        await sentinel.call('SENTINEL', 'MONITOR', name, '127.0.0.1', source.port, 2);
      await eventually('the Sentinel has read INFO', async () =>
        expect(String(await sentinel.call('SENTINEL', 'MASTER', 'shop'))).toMatch(/runid,\w{40}/),
      );
      expect(await sentinel.call('SENTINEL', 'REPLICAS', 'shop')).toEqual([]);
      await running.end('SIGINT');
      const url = `redis://mover:pw@${sentinel.address}`;
      expect(await tool(cutOver(target, url))).toEqual(refusal('--sentinel-name'));
      expect(await succeed(...cutOver(target, url, '--sentinel-name', 'shop'))).toContain(
        `-p ${source.port} --user mover --askpass CONFIG`,
      );
      expect(await target.call('GET', 'a')).toBe('1');
      expect(await errorOf(source, 'SET', 'a', 2)).toMatch(/^NOREPLICAS/);
    });
  },
  [VALKEY_9],
);

describeWithNewerServers(
  'a live import',
  (kind) => {
    it('corrects relative expiry times, and trusts no fence against scripts', async () => {
      const fleet = newFleet();
      const [source] = await fleet.start([kind], ['--cluster-enabled', 'no']);
      const [target] = await cluster(fleet, 1, ['--single-shard']);
      await fillAllTypes([source], 300);
      await source.call('EVAL', LARGE, 0, 1);
      await copy(target, source);
      await pipeline(source, [
        ['SET', 'late', 1, 'PXAT', FAR_MS],
        ['SCRIPT', 'LOAD', 'return 1'],
        ['DEBUG', 'SLEEP', 0.5],
      ]);
      expect(await tool(cutOver(target, source))).toEqual(refusal('runs scripts'));
      await source.call('CONFIG', 'RESETSTAT');
      expect(await succeed(...cutOver(target, source))).not.toContain('Copied again');
      expect(await target.call('PEXPIRETIME', 'late')).toBeCloseTo(FAR_MS, -3);
      expect(await target.call('DBSIZE')).toBe(307);
      expect(await errorOf(source, 'SET', 'a', 1)).toMatch(/^NOREPLICAS/);
    });

    it('takes a cluster', async () => {
      const fleet = newFleet();
      const sources = await fleet.start([kind, kind], PATIENT);
      for (const [i, source] of sources.entries()) {
        await source.call(
          'CLUSTER',
          'ADDSLOTS',
          ...Array.from({ length: 8192 }, (_, k) => 8192 * i + k),
        );
      }
      await sources[0].call('CLUSTER', 'MEET', '127.0.0.1', sources[1].port);
      const [target] = await cluster(fleet, 1, []);
      for (const source of sources) {
        await eventually('the source serves', async () =>
          expect(await source.text('CLUSTER', 'INFO')).toContain('state:ok'),
        );
      }
      await fillAllTypes(sources, 300);
      await succeed(...cutOver(target, sources[0]));
      expect(await target.call('DBSIZE')).toBe(300);
    });
  },
  [REDIS_6],
);
