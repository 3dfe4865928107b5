// Hot path: per cluster-bus packet. A set of hash slots in the layout of the cluster bus: 2048 bytes, with slot n in bit
// n & 7 of byte n >> 3 (`myslots` in a bus header).
//
// Sets are immutable, so thousands of nodes can share one, and most comparisons only compare references. For the same
// reason an operation returns its operand if the result is equal to it, and there is only one empty and one full set.

import { checkBytes, wrongType } from './argument-types.ts';
import { SlotRangeError } from './errors.ts';
import { SLOT_COUNT } from './key-slot.ts';

/** A range of slots. Includes both ends. */
export interface SlotRange {
  readonly start: number;
  readonly end: number;
}

const BYTES = SLOT_COUNT / 8;
const WORDS = BYTES / 4;

/**
 * An immutable set of hash slots.
 *
 * It has no private members. TypeScript treats two classes with private members as different types, so if two copies of
 * this package were installed, their sets would be incompatible.
 */
export class SlotSet implements Iterable<number> {
  static {
    // `console.log` of Node.js and Bun would print 2048 bytes.
    Object.defineProperty(SlotSet.prototype, Symbol.for('nodejs.util.inspect.custom'), {
      value(this: SlotSet): string {
        return `SlotSet(${this.count}) { ${this.toString()} }`;
      },
    });
  }

  /** The empty set. */
  static readonly EMPTY: SlotSet = new SlotSet(new Int32Array(WORDS));
  /** The set of all 16384 slots. */
  static readonly ALL: SlotSet = new SlotSet(new Int32Array(WORDS).fill(-1));

  /** The 2048 bytes in the layout of the bus. Shared between sets: do not write to it. */
  readonly bitmap: Uint8Array;
  /** The same memory as words in the machine's byte order, for operations on two sets. Do not write to it. */
  readonly words: Int32Array;
  /** Cache of {@link count}. All four caches are -1 until first use. */
  knownCount = -1;
  /** Cache of {@link first}. */
  knownFirst = -1;
  /** Cache of {@link low}. */
  knownLow = -1;
  /** Cache of {@link high}. */
  knownHigh = -1;

  private constructor(words: Int32Array) {
    if (words?.byteLength !== BYTES) {
      throw new TypeError('SlotSet has no public constructor: use SlotSet.from or SlotSet.parse');
    }
    this.words = words;
    this.bitmap = new Uint8Array(words.buffer, words.byteOffset, BYTES);
  }

  /** A set of the given slots. @throws SlotRangeError `SLOT_OUT_OF_RANGE` */
  static of(...slots: number[]): SlotSet {
    return SlotSet.from(slots);
  }

  /** A set of the given slots, in any order, with or without repetitions. @throws SlotRangeError `SLOT_OUT_OF_RANGE` */
  static from(slots: Iterable<number>): SlotSet {
    if (slots instanceof SlotSet) return slots;
    const set = new SlotSet(new Int32Array(WORDS));
    for (const slot of slots) {
      checkSlot(slot);
      set.bitmap[slot >> 3] |= 1 << (slot & 7);
    }
    return canonical(set);
  }

  /** The union of the given ranges. @throws SlotRangeError `SLOT_OUT_OF_RANGE`, `SLOT_RANGE_REVERSED` */
  static fromRanges(ranges: Iterable<SlotRange>): SlotSet {
    const set = new SlotSet(new Int32Array(WORDS));
    for (const range of ranges) {
      if (range?.start === undefined || range.end === undefined) {
        throw new SlotRangeError('SLOT_OUT_OF_RANGE', 'a range must be { start, end }');
      }
      addRange(set.bitmap, range.start, range.end);
    }
    return canonical(set);
  }

  /**
   * Copies a bitmap of 2048 bytes at `offset`. Ignores the bytes behind it.
   * @throws SlotRangeError `SLOT_BITMAP_TOO_SHORT`
   */
  static fromBitmap(bytes: Uint8Array, offset = 0): SlotSet {
    checkBitmap(bytes, offset);
    const set = new SlotSet(new Int32Array(WORDS));
    set.bitmap.set(bytes.subarray(offset, offset + BYTES));
    return canonical(set);
  }

  /**
   * Parses slots and ranges separated by white space, as {@link toString} prints them. They may be in any order and may
   * overlap. Empty text is the empty set.
   * @throws SlotRangeError `SLOT_SYNTAX`, `SLOT_OUT_OF_RANGE`, `SLOT_RANGE_REVERSED`
   */
  static parse(text: string): SlotSet {
    if (typeof text !== 'string') throw wrongType('a list of slots', 'a string', text);
    const set = new SlotSet(new Int32Array(WORDS));
    for (const token of text.split(/\s+/)) {
      if (token === '') continue;
      const match = /^(\d+)(?:-(\d+))?$/.exec(token);
      if (match === null) {
        throw new SlotRangeError(
          'SLOT_SYNTAX',
          `'${token}' is neither a slot nor a range of slots`,
        );
      }
      const start = Number(match[1]);
      addRange(set.bitmap, start, match[2] === undefined ? start : Number(match[2]));
    }
    return canonical(set);
  }

  /** Number of slots. Computed on first use. */
  get count(): number {
    if (this.knownCount < 0) {
      let count = 0;
      const { words } = this;
      for (let i = 0; i < WORDS; i++) if (words[i] !== 0) count += bitCount(words[i]);
      this.knownCount = count;
    }
    return this.knownCount;
  }

  /** The lowest slot, or 16384 if the set is empty. Computed on first use. */
  get first(): number {
    if (this.knownFirst < 0) this.knownFirst = nextSlot(this, 0, true);
    return this.knownFirst;
  }

  /**
   * Index of the first of the {@link words} that contains a slot. With {@link high} it limits most operations to one or
   * two words: in a cluster of a thousand nodes, each node has about sixteen slots.
   */
  get low(): number {
    if (this.knownLow < 0) {
      let low = 0;
      while (low < WORDS && this.words[low] === 0) low++;
      this.knownLow = low;
    }
    return this.knownLow;
  }

  /** Index behind the last of the {@link words} that contains a slot. */
  get high(): number {
    if (this.knownHigh < 0) {
      let high = WORDS;
      while (high > 0 && this.words[high - 1] === 0) high--;
      this.knownHigh = high;
    }
    return this.knownHigh;
  }

  /** Whether the set contains `slot`. False for anything that is not a slot. */
  has(slot: number): boolean {
    return slot >= 0 && slot < SLOT_COUNT && (this.bitmap[slot >> 3] & (1 << (slot & 7))) !== 0;
  }

  equals(other: SlotSet): boolean {
    if (this === other) return true;
    checkSet(other);
    const { words, knownCount } = this;
    // Different sets usually have different counts.
    if (knownCount !== other.knownCount && knownCount >= 0 && other.knownCount >= 0) return false;
    const theirs = other.words;
    for (let i = 0; i < WORDS; i++) if (words[i] !== theirs[i]) return false;
    return true;
  }

  /**
   * Whether the 2048 bytes at `offset` are equal to this set. Recognizes an unchanged bitmap without copying it.
   * @throws SlotRangeError `SLOT_BITMAP_TOO_SHORT`
   */
  equalsBitmap(bytes: Uint8Array, offset = 0): boolean {
    checkBitmap(bytes, offset);
    // The bitmap in a packet may be unaligned, so only a DataView can read four bytes at once.
    const ours = new DataView(this.bitmap.buffer, this.bitmap.byteOffset, BYTES);
    const theirs = new DataView(bytes.buffer, bytes.byteOffset + offset, BYTES);
    for (let i = 0; i < BYTES; i += 4) {
      if (ours.getInt32(i, true) !== theirs.getInt32(i, true)) return false;
    }
    return true;
  }

  /** Whether this set contains every slot of `other`. */
  includes(other: SlotSet): boolean {
    if (this === other || other === SlotSet.EMPTY) return true;
    checkSet(other);
    const { words } = this;
    const theirs = other.words;
    const { low, high } = other;
    for (let i = low; i < high; i++) if ((theirs[i] & ~words[i]) !== 0) return false;
    return true;
  }

  /** Whether the sets have a slot in common. */
  intersects(other: SlotSet): boolean {
    if (this === SlotSet.EMPTY || other === SlotSet.EMPTY) return false;
    checkSet(other);
    const { words } = this;
    const theirs = other.words;
    const low = Math.max(this.low, other.low);
    const high = Math.min(this.high, other.high);
    for (let i = low; i < high; i++) if ((words[i] & theirs[i]) !== 0) return true;
    return false;
  }

  union(other: SlotSet): SlotSet {
    if (this.includes(other)) return this;
    if (other.includes(this)) return other;
    const result = this.words.slice();
    const theirs = other.words;
    for (let i = 0; i < WORDS; i++) result[i] |= theirs[i];
    return canonical(new SlotSet(result));
  }

  intersection(other: SlotSet): SlotSet {
    if (!this.intersects(other)) return SlotSet.EMPTY;
    if (other.includes(this)) return this;
    if (this.includes(other)) return other;
    const result = this.words.slice();
    const theirs = other.words;
    for (let i = 0; i < WORDS; i++) result[i] &= theirs[i];
    return canonical(new SlotSet(result));
  }

  /** The slots of this set that `other` does not contain. */
  difference(other: SlotSet): SlotSet {
    if (!this.intersects(other)) return this;
    if (other.includes(this)) return SlotSet.EMPTY;
    const result = this.words.slice();
    const theirs = other.words;
    for (let i = 0; i < WORDS; i++) result[i] &= ~theirs[i];
    return canonical(new SlotSet(result));
  }

  /** This set with `slot` added. @throws SlotRangeError `SLOT_OUT_OF_RANGE` */
  with(slot: number): SlotSet {
    checkSlot(slot);
    if (this.has(slot)) return this;
    const result = new SlotSet(this.words.slice());
    result.bitmap[slot >> 3] |= 1 << (slot & 7);
    return canonical(result);
  }

  /** This set with `slot` removed. @throws SlotRangeError `SLOT_OUT_OF_RANGE` */
  without(slot: number): SlotSet {
    checkSlot(slot);
    if (!this.has(slot)) return this;
    const result = new SlotSet(this.words.slice());
    result.bitmap[slot >> 3] &= ~(1 << (slot & 7));
    return canonical(result);
  }

  /** The set as the smallest number of ranges, in order. */
  ranges(): SlotRange[] {
    const ranges: SlotRange[] = [];
    let slot = nextSlot(this, 0, true);
    while (slot < SLOT_COUNT) {
      const after = nextSlot(this, slot, false);
      ranges.push({ start: slot, end: after - 1 });
      slot = nextSlot(this, after, true);
    }
    return ranges;
  }

  /** The set as text, such as `0-5460 10923`. Empty for the empty set. {@link parse} reads it. */
  toString(): string {
    return this.ranges()
      .map(({ start, end }) => (start === end ? `${start}` : `${start}-${end}`))
      .join(' ');
  }

  /** JSON has a set as text: {@link toString}. */
  toJSON(): string {
    return this.toString();
  }

  /** Iterates over the slots in order. */
  [Symbol.iterator](): Iterator<number> {
    return new SlotIterator(this.bitmap, this.low * 4, this.high * 4);
  }
}

/** The first slot from `slot` on that is in the set (`member` true) or not in it. 16384 if there is none. */
function nextSlot({ bitmap, words }: SlotSet, slot: number, member: boolean): number {
  const flip = member ? 0 : -1;
  let index = slot >> 3;
  if (index >= BYTES) return SLOT_COUNT;
  let bits = (bitmap[index] ^ (flip & 0xff)) & (0xff << (slot & 7));
  while (bits === 0) {
    index++;
    // Most words are empty or full, so whole words are skipped.
    if ((index & 3) === 0) while (index < BYTES && words[index >> 2] === flip) index += 4;
    if (index === BYTES) return SLOT_COUNT;
    bits = bitmap[index] ^ (flip & 0xff);
  }
  return index * 8 + 31 - Math.clz32(bits & -bits);
}

/**
 * Iterates over the slots of a bitmap. A generator would allocate an object per slot; the compiler removes those of this
 * class.
 */
class SlotIterator implements Iterator<number> {
  private readonly bitmap: Uint8Array;
  private readonly end: number;
  private index: number;
  /** The remaining bits of the current byte. */
  private bits = 0;

  constructor(bitmap: Uint8Array, start: number, end: number) {
    this.bitmap = bitmap;
    this.index = start - 1;
    this.end = end;
  }

  next(): IteratorResult<number, undefined> {
    while (this.bits === 0) {
      if (this.index + 1 >= this.end) return { value: undefined, done: true };
      this.bits = this.bitmap[++this.index];
    }
    const lowest = this.bits & -this.bits;
    this.bits ^= lowest;
    return { value: this.index * 8 + 31 - Math.clz32(lowest), done: false };
  }
}

/** Returns the set, or the shared object if it is empty or full. */
function canonical(set: SlotSet): SlotSet {
  if (SlotSet.EMPTY.equals(set)) return SlotSet.EMPTY;
  return SlotSet.ALL.equals(set) ? SlotSet.ALL : set;
}

function bitCount(word: number): number {
  let bits = word - ((word >>> 1) & 0x55555555);
  bits = (bits & 0x33333333) + ((bits >>> 2) & 0x33333333);
  return Math.imul((bits + (bits >>> 4)) & 0x0f0f0f0f, 0x01010101) >>> 24;
}

function checkSet(set: SlotSet): void {
  if (set?.bitmap === undefined) throw wrongType('the other set', 'a SlotSet', set);
}

function checkSlot(slot: number): void {
  if (!Number.isInteger(slot) || slot < 0 || slot >= SLOT_COUNT) throw notASlot(slot);
}

function notASlot(slot: unknown): SlotRangeError {
  const message =
    typeof slot === 'number'
      ? `slot ${slot} is not between 0 and 16383`
      : `${wrongType('a slot', 'a number', slot).message}: SlotSet.parse takes text, SlotSet.from an array of numbers`;
  return new SlotRangeError('SLOT_OUT_OF_RANGE', message);
}

function checkBitmap(bytes: Uint8Array, offset: number): void {
  checkBytes(bytes, 'a slot bitmap');
  if (offset < 0 || bytes.length - offset < BYTES) {
    throw new SlotRangeError(
      'SLOT_BITMAP_TOO_SHORT',
      `a slot bitmap has ${BYTES} bytes, and only ${bytes.length} are there, from ${offset} on`,
    );
  }
}

function addRange(bitmap: Uint8Array, start: number, end: number): void {
  checkSlot(start);
  checkSlot(end);
  if (end < start) {
    throw new SlotRangeError(
      'SLOT_RANGE_REVERSED',
      `the range ${start}-${end} ends before it starts`,
    );
  }
  const [first, last] = [start >> 3, end >> 3];
  const fromStart = 0xff << (start & 7);
  const upToEnd = 0xff >> (7 - (end & 7));
  if (first === last) {
    bitmap[first] |= fromStart & upToEnd;
    return;
  }
  bitmap[first] |= fromStart;
  bitmap.fill(0xff, first + 1, last);
  bitmap[last] |= upToEnd;
}
