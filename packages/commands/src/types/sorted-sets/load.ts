// Loads a sorted set from an RDB file or a payload. Its first members are gathered and sorted once, which takes a third of the time to
// insert each into two trees.

import type { Collections, ValueCell } from '@slotmesh/collections';
import type { RdbRange } from '@slotmesh/rdb';
import type { ElementLoader } from '../../data/registry/data-type.ts';

/** The gathered members become trees in one step, which has to be short. */
const GATHERED_COUNT_MAX = 8192;
const GATHERED_BYTES_MAX = 512 * 1024;
/** That step is ten times slower until V8 has optimized it. So the limit starts here, and grows by a quarter of each step. */
const FIRST_COUNT_MAX = 512;

export class SortedSetLoader implements ElementLoader {
  readonly reader: Collections['sortedSets'];
  readonly #collections: Collections;
  #gatheredBytes = 0;
  #countMax = FIRST_COUNT_MAX;

  constructor(collections: Collections) {
    this.#collections = collections;
    this.reader = collections.sortedSets;
  }

  member({ bytes, start, end }: RdbRange, score: number): boolean {
    const { sortedSets: sets, gathered } = this.#collections;
    if (gathered.count > 0 || sets.count === 0) {
      this.#gatheredBytes += end - start;
      if (gathered.count < this.#countMax && this.#gatheredBytes <= GATHERED_BYTES_MAX) {
        return gathered.addNew(bytes, start, end, score);
      }
      this.end();
    }
    if (sets.find(bytes, start, end)) return false;
    sets.set(score);
    return true;
  }

  keepsPacked(elements: number): boolean {
    return elements / 2 <= this.#collections.limits.zsetMaxListpackEntries;
  }

  unpack(packed: ValueCell): void {
    const source = this.#collections.otherSortedSets;
    source.open(packed);
    for (let more = source.seek(0); more; more = source.next()) {
      const { memberBytes: bytes, memberStart: start, memberEnd: end, score } = source;
      this.member({ bytes, start, end }, score);
    }
  }

  end(): void {
    const { sortedSets: sets, gathered } = this.#collections;
    if (gathered.count > 0) sets.createOf(sets.cell, gathered);
    this.#countMax = Math.min(this.#countMax + (gathered.count >> 2), GATHERED_COUNT_MAX);
    gathered.clear();
    this.#gatheredBytes = 0;
  }
}
