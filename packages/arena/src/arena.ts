// Hot path: blocks of memory outside of the JavaScript heap; bench in keyspace/bench/keyspace.bench.ts.
//
// Memory comes in segments of 256 KiB. A segment contains blocks of one size class. Its free blocks form a linked list,
// and the block freed last is allocated first. An empty segment is released. A block above 85 KiB has a segment of its own.
//
// A block is referred to by a number of 32 bits: the segment in the high bits, the block's first unit in the low bits. 0
// means none.

import { NO_SEGMENT, SegmentRegions } from './segment-regions.ts';
import { SharedSegments } from './shared-segments.ts';
import {
  BLOCK_UNITS_MAX,
  CLASS_CAPACITY,
  CLASS_COUNT,
  CLASS_UNITS,
  ENTRY_CLASSES,
  isSharedClass,
  PAGE_CLASSES,
  SEGMENT_BYTES,
  UNIT_BITS,
  UNIT_BYTES,
  UNIT_MASK,
  UNIT_WORDS,
} from './size-classes.ts';
import { Slabs } from './slabs.ts';

const NO_UNIT = -1;
/** The class of a segment that consists of one large block. */
const SINGLE_BLOCK = -1;
/** The segments that a reference can name: 2^17 of 256 KiB are 32 GiB. */
export const SEGMENTS_MAX: number = 2 ** (32 - UNIT_BITS);
const NO_WORDS: Int32Array = new Int32Array(0);
const NO_BYTES: Uint8Array = new Uint8Array(0);
const NO_VIEW: DataView = new DataView(NO_BYTES.buffer);

/** The first word of a free block. Used blocks begin with a kind, which is never 0. */
export const FREE_HEAD = 0;

/** No memory is left for another segment. */
export class ArenaFullError extends Error {
  readonly code = 'ARENA_FULL';
  constructor(segmentsMax: number = SEGMENTS_MAX) {
    super(
      `the database is full: it holds at most ${segmentsMax} segments of ${SEGMENT_BYTES} bytes`,
    );
    this.name = 'ArenaFullError';
  }
}

/** The limit of an {@link Arena}. Several arenas may share one object; each has the whole limit for itself. */
export interface ArenaCapacity {
  /** At most 131,072. */
  readonly segmentsMax: number;
  /** Written by the arenas: the most segments that any of them has had. */
  segmentsPeak: number;
  /** Memory returns to the OS in regions. This limits the size of new ones; without it they are very large. */
  regionBytesMax?: number | undefined;
}

/** Allocates blocks of memory outside of the JavaScript heap. A block is a number; {@link Arena.words} and the other views reach its content. */
export class Arena {
  /** By segment number: the same memory as words, as bytes, and as a view for unaligned words. */
  readonly words: Int32Array[] = [];
  readonly bytes: Uint8Array[] = [];
  readonly views: DataView[] = [];
  /** Bytes of all blocks in use, with their rounding. */
  usedBytes = 0;
  /** The memory of blocks that have a segment of their own. Several arenas may share it. */
  readonly slabs: Slabs;

  /** Bytes of the blocks that have a segment of their own. */
  #singleBytes = 0;
  #singleCount = 0;
  readonly #limit: ArenaCapacity;
  #retired = NO_SEGMENT;
  /** All retired segments, {@link retired} among them. */
  readonly #retiredSet: Set<number> = new Set();
  readonly #shared: SharedSegments = new SharedSegments();
  readonly #regions: SegmentRegions;
  readonly #freeNumbers: number[] = [];
  /**
   * By segment: class, blocks in use, first free block, first unit that was never used, and links of the list of segments
   * with room.
   */
  #class: Int32Array = new Int32Array(16);
  #used: Int32Array = new Int32Array(16);
  #freed: Int32Array = new Int32Array(16);
  #fresh: Int32Array = new Int32Array(16);
  #next: Int32Array = new Int32Array(16);
  #previous: Int32Array = new Int32Array(16);
  /** By class: first segment with room, number of segments, number of blocks in use. */
  readonly #roomy: Int32Array = new Int32Array(CLASS_COUNT).fill(NO_SEGMENT);
  readonly #segmentsOf: Int32Array = new Int32Array(CLASS_COUNT);
  readonly #usedOf: Float64Array = new Float64Array(CLASS_COUNT);

  constructor(
    capacity: ArenaCapacity = { segmentsMax: SEGMENTS_MAX, segmentsPeak: 0 },
    slabs: Slabs = new Slabs(),
  ) {
    this.#limit = capacity;
    this.#regions = new SegmentRegions(capacity);
    this.slabs = slabs;
  }

  /** Segments that contain blocks in use. */
  get openSegments(): number {
    return this.words.length - this.#freeNumbers.length;
  }

  /** Segments that the blocks in use would take without the gaps between them. */
  get filledSegments(): number {
    return this.#singleCount + (this.usedBytes - this.#singleBytes) / SEGMENT_BYTES;
  }

  /** Bytes of all segments, including spare ones. */
  get heldBytes(): number {
    return this.#shared.heldBytes + this.#regions.heldBytes + this.#singleBytes;
  }

  /** Releases all memory. The arena must not be used afterwards. */
  drop(): void {
    this.#shared.drop();
    this.#regions.drop();
    for (let segment = 0; this.#singleCount > 0; segment++) {
      if (this.#class[segment] === SINGLE_BLOCK && this.isOpen(segment)) this.#freeSingle(segment);
    }
  }

  /** Allocates a block of at least `units`, which may be at most {@link BLOCK_UNITS_MAX}. Its content is undefined. */
  allocate(units: number): number {
    return this.#allocate(ENTRY_CLASSES[units]);
  }

  /** Like {@link allocate}, without a limit. */
  allocateAny(units: number): number {
    return units <= BLOCK_UNITS_MAX ? this.allocate(units) : this.#allocateSingle(units);
  }

  /** Allocates a block of at least `units` for an index page. Its content is undefined. */
  allocatePage(units: number): number {
    return this.#allocate(PAGE_CLASSES[units]);
  }

  #allocate(sizeClass: number): number {
    let segment = this.#roomy[sizeClass];
    if (segment === NO_SEGMENT) segment = this.#open(sizeClass);
    const size = CLASS_UNITS[sizeClass];
    let unit = this.#freed[segment];
    if (unit === NO_UNIT) {
      unit = this.#fresh[segment];
      this.#fresh[segment] = unit + size;
    } else {
      this.#freed[segment] = this.words[segment][unit * UNIT_WORDS + 1];
    }
    if (++this.#used[segment] === this.#capacity(segment)) this.#unlink(segment);
    this.#usedOf[sizeClass]++;
    this.usedBytes += size * UNIT_BYTES;
    return (segment << UNIT_BITS) | unit;
  }

  free(ref: number): void {
    const segment = ref >>> UNIT_BITS;
    if (this.#class[segment] === SINGLE_BLOCK) {
      this.#freeSingle(segment);
      return;
    }
    const unit = ref & UNIT_MASK;
    const words = this.words[segment];
    words[unit * UNIT_WORDS] = FREE_HEAD;
    words[unit * UNIT_WORDS + 1] = this.#freed[segment];
    this.#freed[segment] = unit;
    const sizeClass = this.#class[segment];
    this.#usedOf[sizeClass]--;
    this.usedBytes -= CLASS_UNITS[sizeClass] * UNIT_BYTES;
    const used = this.#used[segment]--;
    if (used === this.#capacity(segment) && !this.isRetired(segment)) this.#link(segment);
    if (used === 1) this.#close(segment);
  }

  /** Size of a block in units, with its rounding. */
  unitsAt(ref: number): number {
    const segment = ref >>> UNIT_BITS;
    const sizeClass = this.#class[segment];
    return sizeClass === SINGLE_BLOCK
      ? this.words[segment].length / UNIT_WORDS
      : CLASS_UNITS[sizeClass];
  }

  /** Whether an entry of `units` would get a block of the same class as the one at `ref`. */
  fits(ref: number, units: number): boolean {
    return this.#class[ref >>> UNIT_BITS] === ENTRY_CLASSES[units];
  }

  // ---- for compaction ------------------------------------------------------------------------------------------

  get segmentCount(): number {
    return this.words.length;
  }

  isOpen(segment: number): boolean {
    return this.words[segment] !== NO_WORDS;
  }

  /** Free blocks in the other segments of a segment's class. */
  freeBeside(segment: number): number {
    const sizeClass = this.#class[segment];
    const capacity = CLASS_CAPACITY[sizeClass];
    const free = this.#segmentsOf[sizeClass] * capacity - this.#takenOf(sizeClass);
    return free - (this.#capacity(segment) - this.#used[segment]);
  }

  /** Blocks that cannot be allocated: those in use, and the first one of segment 0. */
  #takenOf(sizeClass: number): number {
    const hasFirst = this.segmentCount > 0 && this.isOpen(0) && this.#class[0] === sizeClass;
    return this.#usedOf[sizeClass] + (hasFirst ? 1 : 0);
  }

  /** The first unit of a segment that was never part of a block. */
  freshIn(segment: number): number {
    return this.#fresh[segment];
  }

  blockUnits(segment: number): number {
    return CLASS_UNITS[this.#class[segment]];
  }

  usedIn(segment: number): number {
    return this.#used[segment];
  }

  capacityOf(segment: number): number {
    return CLASS_CAPACITY[this.#class[segment]];
  }

  /** The segment that only takes blocks back until it is empty. -1 if there is none. */
  get retired(): number {
    return this.#retired;
  }

  /** Stops allocation from a segment. Call it for one segment at a time. */
  retire(segment: number): void {
    this.#retire(segment);
    this.#retired = segment;
  }

  #retire(segment: number): void {
    if (this.#used[segment] < this.#capacity(segment)) this.#unlink(segment);
    this.#retiredSet.add(segment);
  }

  isRetired(segment: number): boolean {
    return this.#retiredSet.has(segment);
  }

  /** Retired segments that still have blocks. */
  get retiredCount(): number {
    return this.#retiredSet.size;
  }

  /** Segments that would be empty if the blocks of each class were stored without gaps. */
  get surplusSegments(): number {
    let count = 0;
    for (let sizeClass = 0; sizeClass < CLASS_COUNT; sizeClass++) {
      if (this.#segmentsOf[sizeClass] > 0) count += this.#surplus(sizeClass);
    }
    return count;
  }

  /** The share of {@link surplusSegments} among the segments of a segment's class. */
  surplusShare(segment: number): number {
    const sizeClass = this.#class[segment];
    return this.#surplus(sizeClass) / this.#segmentsOf[sizeClass];
  }

  #surplus(sizeClass: number): number {
    const needed = Math.ceil(this.#takenOf(sizeClass) / CLASS_CAPACITY[sizeClass]);
    return this.#segmentsOf[sizeClass] - needed;
  }

  /** Retires {@link surplusSegments} segments: in each class those with the fewest blocks. None may be retired before. */
  retireSparse(): void {
    const left = Int32Array.from(CLASS_UNITS, (_, sizeClass) => this.#surplus(sizeClass));
    const order = new Uint32Array(this.words.length);
    let count = 0;
    for (let segment = 0; segment < order.length; segment++) {
      if (!this.isOpen(segment) || this.#class[segment] === SINGLE_BLOCK) continue;
      if (this.#used[segment] === this.#capacity(segment)) continue;
      order[count++] = this.#used[segment] * SEGMENTS_MAX + segment;
    }
    for (const key of order.subarray(0, count).sort()) {
      const segment = key % SEGMENTS_MAX;
      if (left[this.#class[segment]]-- > 0) this.#retire(segment);
    }
  }

  /** Allows allocation from all retired segments again. */
  reopenRetired(): void {
    for (const segment of this.#retiredSet) {
      if (this.#used[segment] < this.#capacity(segment)) this.#link(segment);
    }
    this.#retiredSet.clear();
    this.#retired = NO_SEGMENT;
  }

  /**
   * Moves a whole segment to other memory, if that helps to release a region. Returns false if there is nothing to move.
   * References to the segment's blocks stay valid, views of its bytes do not.
   */
  moveSegment(): boolean {
    const segment = this.#regions.segmentToMove();
    if (segment === NO_SEGMENT) return false;
    const from = this.words[segment];
    const to = this.#regions.take(segment);
    to.set(from.subarray(0, this.#fresh[segment] * UNIT_WORDS));
    this.#setMemory(segment, to);
    this.#regions.give(from);
    return true;
  }

  // ---- segments ------------------------------------------------------------------------------------------------

  #open(sizeClass: number): number {
    const segment = this.#freeNumbers.pop() ?? this.#newNumber();
    const words = isSharedClass(sizeClass) ? this.#shared.take() : this.#regions.take(segment);
    this.#setMemory(segment, words);
    this.#class[segment] = sizeClass;
    this.#freed[segment] = NO_UNIT;
    // Reference 0 means none, so the first block of segment 0 must always look free.
    if (segment === 0) words[0] = FREE_HEAD;
    this.#fresh[segment] = segment === 0 ? CLASS_UNITS[sizeClass] : 0;
    this.#used[segment] = 0;
    this.#segmentsOf[sizeClass]++;
    this.#link(segment);
    return segment;
  }

  #allocateSingle(units: number): number {
    let segment = this.#freeNumbers.pop() ?? this.#newNumber();
    if (segment === 0) {
      // Reference 0 means none.
      segment = this.#newNumber();
      this.#freeNumbers.push(0);
    }
    this.#class[segment] = SINGLE_BLOCK;
    this.#setSingle(segment, this.slabs.allocate(units * UNIT_BYTES));
    this.usedBytes += units * UNIT_BYTES;
    this.#singleBytes += units * UNIT_BYTES;
    this.#singleCount++;
    return segment << UNIT_BITS;
  }

  #setSingle(segment: number, { buffer, byteOffset, length }: Uint8Array): void {
    this.#setMemory(segment, new Int32Array(buffer, byteOffset, length >>> 2));
    this.slabs.add(this.bytes[segment], (copy) => {
      this.slabs.remove(this.bytes[segment]);
      this.#setSingle(segment, copy);
    });
  }

  #freeSingle(segment: number): void {
    const { byteLength } = this.words[segment];
    this.usedBytes -= byteLength;
    this.#singleBytes -= byteLength;
    this.#singleCount--;
    this.slabs.remove(this.bytes[segment]);
    this.#forget(segment);
  }

  #setMemory(segment: number, words: Int32Array): void {
    const { buffer, byteOffset, byteLength } = words;
    this.words[segment] = words;
    this.bytes[segment] = new Uint8Array(buffer, byteOffset, byteLength);
    this.views[segment] = new DataView(buffer, byteOffset, byteLength);
  }

  #close(segment: number): void {
    if (segment === this.#retired) this.#retired = NO_SEGMENT;
    if (!this.#retiredSet.delete(segment)) this.#unlink(segment);
    const sizeClass = this.#class[segment];
    this.#segmentsOf[sizeClass]--;
    (isSharedClass(sizeClass) ? this.#shared : this.#regions).give(this.words[segment]);
    this.#forget(segment);
  }

  #forget(segment: number): void {
    this.words[segment] = NO_WORDS;
    this.bytes[segment] = NO_BYTES;
    this.views[segment] = NO_VIEW;
    this.#freeNumbers.push(segment);
  }

  /** Segment 0 never allocates its first block. */
  #capacity(segment: number): number {
    const capacity = CLASS_CAPACITY[this.#class[segment]];
    return segment === 0 ? capacity - 1 : capacity;
  }

  #newNumber(): number {
    const segment = this.words.length;
    const limit = this.#limit;
    const segmentsMax = Math.min(limit.segmentsMax, SEGMENTS_MAX);
    if (segment >= segmentsMax) throw new ArenaFullError(segmentsMax);
    limit.segmentsPeak = Math.max(limit.segmentsPeak, segment + 1);
    if (segment === this.#class.length) {
      this.#class = doubled(this.#class);
      this.#used = doubled(this.#used);
      this.#freed = doubled(this.#freed);
      this.#fresh = doubled(this.#fresh);
      this.#next = doubled(this.#next);
      this.#previous = doubled(this.#previous);
    }
    this.words.push(NO_WORDS);
    this.bytes.push(NO_BYTES);
    this.views.push(NO_VIEW);
    return segment;
  }

  #link(segment: number): void {
    const sizeClass = this.#class[segment];
    const head = this.#roomy[sizeClass];
    this.#next[segment] = head;
    this.#previous[segment] = NO_SEGMENT;
    if (head !== NO_SEGMENT) this.#previous[head] = segment;
    this.#roomy[sizeClass] = segment;
  }

  #unlink(segment: number): void {
    const next = this.#next[segment];
    const previous = this.#previous[segment];
    if (next !== NO_SEGMENT) this.#previous[next] = previous;
    if (previous !== NO_SEGMENT) this.#next[previous] = next;
    else this.#roomy[this.#class[segment]] = next;
  }
}

function doubled(column: Int32Array): Int32Array {
  const larger = new Int32Array(column.length * 2);
  larger.set(column);
  return larger;
}
