// Which border `#` returns for a table with holes. The language allows any, but scripts rely on the one that the C runtime of every
// Redis finds. That one depends on the size of the table's array part, which depends on when its hash part was full.
//
// So a table that has had a hole carries this model of the two parts. It holds no values. Other tables have one border, and need none.

import { isLongKey, LongKeys } from './long-keys.ts';
import { charge, requireRoom } from './runtime/memory.ts';

/** The C runtime keeps no greater key in an array part. */
const ARRAY_KEY_BITS = 26;
const INT_MAX = 2 ** 31 - 3;
/** Rough size of a place in the hash part, for the limit of memory. */
const PLACE_BYTES = 32;
const KEY_BYTES = 8;

const countsByBits = new Uint32Array(ARRAY_KEY_BITS + 1);
const double = new Float64Array(1);
const halves = new Uint32Array(double.buffer);

/** Keys are Lua values other than nil. */
export class TableLayout {
  /** Whether the table has a value for a key. */
  has: (key: unknown) => boolean;
  #arraySize: number;
  /** The key at each place of the hash part. A key keeps its place when its value becomes nil, until another key needs that place. */
  #places: unknown[] = [];
  readonly #hashed = new Set<unknown>();
  /** Long keys are here instead. A key can move, so only its presence counts. */
  #longKeys: LongKeys | null = null;
  /** No place from here on is free. */
  #freeBelow = 0;

  constructor(arraySize: number, hashedCount: number, has: (key: unknown) => boolean) {
    this.has = has;
    this.#arraySize = arraySize;
    this.#newHashPart(hashedCount, []);
  }

  /** The result of `#`. */
  get border(): number {
    let present = 0;
    let absent = this.#arraySize;
    if (absent === 0 || this.has(absent)) {
      present = absent;
      for (absent++; this.has(absent); absent *= 2) {
        present = absent;
        if (absent * 2 > INT_MAX) return this.#firstBorder();
      }
    }
    while (absent - present > 1) {
      const middle = Math.floor((present + absent) / 2);
      if (this.has(middle)) present = middle;
      else absent = middle;
    }
    return present;
  }

  #firstBorder(): number {
    let length = 0;
    while (this.has(length + 1)) length++;
    return length;
  }

  /** To be called before a key is assigned to. A new key takes a place even if its value is nil. */
  assign(key: unknown): void {
    if (this.#isInArray(key) || this.#isHashed(key)) return;
    if (this.#place(key)) return;
    this.#resize(key);
    this.assign(key);
  }

  /** The array part gets at least this size. */
  growArray(size: number): void {
    if (size <= this.#arraySize) return;
    this.#arraySize = size;
    const keys = this.#hashedKeys();
    this.#newHashPart(this.#places.length, keys);
  }

  /** Those with a value, in the order in which they get new places. */
  #hashedKeys(): unknown[] {
    return this.#places.filter((key) => key !== undefined && this.has(key)).reverse();
  }

  #isHashed(key: unknown): boolean {
    return isLongKey(key) ? (this.#longKeys?.placeOf(key) ?? -1) >= 0 : this.#hashed.has(key);
  }

  #isInArray(key: unknown): boolean {
    return isArrayKey(key) && key <= this.#arraySize;
  }

  /** False if the hash part is full. */
  #place(key: unknown): boolean {
    const places = this.#places;
    if (places.length === 0) return false;
    let place = homeOf(key, places.length);
    const other = places[place];
    if (other !== undefined && this.has(other)) {
      do this.#freeBelow--;
      while (this.#freeBelow >= 0 && places[this.#freeBelow] !== undefined);
      if (this.#freeBelow < 0) return false;
      // A key stays only at its own home.
      if (homeOf(other, places.length) === place) place = this.#freeBelow;
      else places[this.#freeBelow] = other;
    } else if (isLongKey(other)) this.#longKeys?.delete(other);
    else this.#hashed.delete(other);
    places[place] = key;
    if (isLongKey(key)) {
      this.#longKeys ??= new LongKeys();
      this.#longKeys.add(key, place);
    } else this.#hashed.add(key);
    return true;
  }

  /** The array part becomes the greatest power of two of which more than half is in use. The hash part gets room for the other keys. */
  #resize(newKey: unknown): void {
    requireRoom(this.#arraySize * 2 * KEY_BYTES + this.#places.length * 2 * PLACE_BYTES);
    const keys: unknown[] = [];
    for (let key = 1; key <= this.#arraySize; key++) if (this.has(key)) keys.push(key);
    for (const key of this.#hashedKeys()) keys.push(key);
    countsByBits.fill(0);
    for (const key of keys) if (isArrayKey(key)) countsByBits[32 - Math.clz32(key - 1)]++;
    if (isArrayKey(newKey)) countsByBits[32 - Math.clz32(newKey - 1)]++;
    let count = 0;
    let arrayCount = 0;
    this.#arraySize = 0;
    for (let bits = 0; bits <= ARRAY_KEY_BITS && (1 << bits) >> 1 <= keys.length; bits++) {
      count += countsByBits[bits];
      if (2 * count <= 1 << bits) continue;
      this.#arraySize = 1 << bits;
      arrayCount = count;
    }
    this.#newHashPart(keys.length + 1 - arrayCount, keys);
  }

  #newHashPart(count: number, keys: readonly unknown[]): void {
    const size = count === 0 ? 0 : 1 << (32 - Math.clz32(count - 1));
    if (size > this.#places.length) charge((size - this.#places.length) * PLACE_BYTES);
    this.#places = new Array(size).fill(undefined);
    if (this.#hashed.size > 0) this.#hashed.clear();
    this.#longKeys = null;
    this.#freeBelow = size;
    for (const key of keys) if (!this.#isInArray(key)) this.#place(key);
  }
}

function isArrayKey(key: unknown): key is number {
  return typeof key === 'number' && (key | 0) === key && key > 0 && key <= 1 << ARRAY_KEY_BITS;
}

/** The first choice of a key among `size` places. Tables and functions have it by their address in C, which no program can rely on. */
function homeOf(key: unknown, size: number): number {
  if (typeof key === 'number' && key !== 0) {
    double[0] = key;
    return ((halves[0] + halves[1]) >>> 0) % ((size - 1) | 1);
  }
  if (typeof key !== 'string') return key === true ? 1 & (size - 1) : 0;
  let hash = key.length;
  for (let i = key.length - 1; i >= 0; i--) hash ^= (hash << 5) + (hash >>> 2) + key.charCodeAt(i);
  return hash & (size - 1);
}
