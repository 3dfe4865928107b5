// Upstash's variants of commands: only HTTP clients get them, and replicas get their effects.

import fc from 'fast-check';
import { describe, expect, it } from 'vitest';
import { eventually, until } from '../../../../scripts/testing/eventually.ts';
import { forTest } from '../../../../scripts/testing/lifetimes.ts';
import {
  redisServer,
  ServerProcess,
  slotmeshNode,
} from '../../../../scripts/testing/servers/server-process.ts';
import { startCluster, startServer } from '../../src/testing/index.ts';
import { post } from './support.ts';

const LIBRARY = `#!lua name=lib
redis.register_function('run', function(keys, args) return redis.call(args[1], keys[1]) end)`;
const STREAM = 'XADD k 1-1 f v; XADD k 2-1 f v; XADD k 3-1 f v';
const LONG_STREAM = `EVAL for\ti=1,150\tdo\tredis.call('XADD',KEYS[1],i,'f','v')end 1 k`;
const DOCUMENT = 'JSON.SET k $ {"a":1,"b":{"a":2}}';
const error = (text) => expect.stringContaining(text);

/** Commands, and the last reply by RESP and by HTTP. */
const VARIANTS = [
  ['SET k v; COPY k k REPLACE', error('are the same'), 0],
  [`${DOCUMENT}; JSON.GET k $..a`, '[1,2]', '[2,1]'],
  [`${DOCUMENT}; JSON.NUMINCRBY k $..a 1`, '[2,3]', '[3,2]'],
  [`${DOCUMENT}; EVAL return(redis.call('JSON.GET',KEYS[1],'$..a')) 1 k`, '[1,2]', '[2,1]'],
  ['SET k v; FCALL_RO run 1 k GET', error('write flag'), 'v'],
  ['FCALL_RO run 1 k INCR', error('write flag'), error('not allowed from read-only')],
  ['HSET k f v; HEXPIREAT k 1800000000000 FIELDS 1 f', error('invalid expire'), [1]],
  [`${STREAM}; XTRIM k MAXLEN ~ 1`, 0, 0],
  [`${LONG_STREAM}; XTRIM k MAXLEN ~ 51`, 0, 0],
  [`${LONG_STREAM}; XTRIM k MAXLEN ~ 30`, 100, 120],
  [`${STREAM}; XTRIM k MAXLEN ~ 0 LIMIT 2`, 0, 2],
  [`${STREAM}; XTRIM k MINID ~ 9 LIMIT 1 DELREF`, 0, 1],
  [`${STREAM}; XADD k MINID ~ 3 4-* f v; XLEN k`, 4, 2],
  [
    `${STREAM}; XGROUP CREATE k g 0; XREADGROUP GROUP g c NOACK STREAMS k >; XGROUP CREATECONSUMER k g c`,
    0,
    1,
  ],
  ['ZADD k 1 a 2 b 3 c; ZRANGE k 0 -1 REV LIMIT 2 1', error('BYSCORE'), ['a']],
  ['ZADD k 1 a 2 b 3 c; ZRANGESTORE k k 0 -1 REV LIMIT 1 2', error('BYSCORE'), 2],
  ['ZADD k 1 a; ZRANGESTORE k k 0 -1 LIMIT 1 1', error('BYSCORE'), 0],
  [`${DOCUMENT}; JSON.SET k $.c.d 1`, null, error('parent')],
  [`${DOCUMENT}; JSON.SET k $.c.d 1 XX`, null, null],
  [`${DOCUMENT}; JSON.SET k $.b.a 1 NX`, null, null],
  [`${STREAM}; XINFO CONSUMERS k g`, error('NOGROUP'), []],
  [`${STREAM}; XGROUP CREATE k g 1-1; XACKDEL k g IDS 2 1-1 2-1`, [-1, -1], [1, -1]],
];

describe.each(['/pipeline', '/multi-exec'])('%s', (path) => {
  it('has the variants behind a proxy, also after a failover, and RESP has none', async () => {
    const config = { 'enable-debug-command': 'yes' };
    const cluster = forTest(
      await startCluster({ singleShard: true, proxy: true, rest: true, config }),
    );
    await cluster.proxy.call('FUNCTION', 'LOAD', LIBRARY);
    for (const [lines, byResp, byHttp] of VARIANTS) {
      const commands = `DEL k; ${lines}`.split('; ').map((line) => line.split(' '));
      let reply = null;
      for (const args of commands)
        reply = await cluster.proxy.call(...args).catch(({ message }) => message);
      const last = (await post(cluster.rest, path, commands))[1].at(-1);
      expect([reply, last.error ?? last.result], lines).toEqual([byResp, byHttp]);
      await eventually(`all nodes have the effect of ${lines}`, async () => {
        const digests = await Promise.all(
          cluster.nodes.map((node) => node.call('DEBUG', 'DIGEST')),
        );
        expect(new Set(digests).size).toBe(1);
      });
      await cluster.replicas[0].failover();
    }
  });
});

it('covers a small database with one SCAN that has a filter', async () => {
  const server = forTest(await startServer({ rest: true }));
  await server.call('MSET', ...Array.from({ length: 100 }, (_, i) => [`k${i}`, 1]).flat());
  expect((await post(server.rest, '/scan/0/match/k7'))[1].result).toEqual(['0', ['k7']]);
  expect((await server.call('SCAN', 0, 'MATCH', 'k7'))[0]).not.toBe('0');
});

it("writes the same JSON in Upstash's order of matches", async () => {
  const server = forTest(await startServer({ rest: true }));
  const { value } = fc.letrec((tie) => ({
    value: fc.oneof(
      { maxDepth: 4 },
      fc.constantFrom(1, 1e308, 's', true),
      fc.array(tie('value'), { maxLength: 3 }),
      fc.record({ a: tie('value'), b: tie('value') }),
    ),
  }));
  const paths = ['$..a', '$..*', '$..[0]', '$..a..a', '$..[0,0,-1]', '$..[?(@..a==1)]', '..a'];
  const writes =
    'NUMINCRBY 1,NUMMULTBY 9,TOGGLE,STRAPPEND "x",ARRAPPEND [1],ARRINSERT 2 0,ARRPOP 0,ARRTRIM 1 1,SET [2],MERGE {"a":null},DEL,CLEAR';
  await fc.assert(
    fc.asyncProperty(value, value, fc.constantFrom(...paths), async (a, b, path) => {
      for (const [name, ...args] of writes.split(',').map((one) => one.split(' '))) {
        for (const key of ['http', 'resp'])
          await server.call('JSON.SET', key, '$', JSON.stringify({ a, b }));
        await post(server.rest, '/', [`JSON.${name}`, 'http', path, ...args]);
        await server.call(`JSON.${name}`, 'resp', path, ...args).catch(() => undefined);
        expect(await server.call('JSON.GET', 'http'), name).toBe(
          await server.call('JSON.GET', 'resp'),
        );
      }
    }),
  );
});

describe('allow-key-locking', () => {
  const script = '#!lua flags=allow-key-locking\nreturn 1';
  const library = `#!lua name=locks
redis.register_function{function_name='one', callback=function() return 1 end, flags={'allow-key-locking'}}`;

  it('does not make one command of scripts act as another', async () => {
    const server = forTest(await startServer());
    for (const flags of ['no-writes,allow-key-locking', 'no-writes']) {
      const code = `#!lua flags=${flags}\nreturn 1`;
      const sha = await server.call('SCRIPT', 'LOAD', code);
      for (const name of ['EVAL', 'EVAL_RO', 'EVALSHA', 'EVALSHA_RO'])
        expect(await server.call(name, name.includes('SHA') ? sha : code, 0), name).toBe(1);
    }
  });

  it.each([slotmeshNode, redisServer])(
    'reaches a replica only if it knows the flag: $name',
    async (kind) => {
      const flags = ['--cluster-enabled', 'no', '--repl-diskless-sync-delay', '0'];
      const primary = forTest(await ServerProcess.start(slotmeshNode, flags));
      const replica = forTest(await ServerProcess.start(kind, flags));
      await replica.call('REPLICAOF', '127.0.0.1', primary.port);
      const arrives = async (key) => {
        await primary.call('SET', key, 1);
        await until(
          `${key} arrives`,
          async () => (await replica.call('EXISTS', key).catch(() => 0)) === 1,
        );
      };
      await arrives('snapshot');
      await arrives('stream');
      const sha = await primary.text('SCRIPT', 'LOAD', script);
      const loaded = await primary
        .text('FUNCTION', 'LOAD', library)
        .catch(({ message }) => message);
      await arrives('later');
      expect([loaded, await replica.call('SCRIPT', 'EXISTS', sha)]).toEqual(
        kind === redisServer ? [error('has not announced'), [0]] : ['locks', [1]],
      );
      expect(await replica.text('INFO', 'stats')).toContain('unexpected_error_replies:0');
    },
  );
});
