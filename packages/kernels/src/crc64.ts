// Hot path: per chunk. The checksum of RDB files and DUMP payloads: CRC-64 with Jones' polynomial, reflected, with
// initial value 0 (crc64.c in Redis). The checksum of "123456789" is e9c6d914c4b8d9ca.
//
// The 64 bits are two halves of 32 bits, because a BigInt would be allocated in each step. Each step handles eight bytes,
// with one table per byte. Sixteen bytes per step are slower, because their tables do not fit into the cache beside the
// data.

import { checkBytes } from './argument-types.ts';
import { kernelsFor } from './loading.ts';

/** The upper half of the polynomial ad93d23594c935a9 with its bits reversed. */
export const POLYNOMIAL_HIGH: number = 0x95ac9329 | 0;
/** The lower half. */
export const POLYNOMIAL_LOW: number = 0xac4bc9b5 | 0;
/** Bytes per step. */
const STRIDE = 8;

const HIGH = new Int32Array(STRIDE * 256);
const LOW = new Int32Array(STRIDE * 256);

/** In a function: V8 compiles whatever contains a long loop, and a bundled program is one piece outside of its functions. */
function fillTables(): void {
  for (let byte = 0; byte < 256; byte++) {
    let high = 0;
    let low = byte;
    for (let bit = 0; bit < 8; bit++) {
      const isOdd = (low & 1) !== 0;
      low = (low >>> 1) | (high << 31);
      high >>>= 1;
      if (isOdd) {
        high ^= POLYNOMIAL_HIGH;
        low ^= POLYNOMIAL_LOW;
      }
    }
    HIGH[byte] = high;
    LOW[byte] = low;
  }
  // Table k contains the checksum of each byte followed by k zero bytes.
  for (let at = 256; at < STRIDE * 256; at++) {
    const high = HIGH[at - 256];
    const low = LOW[at - 256];
    LOW[at] = ((low >>> 8) | (high << 24)) ^ LOW[low & 0xff];
    HIGH[at] = (high >>> 8) ^ HIGH[low & 0xff];
  }
}
fillTables();

const NOTHING = new Uint8Array(0);
const NO_VIEW = new DataView(NOTHING.buffer);
/** Fewer bytes of a new buffer are summed one by one, because a view would cost more. */
const VIEWED_BYTES_MIN = 64;

/** Computes a CRC-64 step by step. */
export class Crc64 {
  /** The two halves of the checksum, as signed integers. */
  high = 0;
  low = 0;
  /**
   * The last buffer and a view of it. Input often comes in short pieces of one buffer, and a view costs more than a short
   * piece.
   */
  #bytes: Uint8Array = NOTHING;
  #view: DataView = NO_VIEW;

  reset(): void {
    this.high = 0;
    this.low = 0;
  }

  /** Adds `bytes[start, end)`. */
  update(bytes: Uint8Array, start = 0, end: number = bytes?.length): void {
    checkBytes(bytes, 'what is summed');
    let at = kernelsFor(end - start)?.crc(64, this, bytes, start, end) ?? start;
    if (bytes !== this.#bytes && end - at >= VIEWED_BYTES_MIN) {
      this.#bytes = bytes;
      this.#view = new DataView(bytes.buffer, bytes.byteOffset, bytes.byteLength);
    }
    const view = this.#view;
    let high = this.high | 0;
    let low = this.low | 0;
    for (const stop = bytes === this.#bytes ? end - STRIDE : -1; at <= stop; at += STRIDE) {
      const x = low ^ view.getInt32(at, true);
      const y = high ^ view.getInt32(at + 4, true);
      const a = 0x700 + (x & 0xff);
      const b = 0x600 + ((x >>> 8) & 0xff);
      const c = 0x500 + ((x >>> 16) & 0xff);
      const d = 0x400 + (x >>> 24);
      const e = 0x300 + (y & 0xff);
      const f = 0x200 + ((y >>> 8) & 0xff);
      const g = 0x100 + ((y >>> 16) & 0xff);
      const h = y >>> 24;
      high = HIGH[a] ^ HIGH[b] ^ HIGH[c] ^ HIGH[d] ^ HIGH[e] ^ HIGH[f] ^ HIGH[g] ^ HIGH[h];
      low = LOW[a] ^ LOW[b] ^ LOW[c] ^ LOW[d] ^ LOW[e] ^ LOW[f] ^ LOW[g] ^ LOW[h];
    }
    for (; at < end; at++) {
      const x = (low ^ bytes[at]) & 0xff;
      low = ((low >>> 8) | (high << 24)) ^ LOW[x];
      high = (high >>> 8) ^ HIGH[x];
    }
    this.high = high;
    this.low = low;
  }

  /** Writes the checksum as eight little-endian bytes, the form at the end of files and payloads. */
  writeTo(bytes: Uint8Array, at: number): void {
    for (let i = 0; i < 4; i++) {
      bytes[at + i] = this.low >>> (8 * i);
      bytes[at + 4 + i] = this.high >>> (8 * i);
    }
  }

  /** Whether the eight bytes at `at` contain this checksum. */
  equals(bytes: Uint8Array, at: number): boolean {
    for (let i = 0; i < 4; i++) {
      if (bytes[at + i] !== ((this.low >>> (8 * i)) & 0xff)) return false;
      if (bytes[at + 4 + i] !== ((this.high >>> (8 * i)) & 0xff)) return false;
    }
    return true;
  }

  /** Drops the reference to the last buffer. */
  release(): void {
    this.#bytes = NOTHING;
    this.#view = NO_VIEW;
  }
}
