import { once } from 'node:events';
import {
  appendFileSync,
  existsSync,
  mkdirSync,
  readdirSync,
  rmSync,
  statSync,
  symlinkSync,
  writeFileSync,
} from 'node:fs';
import { join } from 'node:path';
import { pathToFileURL } from 'node:url';
import { Redis } from 'ioredis';
import { expect, it } from 'vitest';
import { ask } from '../../../../scripts/testing/clients/resp-connection.ts';
import { forTest, useFolder } from '../../../../scripts/testing/lifetimes.ts';
import { type OpenOptions, open } from '../../src/index.ts';
import { openApart } from '../support/open-apart.ts';

const directory = useFolder();
const path = (name: string) => join(directory, name);

async function opened(folder?: string | URL, options?: OpenOptions) {
  return forTest(await open(folder, options));
}

it('makes its folder, and finds its own data again, also if it was closed during a rewrite', async () => {
  const other = await opened(path('other'));
  for (let round = 1; round <= 5; round++) {
    const db = await opened(pathToFileURL(path('a b/ü')));
    expect(await db.call('INCR', 'n')).toBe(round);
    await db.call('BGREWRITEAOF');
    for (let i = 1; i < round; i++) await db.call('INCR', 'meanwhile');
    await db.close();
  }
  expect(await other.call('DBSIZE')).toBe(0);
});

it('shares a folder with later opens by any path, until the last one closes', async () => {
  const [first, second] = await Promise.all([opened(path('twice')), opened(path('twice'))]);
  symlinkSync(path('twice'), path('link'), 'junction');
  const third = await opened(path('link'));
  expect([second.port, third.port]).toEqual([first.port, first.port]);
  await first.call('INCR', 'n');
  await Promise.all([first.close(), second.close()]);
  await expect(first.call('PING')).rejects.toMatchObject({ code: 'CLOSED' });
  expect(await third.call<number>('INCR', 'n')).toBe(2);
  await expect(openApart(path('twice'))).rejects.toThrow(
    `in use by process ${process.pid}. To use it from several processes or threads, give { shared: true }`,
  );
  // While it closes, and after SHUTDOWN.
  const [, fourth] = await Promise.all([third.close(), opened(path('twice'))]);
  await expect(fourth.call('SHUTDOWN')).rejects.toMatchObject({ code: 'NO_REPLY' });
  expect(await (await opened(path('twice'))).call('GET', 'n')).toBe('2');
});

it('applies the options of a later open, or refuses them', async () => {
  const first = await opened(path('options'), { port: false, config: { maxmemory: '8mb' } });
  const second = await opened(path('options'), { config: { requirepass: 'x', databases: 16 } });
  expect(await first.call('CONFIG', 'GET', 'maxmemory')).toEqual(['maxmemory', '8388608']);
  await expect(ask(second.port, 'PING')).rejects.toThrow('NOAUTH');
  const redis = new Redis(second.url);
  expect(await redis.ping()).toBe('PONG');
  redis.disconnect();
  await expect(open(path('options'), { config: { databases: 2 } })).rejects.toThrow(
    /open already with another config.*databases/,
  );
  expect(await first.call('PING')).toBe('PONG');
});

it.skipIf(process.platform === 'win32')(
  'takes a new folder at the same path for another one',
  async () => {
    await (await opened(path('again'))).call('SET', 'a', 1);
    rmSync(path('again'), { recursive: true });
    expect(await (await opened(path('again'))).call('DBSIZE')).toBe(0);
  },
);

it('lets ioredis connect without a port or a password, with backpressure', async () => {
  const db = await opened(undefined, { port: false, config: { requirepass: 'x' } });
  const [redis, subscriber] = [1, 2].map(() => new Redis({ Connector: db.Connector }));
  await subscriber.subscribe('news');
  const message = once(subscriber, 'message');
  await db.call('PUBLISH', 'news', 'hello');
  expect(await message).toEqual(['news', 'hello']);
  await redis.set('big', 'x'.repeat(100_000));
  const values = await Promise.all(Array.from({ length: 50 }, () => redis.get('big')));
  expect(values.join('')).toHaveLength(5_000_000);
  expect(await redis.quit()).toBe('OK');
  const ended = new Promise((resolve) => subscriber.on('error', () => {}).on('end', resolve));
  await db.close();
  await ended;
});

it('reads a folder in use with readOnly, and changes nothing in it', async () => {
  const writer = await openApart(path('read'));
  await writer.call('SET', 'a', 1);
  const beside = await opened(path('read'), { readOnly: true });
  expect(await beside.call('GET', 'a')).toBe('1');
  await writer.close();
  // A writer would cut this torn end off.
  appendFileSync(path('read/appendonlydir/appendonly.aof.1.incr.aof'), '*3\r\n$3\r\nSE');
  const content = () =>
    readdirSync(path('read'), { recursive: true, encoding: 'utf8' }).map((name) => {
      const { size, mtimeMs } = statSync(join(path('read'), name));
      return [name, size, mtimeMs];
    });
  const before = content();
  const db = await opened(path('read'), { readOnly: true });
  expect(await db.call('EVAL', "return redis.call('GET', 'a')", 0)).toBe('1');
  for (const command of [['DEL', 'a'], ['FLUSHALL'], ['EVAL', "redis.call('DEL', 'a')", 0]]) {
    await expect(db.call(...command)).rejects.toMatchObject({ code: 'READONLY' });
  }
  await expect(db.call('SAVE')).rejects.toThrow();
  await db.call('BGREWRITEAOF');
  await db.close();
  expect(content()).toEqual(before);
  await expect(open(path('missing'), { readOnly: true })).rejects.toThrow('ENOENT');
  mkdirSync(path('empty'));
  expect(await (await opened(path('empty'), { readOnly: true })).call('DBSIZE')).toBe(0);
  expect(readdirSync(path('empty'))).toEqual([]);
});

it.each(['is still there', 'has come and gone'])(
  'stops writing if the lock files were deleted, and another writer %s',
  async (when) => {
    const folder = path(when);
    const first = await open(folder);
    await first.call('SET', 'before', 1);
    for (const name of readdirSync(folder)) if (name.endsWith('.lock')) rmSync(join(folder, name));
    const second = await openApart(folder);
    await second.call('SET', 'second', 'a longer value than the next one of the first');
    if (when === 'has come and gone') await second.close();
    await expect(first.call('SET', 'after', 1)).rejects.toThrow('Another process has written');
    await expect(first.close()).rejects.toMatchObject({ code: 'NOT_SAVED' });
    await second.close();
    expect(await (await opened(folder)).call('EXISTS', 'before', 'second', 'after')).toBe(2);
  },
);

it('names a port that is taken, and a folder that is a file', async () => {
  const db = await opened();
  await expect(open({ port: db.port })).rejects.toThrow('EADDRINUSE');
  await db.close();
  expect(await ask((await opened(undefined, { port: db.port })).port, 'PING')).toBe('PONG');
  writeFileSync(path('file'), '');
  await expect(open(path('file'))).rejects.toThrow(`cannot open ${path('file')}`);
});

it('asks only clients of the port for the password', async () => {
  const db = await opened(undefined, { config: { requirepass: 'a b' } });
  expect(await db.call('ECHO', 'x'.repeat(20_000))).toHaveLength(20_000);
  const redis = new Redis(db.url);
  expect(await redis.ping()).toBe('PONG');
  await redis.call('RESET');
  await expect(redis.get('a')).rejects.toThrow('NOAUTH');
  redis.disconnect();
});

it('cannot be made to listen elsewhere or to drop its file', async () => {
  const db = await opened(path('closed'), { port: false });
  expect(() => db.url).toThrow('port: false');
  for (const pair of ['port 1', 'bind 127.0.0.2', 'appendonly no', 'io-threads 2']) {
    await expect(db.call('CONFIG', 'SET', ...pair.split(' '))).rejects.toThrow('CONFIG SET failed');
  }
  expect(await db.call('INFO', 'persistence')).toContain('aof_enabled:1');
});

it('counts the writes before a blocked call for WAITAOF', async () => {
  const db = await opened(path('synced'), { config: { appendfsync: 'no' } });
  await db.call('SET', 'a', 1);
  const blocked = db.call('BLPOP', 'l', 0.01);
  expect(await db.call('WAITAOF', 0, 0, 0)).toEqual([0, 0]);
  await blocked;
});

it('follows another server as its replica', async () => {
  const primary = await opened(undefined, { config: { 'repl-diskless-sync-delay': 0 } });
  await primary.call('SET', 'a', 1);
  const db = await opened(path('replica'), {
    config: { replicaof: `${primary.host} ${primary.port}` },
  });
  await expect.poll(() => db.call('GET', 'a')).toBe('1');
});

it.each([
  [{ dir: 'x' }, 'there is no option dir'],
  [{ port: '80' }, "not '80'"],
  [{ shared: 1 }, 'shared must be true or false'],
  [{ shared: true, readOnly: true }, 'exclude each other'],
  [{ log: true }, 'log must be a function'],
  [{ config: { bind: '127.0.0.2' } }, 'bind cannot be set'],
  [{ config: { 'cluster-enabled': true } }, 'cannot be a node'],
  [{ config: { maxmemory: 'much' } }, "maxmemory cannot be 'much'"],
])('refuses %j before it makes a folder', async (options, message) => {
  await expect(open(path('never'), options as OpenOptions)).rejects.toThrow(message);
  expect(existsSync(path('never'))).toBe(false);
});
