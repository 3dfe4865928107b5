// Keeps the garbage of the process in proportion to `maxmemory`.
//
// V8 lets 32 MB of short-lived buffers and 64 MB of others pile up before it collects them, and grows its young generation to 32 MB or
// more. The C library keeps the peak of these buffers for good. Beside a small data set that is too much.

import { getHeapSpaceStatistics, setFlagsFromString } from 'node:v8';
import { collectYoungGarbage } from './garbage.ts';

/** V8 begins a full collection, in small steps, when its buffers have grown by more than 64 MiB. */
const NOTICED_BYTES: number = 65 * 1024 * 1024;
/** Time between two full collections, which bounds their share of the CPU. */
const FULL_PERIOD_MS = 200;
/** A snapshot makes garbage of 10 MB and more between two beats. While there is garbage, it is looked at this often. */
const WATCH_PERIOD_MS = 10;
const WATCH_MS = 200;

export class GarbageLimit {
  #limitBytes = 0;
  /** The fewest bytes in buffers since the last full collection began. What is above may be garbage. */
  #floorBytes = Number.POSITIVE_INFINITY;
  /** The bytes in buffers at the last collection of the young generation, or the fewest since. */
  #youngFloorBytes = Number.POSITIVE_INFINITY;
  #hasCollectedYoung = false;
  #fullMs = Number.NEGATIVE_INFINITY;
  #watchUntilMs = 0;
  #timer: NodeJS.Timeout | null = null;
  #mayYoungGrow = true;

  /** To be called about ten times a second while the server is busy. `bytes` applies to buffers, and to each half of the young generation. 0 means no limit. */
  apply(bytes: number): void {
    this.#allowYoungGrowth(bytes === 0 || youngBytes() < 2 * bytes);
    this.#limitBytes = bytes;
    if (this.#timer === null) this.#look();
  }

  #look(): void {
    this.#timer = null;
    if (this.#limitBytes === 0) return;
    const nowMs = performance.now();
    if (this.#collect(nowMs)) this.#watchUntilMs = nowMs + WATCH_MS;
    if (nowMs >= this.#watchUntilMs) return;
    this.#timer = setTimeout(() => this.#look(), WATCH_PERIOD_MS).unref();
  }

  /** Returns true if there was too much garbage. */
  #collect(nowMs: number): boolean {
    const { arrayBuffers } = process.memoryUsage();
    const survivedYoung = this.#hasCollectedYoung;
    this.#hasCollectedYoung = false;
    this.#floorBytes = Math.min(this.#floorBytes, arrayBuffers);
    this.#youngFloorBytes = Math.min(this.#youngFloorBytes, arrayBuffers);
    const isMuch = arrayBuffers - this.#floorBytes >= this.#limitBytes;
    if (isMuch && survivedYoung && nowMs - this.#fullMs >= FULL_PERIOD_MS) {
      // The buffer is never written, so it takes no memory.
      void new ArrayBuffer(NOTICED_BYTES);
      this.#floorBytes = arrayBuffers;
      this.#fullMs = nowMs;
      return true;
    }
    if (arrayBuffers - this.#youngFloorBytes < this.#limitBytes) return false;
    // This takes less than a millisecond. Another thread frees the buffers, so the next look sees whether it was enough.
    collectYoungGarbage();
    this.#youngFloorBytes = arrayBuffers;
    this.#hasCollectedYoung = true;
    return true;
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
