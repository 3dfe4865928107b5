// `db.rest` beside `db.call`, and commands that outlive their holder.

import { Redis as Upstash } from '@upstash/redis';
import { Redis } from 'ioredis';
import { describe, expect, it, onTestFinished, vi } from 'vitest';
import { until } from '../../../../scripts/testing/eventually.ts';
import { testFolder } from '../../../../scripts/testing/lifetimes.ts';
import { Attachment } from '../../src/embedded/shared/attachment.ts';
import { afterWaiting } from '../../src/embedded/shared/blocked-commands.ts';
import { openApart } from '../support/open-apart.ts';

const SHARED = { shared: true, port: false };

async function holderAndAttached() {
  const folder = testFolder();
  return [await openApart(folder, SHARED), await openApart(folder, SHARED)];
}

describe.each(['alone', 'holder', 'attached'])('db.rest: %s', (role) => {
  const openDb = async () =>
    role === 'alone'
      ? openApart(testFolder(), { port: false })
      : (await holderAndAttached())[role === 'holder' ? 0 : 1];

  it('runs in the order of all calls, also behind a slow command and a subscription', async () => {
    const db = await openDb();
    const push = (value) => ['rpush', 'list', value];
    const messages = [];
    await Promise.all([
      db.rest.request({ body: push(1) }),
      db.call(...push(2)),
      db.call('SAVE'),
      db.rest.request({ path: ['multi-exec'], body: [push(3), push(4)] }),
      db.call(...push(5)),
      db.rest.request({ path: ['subscribe', 'c'], onMessage: (data) => messages.push(data) }),
      db.rest.request({ path: ['pipeline'], body: [push(6), ['publish', 'c', 'm']] }),
      db.call(...push(7)),
    ]);
    expect((await db.call('LRANGE', 'list', 0, -1)).join('')).toBe('1234567');
    await until('the message arrives', () => messages.includes('message,c,m'));
  });

  it('has the rules and variants of HTTP, and db.call has none', async () => {
    const db = await openDb();
    const body = [
      ['set', 'k', true],
      ['incrby', 'n', Number.NaN],
      ['select', 1],
      ['copy', 'k', 'k'],
      ['scan', 0, 'withtype'],
      ['unlink'],
      ['evalsha', 'f'.repeat(40), 0],
      ['get', 'k'],
    ];
    const answers = db.rest.request({ path: ['pipeline'], body });
    await expect(db.call('COPY', 'k', 'k')).rejects.toThrow('are the same');
    expect(await answers).toEqual([
      { result: 'OK' },
      { error: 'ERR null args are not supported' },
      { error: expect.stringContaining('not available') },
      { result: 0 },
      { result: ['0', ['k', 'string']] },
      { result: 0 },
      { error: expect.stringContaining('Please use EVAL') },
      { result: 'true' },
    ]);
  });

  it('runs all of a transaction or nothing', async () => {
    const db = await openDb();
    const redis = new Upstash(db.rest);
    const send = (...body) => db.rest.request({ path: ['multi-exec'], body });
    expect(await redis.multi().incr('n').get('n').exec()).toEqual([1, 1]);
    await expect(send(['incr', 'n'], ['get'])).rejects.toMatchObject({ code: 'EXECABORT' });
    await db.call('ACL', 'SETUSER', 'default', '-multi');
    await expect(send(['incr', 'n'])).rejects.toMatchObject({ code: 'NOPERM' });
    expect(await db.call('GET', 'n')).toBe('1');
  });
});

it('serves db.rest with the requests that a holder of 0.6.0 knows', async () => {
  const spy = vi.spyOn(Attachment.prototype, 'request');
  onTestFinished(() => spy.mockRestore());
  const [, db] = await holderAndAttached();
  spy.mock.contexts[0].servesUpstash = false;
  const body = [
    ['set', 'k', 1],
    ['copy', 'k', 'k'],
  ];
  const replies = [db.rest.request({ path: ['multi-exec'], body }), db.call('GET', 'k')];
  expect(await Promise.all(replies)).toEqual([[{ result: 'OK' }, { result: 0 }], '1']);
  expect(spy.mock.calls.map(([{ type }]) => type)).not.toContain('upstash');
});

describe('a change of the holder', () => {
  const untilBlocked = (db, count) =>
    until('the calls block', async () =>
      (await db.call('INFO', 'clients')).includes(`blocked_clients:${count}`),
    );

  it('lets XREAD continue where it began, and gives a Redis client an error', async () => {
    const [holder, db] = await holderAndAttached();
    await db.call('XADD', 's', '1-1', 'f', 'v');
    const redis = new Redis({ Connector: db.Connector });
    onTestFinished(() => redis.disconnect());
    const ofClient = redis.xread('BLOCK', 0, 'STREAMS', 's', '$').catch(({ message }) => message);
    const read = db.connect().call('XREAD', 'BLOCK', 0, 'STREAMS', 'none', 's', '+', '$');
    await untilBlocked(db, 2);
    // `db` resumes before the connection, so its write reaches the next holder first.
    await holder.close();
    await db.call('XADD', 's', '2-1', 'f', 'v');
    expect(await read).toEqual([['s', [['2-1', ['f', 'v']]]]]);
    expect([await ofClient, await redis.ping()]).toEqual([
      expect.stringContaining('missed'),
      'PONG',
    ]);
  });

  it('lets a scan return every key', async () => {
    const [holder, db] = await holderAndAttached();
    await db.call('EVAL', "for i = 1, 500 do redis.call('SET', i, 0) end", 0);
    let [cursor, keys] = await db.call('SCAN', 0, 'COUNT', 250);
    await holder.close();
    while (cursor !== '0') {
      const reply = await db.call('SCAN', cursor);
      [cursor, keys] = [reply[0], keys.concat(reply[1])];
    }
    expect(new Set(keys).size).toBe(500);
  });

  it.each([
    ['BLPOP k 30', 'BLPOP k 20.0005'],
    ['BLMPOP 5 1 k LEFT', 'BLMPOP 0.0015 1 k LEFT'],
    ['BLMOVEM a b LEFT LEFT 30', 'BLMOVEM a b LEFT LEFT 20.0005'],
    ['BZMOVE a b MIN 30', 'BZMOVE a b MIN 20.0005'],
    ['WAIT 1 30000', 'WAIT 1 20000'],
    ['BLPOP k 0', 'BLPOP k 0'],
    [
      'XREADGROUP GROUP block 9 BLOCK 15000 STREAMS k >',
      'XREADGROUP GROUP block 9 BLOCK 5000 STREAMS k >',
    ],
    ['INCRBY k 30', 'INCRBY k 30'],
  ])('takes 10 s of waiting off %s', (command, rest) => {
    expect(afterWaiting(command.split(' '), 10_000).join(' ')).toBe(rest);
  });
});
