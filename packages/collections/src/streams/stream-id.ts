// Hot path: ids of stream entries; bench in apps/node/bench/all-commands.
//
// An id has 64 bits of time in milliseconds and 64 bits of sequence. It is stored as four signed words: the halves of both numbers, each
// with its highest bit inverted. So ids are in order if their words are, which is how the keys of a `Tree` are compared.

import type { Int64 } from './int64.ts';

/** The word for 0: the highest bit of 0 inverted. */
const ZERO = -0x8000_0000;
const MAX = 0x7fff_ffff;
const WORD = 0x1_0000_0000;
/** Above this, the high half makes the number larger than 2^53. */
const EXACT_HIGH_MAX = 0x1f_ffff;

/** The id of a stream entry: 64 bits of milliseconds and 64 bits of sequence. Mutable, so that reading entries allocates nothing. */
export class StreamId {
  msHigh: number = ZERO;
  msLow: number = ZERO;
  seqHigh: number = ZERO;
  seqLow: number = ZERO;

  /** Milliseconds, as an unsigned number of 64 bits. */
  get ms(): Int64 {
    return joined(this.msHigh, this.msLow);
  }
  set ms(value: Int64) {
    this.msHigh = highOf(value);
    this.msLow = lowOf(value);
  }

  /** The sequence, as an unsigned number of 64 bits. */
  get seq(): Int64 {
    return joined(this.seqHigh, this.seqLow);
  }
  set seq(value: Int64) {
    this.seqHigh = highOf(value);
    this.seqLow = lowOf(value);
  }

  get isZero(): boolean {
    return (
      this.seqLow === ZERO && this.msLow === ZERO && this.msHigh === ZERO && this.seqHigh === ZERO
    );
  }

  /** Whether there is no greater id. */
  get isMax(): boolean {
    return this.seqLow === MAX && this.msLow === MAX && this.msHigh === MAX && this.seqHigh === MAX;
  }

  /** Whether the sequence is below 2^32. */
  get hasShortSeq(): boolean {
    return this.seqHigh === ZERO;
  }

  copy(other: StreamId): this {
    this.msHigh = other.msHigh;
    this.msLow = other.msLow;
    this.seqHigh = other.seqHigh;
    this.seqLow = other.seqLow;
    return this;
  }

  /** Becomes 0-0. */
  toMin(): this {
    return this.#fill(ZERO);
  }

  /** Becomes the greatest id. */
  toMax(): this {
    return this.#fill(MAX);
  }

  #fill(word: number): this {
    this.msHigh = word;
    this.msLow = word;
    this.seqHigh = word;
    this.seqLow = word;
    return this;
  }

  /** Negative if this id comes before the other one, 0 if they are equal. */
  compare(other: StreamId): number {
    if (this.msLow !== other.msLow || this.msHigh !== other.msHigh) {
      if (this.msHigh !== other.msHigh) return this.msHigh < other.msHigh ? -1 : 1;
      return this.msLow < other.msLow ? -1 : 1;
    }
    if (this.seqHigh !== other.seqHigh) return this.seqHigh < other.seqHigh ? -1 : 1;
    return this.seqLow < other.seqLow ? -1 : this.seqLow > other.seqLow ? 1 : 0;
  }

  /** Becomes the next id. Returns false if there is none: then it becomes 0-0. */
  increment(): boolean {
    this.seqLow = (this.seqLow + 1) | 0;
    if (this.seqLow !== ZERO) return true;
    this.seqHigh = (this.seqHigh + 1) | 0;
    if (this.seqHigh !== ZERO) return true;
    this.msLow = (this.msLow + 1) | 0;
    if (this.msLow !== ZERO) return true;
    this.msHigh = (this.msHigh + 1) | 0;
    return this.msHigh !== ZERO;
  }

  /** Becomes the previous id. Returns false if there is none: then it becomes the greatest. */
  decrement(): boolean {
    this.seqLow = (this.seqLow - 1) | 0;
    if (this.seqLow !== MAX) return true;
    this.seqHigh = (this.seqHigh - 1) | 0;
    if (this.seqHigh !== MAX) return true;
    this.msLow = (this.msLow - 1) | 0;
    if (this.msLow !== MAX) return true;
    this.msHigh = (this.msHigh - 1) | 0;
    return this.msHigh !== MAX;
  }

  /** Adds a difference to each part. Both wrap around at 64 bits. */
  add(ms: Int64, seq: Int64): void {
    const msLow = typeof ms === 'number' ? unsigned(this.msLow) + ms : -1;
    if (msLow >= 0 && msLow < WORD) this.msLow = msLow ^ ZERO;
    else this.ms = BigInt.asUintN(64, BigInt(this.ms) + BigInt(ms));
    const seqLow = typeof seq === 'number' ? unsigned(this.seqLow) + seq : -1;
    if (seqLow >= 0 && seqLow < WORD) this.seqLow = seqLow ^ ZERO;
    else this.seq = BigInt.asUintN(64, BigInt(this.seq) + BigInt(seq));
  }

  /** How many milliseconds another id is before this one: a signed number of 64 bits that wraps around. */
  msSince(other: StreamId): Int64 {
    if (this.msHigh === other.msHigh) return this.msLow - other.msLow;
    return difference(this.ms, other.ms);
  }

  /** As {@link msSince}, of the sequences. */
  seqSince(other: StreamId): Int64 {
    if (this.seqHigh === other.seqHigh) return this.seqLow - other.seqLow;
    return difference(this.seq, other.seq);
  }

  /** Reads the words from the key of a tree, or from a block. */
  readWords(words: Int32Array, at: number): void {
    this.msHigh = words[at];
    this.msLow = words[at + 1];
    this.seqHigh = words[at + 2];
    this.seqLow = words[at + 3];
  }

  writeWords(words: Int32Array, at: number): void {
    words[at] = this.msHigh;
    words[at + 1] = this.msLow;
    words[at + 2] = this.seqHigh;
    words[at + 3] = this.seqLow;
  }
}

/** The difference between two numbers of 64 bits, as a signed number that wraps around. */
function difference(a: Int64, b: Int64): Int64 {
  if (typeof a === 'number' && typeof b === 'number') return a - b;
  return BigInt.asIntN(64, BigInt(a) - BigInt(b));
}

function unsigned(word: number): number {
  return (word ^ ZERO) >>> 0;
}

function joined(highWord: number, lowWord: number): Int64 {
  const high = unsigned(highWord);
  const low = unsigned(lowWord);
  return high <= EXACT_HIGH_MAX ? high * WORD + low : (BigInt(high) << 32n) | BigInt(low);
}

function lowOf(value: Int64): number {
  return (typeof value === 'number' ? value : Number(BigInt.asUintN(32, value))) ^ ZERO;
}

function highOf(value: Int64): number {
  return (typeof value === 'number' ? value / WORD : Number(value >> 32n)) ^ ZERO;
}
