// The published clients, against every host of the gateway.

import { join } from 'node:path';
import { Ratelimit } from '@upstash/ratelimit';
import { Redis } from '@upstash/redis';
import fc from 'fast-check';
import { afterEach, expect, it } from 'vitest';
import { eventually, until } from '../../../../scripts/testing/eventually.ts';
import { forTest, testFolder } from '../../../../scripts/testing/lifetimes.ts';
import { open, RedisProxy } from '../../src/index.ts';
import { startCluster, startServer } from '../../src/testing/index.ts';
import { freePorts } from '../support/free-ports.ts';
import { openApart } from '../support/open-apart.ts';
import { endAll, Program } from '../support/program.ts';
import { clientOf, listen, post } from './support.ts';

afterEach(endAll);

const config = { requirepass: 'a password' };

async function ofProgram(...args) {
  const [restPort, port] = await freePorts(4);
  const program = new Program(
    testFolder(),
    ...args,
    '--port',
    `${port}`,
    '--rest-port',
    `${restPort}`,
    '--rest-token',
    'secret',
  );
  const [, url, token] = await eventually('the variables', () => [
    ...program.stdout.match(/^UPSTASH_REDIS_REST_URL=(.*)\nUPSTASH_REDIS_REST_TOKEN=(.*)\n/m),
  ]);
  return clientOf({ url, token });
}

const HOSTS = {
  'a node': () => ofProgram('--bind', '127.0.0.1', '--requirepass', 'other', '--appendonly', 'yes'),
  'a local cluster': async () =>
    ofProgram(
      'cluster',
      '--single-shard',
      '--dashboard-port',
      'no',
      '--proxy-port',
      `${(await freePorts(1))[0]}`,
    ),
  'a proxy with workers and users': async () => {
    const { port } = forTest(await startCluster({ singleShard: true, config }));
    const settings = {
      cluster: [{ host: '127.0.0.1', port }],
      port: 0,
      workers: 2,
      logLevel: 'warning',
      passLogin: true,
      nodePassword: config.requirepass,
    };
    const proxy = forTest(await RedisProxy.start({ ...settings, restPort: 0, restToken: 't' }));
    return clientOf({ url: `http://127.0.0.1:${proxy.restPort}`, token: 't' });
  },
  'a test server': async () =>
    clientOf(forTest(await startServer({ rest: true, config })).rest, {
      responseEncoding: 'base64',
    }),
  'a test cluster': async () =>
    clientOf(forTest(await startCluster({ singleShard: true, proxy: true, rest: true })).rest),
  'open()': async () => new Redis(forTest(await open({ port: false, config })).rest),
  'an attached open()': async () => {
    const folder = testFolder();
    await openApart(folder, { shared: true });
    return new Redis((await openApart(folder, { shared: true })).rest);
  },
};

it.each(Object.keys(HOSTS))(
  '%s serves commands, batches, messages and the rate limiter',
  async (host) => {
    const redis = await HOSTS[host]();
    const value = { text: 'OK é😀\n'.repeat(50_000) };
    expect(await redis.pipeline().set('k', value).get('k').incr('n').exec()).toEqual([
      'OK',
      value,
      1,
    ]);
    expect(await redis.multi().incr('n').rpush('l', 'OK').lrange('l', 0, -1).exec()).toEqual([
      2,
      1,
      ['OK'],
    ]);
    await expect(redis.incr('l')).rejects.toThrow('WRONGTYPE');
    await expect(redis.multi().incr('n').del().exec()).rejects.toThrow(/EXECABORT.*wrong number/);
    await expect(redis.exec(['SELECT', 1])).rejects.toThrow('not available over HTTP');
    expect(await redis.get('n')).toBe(2);
    expect([await redis.copy('n', 'n'), await redis.unlink()]).toEqual(['NOT_COPIED', 0]);
    expect((await redis.scan(0, { match: 'l', withType: true, count: 1000 }))[1]).toEqual([
      { key: 'l', type: 'list' },
    ]);

    const inboxes = [await listen(redis, 'room/é %40'), await listen(redis, 'room/?*', 'p')];
    await redis.publish('room/é %40', { a: 'b,c' });
    await until('both have the message', () => inboxes.every(({ length }) => length > 0));
    expect(inboxes.flat()).toEqual([{ a: 'b,c' }, { a: 'b,c' }]);

    const limit = new Ratelimit({
      redis,
      limiter: Ratelimit.slidingWindow(2, '100000 d'),
      ephemeralCache: false,
      timeout: 0,
    });
    const answers = await Promise.all([1, 2, 3].map(() => limit.limit('user')));
    expect(answers.filter(({ success }) => success)).toHaveLength(2);
    await limit.resetUsedTokens('user');
    expect((await limit.limit('user')).success).toBe(true);
  },
);

it('loses and doubles no write while its slot moves', async () => {
  const cluster = forTest(await startCluster({ proxy: true, rest: true, replicas: 0 }));
  const redis = clientOf(cluster.rest, { enableAutoPipelining: false });
  for (const target of cluster.primaries.filter((node) => node !== cluster.nodeOf('n'))) {
    await Promise.all([
      ...Array.from({ length: 20 }, () => redis.incr('n')),
      cluster.moveSlots(cluster.slotOf('n'), target),
    ]);
  }
  expect(await redis.get('n')).toBe(40);
});

it('repeats a slow read whose primary has frozen', async () => {
  const cluster = forTest(
    await startCluster({ singleShard: true, durable: true, proxy: true, rest: true }),
  );
  const redis = clientOf(cluster.rest);
  await redis.rpush('l', 'a');
  cluster.primaries[0].pause();
  expect(await redis.lrange('l', 0, -1)).toEqual(['a']);
});

it.each([
  ['a test cluster', null, /may have been executed/],
  ['a proxy', {}, /may have been executed/],
  ['a proxy with restRepeatWrites', { restRepeatWrites: true }, /^1$/],
])('%s repeats a write of unknown outcome only if it is asked to', async (_, settings, outcome) => {
  const cluster = forTest(await startCluster({ singleShard: true, proxy: true, rest: true }));
  let { rest } = cluster;
  if (settings !== null) {
    const ports = { port: 0, restPort: 0, restToken: 't', logFile: join(testFolder(), 'log') };
    const proxy = forTest(
      await RedisProxy.start({ cluster: cluster.nodes, ...ports, ...settings }),
    );
    rest = { url: `http://127.0.0.1:${proxy.restPort}`, token: 't' };
  }
  const redis = clientOf(rest, { enableAutoPipelining: false });
  const [primary] = cluster.primaries;
  await primary.call('CLIENT', 'PAUSE', 600_000, 'WRITE');
  const reply = redis.incr('n').catch(({ message }) => message);
  await until('the primary holds the write', async () =>
    (await primary.call('INFO', 'clients')).includes('blocked_clients:1'),
  );
  await primary.call('CLIENT', 'KILL', 'TYPE', 'normal');
  await primary.call('CLIENT', 'UNPAUSE');
  expect(String(await reply)).toMatch(outcome);
});

it('gives a network error while a test server is down', async () => {
  const server = forTest(await startServer({ rest: true }));
  const redis = clientOf(server.rest);
  await redis.ping();
  server.kill();
  await expect(redis.incr('n')).rejects.toThrow('fetch failed');
  await server.restart();
  expect(await redis.incr('n')).toBe(1);
});

it('gives the same replies and data by HTTP and by RESP', async () => {
  const server = forTest(await startServer({ rest: true }));
  const db = forTest(await open({ port: false }));
  const templates = [
    'SET k v',
    'GET k',
    'APPEND k v',
    'GETRANGE k 1 4',
    'INCRBY k v',
    'DEL k',
    'MGET k k',
    'TYPE k',
    'HSET k v v',
    'HGETALL k',
    'RPUSH k v v',
    'LPOP k 2',
    'ZADD k v v',
    'ZRANGE k 0 -1 WITHSCORES',
    'XADD k 1-* v v',
    'XRANGE k - +',
    'SETBIT k 0 1',
    'EVAL return{ARGV,{},1} 0 v',
  ];
  const words = {
    k: fc.constantFrom('a', 'é/?', 'OK'),
    v: fc.oneof(fc.string({ unit: 'binary' }), fc.string({ unit: 'binary-ascii' }), fc.integer()),
  };
  const command = fc.oneof(
    ...templates.map((line) =>
      fc.tuple(...line.split(' ').map((word) => words[word] ?? fc.constant(word))),
    ),
  );
  const inBase64 = (reply) => {
    if (Array.isArray(reply)) return reply.map(inBase64);
    return reply === null || reply === 'OK' || typeof reply === 'number'
      ? reply
      : Buffer.from(reply).toString('base64');
  };
  await fc.assert(
    fc.asyncProperty(
      fc.array(command, { minLength: 1 }),
      fc.constantFrom('/', '/pipeline', '/multi-exec'),
      fc.boolean(),
      async (commands, path, isBase64) => {
        const send = async (body) =>
          (
            await post(server.rest, path, body, isBase64 ? { 'upstash-encoding': 'base64' } : {})
          )[1];
        const actual = path === '/' ? [] : await send(commands);
        const expected = [];
        for (const args of commands) {
          if (path === '/') actual.push(await send(args));
          const reply = isBase64 ? db.callBuffer(...args).then(inBase64) : db.call(...args);
          expected.push(
            await reply.then(
              (result) => ({ result }),
              ({ message }) => ({ error: message }),
            ),
          );
        }
        expect(actual).toEqual(expected);
        const digest = ['EVAL', "return redis.sha1hex(redis.call('DUMP', KEYS[1]) or '')", 1];
        for (const key of ['a', 'é/?', 'OK'])
          expect(await server.call(...digest, key)).toBe(await db.call(...digest, key));
      },
    ),
  );
});
