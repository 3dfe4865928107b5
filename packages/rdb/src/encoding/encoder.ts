// Hot path: per entry. Writes the basic parts of the format into one growing buffer.

import { checkBytes, wrongType } from '@slotmesh/kernels/internal';
import { RdbUsageError } from '../errors.ts';
import { StringEncoding } from '../format.ts';
import { LzfCompressor } from '../lzf.ts';
import { NO_INTEGER, parseInt32 } from '../number-text.ts';
import type { RdbTime } from '../value.ts';
import { compressSlices, type RdbLongString, SLICE_BYTES } from './long-string.ts';

const NOTHING = new Uint8Array(0);
const NO_VIEW = new DataView(NOTHING.buffer);
/** Longer texts cannot be 32-bit integers. */
const INTEGER_TEXT_MAX = 11;
/** Like Redis, compresses strings that are longer than this. */
const COMPRESSED_FROM = 20;
/** Like Redis, keeps the compressed form only if it is at least this much shorter. */
const COMPRESSION_WINS = 4;
/** A longer string is compressed like one that is written in slices. Otherwise LZF could run for seconds, only to gain nothing. */
const COMPRESSED_WHOLE_MAX: number = 8 * 1024 * 1024;
/** In a hurry, a string that has not shrunk by an eighth is followed by this many times its length without an attempt. */
const SKIPPED_FACTOR = 15;
/** The longest form of a length. */
const LENGTH_BYTES_MAX = 9;
/** Up to this many bytes a loop copies faster than a call does, above all from shared memory. */
const LOOPED_BYTES_MAX = 160;
const UINT32_MAX = 0xffff_ffff;
const INT64_RANGE = 2 ** 63;
const INT64_MAX = 2n ** 63n - 1n;

const compressor = new LzfCompressor();

/** Writes the parts of values: strings, lengths and numbers in the forms of the format. */
export class RdbEncoder {
  /** What has been written is `bytes[0, at)`. */
  bytes: Uint8Array = NOTHING;
  at = 0;
  /** See `RdbWriter.hurry`. */
  isHurried = false;
  #bytesToSkip = 0;
  readonly #compression: boolean;
  readonly #firstBytes: number;
  #view: DataView = NO_VIEW;

  /** `firstBytes` is the initial size of the buffer. */
  constructor(compression: boolean, firstBytes: number) {
    this.#compression = compression;
    this.#firstBytes = firstBytes;
  }

  /** Makes room for `count` more bytes. */
  reserve(count: number): void {
    const wanted = this.at + count;
    if (wanted <= this.bytes.length) return;
    const grown = new Uint8Array(Math.max(this.#firstBytes, 2 * this.bytes.length, wanted));
    grown.set(this.bytes.subarray(0, this.at));
    this.bytes = grown;
    this.#view = new DataView(grown.buffer);
  }

  /** Leaves the buffer to its new owner. The encoder continues in another one. */
  giveAway(): void {
    this.bytes = NOTHING;
    this.#view = NO_VIEW;
    this.at = 0;
  }

  /** Takes a buffer back from the owner, if nothing was written since {@link giveAway}. */
  adopt(bytes: Uint8Array): void {
    this.bytes = bytes;
    this.#view = new DataView(bytes.buffer);
  }

  byte(value: number): void {
    this.reserve(1);
    this.bytes[this.at++] = value;
  }

  raw(bytes: Uint8Array, start = 0, end: number = bytes.length): void {
    checkBytes(bytes, 'a part of a value');
    this.reserve(end - start);
    this.#copy(bytes, start, end);
  }

  /** Writes a count or length as one, two, five or nine bytes. */
  length(value: number): void {
    if (!Number.isSafeInteger(value) || value < 0) throw notCount(value);
    this.reserve(LENGTH_BYTES_MAX);
    this.at = writeLength(this.bytes, this.at, value);
  }

  /** Writes a 64-bit number, encoded like a length. */
  uint64(value: bigint): void {
    if (value <= UINT32_MAX) {
      this.length(Number(value));
      return;
    }
    this.reserve(LENGTH_BYTES_MAX);
    this.bytes[this.at] = 0x81;
    this.#view.setBigUint64(this.at + 1, value);
    this.at += LENGTH_BYTES_MAX;
  }

  /** Writes a signed little-endian integer, the form of times. Values out of range become the nearest valid one. */
  int64(value: RdbTime): void {
    this.reserve(8);
    if (typeof value === 'bigint') {
      this.#view.setBigInt64(this.at, value < INT64_MAX ? value : INT64_MAX, true);
      this.at += 8;
      return;
    }
    if (typeof value !== 'number') throw wrongType('a time', 'a number or a bigint', value);
    if (Number.isNaN(value)) throw new RangeError('a time must not be NaN');
    const fits = value < INT64_RANGE;
    const high = fits ? Math.floor(value / 2 ** 32) : 0x7fff_ffff;
    this.#view.setInt32(this.at, fits ? value - high * 2 ** 32 : -1, true);
    this.#view.setInt32(this.at + 4, high, true);
    this.at += 8;
  }

  double(value: number): void {
    if (typeof value !== 'number') throw wrongType('a score', 'a number', value);
    this.reserve(8);
    this.#view.setFloat64(this.at, value, true);
    this.at += 8;
  }

  /** Writes an id as 16 bytes: two big-endian numbers. */
  rawId(ms: bigint, sequence: bigint): void {
    this.reserve(16);
    this.#view.setBigUint64(this.at, ms);
    this.#view.setBigUint64(this.at + 8, sequence);
    this.at += 16;
  }

  /** Writes a string in its shortest form: as an integer, compressed if that is enabled and worthwhile, or as it is. */
  string(bytes: Uint8Array, start = 0, end: number = bytes?.length): void {
    checkBytes(bytes, 'a string of a file');
    const length = end - start;
    if (!(length >= 0)) throw new RangeError(`invalid range of a string, from ${start} to ${end}`);
    this.reserve(2 * LENGTH_BYTES_MAX + 1 + length);
    if (length <= INTEGER_TEXT_MAX) {
      const integer = parseInt32(bytes, start, end);
      if (integer !== NO_INTEGER) {
        this.#integer(integer);
        return;
      }
    } else if (length > COMPRESSED_WHOLE_MAX) {
      this.#hugeString(bytes.subarray(start, end));
      return;
    } else if (length > COMPRESSED_FROM && this.#compressed(bytes, start, end)) return;
    this.at = writeLength(this.bytes, this.at, length);
    this.#copy(bytes, start, end);
  }

  /** Writes a string in slices, and yields after each. Its bytes can be taken meanwhile, but nothing else may be written. */
  *longString(string: RdbLongString): Generator<void> {
    const packed = this.#compression ? yield* compressSlices(string) : null;
    if (packed === null) {
      this.length(string.length);
      for (let start = 0; start < string.length; start += SLICE_BYTES) {
        this.raw(string.part(start, Math.min(start + SLICE_BYTES, string.length)));
        yield;
      }
      return;
    }
    this.byte(0xc0 | StringEncoding.lzf);
    this.length(packed.reduce((sum, slice) => sum + slice.length, 0));
    this.length(string.length);
    for (const slice of packed) {
      this.raw(slice);
      yield;
    }
  }

  #hugeString(bytes: Uint8Array): void {
    const part = (start: number, end: number): Uint8Array => bytes.subarray(start, end);
    const slices = this.longString({ length: bytes.length, part });
    while (!slices.next().done);
  }

  #integer(value: number): void {
    const { bytes } = this;
    let { at } = this;
    let size = 1;
    if (value === (value << 24) >> 24) bytes[at++] = 0xc0 | StringEncoding.int8;
    else if (value === (value << 16) >> 16) {
      bytes[at++] = 0xc0 | StringEncoding.int16;
      size = 2;
    } else {
      bytes[at++] = 0xc0 | StringEncoding.int32;
      size = 4;
    }
    for (let i = 0; i < size; i++) bytes[at++] = value >> (8 * i);
    this.at = at;
  }

  /** Writes a compressed string. Reserves space for the longest lengths, and moves the result up if they are shorter. */
  #compressed(from: Uint8Array, start: number, end: number): boolean {
    if (!this.#compression) return false;
    const { bytes, at } = this;
    const length = end - start;
    if (this.isHurried && this.#bytesToSkip >= length) {
      this.#bytesToSkip -= length;
      return false;
    }
    const header = 1 + 2 * lengthSize(length);
    const body = at + header;
    const stop = compressor.compress(
      from,
      start,
      end,
      bytes,
      body,
      body + length - COMPRESSION_WINS,
    );
    if (this.isHurried) {
      const hasPaid = stop !== 0 && stop - body < length - (length >> 3);
      this.#bytesToSkip = hasPaid ? 0 : SKIPPED_FACTOR * length;
    }
    if (stop === 0) return false;
    bytes[at] = 0xc0 | StringEncoding.lzf;
    const moved = writeLength(bytes, writeLength(bytes, at + 1, stop - body), length);
    if (moved < body) bytes.copyWithin(moved, body, stop);
    this.at = moved + stop - body;
    return true;
  }

  /** The buffer must have enough room. */
  #copy(from: Uint8Array, start: number, end: number): void {
    const { bytes, at } = this;
    this.at = at + end - start;
    if (end - start > LOOPED_BYTES_MAX) {
      bytes.set(from.subarray(start, end), at);
      return;
    }
    // V8 checks both arrays in each round, so a round takes four bytes.
    let i = start;
    const distance = at - start;
    for (; i + 4 <= end; i += 4) {
      bytes[i + distance] = from[i];
      bytes[i + distance + 1] = from[i + 1];
      bytes[i + distance + 2] = from[i + 2];
      bytes[i + distance + 3] = from[i + 3];
    }
    for (; i < end; i++) bytes[i + distance] = from[i];
  }
}

function notCount(value: unknown): Error {
  if (typeof value !== 'number') return wrongType('a count', 'a number', value);
  return new RangeError(`a count must be a whole number from 0 on, not ${value}`);
}

function lengthSize(value: number): number {
  if (value < 0x40) return 1;
  if (value < 0x4000) return 2;
  return value <= UINT32_MAX ? 5 : 9;
}

/** Writes a length. Returns its end. */
function writeLength(bytes: Uint8Array, at: number, value: number): number {
  if (value < 0x40) {
    bytes[at] = value;
    return at + 1;
  }
  if (value < 0x4000) {
    bytes[at] = 0x40 | (value >> 8);
    bytes[at + 1] = value;
    return at + 2;
  }
  const size = value <= UINT32_MAX ? 4 : 8;
  bytes[at] = size === 4 ? 0x80 : 0x81;
  let left = value;
  for (let i = size; i > 0; i--, left = Math.floor(left / 256)) bytes[at + i] = left % 256;
  return at + 1 + size;
}

/** Throws if a value contradicts itself. @throws RdbUsageError */
export function checkConsistent(isConsistent: boolean, what: string): void {
  if (!isConsistent) throw new RdbUsageError('INCONSISTENT_VALUE', what);
}
