// Hot path: per value. Reads the basic parts of the format from a buffer that contains a whole item: lengths, numbers,
// and strings in all encodings. Never reads beyond the end, and checks limits for everything that it unpacks and returns.

import { RdbError, type RdbErrorCode } from '../errors.ts';
import { StringEncoding } from '../format.ts';
import type { RdbLimits } from '../limits.ts';
import { EXPANSION_MAX, lzfDecompress } from '../lzf.ts';
import { asciiText } from '../number-text.ts';
import type { RdbTime } from '../value.ts';
import { LONG_STRING_BYTES } from './arriving-string.ts';

const NOTHING = new Uint8Array(0);
const DOUBLE = new DataView(new ArrayBuffer(8));

export class Cursor {
  /** The buffer, the position of the next byte to read, and the end of the item. */
  bytes: Uint8Array = NOTHING;
  at = 0;
  end = 0;
  /** Offset of `bytes[0]` in the whole input. */
  base = 0;
  /** The key whose value is being read, for errors. Null if there is none. */
  keyBytes: Uint8Array | null = null;
  keyStart = 0;
  keyEnd = 0;
  /** The string that {@link readString} has read. It lies in the input, in the scratch buffer, or in its own buffer. */
  string: Uint8Array = NOTHING;
  stringStart = 0;
  stringEnd = 0;
  /** The position where the encoding of {@link string} begins. */
  stringAt = 0;
  /** Strings of the item whose bytes were taken out of the buffer, by the position behind their heads. */
  readonly longStrings: Map<number, Uint8Array> = new Map();
  /** The length of all strings that the cursor has unpacked. */
  totalUnpackedBytes = 0;

  readonly #limits: RdbLimits;
  /** For strings that must be unpacked. Most are short, and a buffer for each would cost more than its bytes. */
  readonly #scratch: Uint8Array;
  #scratchAt = 0;
  #elements = 0;
  #unpackedBytes = 0;

  /** Unpacked strings go to `scratch` while it has room. They are valid until the next item is opened. */
  constructor(limits: RdbLimits, scratch: Uint8Array = NOTHING) {
    this.#limits = limits;
    this.#scratch = scratch;
  }

  /** Starts a new item, which lies in `bytes[at, end)`. */
  open(bytes: Uint8Array, at: number, end: number, base: number): void {
    this.bytes = bytes;
    this.at = at;
    this.end = end;
    this.base = base;
    this.keyBytes = null;
    this.#scratchAt = 0;
    this.#elements = 0;
    this.#unpackedBytes = 0;
  }

  /** Throws an error with the position and the key. @throws RdbError always */
  fail(code: RdbErrorCode, reason: string, at: number = this.at): never {
    throw new RdbError(
      code,
      this.base + at,
      reason,
      this.keyBytes?.slice(this.keyStart, this.keyEnd) ?? null,
    );
  }

  /** Adds to the number of elements of the current value, which is limited. */
  countElements(count: number): void {
    this.#elements += count;
    if (this.#elements > this.#limits.elementsMax) {
      this.fail('TOO_LARGE', `more than ${this.#limits.elementsMax} elements`);
    }
  }

  /** Skips `count` bytes and returns their start. */
  skip(count: number): number {
    const { at } = this;
    if (count > this.end - at)
      this.fail('TRUNCATED', `the input ends within the next ${count} bytes`);
    this.at = at + count;
    return at;
  }

  byte(): number {
    return this.bytes[this.skip(1)];
  }

  /** Reads a count or length. */
  readLength(): number {
    const start = this.at;
    const first = this.byte();
    if (first < 0x40) return first;
    if (first < 0x80) return ((first & 0x3f) << 8) | this.byte();
    if (first === 0x80) return this.#uint32(this.skip(4));
    if (first !== 0x81) {
      this.fail('BAD_LENGTH', `a length cannot begin with 0x${first.toString(16)}`, start);
    }
    const at = this.skip(8);
    const length = this.#uint32(at) * 2 ** 32 + this.#uint32(at + 4);
    if (length > Number.MAX_SAFE_INTEGER) {
      this.fail('TOO_LARGE', 'a length above 2^53 - 1', start);
    }
    return length;
  }

  /** Reads a 64-bit number that is encoded like a length. */
  readUint64(): bigint {
    if (this.bytes[this.at] !== 0x81 || this.at >= this.end) return BigInt(this.readLength());
    const at = this.skip(9) + 1;
    return (BigInt(this.#uint32(at)) << 32n) | BigInt(this.#uint32(at + 4));
  }

  /** Reads the number of the following elements, and checks the limit for it. */
  readCount(): number {
    const count = this.readLength();
    this.countElements(count);
    return count;
  }

  /** Reads a signed little-endian integer, the form of times. Returns a bigint only if a number would not be exact. */
  readInt64(): RdbTime {
    const at = this.skip(8);
    const high = this.#uint32Little(at + 4) | 0;
    const low = this.#uint32Little(at);
    const value = high * 2 ** 32 + low;
    return Number.isSafeInteger(value) ? value : (BigInt(high) << 32n) | BigInt(low);
  }

  readInt32(): number {
    return this.#uint32Little(this.skip(4)) | 0;
  }

  /** Reads a little-endian double. */
  readDouble(): number {
    const at = this.skip(8);
    DOUBLE.setUint32(0, this.#uint32Little(at), true);
    DOUBLE.setUint32(4, this.#uint32Little(at + 4), true);
    return DOUBLE.getFloat64(0, true);
  }

  /**
   * Reads a double in the old form of sorted sets: a length byte and digits. Three special lengths mean infinity and NaN.
   */
  readTextDouble(): number {
    const length = this.byte();
    if (length === 253) return Number.NaN;
    if (length === 254) return Number.POSITIVE_INFINITY;
    if (length === 255) return Number.NEGATIVE_INFINITY;
    const at = this.skip(length);
    const text = asciiText(this.bytes, at, at + length);
    return /^[+-]?(\d+\.?\d*|\.\d+)(e[+-]?\d+)?$/i.test(text) ? Number(text) : Number.NaN;
  }

  /** Reads a string into {@link string}. If it is not encoded, that is a range of the input. */
  readString(): void {
    const { bytes, at } = this;
    this.stringAt = at;
    const first = at < this.end ? bytes[at] : 0;
    if (first >= 0xc0) {
      this.at = at + 1;
      if (first === 0xc0 + StringEncoding.lzf) this.#unpack();
      else this.#integer(first & 0x3f);
      return;
    }
    const length = this.readLength();
    if (length > this.#limits.stringBytesMax) this.#tooLong(length);
    if (length > LONG_STRING_BYTES && this.#showLong()) return;
    this.stringStart = this.skip(length);
    this.stringEnd = this.at;
    this.string = bytes;
  }

  /** Returns false unless the string whose head was read is one of {@link longStrings}. */
  #showLong(): boolean {
    const string = this.longStrings.get(this.at);
    if (string === undefined) return false;
    this.string = string;
    this.stringStart = 0;
    this.stringEnd = string.length;
    return true;
  }

  /** Reads a string and returns a view of it. */
  readBytes(): Uint8Array {
    this.readString();
    return this.string.subarray(this.stringStart, this.stringEnd);
  }

  /** Makes {@link string} a range of `length` undefined bytes. */
  #makeString(length: number): void {
    const isScratch = length <= this.#scratch.length - this.#scratchAt;
    this.string = isScratch ? this.#scratch : new Uint8Array(length);
    this.stringStart = isScratch ? this.#scratchAt : 0;
    this.stringEnd = this.stringStart + length;
    if (isScratch) this.#scratchAt += length;
  }

  #integer(encoding: number): void {
    const text = String(this.#readInteger(encoding));
    this.#makeString(text.length);
    const { string, stringStart } = this;
    for (let i = 0; i < text.length; i++) string[stringStart + i] = text.charCodeAt(i);
  }

  #readInteger(encoding: number): number {
    switch (encoding) {
      case StringEncoding.int8:
        return (this.byte() << 24) >> 24;
      case StringEncoding.int16: {
        const at = this.skip(2);
        return ((this.bytes[at] | (this.bytes[at + 1] << 8)) << 16) >> 16;
      }
      case StringEncoding.int32:
        return this.readInt32();
      default:
        return this.fail('BAD_LENGTH', `unknown string encoding ${encoding}`, this.stringAt);
    }
  }

  #unpack(): void {
    const packed = this.readLength();
    const length = this.readLength();
    const problem = lzfProblem(packed, length);
    if (problem !== null) this.fail('BAD_STRING', problem, this.stringAt);
    if (length > this.#limits.stringBytesMax) this.#tooLong(length);
    if (length > LONG_STRING_BYTES && this.#showLong()) return;
    const start = this.skip(packed);
    this.totalUnpackedBytes += length;
    this.#unpackedBytes += length;
    if (this.#unpackedBytes > this.#limits.valueBytesMax) {
      const reason = `unpacks to more than ${this.#limits.valueBytesMax} bytes`;
      this.fail('TOO_LARGE', reason, this.stringAt);
    }
    this.#makeString(length);
    const { bytes, at, string, stringStart, stringEnd } = this;
    if (!lzfDecompress(bytes, start, at, string, stringStart, stringEnd)) {
      this.fail('BAD_STRING', 'a compressed string is damaged', this.stringAt);
    }
  }

  #tooLong(length: number): never {
    const { stringBytesMax } = this.#limits;
    this.fail('TOO_LARGE', `a string of ${length} bytes exceeds the limit of ${stringBytesMax}`);
  }

  #uint32(at: number): number {
    const { bytes } = this;
    const high = (bytes[at] << 24) | (bytes[at + 1] << 16);
    return (high | (bytes[at + 2] << 8) | bytes[at + 3]) >>> 0;
  }

  #uint32Little(at: number): number {
    const { bytes } = this;
    const high = (bytes[at + 3] << 24) | (bytes[at + 2] << 16);
    return (high | (bytes[at + 1] << 8) | bytes[at]) >>> 0;
  }
}

/**
 * Returns a reason if a compressed string cannot have these lengths, so that no memory is allocated for them. Otherwise
 * null.
 */
export function lzfProblem(packed: number, length: number): string | null {
  if (packed === 0 || length === 0) return 'a compressed string is empty';
  if (length > packed * EXPANSION_MAX) {
    return `${packed} compressed bytes cannot unpack to ${length}`;
  }
  return null;
}
