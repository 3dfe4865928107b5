import { AsyncResource } from 'node:async_hooks';
import { randomBytes } from 'node:crypto';
import { once } from 'node:events';
import { copyFileSync, readFileSync, writeFileSync } from 'node:fs';
import { connect } from 'node:net';
import { join } from 'node:path';
import { expect, it } from 'vitest';
import { forTest, testFolder } from '../../../scripts/testing/lifetimes.ts';
import { decodePacket } from '../src/formats.ts';
import { joinCluster, keySlot, type Member, type MemberOptions } from '../src/index.ts';
import { MapStore } from './map-store.ts';

async function start(options: Partial<MemberOptions> = {}) {
  return forTest(await joinCluster({ port: 0, dir: testFolder(), ...options })).on(
    'warning',
    () => {},
  );
}

it.each([
  ['port', { port: '7946' }],
  ['dir', { dir: undefined }],
  ['seed', { seed: [] }],
  ['seeds', { seeds: '127.0.0.1:1' }],
  ['seeds', { seeds: ['127.0.0.1'] }],
  ['host', { host: 'not an address' }],
  ['announceHost', { announceHost: '0.0.0.0' }],
  ['secret', { secret: 'short' }],
  ['nodeTimeoutMs', { nodeTimeoutMs: 5 }],
  ['standbyFor', { standbyFor: 'web-1' }],
  ['meta', { meta: {} }],
  ['name', { name: '' }],
  ['expect', { expect: 0 }],
  ['onRequest', { onRequest: 'later' }],
  ['merge', { merge: (): undefined => undefined }],
  ['merge', { store: new MapStore(), merge: async () => {} }],
  ['store', { store: new Map() }],
  ['store', { store: Object.assign(new MapStore(), { set: async () => {} }) }],
])('refuses a wrong %s by name', async (name, options) => {
  await expect(start(options as never)).rejects.toThrow(`The option ${name} `);
});

it('moves data, publishes and leaves over links with a secret', async () => {
  const secret = randomBytes(32).toString('hex');
  const [storeA, storeB] = [new MapStore(), new MapStore()];
  const a = await start({ secret, store: storeA, meta: 'größe' });
  await a.ready();
  const [value, epoch] = [randomBytes(3_000_000), a.epochOf('large') as number];
  storeA.set(keySlot('large'), 'large', value);
  const b = await start({ secret, store: storeB, seeds: [`localhost:${a.self.port}`] });
  await b.ready();
  expect(b.members).toEqual([a.self, b.self]);

  const received = [once(a, 'message'), once(b, 'message')];
  b.publish('one', Uint8Array.of(0, 255), a.self);
  b.publish('all', '');
  expect((await Promise.all(received)).flat()).toEqual([
    { channel: 'one', data: Buffer.of(0, 255), from: b.self },
    { channel: 'all', data: Buffer.of(), from: b.self },
  ]);

  const [left] = await Promise.all([once(b, 'leave'), a.leave()]);
  expect([left, a.owns('large'), storeA.slots.size, b.ownerOf('large')]).toEqual([
    [a.self],
    false,
    0,
    b.self,
  ]);
  await expect.poll(() => b.epochOf('large')).toBeGreaterThan(epoch);
  expect(value.equals(storeB.get(keySlot('large'), 'large') as Uint8Array)).toBe(true);
  expect(() => a.publish('all', '')).toThrow('closed');
});

it('answers requests, and reports what went wrong', async () => {
  const a = await start({
    onRequest: async ({ key, data, from, epoch }) => {
      if (key === 'throws') throw new Error('no such room');
      if (key === 'number') return 42 as never;
      return key === 'silent' ? undefined : `${key} ${data} ${from.port} ${epoch}`;
    },
  });
  // It waits for the join.
  expect(String(await a.request('größe', 'x'))).toBe(
    `größe x ${a.self.port} ${a.epochOf('größe')}`,
  );
  const b = await start({ seeds: [a.self.address], standbyFor: a.self.address });
  expect(await b.request(Buffer.from('silent'), Uint8Array.of())).toEqual(Buffer.of());
  const failed = (code: string, text: string) => ({ code, message: expect.stringContaining(text) });
  await expect(b.request('throws', '')).rejects.toMatchObject(
    failed('HANDLER_FAILED', 'no such room'),
  );
  await expect(b.request('number', '')).rejects.toMatchObject(
    failed('HANDLER_FAILED', 'answer must be'),
  );
  await expect(b.request('k', 42 as never)).rejects.toMatchObject(failed('BAD_ARGUMENT', 'data'));
  for (const options of [500, { timeout: 500 }, { timeoutMs: Number.NaN }])
    await expect(b.request('k', '', options as never)).rejects.toMatchObject(
      failed('BAD_ARGUMENT', 'timeoutMs'),
    );
  await a.leave();
  await expect(b.request('k', '')).rejects.toMatchObject({ code: 'NO_HANDLER' });
  await expect(a.request('k', '')).rejects.toMatchObject({ code: 'CLOSED' });
});

it('gives a handler the bytes of a binary key', async () => {
  const member = await start({ onRequest: ({ keyBytes }) => keyBytes });
  expect(await member.request(Buffer.of(0xff, 0), '')).toEqual(Buffer.of(0xff, 0));
});

it('answers the request of a handler while the last member leaves', async () => {
  const member: Member = await start({
    onRequest: async ({ key }) => {
      if (key === 'inner') return 'answer';
      void member.leave();
      while ((await outside()) !== 'CLOSED');
      return member.request('inner', '');
    },
  });
  const outside = AsyncResource.bind(() =>
    member.request('inner', '', { timeoutMs: 1 }).catch(({ code }) => code),
  );
  expect(String(await member.request('outer', ''))).toBe('answer');
  await member.leave();
});

it.each([true, false])(
  'drops nothing of 50,000 messages (the publisher waits: %s)',
  async (waits) => {
    const a = await start({ nodeTimeoutMs: 60_000 });
    const b = await start({ nodeTimeoutMs: 60_000, seeds: [a.self.address] });
    let [received, aheadMax] = [0, 0];
    b.on('message', ({ data }) => (received += Number(Number(String(data)) === received)));
    await b.ready();
    for (let n = 0; n < 50_000; n++) {
      // A publisher waits at 2 MiB, which is about 10,000 of the longer messages.
      const room = a.publish('news', String(n).padEnd(waits ? 200 : 0), b.self);
      if (waits) await room;
      aheadMax = Math.max(aheadMax, n - received);
    }
    await a.leave();
    expect([received, aheadMax < 20_000]).toEqual([50_000, waits]);
  },
);

it('refuses the folder of a cluster with another name', async () => {
  const dir = testFolder();
  for (const name of [undefined, 'shop']) {
    const member = await start({ dir, name });
    await member.ready();
    await member.close();
  }
  await expect(start({ dir, name: 'chat' })).rejects.toThrow('The option name must be "shop"');
});

it('does not join with another secret, and says where to look', async () => {
  const a = await start({ secret: randomBytes(32).toString('hex') });
  const b = await start({
    secret: randomBytes(32).toString('hex'),
    seeds: [a.self.address],
    nodeTimeoutMs: 500,
  });
  expect((await once(b, 'warning'))[0].message).toMatch(`no answer from ${a.self.address}`);
  await b.leave();
  await expect(b.ready()).rejects.toMatchObject({ code: 'CLOSED' });
});

it('refuses a folder or a port in use, and a damaged file', async () => {
  const [dir, other] = [testFolder(), testFolder()];
  const member = await start({ dir });
  await expect(start({ dir })).rejects.toMatchObject({ code: 'LOCKED' });
  await expect(start({ dir: other, port: member.self.port })).rejects.toMatchObject({
    code: 'EADDRINUSE',
  });
  const path = join(other, 'member.json');
  const text = readFileSync(path, 'utf8');
  for (const damaged of ['', text.slice(0, 50), text.replace('"run":1', '"run":0')]) {
    writeFileSync(path, damaged);
    await expect(start({ dir: other })).rejects.toMatchObject({ code: 'BAD_STATE_FILE' });
    expect(readFileSync(path, 'utf8')).toBe(damaged);
  }
});

it('continues from a file of format 1, with a greater epoch', async () => {
  const dir = testFolder();
  copyFileSync(new URL('format-1.txt', import.meta.url), join(dir, 'member.json'));
  const member = await start({ dir });
  await member.ready();
  expect(member.epochOf('key')).toBe(3);
});

it('outlasts wrong arguments, and a client that has the wrong port', async () => {
  const member = await start();
  expect(() => member.owns(42 as never)).toThrow('key must be a string');
  expect(() => member.publish('a', 'b', member.ownerOf('unknown yet'))).toThrow('receiver');
  expect(() => member.publish('a', new Uint8Array(2 ** 24))).toThrow('16 MiB');
  await once(
    connect(member.self.port, '127.0.0.1').end('GET / HTTP/1.1\r\n\r\n').resume(),
    'close',
  );
  await member.ready();
  expect(member.owns('')).toBe(true);
});

it.each(['', 'null\n', '{"kind":"later"}\n', '{"kind":"want","move":"1.0","index":-1}\n'])(
  'ignores the packet %j',
  (text) => {
    expect(decodePacket(Buffer.from(text))).toBeNull();
  },
);
