// Memory for the segments of larger blocks: ordinary ArrayBuffers, each with room for many segments.
//
// V8 copies bytes between ordinary buffers several times as fast as to or from a SharedArrayBuffer. But it counts ordinary
// buffers, and collects garbage each time their total has grown by 64 MB. With few large buffers, called regions here,
// there is about one collection per region. An unused part of a region costs nothing: the system provides a page of memory
// when it is first written.
//
// Memory goes back to the system only by whole regions. So when many segments are free, `segmentToMove` chooses a region to
// empty, and the arena moves its segments to other regions. A region of which more than half is in use stays if the others
// have no room for its segments: to empty it would need as much memory again for a moment. So under a memory limit the regions
// are small: the extra collections end when the data stop growing.

import { mappedBuffer } from './mapped-buffers.ts';
import { noteReleasedMemory } from './released-memory.ts';
import { SEGMENT_BYTES } from './size-classes.ts';

export const NO_SEGMENT = -1;
const SEGMENT_WORDS: number = SEGMENT_BYTES / Int32Array.BYTES_PER_ELEMENT;
/** Until there is this much memory, 4 MiB, each new region is as large as all others together. */
const DOUBLING_SEGMENTS_MAX = 16;
/** From then on a region is twice as large as all others together, within these limits: 512 MiB and 1 GiB. */
const LARGE_REGION_SEGMENTS_MIN = 2048;
const LARGE_REGION_SEGMENTS_MAX = 4096;
/** Fewer free segments than this stay: 1 MiB. */
const FREE_SEGMENTS_MIN = 4;
/** A smaller share of free segments stays as well: to move segments for it would cost more than it saves. */
const FREE_SHARE_MIN = 1 / 16;
/** The same if regions are small, so that few segments have to move. */
const SMALL_FREE_SHARE_MIN = 1 / 64;

interface Region {
  readonly buffer: ArrayBuffer;
  /** The number of the segment at each place, or {@link NO_SEGMENT}. */
  readonly segments: Int32Array;
  /** Places in use. */
  used: number;
  /** Places that were ever in use; they come first. The system has provided memory only for these. */
  touched: number;
}

export class SegmentRegions {
  /** Bytes of the segments in use, and of free ones for which the system has provided memory. */
  heldBytes = 0;
  readonly #regions: Region[] = [];
  /** The region that is being emptied: no segment is taken from it. */
  #leaving: Region | null = null;
  readonly #options: { readonly regionBytesMax?: number | undefined };

  /** `options` may change at any time. */
  constructor(options: { readonly regionBytesMax?: number | undefined } = {}) {
    this.#options = options;
  }

  /** Memory for a segment. Its content is undefined. */
  take(segment: number): Int32Array {
    const region = this.#regionWithRoom();
    const place = region.segments.indexOf(NO_SEGMENT);
    region.segments[place] = segment;
    region.used++;
    if (place === region.touched) {
      region.touched++;
      this.heldBytes += SEGMENT_BYTES;
    }
    return new Int32Array(region.buffer, place * SEGMENT_BYTES, SEGMENT_WORDS);
  }

  /** Takes back memory that no segment uses any more. */
  give(words: Int32Array): void {
    const region = this.#regions.find(({ buffer }) => buffer === words.buffer)!;
    region.segments[words.byteOffset / SEGMENT_BYTES] = NO_SEGMENT;
    region.used--;
  }

  /** Releases all regions at once. */
  drop(): void {
    noteReleasedMemory(this.heldBytes, true);
    this.#regions.length = 0;
    this.#leaving = null;
    this.heldBytes = 0;
  }

  /**
   * The next segment to move to other memory, so that its region can be released; {@link NO_SEGMENT} if too little is free.
   * Releases the region once it is empty.
   */
  segmentToMove(): number {
    for (;;) {
      this.#leaving ??= this.#regionToEmpty();
      const region = this.#leaving;
      if (region === null) return NO_SEGMENT;
      if (region.used > 0) return region.segments.find((segment) => segment !== NO_SEGMENT)!;
      this.#leaving = null;
      this.#release(region);
    }
  }

  /** Prefers memory that the system has already provided, and the oldest region, so that the newer ones become empty. */
  #regionWithRoom(): Region {
    const regions = this.#regions.filter((region) => region !== this.#leaving);
    return (
      regions.find(({ used, touched }) => used < touched) ??
      regions.find(({ used, segments }) => used < segments.length) ??
      this.#reserve(regions)
    );
  }

  /** Adds a region. `others` are those that stay. */
  #reserve(others: readonly Region[]): Region {
    const reserved = others.reduce((sum, { segments }) => sum + segments.length, 0);
    const sizeMax = (this.#options.regionBytesMax ?? Number.POSITIVE_INFINITY) / SEGMENT_BYTES;
    const size = Math.min(regionSize(reserved), Math.ceil(sizeMax));
    const buffer = newBuffer(size);
    const places = Math.min(size, buffer.byteLength / SEGMENT_BYTES);
    const segments = new Int32Array(places).fill(NO_SEGMENT);
    const region = { buffer, segments, used: 0, touched: 0 };
    this.#regions.push(region);
    return region;
  }

  /** The region that releases most memory when it is emptied; null if too little is free. */
  #regionToEmpty(): Region | null {
    const touched = this.heldBytes / SEGMENT_BYTES;
    const free = this.#regions.reduce((left, { used }) => left - used, touched);
    const share =
      this.#options.regionBytesMax === undefined ? FREE_SHARE_MIN : SMALL_FREE_SHARE_MIN;
    if (free < Math.max(FREE_SEGMENTS_MIN, touched * share)) return null;
    let best: Region | null = null;
    let mostReleased = 0;
    for (const region of this.#regions) {
      const freeHere = region.touched - region.used;
      // Segments that find no free place in other regions need new memory until this region is released.
      const added = Math.max(0, region.used - (free - freeHere));
      const released = region.touched - added;
      if (added > freeHere || released <= mostReleased) continue;
      best = region;
      mostReleased = released;
    }
    return best;
  }

  #release(region: Region): void {
    const bytes = region.touched * SEGMENT_BYTES;
    this.#regions.splice(this.#regions.indexOf(region), 1);
    this.heldBytes -= bytes;
    noteReleasedMemory(bytes, true);
  }
}

/** Size of the next region in segments, if all others have `reserved` segments. */
function regionSize(reserved: number): number {
  if (reserved < DOUBLING_SEGMENTS_MAX) return Math.max(1, reserved);
  return Math.min(Math.max(LARGE_REGION_SEGMENTS_MIN, 2 * reserved), LARGE_REGION_SEGMENTS_MAX);
}

/** A buffer for `segments` segments, or for fewer where the system refuses to reserve as much address space. */
function newBuffer(segments: number): ArrayBuffer {
  for (let size = segments; ; size >>= 1) {
    try {
      const bytes = size * SEGMENT_BYTES;
      return size < DOUBLING_SEGMENTS_MAX ? new ArrayBuffer(bytes) : mappedBuffer(bytes);
    } catch (error) {
      if (size === 1) throw error;
    }
  }
}
