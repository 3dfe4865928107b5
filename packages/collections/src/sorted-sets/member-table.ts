// Hot path: the members and scores that a command gathers for its result; bench in apps/node/bench/all-commands.
//
// A hash table outside of the JavaScript heap. To sort it once takes a fraction of the time that two trees need to stay in order.

import { compareBytes, type KeyProbe, sameBytes, writeBytes } from '@slotmesh/arena';
import { indexesByKey } from '../index-order.ts';
import { hashOf, type MemberSource } from '../member-source.ts';

const NO_BYTES: Uint8Array = new Uint8Array(0);
const NO_NUMBERS: Float64Array = new Float64Array(0);
const NO_WORDS: Int32Array = new Int32Array(0);
const FIRST_COUNT = 64;
/** Room for more members is given up when the table is cleared. */
const KEPT_COUNT_MAX = 8192;
const CHUNK_BYTES = 64 * 1024;
/** Where a name is stored: chunk, start and end. */
const PLACE_WORDS = 3;

/** Members have numbers from 0 on, in the order in which they were added. */
export class MemberTable {
  count = 0;
  /** By number. Both arrays are replaced when the table grows. */
  scores: Float64Array = NO_NUMBERS;
  hashes: Float64Array = NO_NUMBERS;
  longestBytes = 0;
  /** The member that {@link show} has read. */
  memberBytes: Uint8Array = NO_BYTES;
  memberStart = 0;
  memberEnd = 0;

  readonly #probe: KeyProbe;
  #places: Int32Array = NO_WORDS;
  readonly #chunks: Uint8Array[] = [];
  #chunkUsed = 0;
  /** Open addressing: the number of a member plus 1, or 0. Only {@link find} fills the first `#bucketCount` of them. */
  #buckets: Int32Array = NO_WORDS;
  #bucketCount = 0;
  #indexedCount = 0;

  constructor(probe: KeyProbe) {
    this.#probe = probe;
  }

  clear(): void {
    if (this.scores.length > KEPT_COUNT_MAX) {
      this.scores = this.hashes = NO_NUMBERS;
      this.#places = this.#buckets = NO_WORDS;
    }
    const kept = this.#chunks[0]?.length === CHUNK_BYTES ? 1 : 0;
    if (this.#chunks.length > kept) this.#chunks.length = kept;
    this.memberBytes = NO_BYTES;
    this.count = this.longestBytes = this.#chunkUsed = this.#bucketCount = 0;
  }

  /** Adds a copy of a member that the table does not have. */
  add(source: MemberSource, score: number): void {
    const { memberBytes, memberStart, memberEnd } = source;
    this.#add(memberBytes, memberStart, memberEnd, hashOf(source, this.#probe), score);
  }

  /** Adds a copy of `bytes[start, end)`. Returns false, without a change, if the table has that member. */
  addNew(bytes: Uint8Array, start: number, end: number, score: number): boolean {
    this.#probe.read(bytes, start, end);
    const { hash } = this.#probe;
    if (this.findName(bytes, start, end, hash) >= 0) return false;
    this.#add(bytes, start, end, hash, score);
    return true;
  }

  #add(bytes: Uint8Array, start: number, end: number, hash: number, score: number): void {
    const length = end - start;
    const chunks = this.#chunks;
    if (this.count === this.scores.length) this.#grow();
    if (chunks.length === 0 || this.#chunkUsed + length > CHUNK_BYTES) {
      chunks.push(new Uint8Array(Math.max(length, CHUNK_BYTES)));
      this.#chunkUsed = 0;
    }
    writeBytes(chunks[chunks.length - 1], this.#chunkUsed, bytes, start, end);
    const i = this.count++;
    this.#places[i * PLACE_WORDS] = chunks.length - 1;
    this.#places[i * PLACE_WORDS + 1] = this.#chunkUsed;
    this.#chunkUsed += length;
    this.#places[i * PLACE_WORDS + 2] = this.#chunkUsed;
    this.scores[i] = score;
    this.hashes[i] = hash;
    if (length > this.longestBytes) this.longestBytes = length;
  }

  /** The number of a member, or -1. */
  find(source: MemberSource): number {
    const { memberBytes, memberStart, memberEnd } = source;
    return this.findName(memberBytes, memberStart, memberEnd, hashOf(source, this.#probe));
  }

  /** As {@link find}, for `bytes[start, end)` with its hash. */
  findName(bytes: Uint8Array, start: number, end: number, hash: number): number {
    this.#index();
    const buckets = this.#buckets;
    const mask = this.#bucketCount - 1;
    for (let at = hash & mask; buckets[at] !== 0; at = (at + 1) & mask) {
      const i = buckets[at] - 1;
      if (this.hashes[i] !== hash) continue;
      this.show(i);
      if (this.memberEnd - this.memberStart !== end - start) continue;
      if (sameBytes(this.memberBytes, this.memberStart, bytes, start, end)) return i;
    }
    return -1;
  }

  /** Removes the members that have been given the score NaN. The others get new numbers. */
  removeUnscored(): void {
    const { count, scores, hashes } = this;
    const places = this.#places;
    this.count = this.longestBytes = this.#bucketCount = 0;
    for (let i = 0; i < count; i++) {
      if (Number.isNaN(scores[i])) continue;
      const to = this.count++;
      scores[to] = scores[i];
      hashes[to] = hashes[i];
      for (let k = 0; k < PLACE_WORDS; k++)
        places[to * PLACE_WORDS + k] = places[i * PLACE_WORDS + k];
      this.show(to);
      this.longestBytes = Math.max(this.longestBytes, this.memberEnd - this.memberStart);
    }
  }

  show(i: number): void {
    const places = this.#places;
    this.memberBytes = this.#chunks[places[i * PLACE_WORDS]];
    this.memberStart = places[i * PLACE_WORDS + 1];
    this.memberEnd = places[i * PLACE_WORDS + 2];
  }

  /** The numbers of the members, ordered by {@link scores} or {@link hashes}, and then by name. */
  orderBy(keys: Float64Array): Int32Array {
    return indexesByKey(keys, this.count, (i, j) => {
      this.show(i);
      const { memberBytes, memberStart, memberEnd } = this;
      this.show(j);
      return compareBytes(
        memberBytes,
        memberStart,
        memberEnd,
        this.memberBytes,
        this.memberStart,
        this.memberEnd,
      );
    });
  }

  /** Enters new members into the buckets, of which more than half stay empty. */
  #index(): void {
    if (2 * this.count >= this.#bucketCount) {
      const size = Math.max(2 * FIRST_COUNT, 2 << (32 - Math.clz32(this.count)));
      if (size > this.#buckets.length) this.#buckets = new Int32Array(size);
      else this.#buckets.fill(0, 0, size);
      this.#bucketCount = size;
      this.#indexedCount = 0;
    }
    const buckets = this.#buckets;
    const mask = this.#bucketCount - 1;
    while (this.#indexedCount < this.count) {
      let at = this.hashes[this.#indexedCount] & mask;
      while (buckets[at] !== 0) at = (at + 1) & mask;
      buckets[at] = ++this.#indexedCount;
    }
  }

  #grow(): void {
    const size = Math.max(FIRST_COUNT, 2 * this.count);
    const scores = new Float64Array(size);
    const hashes = new Float64Array(size);
    const places = new Int32Array(size * PLACE_WORDS);
    scores.set(this.scores);
    hashes.set(this.hashes);
    places.set(this.#places);
    this.scores = scores;
    this.hashes = hashes;
    this.#places = places;
  }
}
