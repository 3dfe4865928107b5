import { IntList, Output } from '../buffers.ts';
import { runToEnd, STEP_BYTES, STEP_NAMES, type Steps } from '../steps.ts';
import { hashName, sortNames } from '../text/names.ts';
import { LETTER_U } from '../text/strings.ts';
import {
  BACKSLASH,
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
  if (text.length <= TEXT_BYTES_MAX) return text;
  const encoder = new Encoder(text, text.length + (text.length >>> 2));
  runToEnd(encoder.encode());
  return encoder.take();
}

/** The same in pieces, each valid until the next one is asked for. Null ends a step. */
export function* encodeInSteps(text: Uint8Array): Generator<Uint8Array | null> {
  if (text.length <= STEP_BYTES) {
    yield encode(text);
    return;
  }
  const encoder = new Encoder(text, 2 * STEP_BYTES);
  for (const pause of encoder.encode()) yield* [encoder.take(), pause];
  yield encoder.take();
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

/** An array or an object whose end has not been reached. */
interface Container {
  readonly parent: Container | null;
  readonly start: number;
  readonly isObject: boolean;
  /** Where its part of the encoder's lists begins. */
  readonly sizesBase: number;
  readonly namesBase: number;
  /** By height: the finished blocks that have no parent yet. */
  readonly levels: Entry[][];
  /** The position of its current item in the stored form. */
  itemStart: number;
}

class Encoder {
  readonly #text: Uint8Array;
  readonly #out: Output;
  /** The text before this position is in the output. */
  #copied = 0;
  #takenBytes = 0;
  /** For the open containers: the sizes of the items that are in no block yet, and the names as `sortNames` takes them. */
  readonly #sizes = new IntList();
  readonly #names = new IntList();

  constructor(text: Uint8Array, capacity: number) {
    this.#text = text;
    this.#out = new Output(capacity);
  }

  /** The output since the last call. The next step overwrites it. */
  take(): Uint8Array {
    const piece = this.#out.view();
    this.#takenBytes += piece.length;
    this.#out.length = 0;
    return piece;
  }

  /** Each round opens a container, or passes a value without items and closes the containers that end with it. */
  *encode(): Steps<void> {
    const text = this.#text;
    let open: Container | null = null;
    let at = 0;
    for (let pauseAt = STEP_BYTES; ; at = this.#beginItem(at, open)) {
      if (at >= pauseAt) {
        pauseAt = at + STEP_BYTES;
        yield null;
      }
      if (hasItems(text, at)) {
        open = this.#open(at++, open);
        continue;
      }
      const stop = at + TEXT_BYTES_MAX + 1;
      const end = text[at] === QUOTE ? skipString(text, at, stop) : skipValue(text, at);
      at = end < stop ? end : yield* this.#longString(at);
      for (; open !== null; open = open.parent) {
        const isLast = text[at++] !== COMMA;
        this.#sizes.push(this.#storedPosition(at) - open.itemStart);
        if (!isLast) break;
        if (at - open.start > TEXT_BYTES_MAX) yield* this.#writeIndex(at, open);
        this.#sizes.length = open.sizesBase;
        this.#names.length = open.namesBase;
      }
      if (open === null) break;
    }
    this.#copyTo(at);
  }

  #open(start: number, parent: Container | null): Container {
    return {
      parent,
      start,
      isObject: this.#text[start] === OPEN_OBJECT,
      sizesBase: this.#sizes.length,
      namesBase: this.#names.length,
      levels: [],
      itemStart: 0,
    };
  }

  /** Returns the position of the item's value. */
  #beginItem(at: number, open: Container): number {
    const isFull = this.#sizes.length - open.sizesBase === BLOCK_ENTRIES_MAX;
    if (isFull && this.#isLarge(open.start, at)) {
      this.#copyTo(at);
      this.#closeBlocks(open, false);
    }
    open.itemStart = this.#storedPosition(at);
    if (!open.isObject) return at;
    this.#names.push(0);
    this.#names.push(at);
    return skipString(this.#text, at) + 1;
  }

  *#longString(start: number): Steps<number> {
    const text = this.#text;
    let at = start + 1;
    let contentBytes = 0;
    while (text[at] !== QUOTE) {
      at += text[at] !== BACKSLASH ? 1 : text[at + 1] === LETTER_U ? 6 : 2;
      if (++contentBytes % STEP_BYTES !== 0) continue;
      this.#copyTo(at);
      yield null;
    }
    this.#copyTo(at + 1).uint32(contentBytes);
    this.#out.byte(LONG_STRING);
    return at + 1;
  }

  *#writeIndex(end: number, container: Container): Steps<void> {
    const out = this.#copyTo(end);
    out.bytes[out.length - 1] = COMMA;
    const { items } = this.#closeBlocks(container, true);
    if (container.isObject) yield* this.#writeNameIndex(container.namesBase);
    out.uint32(items);
    out.byte(container.isObject ? INDEXED_OBJECT : INDEXED_ARRAY);
  }

  /** Whether the container at `start`, which is still open at `at`, needs an index. */
  #isLarge(start: number, at: number): boolean {
    if (this.#copied > start || at - start > TEXT_BYTES_MAX) return true;
    return skipValue(this.#text.subarray(start, start + TEXT_BYTES_MAX + 1), 0) > TEXT_BYTES_MAX;
  }

  /** Ends the open leaf and the full blocks above it; after the last item, all of them. Returns the highest. */
  #closeBlocks({ levels, sizesBase }: Container, isLast: boolean): Entry {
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

  *#writeNameIndex(base: number): Steps<void> {
    const text = this.#text;
    const { items, length } = this.#names;
    let work = 0;
    for (let i = base; i < length; i += 2) {
      items[i] = hashName(text, items[i + 1] + 1, skipString(text, items[i + 1]) - 1);
      if (++work % STEP_NAMES === 0) yield null;
    }
    const order = yield* sortNames(text, this.#names, base);
    for (let i = 0; i < order.length; i++) {
      this.#out.uint32(items[base + 2 * order[i]]);
      this.#out.uint32(order[i]);
      if (++work % STEP_NAMES === 0) yield null;
    }
  }

  #storedPosition(at: number): number {
    return this.#takenBytes + this.#out.length + at - this.#copied;
  }

  #copyTo(end: number): Output {
    this.#out.copy(this.#text, this.#copied, end);
    this.#copied = end;
    return this.#out;
  }
}

function hasItems(text: Uint8Array, at: number): boolean {
  if (text[at] === OPEN_ARRAY) return text[at + 1] !== CLOSE_ARRAY;
  return text[at] === OPEN_OBJECT && text[at + 1] !== CLOSE_OBJECT;
}
