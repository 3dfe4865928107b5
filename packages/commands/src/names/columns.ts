// Hot path: numbers by an id, and lists of ids, in typed arrays. They cost the garbage collector nothing.

import { noteReleasedMemory } from '@slotmesh/arena';

/** No id. */
export const NONE = -1;

const FIRST_LENGTH = 16;
/** A longer array is freed when its table is emptied. */
const KEPT_LENGTH = 1024;

const NO_INTEGERS: Int32Array = new Int32Array(0);
const NO_DOUBLES: Float64Array = new Float64Array(0);

/** Signed 32-bit integers by an index. Only what has been set may be read. */
export class Integers {
  #values = NO_INTEGERS;

  at(index: number): number {
    return this.#values[index];
  }

  set(index: number, value: number): void {
    if (index >= this.#values.length) {
      const longer = new Int32Array(lengthFor(index));
      longer.set(this.#values);
      this.#values = longer;
    }
    this.#values[index] = value;
  }

  clear(): void {
    if (this.#values.length <= KEPT_LENGTH) return;
    noteReleasedMemory(this.#values.byteLength, true);
    this.#values = NO_INTEGERS;
  }
}

/** Doubles by an index, 0 unless set. A column of zeros takes no memory. */
export class Doubles {
  #values = NO_DOUBLES;

  at(index: number): number {
    return index < this.#values.length ? this.#values[index] : 0;
  }

  set(index: number, value: number): void {
    if (index >= this.#values.length) {
      if (value === 0) return;
      const longer = new Float64Array(lengthFor(index));
      longer.set(this.#values);
      this.#values = longer;
    }
    this.#values[index] = value;
  }

  /** Values may stay, so an index has to be set before it is read again. */
  clear(): void {
    if (this.#values.length > KEPT_LENGTH) this.#values = NO_DOUBLES;
  }
}

/** The power of two above an index. */
function lengthFor(index: number): number {
  return Math.max(FIRST_LENGTH, 2 ** (32 - Math.clz32(index)));
}

/** Doubly linked lists of ids. An id is in one list at most. The caller keeps the first id of each list, {@link NONE} for an empty one. */
export class Lists {
  /** For each id the next one, and the previous one. The previous id of the first is the last. */
  readonly #links = new Integers();

  next(id: number): number {
    return this.#links.at(2 * id);
  }

  /** Returns the first id of the list. */
  append(first: number, id: number): number {
    const links = this.#links;
    const last = first === NONE ? id : links.at(2 * first + 1);
    links.set(2 * id + 1, last);
    links.set(2 * id, NONE);
    if (first === NONE) return id;
    links.set(2 * last, id);
    links.set(2 * first + 1, id);
    return first;
  }

  /** Returns the first id of the list. */
  remove(first: number, id: number): number {
    const links = this.#links;
    const next = links.at(2 * id);
    const previous = links.at(2 * id + 1);
    links.set(2 * (next === NONE ? first : next) + 1, previous);
    if (id === first) return next;
    links.set(2 * previous, next);
    return first;
  }

  clear(): void {
    this.#links.clear();
  }
}

/** Gives out small ids, and finds them by a hash. The caller compares what the ids stand for. */
export class HashedIds {
  size = 0;
  /** All ids are below this. */
  end = 0;
  /** For each id its hash, and the next id in its bucket. For a free id, the second number is `FREE` minus the next free id. */
  readonly #records = new Integers();
  #buckets = NO_INTEGERS;
  #free = NONE;

  has(id: number): boolean {
    return id < this.end && this.#records.at(2 * id + 1) >= NONE;
  }

  hashOf(id: number): number {
    return this.#records.at(2 * id);
  }

  /** The first id with this hash, or {@link NONE}. */
  first(hash: number): number {
    if (this.size === 0) return NONE;
    return this.#from(this.#buckets[hash & (this.#buckets.length - 1)], hash);
  }

  /** The next id with the same hash, or {@link NONE}. */
  next(id: number): number {
    return this.#from(this.#records.at(2 * id + 1), this.hashOf(id));
  }

  #from(first: number, hash: number): number {
    let id = first;
    while (id !== NONE && this.#records.at(2 * id) !== hash) id = this.#records.at(2 * id + 1);
    return id;
  }

  /** `hash` is a signed 32-bit integer. Without removals, ids count up from 0. */
  add(hash: number): number {
    if (this.size === this.#buckets.length) this.#grow();
    const id = this.#free === NONE ? this.end++ : this.#free;
    if (id === this.#free) this.#free = FREE - this.#records.at(2 * id + 1);
    this.#records.set(2 * id, hash);
    this.#insert(id);
    this.size++;
    return id;
  }

  remove(id: number): void {
    const records = this.#records;
    const bucket = this.hashOf(id) & (this.#buckets.length - 1);
    const next = records.at(2 * id + 1);
    let before = this.#buckets[bucket];
    if (before === id) this.#buckets[bucket] = next;
    else {
      while (records.at(2 * before + 1) !== id) before = records.at(2 * before + 1);
      records.set(2 * before + 1, next);
    }
    records.set(2 * id + 1, FREE - this.#free);
    this.#free = id;
    this.size--;
  }

  clear(): void {
    if (this.#buckets.length > KEPT_LENGTH) this.#buckets = NO_INTEGERS;
    else if (this.size > 0) this.#buckets.fill(NONE);
    this.#records.clear();
    this.#free = NONE;
    this.size = 0;
    this.end = 0;
  }

  #insert(id: number): void {
    const bucket = this.hashOf(id) & (this.#buckets.length - 1);
    this.#records.set(2 * id + 1, this.#buckets[bucket]);
    this.#buckets[bucket] = id;
  }

  /** No id is free at this point: there are never more ids than buckets. */
  #grow(): void {
    this.#buckets = new Int32Array(lengthFor(this.size)).fill(NONE);
    for (let id = 0; id < this.end; id++) this.#insert(id);
  }
}

/** Keeps the links of free ids below {@link NONE}. */
const FREE = -3;
