// A writer in a hurry gives up compression only where it does not pay.

import { expect, test } from 'vitest';
import { RdbType, RdbWriter } from '../src/index.ts';
import { bytesOf, randomOf } from './support/bytes.ts';

const KEY = bytesOf('key');
const random = randomOf(1);
const NOISE = Uint8Array.from({ length: 1000 }, () => random(256));
const TEXT = new Uint8Array(1000).fill(65);

/** How many of the values are stored uncompressed. */
function plainCount(values: Uint8Array[], isHurried: boolean): number {
  const writer = new RdbWriter();
  writer.hurry(isHurried);
  return values.filter((value) => {
    writer.begin(RdbType.string, KEY, 0, KEY.length, -1).string(value);
    return writer.take().length > value.length;
  }).length;
}

test('compresses all values that shrink, as long as they do', () => {
  expect(plainCount(Array(40).fill(TEXT), true)).toBe(0);
});

test('skips fifteen values after one that has not shrunk, and only in a hurry', () => {
  const values = [NOISE, ...Array(40).fill(TEXT)];
  expect(plainCount(values, true)).toBe(16);
  expect(plainCount(values, false)).toBe(1);
});
