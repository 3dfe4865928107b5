import { readFileSync } from 'node:fs';
import { bloom } from '@slotmesh/bloom';
import { json } from '@slotmesh/json';
import { open } from 'slotmesh';
import { startCluster, startServer, testExtension } from 'slotmesh/testing';
import { expect, test } from 'vitest';
import { NOTES } from '../../../../packages/commands/test/support/notes-extension.ts';
import { tally } from '../../../../packages/commands/test/support/tally-extension.ts';
import { BOARD } from '../../../../packages/simulator/src/world/board-extension.ts';
import { arg, defineExtension } from '../../src/extension/index.ts';

const read = (path) => readFileSync(new URL(`../../../../docs/${path}`, import.meta.url), 'utf8');

test.each(['rate-limiter', 'leaderboard'])('the manual shows the %s as it is', (name) => {
  expect(read('extensions.md')).toContain(read(`examples/${name}.mjs`));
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
  ['the clock', {}, () => Date.now() * 0, /put has isDeterministic, and has read the clock/],
  ['a date', {}, () => new Date().getMonth(), /has read the clock/],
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

const BYTES = { name: 'own-bytes' };

test.each([
  [
    'an index after an edit',
    (value) => [value.chunkAt(0), value.resize(9)][0][0],
    /kept a view of chunkAt after a change/,
  ],
  [
    'a view of the last call',
    (value, keep) => keep(value.chunkAt(0).subarray(1)),
    /after the end of its call/,
  ],
  [
    'a DataView of the last call',
    (value, keep) => keep(new DataView(value.chunkAt(0).buffer)).getUint8(0),
    /kept a view/,
  ],
  ['an argument of the last call', (_, keep, bytes) => keep(bytes)[0], /kept a view of arg.bytes/],
  ['a write to a view', (value) => value.chunkAt(0)[0]++, /written to a view/],
  [
    'a change in a read',
    (value) => value.resize(value.length + 1) ?? 1,
    /the read USE has changed data/,
  ],
])('the suite finds %s', async (_, use, message) => {
  const kept = [];
  const keep = (view) => kept.at(kept.push(view) > 1 ? -2 : -1);
  const run = ({ key, bytes }) => use(key.edit(BYTES) ?? key.create(BYTES, 8), keep, bytes);
  const commands = [{ name: 'use', args: { key: arg.writableKey(), bytes: arg.bytes() }, run }];
  const faulty = defineExtension({ name: 'faulty', types: [BYTES], commands });
  const calls = [['USE', 'k', 'x']];
  await expect(testExtension(faulty, { writes: calls, reads: calls })).rejects.toThrow(message);
});

const TALLIES = {
  writes: [
    ['TALLY.ADD', 'a'],
    ['TALLY.ADD', 'b', 500],
    ['TALLY.REPEATABLE', 'c'],
  ],
  reads: ['a', 'b', 'c'].map((key) => ['TALLY.GET', key]),
};

test.each([
  { upgradeFrom: tally(0), durable: false },
  {
    upgradeFrom: {
      extension: tally(1),
      writes: [
        ['TALLY.ADD', 'a'],
        ['TALLY.ADD', 'idle'],
      ],
    },
    durable: true,
  },
])('an upgrade passes the suite, durable: $durable', async (options) => {
  await expect(testExtension(tally(2), { ...TALLIES, ...options })).resolves.toBeUndefined();
});

test.each([
  [
    'an upgrade that loses data',
    tally(2, { upgrade: (_, value) => value.resize(8) }),
    tally(1),
    /upgrade of a primary: .* found 0/,
  ],
  [
    'a new layout without a version',
    tally(2, { version: undefined, upgrade: undefined }),
    tally(0),
    /the upgrade of a/,
  ],
  ['a downgrade', tally(1), tally(2), /did not start: .* lacks the type tally-typ in version 2/],
])('the suite finds %s', async (_, extension, upgradeFrom, message) => {
  await expect(testExtension(extension, { ...TALLIES, upgradeFrom })).rejects.toThrow(message);
});

test('a replica with an earlier version gets no later value, and one without the extension follows its commands', async () => {
  const cluster = await startCluster({ primaries: 1, replicas: 1, extensions: [tally(2), BOARD] });
  try {
    const [primary, replica] = cluster.nodes;
    replica.install([tally(1)]);
    await replica.restart();
    await cluster.healed();
    await expect(primary.call('TALLY.ADD', 'k')).rejects.toThrow(
      'has not announced the type tally-typ in version 2',
    );
    expect(await primary.call('BOARD.SCORE', '{a}r', '{a}g', 'ada', 7)).toEqual([1, 7, 0]);
    await cluster.healed();
    replica.pause();
    await primary.call('CLIENT', 'KILL', 'TYPE', 'replica');
    expect(await primary.call('TALLY.ADD', 'k')).toBe(1);
    replica.resume();
    await cluster.advance(10_000);
    expect(await replica.call('INFO', 'replication')).toContain(
      'lacks the type tally-typ in version 2',
    );
    expect(await replica.call('DBSIZE')).toBe(2);
  } finally {
    await cluster.stop();
  }
});
