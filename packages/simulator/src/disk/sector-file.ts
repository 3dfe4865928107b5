// One file of a simulated disk, as the page cache and the medium have it. The kernel stores each sector and the size when it likes,
// in any order. Only a successful sync gives a guarantee.

import type { Random } from '@slotmesh/machine';

export const SECTOR_BYTES = 512;

/** Decides which of several outcomes happens: a random stream, or a test that tries all of them. */
export type Choices = Pick<Random, 'below'>;

/** By their numbers. A sector is replaced and never changed, so the cache and the medium share it. Missing bytes are zeros. */
type Sectors = Uint8Array[];

/** A sector as one write left it. The kernel may store any such version. */
interface DirtySector {
  readonly change: number;
  readonly number: number;
  readonly bytes: Uint8Array;
}

/** The state of a file when a sync began: the sync covers nothing later. */
export interface SyncPoint {
  readonly change: number;
  readonly sizeBytes: number;
}

const EMPTY = new Uint8Array(0);

export class SectorFile {
  modifiedMs = 0;
  sizeBytes = 0;
  readonly #cache: Sectors = [];
  readonly #stored: Sectors = [];
  #storedBytes = 0;
  /** The smallest size since the last sync: less than {@link #storedBytes} after a cut. */
  #sizeBytesMin = 0;
  #dirty: DirtySector[] = [];
  #changes = 0;

  /** `content` is durable. */
  constructor(content: Uint8Array = EMPTY) {
    this.write(0, content);
    this.synced(this.syncPoint());
  }

  /** A copy of what a reader sees. */
  content(): Uint8Array {
    return joined(this.#cache, this.sizeBytes);
  }

  write(position: number, bytes: Uint8Array): void {
    const end = position + bytes.length;
    const [first, last] = [Math.floor(position / SECTOR_BYTES), Math.ceil(end / SECTOR_BYTES)];
    const span = joined(this.#cache.slice(first, last), (last - first) * SECTOR_BYTES);
    span.set(bytes, position % SECTOR_BYTES);
    this.sizeBytes = Math.max(this.sizeBytes, end);
    const change = ++this.#changes;
    for (let number = first, at = 0; number < last; number++, at += SECTOR_BYTES) {
      this.#cache[number] = span.subarray(at, at + SECTOR_BYTES);
      this.#dirty.push({ change, number, bytes: this.#cache[number] });
    }
  }

  cut(sizeBytes: number): void {
    truncate(this.#cache, sizeBytes);
    this.sizeBytes = sizeBytes;
    this.#sizeBytesMin = Math.min(this.#sizeBytesMin, sizeBytes);
  }

  /** Inverts a bit for readers. A second call undoes that. */
  toggle(position: number, bit: number): void {
    const number = Math.floor(position / SECTOR_BYTES);
    this.#cache[number] = flipBit(this.#cache[number], (position % SECTOR_BYTES) * 8 + bit);
  }

  syncPoint(): SyncPoint {
    return { change: this.#changes, sizeBytes: this.sizeBytes };
  }

  synced({ change, sizeBytes }: SyncPoint): void {
    this.#clean(change, () => true);
    truncate(this.#stored, sizeBytes);
    this.#storedBytes = sizeBytes;
    this.#sizeBytesMin = Math.min(sizeBytes, this.sizeBytes);
  }

  /** As on Linux: the sectors count as clean, although only some were stored. Readers still get all of them from the cache. */
  syncFailed({ change }: SyncPoint, choices: Choices): void {
    this.#clean(change, () => choices.below(4) === 0);
  }

  #clean(lastChange: number, isStored: () => boolean): void {
    for (const { change, number, bytes } of this.#dirty) {
      if (change <= lastChange && isStored()) this.#stored[number] = bytes;
    }
    this.#dirty = this.#dirty.filter(({ change }) => change > lastChange);
  }

  /** One of the contents that a loss of power may leave. Blocks that the file got but never stored have zeros or `garbage`. */
  afterPowerLoss(choices: Choices, garbage: Uint8Array | null): Uint8Array {
    const least = this.#sizeBytesMin;
    const most = Math.max(this.#storedBytes, this.sizeBytes);
    const result = joined(this.#stored, most);
    if (least === most && this.#dirty.length === 0) return result;
    const anySize = (): number => least + choices.below(most - least + 1);
    const form = (['old size', 'new size', 'new size', 'any size', 'torn'] as const)[
      choices.below(5)
    ];
    if (form === 'torn') return this.content().fill(0, anySize());
    if (form === 'any size' && garbage === null) return this.content().subarray(0, anySize());
    const share = (['none', 'some', 'all'] as const)[choices.below(3)];
    const kept = this.#dirty.filter(() => (share === 'some' ? choices.below(2) : share === 'all'));
    if (share !== 'all' && garbage?.length && choices.below(2) === 0) {
      for (let at = this.#storedBytes; at < most; at++) result[at] = garbage[at % garbage.length];
    }
    for (const { number, bytes } of kept) copySector(result, number, bytes);
    if (form === 'new size') return result;
    return result.subarray(0, form === 'old size' ? least : anySize());
  }
}

function copySector(content: Uint8Array, number: number, bytes: Uint8Array): void {
  const at = number * SECTOR_BYTES;
  if (at < content.length) content.set(bytes.subarray(0, content.length - at), at);
}

function joined(sectors: Sectors, sizeBytes: number): Uint8Array {
  const content = new Uint8Array(sizeBytes);
  for (const [number, bytes = EMPTY] of sectors.entries()) copySector(content, number, bytes);
  return content;
}

function truncate(sectors: Sectors, sizeBytes: number): void {
  const [last = EMPTY] = sectors.splice(Math.floor(sizeBytes / SECTOR_BYTES));
  sectors.push(last.subarray(0, sizeBytes % SECTOR_BYTES));
}

/** A copy in which one bit is inverted. */
export function flipBit(bytes: Uint8Array, bit: number): Uint8Array {
  const result = bytes.slice();
  result[bit >> 3] ^= 1 << (bit & 7);
  return result;
}
