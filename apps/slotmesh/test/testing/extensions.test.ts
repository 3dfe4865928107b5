import { readFileSync } from 'node:fs';
import { bloom } from '@slotmesh/bloom';
import { json } from '@slotmesh/json';
import { open } from 'slotmesh';
import { startServer, testExtension } from 'slotmesh/testing';
import { expect, test } from 'vitest';
import { NOTES } from '../../../../packages/commands/test/support/notes-extension.ts';
import { arg, defineExtension } from '../../src/extension/index.ts';

const read = (path) => readFileSync(new URL(`../../../../docs/${path}`, import.meta.url), 'utf8');

test('the manual shows the example as it is', () => {
  expect(read('extensions.md')).toContain(read('examples/rate-limiter.mjs'));
});

test.each([false, true])('small and large values pass the suite, durable: %s', async (durable) => {
  const writes = [
    ['NOTE.EDIT', 'small', 0, 0, 'ab'],
    ['NOTE.EDIT', '{a}large', 0, 0, 'large '.repeat(12_000), '{a}other', 0, 0, ''],
    ['NOTE.REPEATABLE', '{a}large', 20_000, 50_000, 'cut'],
  ];
  const options = {
    writes,
    reads: [['NOTE.GET', '{a}large']],
    durable,
    config: { requirepass: 'p w' },
  };
  await expect(testExtension(NOTES, options)).resolves.toBeUndefined();
});

const items = Array.from({ length: 4000 }, (_, id) => ({ id, name: `item ${id}` }));

test.each([
  {
    extension: json,
    writes: [
      ['JSON.SET', 'cart', '$', JSON.stringify({ items }), 'NX'],
      ['JSON.ARRINSERT', 'cart', '$.items', 2000, '{"2":9007199254740993,"1":[]}'],
      ['JSON.DEL', 'cart', '$.items[7]'],
      ['JSON.SET', 'small', '$', '[1.5]'],
    ],
    reads: [['JSON.MGET', 'cart', 'small', '$']],
  },
  {
    extension: bloom,
    writes: [
      ['BF.RESERVE', 'large', 0.01, 100_000],
      ['BF.ADD', 'large', 'a'],
      ['BF.ADD', 'small', 'a'],
    ],
    reads: [['BF.MEXISTS', 'large', 'a', 'b']],
  },
])('$extension.name passes the suite', async ({ extension, ...commands }) => {
  await expect(testExtension(extension, commands)).resolves.toBeUndefined();
});

let calls = 0;
const forgetful = { version: 1, save: () => [], load: (_parts, value) => value.resize(1) };

test.each([
  [
    'a false claim of determinism',
    {},
    () => calls++,
    /a replica differs in the digest of the key k/,
  ],
  [
    'a format that loses data',
    { rdb: forgetful },
    () => 7,
    /after a restart from an RDB file: .* expected 7, found 0/,
  ],
  [
    'a type that refuses its values',
    { isValid: () => false },
    () => 7,
    /isValid of the type one-byte- refuses/,
  ],
  ['a bug', {}, () => null.length, /PUT has replied: ERR the extension faulty has failed/],
])('the suite finds %s', async (_, facts, byte, message) => {
  const type = { name: 'one-byte-', ...facts };
  const put = ({ key }) => key.create(type, 1).setUint8(0, byte()) ?? null;
  const commands = [
    { name: 'put', args: { key: arg.writableKey() }, isDeterministic: true, run: put },
    { name: 'look', args: { key: arg.key() }, run: ({ key }) => key.read(type).getUint8(0) },
  ];
  const faulty = defineExtension({ name: 'faulty', types: [type], commands });
  await expect(
    testExtension(faulty, { writes: [['PUT', 'k']], reads: [['LOOK', 'k']] }),
  ).rejects.toThrow(message);
});

test.each([open, startServer])(
  'a single server takes extensions, and refuses what is none: %#',
  async (start) => {
    const server = await start({ extensions: [NOTES], config: { 'slotmesh-bloom': false } });
    try {
      expect(await server.call('NOTE.EDIT', 'a', 0, 0, 'text')).toEqual([4]);
      expect((await server.call('MODULE', 'LIST')).map(([, name]) => name)).toEqual([
        'ReJSON',
        'notes',
      ]);
      await expect(server.call('BF.ADD', 'b', 1)).rejects.toThrow('lacks the extension bf');
    } finally {
      await server[Symbol.asyncDispose]();
    }
    await expect(start({ extensions: NOTES })).rejects.toThrow('extensions must be an array');
    await expect(start({ extensions: [null] })).rejects.toThrow(
      'extensions: an extension needs a name',
    );
  },
);
