// Keeps the garbage of the process in proportion to `maxmemory`.
//
// V8 lets 32 MB of short-lived buffers and 64 MB of others pile up before it collects them, and grows its young generation to 32 MB or
// more. The C library keeps the peak of these buffers for good. Beside a small data set that is too much.

import { getHeapSpaceStatistics, setFlagsFromString } from 'node:v8';
import { collectYoungGarbage } from './garbage.ts';

/** V8 begins a full collection, in small steps, when its buffers have grown by more than 64 MiB. */
const NOTICED_BYTES: number = 65 * 1024 * 1024;
/** Calls between two full collections, which bounds their share of the CPU. */
const CALLS_BETWEEN_MIN = 2;

export class GarbageLimit {
  /** The fewest bytes in buffers since the last full collection began. What is above may be garbage. */
  #floorBytes = Number.POSITIVE_INFINITY;
  #hasCollectedYoung = false;
  #callsSinceFull = 0;
  #mayYoungGrow = true;

  /** To be called about ten times a second while the server is busy. `bytes` applies to buffers, and to each half of the young generation. 0 means no limit. */
  apply(bytes: number): void {
    this.#allowYoungGrowth(bytes === 0 || youngBytes() < 2 * bytes);
    if (bytes === 0) return;
    const { arrayBuffers } = process.memoryUsage();
    this.#floorBytes = Math.min(this.#floorBytes, arrayBuffers);
    this.#callsSinceFull++;
    if (arrayBuffers - this.#floorBytes < bytes) this.#hasCollectedYoung = false;
    else if (this.#hasCollectedYoung && this.#callsSinceFull >= CALLS_BETWEEN_MIN) {
      // The buffer is never written, so it takes no memory.
      void new ArrayBuffer(NOTICED_BYTES);
      this.#floorBytes = arrayBuffers;
      this.#hasCollectedYoung = false;
      this.#callsSinceFull = 0;
    } else {
      // This takes less than a millisecond. Another thread frees the buffers, so the next call sees whether it was enough.
      collectYoungGarbage();
      this.#hasCollectedYoung = true;
    }
  }

  #allowYoungGrowth(isAllowed: boolean): void {
    if (isAllowed === this.#mayYoungGrow) return;
    this.#mayYoungGrow = isAllowed;
    setFlagsFromString(`--semi-space-growth-factor=${isAllowed ? 2 : 1}`);
  }
}

function youngBytes(): number {
  const young = getHeapSpaceStatistics().find(({ space_name }) => space_name === 'new_space');
  return young?.space_size ?? 0;
}
