// Files and payloads of Redis 8.10, Redis 8.12 and Valkey 9.2.

import { expect, it } from 'vitest';
import { parseDumpPayload, SKIP_COLLECTIONS } from '../src/index.ts';
import { RdbExcerpts } from '../src/internal/index.ts';
import { concat, plain } from './support/bytes.ts';
import { payloadOf } from './support/handmade.ts';
import { BODIES, EXPIRY_MS, fileOf, ITEMS, listpack, strings, TEMPLATE } from './support/newer.ts';
import { outcome, readFile, singly } from './support/read.ts';

const NEWER = { readsNewer: true };
const VISITING = { ...NEWER, isSliced: true, collections: { ...SKIP_COLLECTIONS, key() {} } };
const FILE = fileOf('REDIS0017', ITEMS);

it('reads hashes with templates as plain hashes', () => {
  for (const pieces of [[FILE], singly(FILE)]) {
    const { entries } = readFile(pieces, NEWER);
    const { value } = entries.get('0/plain') as { value: unknown };
    expect(entries.size).toBe(5);
    expect(entries.get('0/packed')).toEqual(entries.get('0/plain'));
    expect(entries.get('0/array')).toMatchObject({ value, expireAtMs: EXPIRY_MS });
    for (const body of BODIES) {
      expect(plain(parseDumpPayload(payloadOf(body, 17)).value)).toEqual(value);
    }
  }
});

it.each([
  ['REDIS0017', 33, 'Roaring bitmap'],
  ['REDIS0017', 35, 'set with expiring members'],
  ['REDIS0020', 36, 'rate limiter'],
  ['VALKEY082', 23, 'path hash'],
])('names a type that it lacks, and its key: %s, %i', (header, type, name) => {
  const pieces = singly(fileOf(header, [type], strings('key')));
  for (const options of [NEWER, VISITING]) {
    expect(() => readFile(pieces, options)).toThrow(new RegExp(`${name}.*key "key"`));
  }
});

it.each([
  ['no hash template 8', concat([32], strings('k'), [8], strings('a', 'b'))],
  ['no hash template 8', concat([30], strings('k'), listpack(8, 1, 2))],
  ['names no template', concat([30], strings('k'), listpack())],
  ['a field has no value', concat([30], strings('k'), listpack(7, 1))],
  ['a value has no field', concat([30], strings('k'), listpack(7, 1, 2, 3))],
  ['duplicate hash template', TEMPLATE],
])('refuses damage: %s', (reason, item) => {
  for (const options of [NEWER, VISITING]) {
    expect(() => readFile([fileOf('REDIS0015', TEMPLATE, item)], options)).toThrow(reason);
  }
});

it('throws nothing but its own errors, whichever byte is damaged', () => {
  for (let at = 0; at < FILE.length; at++) {
    for (const byte of [0, 1, 31, 0x7f, 0xc0, 242]) {
      const file = FILE.map((old, i) => (i === at ? byte : old));
      expect(() => [outcome([file], NEWER), outcome([file], VISITING)]).not.toThrow();
    }
  }
});

it('names the setting of Valkey that compresses a whole file', () => {
  expect(() => readFile([fileOf('VCS\x01')], NEWER)).toThrow('rdbcompression lz4 or zstd');
});

it.each([
  ['REDIS0017', 15],
  ['VALKEY082', 81],
  ['REDIS0012', 12],
])('gives an excerpt of %s the version %i', (header, version) => {
  const file = fileOf(header, [0], strings('k', 'v'));
  const excerpts = new RdbExcerpts();
  excerpts.push(file);
  excerpts.keep(file.indexOf(255), 0);
  expect(readFile([excerpts.take()!]).version).toBe(version);
});
