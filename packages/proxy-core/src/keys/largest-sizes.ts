// The names with the largest sizes of the last minutes, in bounded memory.

/** How long a size is remembered after it was seen last. */
const KEPT_MS = 600_000;

interface Size {
  readonly name: string;
  readonly bytes: number;
  readonly seenMs: number;
}

export class LargestSizes {
  readonly #capacity: number;
  readonly #sizes: Map<string, Size> = new Map();

  constructor(capacity: number) {
    this.#capacity = capacity;
  }

  add(nowMs: number, name: string, bytes: number): void {
    const known = this.#sizes.get(name);
    if (known !== undefined) {
      if (bytes >= known.bytes || isOld(known, nowMs)) this.#set(nowMs, name, bytes);
    } else if (this.#sizes.size < this.#capacity) {
      this.#set(nowMs, name, bytes);
    } else {
      const smallest = this.#smallest(nowMs);
      if (bytes <= smallest.bytes && !isOld(smallest, nowMs)) return;
      this.#sizes.delete(smallest.name);
      this.#set(nowMs, name, bytes);
    }
  }

  #set(nowMs: number, name: string, bytes: number): void {
    this.#sizes.set(name, { name, bytes, seenMs: nowMs });
  }

  /** An old one, or else the smallest. */
  #smallest(nowMs: number): Size {
    let smallest: Size | null = null;
    for (const size of this.#sizes.values()) {
      if (isOld(size, nowMs)) return size;
      if (smallest === null || size.bytes < smallest.bytes) smallest = size;
    }
    return smallest as Size;
  }

  /** The largest first. */
  top(nowMs: number): { readonly name: string; readonly bytes: number }[] {
    return [...this.#sizes.values()]
      .filter((size) => !isOld(size, nowMs))
      .sort((a, b) => b.bytes - a.bytes);
  }
}

function isOld({ seenMs }: Size, nowMs: number): boolean {
  return nowMs - seenMs > KEPT_MS;
}
