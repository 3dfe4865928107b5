// Memory for the segments of small blocks: one SharedArrayBuffer per segment.
//
// V8 counts the bytes of ordinary ArrayBuffers, and collects garbage each time they have grown by 64 MB. It does not count
// SharedArrayBuffers, so a growing database causes no collections. Reading and writing elements is as fast as in ordinary
// buffers. Only copies by a call (`set`) are slow, and small blocks hold nothing that is copied that way.

import { mappedSharedBuffer } from './mapped-buffers.ts';
import { noteReleasedMemory } from './released-memory.ts';
import { SEGMENT_BYTES } from './size-classes.ts';

/** Free segments that are kept, so that a database whose size goes up and down does not ask the system each time. */
const SPARES_MAX = 8;

export class SharedSegments {
  /** Bytes of all segments, in use or spare. */
  heldBytes = 0;
  readonly #spares: Int32Array[] = [];

  /** Memory for a segment. Its content is undefined. */
  take(): Int32Array {
    const spare = this.#spares.pop();
    if (spare !== undefined) return spare;
    const words = new Int32Array(
      mappedSharedBuffer(SEGMENT_BYTES),
      0,
      SEGMENT_BYTES / Int32Array.BYTES_PER_ELEMENT,
    );
    this.heldBytes += SEGMENT_BYTES;
    return words;
  }

  /** Takes back memory that no segment uses any more. */
  give(words: Int32Array): void {
    if (this.#spares.length < SPARES_MAX) {
      this.#spares.push(words);
      return;
    }
    this.heldBytes -= SEGMENT_BYTES;
    noteReleasedMemory(SEGMENT_BYTES, false);
  }

  /** Releases all segments at once. */
  drop(): void {
    noteReleasedMemory(this.heldBytes, false);
    this.#spares.length = 0;
    this.heldBytes = 0;
  }
}
