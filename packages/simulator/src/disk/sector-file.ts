// One file of a simulated disk, as the page cache and the medium have it. The kernel stores each sector and the size when it likes,
// in any order. Only a successful sync gives a guarantee.

import { type Choices, resized } from './virtual-disk.ts';

export const SECTOR_BYTES = 512;

/** A sector as one write left it. The kernel may store any such version. */
interface DirtySector {
  readonly change: number;
  readonly position: number;
  readonly bytes: Uint8Array;
}

/** The state of a file when a sync began: the sync covers nothing later. */
export interface SyncPoint {
  readonly change: number;
  readonly sizeBytes: number;
}

export class SectorFile {
  modifiedMs = 0;
  sizeBytes: number;
  /** The page cache. Zeros follow the content. */
  #cache: Uint8Array;
  /** The medium. Zeros follow the content. */
  #stored: Uint8Array;
  #storedBytes: number;
  /** The smallest size since the last sync: less than {@link #storedBytes} after a cut. */
  #sizeBytesMin: number;
  #dirty: DirtySector[] = [];
  #changes = 0;

  /** `content` is durable. */
  constructor(content: Uint8Array = new Uint8Array(0)) {
    this.#cache = content.slice();
    this.#stored = content.slice();
    this.sizeBytes = content.length;
    this.#storedBytes = content.length;
    this.#sizeBytesMin = content.length;
  }

  /** A copy of what a reader sees. */
  content(): Uint8Array {
    return this.#cache.slice(0, this.sizeBytes);
  }

  write(position: number, bytes: Uint8Array): void {
    const end = position + bytes.length;
    this.#cache = withRoom(this.#cache, end);
    this.#cache.set(bytes, position);
    this.sizeBytes = Math.max(this.sizeBytes, end);
    const change = ++this.#changes;
    for (let at = position - (position % SECTOR_BYTES); at < end; at += SECTOR_BYTES) {
      this.#dirty.push({ change, position: at, bytes: this.#cache.slice(at, at + SECTOR_BYTES) });
    }
  }

  cut(sizeBytes: number): void {
    this.#cache = withRoom(this.#cache, sizeBytes).fill(0, sizeBytes);
    this.sizeBytes = sizeBytes;
    this.#sizeBytesMin = Math.min(this.#sizeBytesMin, sizeBytes);
  }

  /** Inverts bits of a byte for readers. A second call undoes that. */
  toggle(position: number, mask: number): void {
    this.#cache[position] ^= mask;
  }

  syncPoint(): SyncPoint {
    return { change: this.#changes, sizeBytes: this.sizeBytes };
  }

  synced({ change, sizeBytes }: SyncPoint): void {
    this.#clean(change, () => true);
    this.#stored = withRoom(this.#stored, sizeBytes).fill(0, sizeBytes);
    this.#storedBytes = sizeBytes;
    this.#sizeBytesMin = Math.min(sizeBytes, this.sizeBytes);
  }

  /** As on Linux: the sectors count as clean, although only some were stored. Readers still get all of them from the cache. */
  syncFailed({ change }: SyncPoint, choices: Choices): void {
    this.#clean(change, () => choices.below(4) === 0);
  }

  #clean(lastChange: number, isStored: () => boolean): void {
    for (const { change, position, bytes } of this.#dirty) {
      if (change > lastChange || !isStored()) continue;
      this.#stored = withRoom(this.#stored, position + SECTOR_BYTES);
      this.#stored.set(bytes, position);
    }
    this.#dirty = this.#dirty.filter(({ change }) => change > lastChange);
  }

  /** One of the contents that a loss of power may leave. Blocks that the file got but never stored have zeros or `garbage`. */
  afterPowerLoss(choices: Choices, garbage: Uint8Array): Uint8Array {
    const least = this.#sizeBytesMin;
    const most = Math.max(this.#storedBytes, this.sizeBytes);
    const sizes = [least, most, most, least + choices.below(most - least + 1)];
    const result = withRoom(this.#stored.slice(), most);
    if (garbage.length > 0 && choices.below(2) === 0) {
      for (let at = this.#storedBytes; at < most; at++) result[at] = garbage[at % garbage.length];
    }
    // Of four sectors, from none to all survive.
    const survivors = choices.below(5);
    for (const { position, bytes } of this.#dirty) {
      if (position < most && choices.below(4) < survivors) result.set(bytes, position);
    }
    return result.slice(0, sizes[choices.below(sizes.length)]);
  }
}

/** The array, or a longer copy, with whole sectors up to this size. */
function withRoom(bytes: Uint8Array, sizeBytes: number): Uint8Array {
  const needed = Math.ceil(sizeBytes / SECTOR_BYTES) * SECTOR_BYTES;
  return bytes.length >= needed ? bytes : resized(bytes, needed * 2);
}
