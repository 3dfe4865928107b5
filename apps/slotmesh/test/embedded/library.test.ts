// Subscriptions, backups and the event of a new holder.

import { readdirSync, rmSync, writeFileSync } from 'node:fs';
import { Redis } from '@upstash/redis';
import { expect, it } from 'vitest';
import { until } from '../../../../scripts/testing/eventually.ts';
import { forTest, testFolder } from '../../../../scripts/testing/lifetimes.ts';
import { open } from '../../src/index.ts';
import { listen } from '../rest/support.ts';
import { openApart } from '../support/open-apart.ts';

it('delivers messages of channels and patterns until the subscription is closed', async () => {
  const db = forTest(await open({ port: false }));
  const seen = [];
  const subscription = await db.subscribe(['a', 'b', 'a'], (...args) => seen.push(args));
  await db.psubscribe('n.*', (...args) => seen.push(args));
  await db.call('PUBLISH', 'b', 2);
  await db.call('EVAL', "redis.call('PUBLISH', 'n.é', 'x\\ny')", 0);
  await until('both arrive', () => seen.length === 2);
  expect(seen).toEqual([
    ['2', 'b'],
    ['x\ny', 'n.é'],
  ]);
  await subscription.close();
  expect(await db.call('PUBLISH', 'a', 1)).toBe(0);
  await expect(db.subscribe([], () => {})).rejects.toThrow(TypeError);
  await db.call('ACL', 'SETUSER', 'default', '-subscribe');
  await expect(db.subscribe('a', () => {})).rejects.toMatchObject({ code: 'NOPERM' });
  await db.close();
  await expect(db.subscribe('a', () => {})).rejects.toMatchObject({ code: 'CLOSED' });
});

it.each([false, true])(
  'delivers a whole burst before it closes; attached: %s',
  async (isAttached) => {
    const folder = testFolder();
    const holder = await openApart(folder, { shared: true });
    const db = isAttached ? await openApart(folder, { shared: true }) : holder;
    let count = 0;
    await db.subscribe('c', () => count++);
    await holder.call(
      'EVAL',
      "for i = 1, 40 do redis.call('PUBLISH', 'c', ARGV[1]) end",
      0,
      'x'.repeat(1_000_000),
    );
    await db.close();
    expect(count).toBe(40);
  },
);

it('tells of a gap when it has subscribed again', async () => {
  const db = forTest(await open({ port: false }));
  let gaps = 0;
  await db.subscribe(
    'c',
    () => {},
    () => gaps++,
  );
  await db.call('CLIENT', 'KILL', 'TYPE', 'pubsub');
  await until('the gap is told', () => gaps > 0);
  expect([await db.call('PUBLISH', 'c', 1), gaps]).toEqual([1, 1]);
});

it("writes no backup over a server's RDB file", async () => {
  const folder = testFolder();
  writeFileSync(`${folder}/dump.rdb`, 'data');
  await expect(forTest(await open()).backup(folder)).rejects.toThrow('has a database');
});

it('replaces no backup that has become a database', async () => {
  const copy = testFolder();
  const db = forTest(await open());
  await db.backup(copy);
  const restored = await open(copy);
  await restored.call('SET', 'later', 1);
  await restored.call('SAVE');
  await restored.close();
  // As after a server without an append-only file.
  rmSync(`${copy}/appendonlydir`, { recursive: true });
  await expect(db.backup(copy)).rejects.toThrow('has a database');
});

it('opens no backup as an empty database', async () => {
  const [failed, copy] = [testFolder(), testFolder()];
  const db = forTest(await open());
  await db.backup(copy);
  await expect(open(copy, { config: { dbfilename: 'other.rdb' } })).rejects.toThrow(
    'rename that to other.rdb',
  );
  await db.call('ACL', 'SETUSER', 'default', '-sync');
  for (const folder of [failed, copy]) await expect(db.backup(folder)).rejects.toThrow('NOPERM');
  for (const options of [{}, { readOnly: true }, { shared: true }])
    await expect(open(failed, options)).rejects.toThrow('has not finished');
  await db.call('ACL', 'SETUSER', 'default', '+sync');
  await db.call('SET', 'k', 'v');
  for (const folder of [failed, copy]) {
    await db.backup(folder);
    expect(await forTest(await open(folder)).call('GET', 'k')).toBe('v');
  }
});

it('reports a gap while the renewal of a subscription is refused', async () => {
  const db = forTest(await open());
  let gaps = 0;
  await db.subscribe(
    'news',
    () => undefined,
    () => gaps++,
  );
  await db.call('ACL', 'SETUSER', 'default', 'resetchannels');
  await until('the gap begins', () => gaps === 1);
  await db.call('ACL', 'SETUSER', 'default', 'allchannels');
  await until('the gap ends', () => gaps === 2);
  expect(await db.call('PUBLISH', 'news', 'a')).toBe(1);
});

it('tells of a new holder, and subscribes there', async () => {
  const folder = testFolder();
  const dbs = [];
  for (let i = 0; i < 3; i++) dbs.push(await openApart(folder, { shared: true, port: false }));
  const events = [];
  for (const db of dbs) db.on('holder', ({ isHolder }) => events.push(isHolder));
  const seen = [];
  await dbs[1].subscribe('news', (message) => seen.push(message));
  const redis = new Redis(dbs[2].rest);
  const messages = await listen(redis, 'news');
  await dbs[0].close();
  await until(
    'both receive again',
    async () => (await redis.publish('news', 'a')) === 2 && seen.length > 0 && messages.length > 0,
  );
  expect(events.sort()).toEqual([false, true]);
});

it.each(['memory', 'folder', 'attached'])(
  'copies one moment while writes continue: %s',
  async (kind) => {
    const [folder, copy] = [testFolder(), testFolder()];
    if (kind === 'attached') await openApart(folder, { shared: true });
    const db =
      kind === 'memory'
        ? forTest(await open())
        : await openApart(folder, { shared: kind === 'attached' });
    await db.backup(copy);
    await db.call('EVAL', "for i = 1, 30000 do redis.call('SET', i, 0) end", 0);
    let isDone = false;
    const backup = db.backup(copy).finally(() => {
      isDone = true;
    });
    for (let i = 1; !isDone; i++) await db.call('MSET', 1, i, 15_000, i, 30_000, i);
    await backup;
    expect(readdirSync(copy)).toEqual(['dump.rdb', 'slotmesh-backup.txt']);
    for (const readOnly of [true, false]) {
      const opened = await openApart(copy, { readOnly });
      expect([
        await opened.call('DBSIZE'),
        new Set(await opened.call('MGET', 1, 15_000, 30_000)).size,
      ]).toEqual([30_000, 1]);
      await opened.backup(testFolder());
    }
    await expect(db.backup(copy)).rejects.toMatchObject({ code: 'NOT_SAVED' });
  },
);

it('finishes a backup and requests before it closes', async () => {
  const [folder, copy] = [testFolder(), testFolder()];
  const db = await open(folder);
  await db.call('SET', 'n', 1);
  const [answer] = await Promise.all([
    db.rest.request({ body: ['GET', 'n'] }),
    db.backup(copy),
    db.close(),
  ]);
  expect([answer, await (await openApart(copy)).call('GET', 'n')]).toEqual([{ result: '1' }, '1']);
});
