// Intsets: sorted sets of integers with the same width (intset.c in Redis).

import type { Cursor } from '../decoding/cursor.ts';
import { integerBytes } from '../number-text.ts';
import { int64 } from './listpack.ts';

const HEADER_BYTES = 8;

/** Checks the intset in the string that the cursor has read. Returns the number of its members. */
export function checkIntset(cursor: Cursor): number {
  const { string: bytes, stringStart, stringEnd, stringAt } = cursor;
  const fail = (what: string): never => cursor.fail('BAD_VALUE', `an intset ${what}`, stringAt);
  if (stringEnd - stringStart < HEADER_BYTES) fail('has no header');
  const view = new DataView(bytes.buffer, bytes.byteOffset, bytes.byteLength);
  const width = view.getUint32(stringStart, true);
  const count = view.getUint32(stringStart + 4, true);
  if (width !== 2 && width !== 4 && width !== 8) fail(`has members of ${width} bytes`);
  if (HEADER_BYTES + count * width !== stringEnd - stringStart) {
    fail('has a wrong size in its header');
  }
  let previous: number | bigint = Number.NEGATIVE_INFINITY;
  for (let at = stringStart + HEADER_BYTES; at < stringEnd; at += width) {
    const value = memberAt(view, bytes, at, width);
    if (value <= previous) fail('is not sorted');
    previous = value;
  }
  return count;
}

/** Decodes the intset in the string that the cursor has read, after it was checked. */
export function* readIntset(cursor: Cursor): Generator<Uint8Array> {
  const { string: bytes, stringStart, stringEnd } = cursor;
  const view = new DataView(bytes.buffer, bytes.byteOffset, bytes.byteLength);
  const width = view.getUint32(stringStart, true);
  cursor.countElements((stringEnd - stringStart - HEADER_BYTES) / width);
  for (let at = stringStart + HEADER_BYTES; at < stringEnd; at += width) {
    yield integerBytes(memberAt(view, bytes, at, width));
  }
}

function memberAt(view: DataView, bytes: Uint8Array, at: number, width: number): number | bigint {
  if (width === 2) return view.getInt16(at, true);
  return width === 4 ? view.getInt32(at, true) : int64(bytes, at);
}
