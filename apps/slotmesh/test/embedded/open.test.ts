import { existsSync, symlinkSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { pathToFileURL } from 'node:url';
import { Redis } from 'ioredis';
import { afterAll, expect, it, onTestFinished } from 'vitest';
import { temporaryDirectory } from '../../../../scripts/testing/ports.ts';
import { type OpenOptions, open } from '../../src/index.ts';
import { ask } from '../support/ask.ts';

const directory = temporaryDirectory('slotmesh-open-');
const path = (name: string) => join(directory.path, name);
afterAll(() => directory.remove());

async function opened(folder?: string | URL, options?: OpenOptions) {
  const db = await open(folder, options);
  onTestFinished(() => db.close());
  return db;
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

it('refuses a second opener by any path, and keeps the lock', async () => {
  const db = await opened(path('locked'));
  symlinkSync(path('locked'), path('link'), 'junction');
  for (const name of ['locked', 'link']) {
    await expect(open(path(name))).rejects.toMatchObject({
      code: 'NOT_OPENED',
      message: expect.stringContaining(`in use by process ${process.pid}`),
    });
  }
  expect(await db.call('SET', 'a', 1)).toBe('OK');
});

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
  [{ log: true }, 'log must be a function'],
  [{ config: { bind: '127.0.0.2' } }, 'bind cannot be set'],
  [{ config: { 'cluster-enabled': true } }, 'cannot be a node'],
  [{ config: { maxmemory: 'much' } }, "maxmemory cannot be 'much'"],
])('refuses %j before it makes a folder', async (options, message) => {
  await expect(open(path('never'), options as OpenOptions)).rejects.toThrow(message);
  expect(existsSync(path('never'))).toBe(false);
});
