import { IntList, Output } from '../buffers.ts';
import { hashName, sortNames } from '../text/names.ts';
import { unescaped } from '../text/strings.ts';
import {
  CLOSE_ARRAY,
  CLOSE_OBJECT,
  COMMA,
  OPEN_ARRAY,
  OPEN_OBJECT,
  QUOTE,
  skipString,
  skipValue,
} from '../text/syntax.ts';
import {
  BLOCK_ENTRIES_MAX,
  entryBytes,
  INDEXED_ARRAY,
  INDEXED_OBJECT,
  LONG_STRING,
  TEXT_BYTES_MAX,
} from './layout.ts';

/** A row of a block's directory. */
export interface Entry {
  readonly bytes: number;
  readonly items: number;
}

/** The stored form of canonical text. That of a small value is the argument itself. */
export function encode(text: Uint8Array): Uint8Array {
  return text.length <= TEXT_BYTES_MAX ? text : new Encoder(text).encode();
}

export function writeEntry(out: Output, entry: Entry, height: number): void {
  out.uint32(entry.bytes);
  if (height > 0) out.uint32(entry.items);
}

/** Writes the end of a block. Returns the block's entry for its parent. */
export function writeDirectory(out: Output, entries: readonly Entry[], height: number): Entry {
  let bytes = entries.length * entryBytes(height) + 2;
  let items = 0;
  for (const entry of entries) {
    writeEntry(out, entry, height);
    bytes += entry.bytes;
    items += entry.items;
  }
  out.byte(entries.length);
  out.byte(height);
  return { bytes, items };
}

class Encoder {
  readonly #text: Uint8Array;
  readonly #out: Output;
  /** The text before this position is in the output. */
  #copied = 0;
  /** For the open containers: the sizes of the items that are in no block yet, and the names as `sortNames` takes them. */
  readonly #sizes = new IntList();
  readonly #names = new IntList();

  constructor(text: Uint8Array) {
    this.#text = text;
    this.#out = new Output(text.length + (text.length >>> 2));
  }

  encode(): Uint8Array {
    return this.#copyTo(this.#value(0)).view();
  }

  #value(start: number): number {
    const text = this.#text;
    const first = text[start];
    if (first === OPEN_ARRAY || first === OPEN_OBJECT) return this.#container(start);
    if (first !== QUOTE) return skipValue(text, start);
    const end = skipString(text, start);
    if (end - start > TEXT_BYTES_MAX) {
      this.#copyTo(end).uint32(unescaped(text.subarray(start + 1, end - 1)).length);
      this.#out.byte(LONG_STRING);
    }
    return end;
  }

  #container(start: number): number {
    const text = this.#text;
    if (text[start + 1] === CLOSE_ARRAY || text[start + 1] === CLOSE_OBJECT) return start + 2;
    const isObject = text[start] === OPEN_OBJECT;
    const sizesBase = this.#sizes.length;
    const namesBase = this.#names.length;
    /** By height: the finished blocks that have no parent yet. */
    const levels: Entry[][] = [];
    let at = start + 1;
    do {
      if (this.#sizes.length - sizesBase === BLOCK_ENTRIES_MAX && this.#isLarge(start, at)) {
        this.#copyTo(at);
        this.#closeBlocks(levels, sizesBase, false);
      }
      const itemStart = this.#out.length + at - this.#copied;
      if (isObject) {
        this.#names.push(0);
        this.#names.push(at);
        at = skipString(text, at) + 1;
      }
      at = this.#value(at) + 1;
      this.#sizes.push(this.#out.length + at - this.#copied - itemStart);
    } while (text[at - 1] === COMMA);

    if (at - start > TEXT_BYTES_MAX) {
      const out = this.#copyTo(at);
      out.bytes[out.length - 1] = COMMA;
      const { items } = this.#closeBlocks(levels, sizesBase, true);
      if (isObject) this.#writeNameIndex(namesBase);
      out.uint32(items);
      out.byte(isObject ? INDEXED_OBJECT : INDEXED_ARRAY);
    }
    this.#sizes.length = sizesBase;
    this.#names.length = namesBase;
    return at;
  }

  /** Whether the container at `start`, which is still open at `at`, needs an index. */
  #isLarge(start: number, at: number): boolean {
    if (this.#copied > start || at - start > TEXT_BYTES_MAX) return true;
    return skipValue(this.#text.subarray(start, start + TEXT_BYTES_MAX + 1), 0) > TEXT_BYTES_MAX;
  }

  /** Ends the open leaf and the full blocks above it; after the last item, all of them. Returns the highest. */
  #closeBlocks(levels: Entry[][], sizesBase: number, isLast: boolean): Entry {
    const sizes = this.#sizes;
    const leaf: Entry[] = [];
    for (let i = sizesBase; i < sizes.length; i++) leaf.push({ bytes: sizes.items[i], items: 1 });
    sizes.length = sizesBase;
    let block = writeDirectory(this.#out, leaf, 0);
    for (let height = 0; !isLast || height < levels.length; height++) {
      levels[height] ??= [];
      if (levels[height].push(block) < BLOCK_ENTRIES_MAX && !isLast) break;
      block = writeDirectory(this.#out, levels[height].splice(0), height + 1);
    }
    return block;
  }

  #writeNameIndex(base: number): void {
    const text = this.#text;
    const { items, length } = this.#names;
    for (let i = base; i < length; i += 2) {
      items[i] = hashName(text, items[i + 1] + 1, skipString(text, items[i + 1]) - 1);
    }
    for (const member of sortNames(text, this.#names, base)) {
      this.#out.uint32(items[base + 2 * member]);
      this.#out.uint32(member);
    }
  }

  #copyTo(end: number): Output {
    this.#out.copy(this.#text, this.#copied, end);
    this.#copied = end;
    return this.#out;
  }
}
