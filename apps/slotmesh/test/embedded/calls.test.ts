import { once } from 'node:events';
import { Redis } from 'ioredis';
import { afterEach, beforeEach, describe, expect, it } from 'vitest';
import { testFolder } from '../../../../scripts/testing/lifetimes.ts';
import { CommandError, type Database, open } from '../../src/index.ts';

const codeOf = (call: Promise<unknown>) => call.catch((error) => error.code);

describe.each(['memory', 'everysec', 'always'])('db.call with %s', (kind) => {
  let directory: string;
  let db: Database;
  beforeEach(async () => {
    directory = testFolder();
    db = await (kind === 'memory' ? open() : open(directory, { config: { appendfsync: kind } }));
  });
  afterEach(() => db.close());

  it('returns ordinary values unchanged', async () => {
    expect(await db.call('GET', 'missing')).toBeNull();
    expect(await db.call('LRANGE', 'missing', 0, -1)).toEqual([]);
    expect(await db.call('MSET', 'a', '', 'b', '\ufeffé😀', 'c', 1.5)).toBe('OK');
    expect(await db.call('MGET', 'a', 'b', 'c', 'd')).toEqual(['', '\ufeffé😀', '1.5', null]);
    expect(await db.call('INCRBY', 'n', 2n ** 62n)).toBe(2n ** 62n);
    expect(await codeOf(db.call('LPUSH', 'a', 1))).toBe('WRONGTYPE');
    await expect(db.call('GET', undefined as never)).rejects.toThrow('not undefined');
    await expect(db.call()).rejects.toThrow('needs a name');
  });

  it('echoes text of every short length, also behind a blocked command', async () => {
    const texts = Array.from({ length: 600 }, (_, i) => '$1\r\n'.repeat(150).slice(0, i));
    for (const text of [...texts, '\ufeffé']) expect(await db.call('ECHO', text)).toBe(text);
    const own = db.connect();
    const replies = [own.call('BLPOP', 'l', 0), ...texts.map((text) => own.call('ECHO', text))];
    await db.call('RPUSH', 'l', 'x');
    expect(await Promise.all(replies)).toEqual([['l', 'x'], ...texts]);
  });

  it('shares no bytes with the caller', async () => {
    for (const size of [3, 70_000, 3_000_000]) {
      const value = Buffer.alloc(size, 'ff0080', 'hex');
      const sent = Buffer.from(value);
      const set = db.call('SET', Uint8Array.of(255), sent);
      sent.fill(0);
      await set;
      ((await db.callBuffer('GET', Uint8Array.of(255))) as Buffer).fill(1);
      const got = (await db.callBuffer('GET', Uint8Array.of(255))) as Buffer;
      await db.call('ECHO', sent);
      expect(got.equals(value)).toBe(true);
    }
  });

  it('keeps the order of calls, also behind one that takes long', async () => {
    const count = () => Array.from({ length: 2000 }, () => db.call('INCR', 'n'));
    const [before, saved, popped, after] = [
      count(),
      db.call('SAVE'),
      db.call('BLPOP', 'l', 0),
      count(),
    ];
    expect(await Promise.all([...before, ...after])).toEqual(
      Array.from({ length: 4000 }, (_, i) => i + 1),
    );
    await db.call('RPUSH', 'l', 'x');
    expect([await saved, await popped]).toEqual(['OK', ['l', 'x']]);
  });

  it('serves other calls while some are blocked, and leaves no connection behind', async () => {
    const pops = [db.call('BLPOP', 'jobs', 0), db.call('blpop', 'jobs', 0)];
    expect(await db.call('BLPOP', 'other', 0.01)).toBeNull();
    await db.call('RPUSH', 'jobs', 'a', 'b');
    expect((await Promise.all(pops)).join()).toBe('jobs,a,jobs,b');
    await expect.poll(() => db.call('INFO', 'clients')).toContain('connected_clients:1\r');
  });

  it('lets sockets work during a loop of awaited calls', async () => {
    const redis = new Redis(db.url);
    const subscribed = redis.subscribe('news');
    const message = once(redis, 'message');
    while ((await db.call('PUBSUB', 'NUMSUB', 'news'))?.toString() === 'news,0');
    await subscribed;
    await db.call('PUBLISH', 'news', 'hello');
    expect(await message).toEqual(['news', 'hello']);
    redis.disconnect();
  });

  it('has transactions on a connection of their own', async () => {
    await expect(db.call('multi')).rejects.toThrow('db.connect()');
    const own = db.connect();
    await Promise.all([own.call('MULTI'), own.call('SET', 'a', 'x'), own.call('INCR', 'a')]);
    expect(await db.call('GET', 'a')).toBeNull();
    expect(await own.call('EXEC')).toEqual(['OK', expect.any(CommandError)]);
    await Promise.all([own.call('WATCH', 'a'), db.call('DEL', 'a'), own.call('MULTI')]);
    expect(await own.call('EXEC')).toBeNull();
    for (const command of ['SUBSCRIBE a', 'monitor', 'HELLO 3', 'client reply off']) {
      await expect(own.call(...command.split(' '))).rejects.toThrow('db.url');
    }
  });

  it('gives no element to a closed connection', async () => {
    const own = db.connect();
    const popped = codeOf(own.call('BLPOP', 'jobs', 0));
    await own.close();
    await db.call('RPUSH', 'jobs', 'a');
    expect([await popped, await db.call('LLEN', 'jobs')]).toEqual(['NO_REPLY', 1]);
  });

  it('outlives CLIENT KILL, unlike a connection with state', async () => {
    const own = db.connect();
    await db.connect().call('CLIENT', 'KILL', 'TYPE', 'normal');
    expect([await db.call('PING'), await codeOf(own.call('PING'))]).toEqual(['PONG', 'CLOSED']);
  });

  it('finishes earlier calls at close, and rejects blocked and later ones', async () => {
    const calls = [
      db.call('INCR', 'n'),
      db.call('BLPOP', 'l', 0),
      db.call('SAVE'),
      db.call('INCR', 'n'),
      db.close(),
      db.call('PING'),
    ];
    expect(await Promise.all(calls.map(codeOf))).toEqual([
      1,
      'NO_REPLY',
      'OK',
      2,
      undefined,
      'CLOSED',
    ]);
    expect(() => db.connect()).toThrow('the database is closed');
  });

  it('is closed by SHUTDOWN', async () => {
    expect(await codeOf(db.call('SHUTDOWN'))).toBe('NO_REPLY');
    expect(await codeOf(db.call('PING'))).toBe('CLOSED');
  });
});
