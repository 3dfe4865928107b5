// Handovers of a shared folder. Each `share` stands for a process; shared-processes.test.ts kills real ones.

import { once } from 'node:events';
import { cpSync, readdirSync } from 'node:fs';
import { join } from 'node:path';
import { Redis } from 'ioredis';
import { expect, it, onTestFinished } from 'vitest';
import { ask } from '../../../../scripts/testing/clients/resp-connection.ts';
import { forTest, useFolder } from '../../../../scripts/testing/lifetimes.ts';
import { freePort } from '../../../../scripts/testing/ports.ts';
import { CommandError, type Database, type OpenOptions, open } from '../../src/index.ts';
import { openApart } from '../support/open-apart.ts';

const directory = useFolder();
const path = (name: string) => join(directory, name);
const share = (name: string, options?: OpenOptions) =>
  openApart(path(name), { shared: true, ...options });
const clients = (db: Database) => db.call<string>('INFO', 'clients');

it('gives an attached process the replies and errors of the holder, and keeps the folder copyable', async () => {
  await share('replies');
  const db = await share('replies');
  const bytes = Buffer.of(0, 255, 10);
  await db.call('SET', 'bytes', bytes);
  expect(await db.callBuffer('MGET', 'bytes', 'none')).toEqual([bytes, null]);
  expect(await db.call('INCRBY', 'n', 2n ** 60n)).toBe(2n ** 60n);
  await expect(db.call('LPOP', 'n')).rejects.toBeInstanceOf(CommandError);
  await expect(db.call('MULTI')).rejects.toMatchObject({ code: 'UNSUPPORTED' });
  cpSync(path('replies'), path('copy'), { recursive: true });
  await db.call('DEL', 'bytes');
  expect(await (await share('copy')).call('EXISTS', 'bytes')).toBe(1);
});

it('needs the option on both sides, and a later open of the holder may give it', async () => {
  await share('with');
  await expect(openApart(path('with'))).rejects.toThrow('{ shared: true }');
  const plain = forTest(await open(path('without')));
  await expect(share('without')).rejects.toThrow('{ shared: true }');
  const later = await open(path('without'), { shared: true });
  const attached = await share('without');
  await plain.call('SET', 'a', 1);
  await Promise.all([plain.close(), later.close()]);
  expect(await attached.call('GET', 'a')).toBe('1');
});

it('hands over under load with no failed or repeated call', async () => {
  const all = await Promise.all([1, 2, 3, 4].map(() => share('load')));
  const db = await share('load');
  const redis = new Redis({ Connector: db.Connector });
  const seen: number[] = [];
  let isOver = false;
  const count = async (increment: () => Promise<number>) => {
    while (!isOver) seen.push(...(await Promise.all([increment(), increment()])));
  };
  const loops = [count(() => db.call<number>('INCR', 'n')), count(() => redis.incr('n'))];
  for (const one of all) {
    seen.push(await redis.incr('n'));
    await one.close();
  }
  isOver = true;
  await Promise.all(loops);
  expect(seen.sort((a, b) => a - b)).toEqual(seen.map((_, i) => i + 1));
  redis.disconnect();
  await db.close();
  expect(readdirSync(path('load')).sort()).toEqual(['appendonlydir', 'slotmesh-embedded.txt']);
});

it('carries blocked calls, transactions, scripts and subscriptions through a handover', async () => {
  const holder = await share('state');
  const db = await share('state');
  const [open, watching, spoiled, waiting] = [1, 2, 3, 4].map(() => db.connect());
  await open.call('SELECT', 3);
  await open.call('MULTI');
  await open.call('INCR', 'n');
  await watching.call('WATCH', 'w');
  await spoiled.call('MULTI');
  await expect(spoiled.call('INCR')).rejects.toThrow('wrong number');
  const sha = await db.call<string>('SCRIPT', 'LOAD', 'return 7');
  const subscriber = new Redis(db.url);
  await subscriber.subscribe('news');
  const blocked = [
    db.call('BLPOP', 'l', 0),
    waiting.call('BLPOP', 'm', 0),
    waiting.call('INCR', 'behind'),
  ];
  await expect.poll(() => clients(db)).toContain('blocked_clients:2');

  await holder.close();
  await open.call('INCR', 'n');
  expect(await open.call('EXEC')).toEqual([1, 2]);
  expect(await db.call('GET', 'n')).toBeNull();
  const guarded = () =>
    Promise.all([['MULTI'], ['INCR', 'w'], ['EXEC']].map((one) => watching.call(...one)));
  expect(await guarded()).toEqual(['OK', 'QUEUED', null]);
  expect(await guarded()).toEqual(['OK', 'QUEUED', [1]]);
  await expect(spoiled.call('EXEC')).rejects.toMatchObject({ code: 'EXECABORT' });
  expect(await db.call('EVALSHA', sha, 0)).toBe(7);
  await Promise.all([db.call('RPUSH', 'l', 'a'), db.call('RPUSH', 'm', 'b')]);
  expect(await Promise.all(blocked)).toEqual([['l', 'a'], ['m', 'b'], 1]);
  const message = once(subscriber, 'message');
  await expect.poll(() => db.call('PUBLISH', 'news', 'hello')).toBe(1);
  expect(await message).toEqual(['news', 'hello']);
  subscriber.disconnect();
});

it('keeps the config, the password and a chosen port for a holder that has given none', async () => {
  const port = await freePort();
  const holder = await share('config', { port, config: { appendfsync: 'always' } });
  const db = await share('config');
  await holder.call('CONFIG', 'SET', 'requirepass', 'secret');
  await expect(share('config', { config: { databases: 2 } })).rejects.toThrow('another config');
  await holder.close();
  expect(await db.call('CONFIG', 'GET', 'appendfsync')).toEqual(['appendfsync', 'always']);
  expect(db.url).toContain(':secret@');
  for (const one of [port, db.port]) await expect(ask(one, 'PING')).rejects.toThrow('NOAUTH');
});

it('stays a primary after REPLICAOF NO ONE', async () => {
  const primary = forTest(await open());
  const holder = await share('role', { config: { replicaof: `${primary.host} ${primary.port}` } });
  const db = await share('role');
  await db.call('REPLICAOF', 'NO', 'ONE');
  await holder.close();
  expect(await db.call('SET', 'a', 1)).toBe('OK');
});

it('closes a connection whose user the next holder lacks', async () => {
  const holder = await share('user');
  const db = await share('user');
  await db.call('ACL', 'SETUSER', 'reader', 'on', '>p', '+get', '~*');
  const reader = db.connect();
  await reader.call('AUTH', 'reader', 'p');
  await holder.close();
  await expect(reader.call('SET', 'a', 1)).rejects.toMatchObject({ code: 'CLOSED' });
  expect(await db.call('DBSIZE')).toBe(0);
});

it('rejects the blocked calls of an attached process that closes, and takes no element for them', async () => {
  const holder = await share('leaving');
  const db = await share('leaving');
  const calls = Promise.allSettled([db.call('BLPOP', 'l', 0), db.call('SET', 'a', 1)]);
  await db.close();
  expect(await calls).toMatchObject([{ reason: { code: 'NO_REPLY' } }, { value: 'OK' }]);
  await holder.call('RPUSH', 'l', 'x');
  expect(await holder.call('LLEN', 'l')).toBe(1);
});

it.each(['Connector', 'url'])(
  'keeps the state of ioredis at db.%s through a handover',
  async (way) => {
    const holder = await share(way);
    const db = await share(way);
    await share(way);
    const [watching, queuing, waiting, killed] = [1, 2, 3, 4].map(() => {
      const redis = way === 'url' ? new Redis(db.url) : new Redis({ Connector: db.Connector });
      onTestFinished(() => redis.disconnect());
      return redis;
    });
    await Promise.all([
      once(killed, 'close'),
      killed.client('ID').then((id) => db.call('CLIENT', 'KILL', 'ID', id)),
    ]);
    const long = 'x'.repeat(1_000_000);
    await watching.set('long', long);
    expect((await watching.get('long')) === long).toBe(true);
    const sha = await watching.script('LOAD', 'return 7');
    await watching.client('SETNAME', 'ada');
    await watching.watch('n');
    await queuing.multi({ pipeline: false });
    await queuing.incr('n');
    const popped = waiting.pipeline().incr('once').blpop('l', 0).incr('once').exec();
    await expect.poll(() => clients(db)).toContain('blocked_clients:1');

    await holder.close();
    expect(await watching.client('GETNAME')).toBe('ada');
    expect(await watching.multi().incr('n').exec()).toBeNull();
    expect(await queuing.incr('n')).toBe('QUEUED');
    await expect(queuing.exec()).rejects.toThrow('EXECABORT');
    const again = await watching.multi().incr('n').evalsha(String(sha), 0).exec();
    expect(again?.map(([, reply]) => reply)).toEqual([1, 7]);
    await db.call('RPUSH', 'l', 'a');
    expect((await popped)?.map(([, reply]) => reply)).toEqual([1, ['l', 'a'], 2]);
  },
);

it('closes a connection that would lose its tracking, or the login of an earlier HELLO', async () => {
  const holder = await share('lost');
  const db = await share('lost');
  const [tracking, user] = [db.connect(), db.connect()];
  await tracking.call('CLIENT', 'TRACKING', 'ON');
  await db.call('ACL', 'SETUSER', 'ada', 'on', '>p');
  await user.call('HELLO', 2, 'AUTH', 'ada', 'p');
  await user.call('HELLO', 2);
  await holder.close();
  for (const one of [tracking, user])
    await expect(one.call('PING')).rejects.toMatchObject({ code: 'CLOSED' });
});
