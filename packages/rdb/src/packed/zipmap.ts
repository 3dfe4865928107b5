// Zipmaps: small hashes of servers before Redis 2.6 (zipmap.c in Redis).
//
//   count u8, 254 = unknown | length, field, length, number of free bytes u8, value, free bytes | ... | ff

import type { Cursor } from '../decoding/cursor.ts';

const END = 0xff;
const LONG_LENGTH = 0xfe;
const UNKNOWN_COUNT = 0xfe;

/** Decodes the zipmap in the string that the cursor has read, as fields and values in turn. */
export function* readZipmap(cursor: Cursor): Generator<Uint8Array> {
  const { string: bytes, stringStart, stringEnd, stringAt } = cursor;
  const fail = (what: string): never => cursor.fail('BAD_VALUE', `a zipmap ${what}`, stringAt);
  const stop = stringEnd - 1;
  if (stop <= stringStart || bytes[stop] !== END) fail('has no end');
  let at = stringStart + 1;
  let count = 0;
  const need = (size: number): void => {
    if (size > stop - at) fail('has an incomplete element');
  };
  const length = (): number => {
    need(1);
    const first = bytes[at++];
    if (first < LONG_LENGTH) return first;
    if (first === END) fail('ends too early');
    need(4);
    const high = (bytes[at + 3] << 24) | (bytes[at + 2] << 16);
    const value = (high | (bytes[at + 1] << 8) | bytes[at]) >>> 0;
    if (value < LONG_LENGTH) fail('has a short length in the long form');
    at += 4;
    return value;
  };
  const take = (size: number, free: number): Uint8Array => {
    need(size + free);
    at += size + free;
    return bytes.subarray(at - size - free, at - free);
  };
  while (at < stop) {
    cursor.countElements(2);
    count++;
    yield take(length(), 0);
    const size = length();
    need(1);
    const free = bytes[at++];
    yield take(size, free);
  }
  const declared = bytes[stringStart];
  if (declared < UNKNOWN_COUNT && declared !== count) {
    fail('has a wrong number of elements in its header');
  }
}
