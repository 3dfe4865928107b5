// Hot path: the entries that expire, ordered by expiry; bench in bench/keyspace.bench.ts.
//
// A heap with four children per node, in chunks of typed arrays, so that it grows without a pause. Each entry stores its
// place in the heap, so that it can be removed.

import { mappedSharedBuffer, noteReleasedMemory } from '@slotmesh/arena';

const CHUNK_BITS = 12;
const CHUNK: number = 1 << CHUNK_BITS;
const CHUNK_MASK: number = CHUNK - 1;
/** Bytes per entry in the heap. */
export const HEAP_ENTRY_BYTES = 12;
const CHUNK_BYTES: number = CHUNK * HEAP_ENTRY_BYTES;

/** See {@link ExpiryHeap.postponeFirst}. */
const POSTPONED_MS = 1000;

/** Stores in an entry its place in the heap. -1 means that it left the heap. */
export type PlaceEntry = (ref: number, place: number) => void;

export class ExpiryHeap {
  size = 0;
  /** Sum of all expiries, for the mean. */
  totalMs = 0;
  readonly #place: PlaceEntry;
  readonly #times: Float64Array[] = [];
  readonly #refs: Int32Array[] = [];

  constructor(place: PlaceEntry) {
    this.#place = place;
  }

  /** Bytes that the heap holds. */
  get heldBytes(): number {
    return this.#times.length * CHUNK_BYTES;
  }

  timeAt(place: number): number {
    return this.#times[place >>> CHUNK_BITS][place & CHUNK_MASK];
  }

  refAt(place: number): number {
    return this.#refs[place >>> CHUNK_BITS][place & CHUNK_MASK];
  }

  /** Number of entries that expire before a time, counted up to `limit`. */
  countBefore(timeMs: number, limit: number): number {
    let count = 0;
    // All entries below a node expire later than the node.
    const places = this.size > 0 && this.timeAt(0) < timeMs ? [0] : [];
    for (let place = places.pop(); place !== undefined && count < limit; place = places.pop()) {
      count++;
      const first = 4 * place + 1;
      const end = Math.min(first + 4, this.size);
      for (let child = first; child < end; child++) {
        if (this.timeAt(child) < timeMs) places.push(child);
      }
    }
    return count;
  }

  add(ref: number, expireAtMs: number): void {
    const place = this.size++;
    if (place >>> CHUNK_BITS === this.#times.length) {
      const buffer = place === 0 ? new ArrayBuffer(CHUNK_BYTES) : mappedSharedBuffer(CHUNK_BYTES);
      this.#times.push(new Float64Array(buffer, 0, CHUNK));
      this.#refs.push(new Int32Array(buffer, CHUNK * Float64Array.BYTES_PER_ELEMENT, CHUNK));
    }
    this.totalMs += expireAtMs;
    this.#rise(ref, expireAtMs, place);
  }

  remove(place: number): void {
    this.totalMs -= this.timeAt(place);
    this.#place(this.refAt(place), -1);
    const last = --this.size;
    if (last !== place) this.#settle(this.refAt(last), this.timeAt(last), place);
    // One spare chunk stays, so that the heap does not free and allocate a chunk in turns.
    if (this.#times.length > (last >>> CHUNK_BITS) + 2) {
      this.#times.pop();
      this.#refs.pop();
      noteReleasedMemory(CHUNK_BYTES, false);
    }
  }

  change(place: number, expireAtMs: number): void {
    this.totalMs += expireAtMs - this.timeAt(place);
    this.#settle(this.refAt(place), expireAtMs, place);
  }

  /** The first entry has expired and stays for now. It comes first again in a second. */
  postponeFirst(nowMs: number): void {
    this.change(0, nowMs + POSTPONED_MS);
  }

  /** The entry at this place has a new reference. */
  relocate(place: number, ref: number): void {
    this.#refs[place >>> CHUNK_BITS][place & CHUNK_MASK] = ref;
  }

  #put(ref: number, time: number, place: number): void {
    this.#times[place >>> CHUNK_BITS][place & CHUNK_MASK] = time;
    this.#refs[place >>> CHUNK_BITS][place & CHUNK_MASK] = ref;
    this.#place(ref, place);
  }

  #settle(ref: number, time: number, place: number): void {
    if (place > 0 && this.timeAt((place - 1) >>> 2) > time) this.#rise(ref, time, place);
    else this.#sink(ref, time, place);
  }

  #rise(ref: number, time: number, from: number): void {
    let place = from;
    while (place > 0) {
      const above = (place - 1) >>> 2;
      const aboveTime = this.timeAt(above);
      if (aboveTime <= time) break;
      this.#put(this.refAt(above), aboveTime, place);
      place = above;
    }
    this.#put(ref, time, place);
  }

  #sink(ref: number, time: number, from: number): void {
    let place = from;
    for (;;) {
      const first = 4 * place + 1;
      const end = Math.min(first + 4, this.size);
      let below = -1;
      let soonest = time;
      for (let child = first; child < end; child++) {
        const childTime = this.timeAt(child);
        if (childTime < soonest) {
          soonest = childTime;
          below = child;
        }
      }
      if (below < 0) break;
      this.#put(this.refAt(below), soonest, place);
      place = below;
    }
    this.#put(ref, time, place);
  }
}
