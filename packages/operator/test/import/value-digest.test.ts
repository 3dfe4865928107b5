// What the digest of a value ignores, and what it must not.

import { dumpPayload, type RdbStream, type RdbValue } from '@slotmesh/rdb';
import { expect, it } from 'vitest';
import { ValueDigest } from '../../src/import/value-digest.ts';

const bytesOf = (text: string): Uint8Array => new TextEncoder().encode(text);
const words = (text: string): Uint8Array[] => text.split(' ').map(bytesOf);
const digestOf = (value: RdbValue) =>
  new ValueDigest().ofPayload(dumpPayload(value, { version: 12 }));

const string = (bytes: Uint8Array): RdbValue => ({
  type: 'string',
  bytes,
  start: 0,
  end: bytes.length,
});
const list = (text: string): RdbValue => ({ type: 'list', elements: words(text) });
const set = (text: string): RdbValue => ({ type: 'set', members: words(text) });
const zset = (...scores: number[]): RdbValue => ({ type: 'zset', members: words('a b'), scores });
const hash = (fields: string, values: string, expiresAtMs: number[] | null = null): RdbValue => ({
  ...{ type: 'hash', fields: words(fields), values: words(values), expiresAtMs },
});

function stream(value: string, owner: number, seenAtMs = 1, last = 1n): RdbStream {
  const id = { ms: 1n, sequence: 0n };
  const consumers = words('x y').map((name) => ({ name, seenAtMs, activeAtMs: seenAtMs }));
  const pending = [{ id, deliveredAtMs: seenAtMs, deliveryCount: seenAtMs, consumer: owner }];
  return {
    ...{ type: 'stream', entries: [{ id, fields: words(`f ${value}`) }], history: null },
    lastId: { ms: last, sequence: 0n },
    groups: [{ name: bytesOf('g'), lastId: id, entriesRead: null, pending, consumers }],
  };
}

/** Register 0 has this value, and all others are 0. */
function hyperLogLog(encoding: 'dense' | 'sparse', value: number, cached: number): RdbValue {
  const head = [
    ...bytesOf('HYLL'),
    encoding === 'dense' ? 0 : 1,
    0,
    0,
    0,
    cached,
    ...Array(7).fill(0),
  ];
  const body =
    encoding === 'dense'
      ? [value, ...Array(12287).fill(0)]
      : [0x80 | ((value - 1) << 2), 0x7f, 0xfe];
  return string(Uint8Array.from([...head, ...body]));
}

it.each([
  ['the order of a set', set('a b'), set('b a')],
  ['the order of a hash', hash('a b', '1 2'), hash('b a', '2 1')],
  ['when a consumer has read', stream('1', 0, 1), stream('1', 0, 2)],
  [
    'the encoding and the cache of a HyperLogLog',
    hyperLogLog('dense', 3, 1),
    hyperLogLog('sparse', 3, 2),
  ],
])('ignores %s', (_, one, other) => {
  expect(digestOf(one)).toBe(digestOf(other));
});

it('differs for values that differ', () => {
  const values = [
    ...['', 'a', 'a\0', 'b', 'HYLL and more than a header'].map((text) => string(bytesOf(text))),
    ...['a', 'a b', 'b a', 'ab', 'a a', 'b b'].map(list),
    ...['a', 'a b', 'ab c', 'a bc'].map(set),
    ...[zset(1, 2), zset(2, 1), zset(1, 2.0000000000000004)],
    ...[
      hash('a b', '1 2'),
      hash('a b', '2 1'),
      hash('a b', '1 2', [5, -1]),
      hash('a b', '1 2', [6, -1]),
    ],
    ...[stream('1', 0), stream('2', 0), stream('1', 1), stream('1', 0, 1, 2n)],
    ...[hyperLogLog('dense', 3, 0), hyperLogLog('dense', 4, 0)],
  ];
  expect(new Set(values.map(digestOf)).size).toBe(values.length);
});
