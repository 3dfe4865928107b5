// Hot path: per entry. Most entries of most files are short strings, neither compressed nor stored as integers. Such an entry needs no
// scanner and no cursor: nothing in it can be invalid, so it is read in one pass if all its bytes are there.

import { NO_EXPIRY, Opcode, Type } from '../format.ts';
import type { RdbLimits } from '../limits.ts';
import type { RdbTime } from '../value.ts';
import type { RdbEntryHead } from '../visitor.ts';

/** The opcode of an expiry, and the time. */
const EXPIRY_BYTES = 9;
/** The type, and two lengths of two bytes. */
const FRAME_BYTES = 5;
/** A time is an exact number if its two highest bytes are less than this: 2^53 / 2^48. */
const INEXACT_HIGH_BYTES = 32;

export class PlainEntry implements RdbEntryHead {
  database = 0;
  keyBytes: Uint8Array = new Uint8Array(0);
  keyStart = 0;
  keyEnd = 0;
  expireAtMs: RdbTime = NO_EXPIRY;
  readonly idleS = null;
  readonly frequency = null;
  /** Offsets of the value in `keyBytes`. `valueEnd` is also the end of the entry. */
  valueStart = 0;
  valueEnd = 0;
  readonly #bytesMax: number;

  constructor({ stringBytesMax, valueBytesMax }: RdbLimits) {
    this.#bytesMax = Math.min(stringBytesMax, valueBytesMax);
  }

  /** Reads the entry in `keyBytes` at `start`. Returns false if it is not plain, or if it may reach beyond `end`. */
  read(start: number, end: number): boolean {
    const bytes = this.keyBytes;
    if (start + EXPIRY_BYTES + FRAME_BYTES > end) return false;
    const expires = bytes[start] === Opcode.expireTimeMs;
    const type = expires ? start + EXPIRY_BYTES : start;
    if (bytes[type] !== Type.string || bytes[type + 1] >= 0x80) return false;
    const keyStart = textStart(bytes, type + 1);
    const keyEnd = keyStart + textLength(bytes, type + 1);
    if (keyEnd + 2 > end || bytes[keyEnd] >= 0x80) return false;
    const valueStart = textStart(bytes, keyEnd);
    const valueEnd = valueStart + textLength(bytes, keyEnd);
    if (valueEnd > end || valueEnd - start > this.#bytesMax) return false;
    if (expires && (bytes[start + 8] !== 0 || bytes[start + 7] >= INEXACT_HIGH_BYTES)) return false;
    this.expireAtMs = expires ? timeAt(bytes, start + 1) : NO_EXPIRY;
    this.keyStart = keyStart;
    this.keyEnd = keyEnd;
    this.valueStart = valueStart;
    this.valueEnd = valueEnd;
    return true;
  }
}

/** For a string whose length has one or two bytes. */
function textStart(bytes: Uint8Array, at: number): number {
  return at + 1 + (bytes[at] >> 6);
}

function textLength(bytes: Uint8Array, at: number): number {
  const first = bytes[at];
  return first < 0x40 ? first : ((first & 0x3f) << 8) | bytes[at + 1];
}

/** A little-endian number of 53 bits. */
function timeAt(bytes: Uint8Array, at: number): number {
  const low = bytes[at] | (bytes[at + 1] << 8) | (bytes[at + 2] << 16);
  const high = bytes[at + 3] | (bytes[at + 4] << 8) | (bytes[at + 5] << 16) | (bytes[at + 6] << 24);
  return high * 2 ** 24 + low;
}
