// Hot path. Finds the items of arrays and objects: by a scan in plain text, and by the directories in an indexed container.

import { uint32At } from '../buffers.ts';
import { VISIT_WORK } from '../limits.ts';
import { HASH_BITS, hashName, type Name } from '../text/names.ts';
import { BACKSLASH, QUOTE, skipString, skipValue } from '../text/syntax.ts';
import type { Document } from './document.ts';
import { entryBytes, NAME_ENTRY_BYTES } from './layout.ts';
import { Node, rootOf, type Sizes } from './node.ts';

/** Walks through the items of a container. */
export class Items {
  readonly #parent: Node;
  /** The number and the position of the next item. */
  #index = 0;
  #at: number;
  /** In an indexed container: the rest of the current leaf's directory. */
  #entryAt = 0;
  #entriesEnd = 0;
  #leafSizes: Sizes | null = null;

  constructor(parent: Node) {
    this.#parent = parent;
    this.#at = parent.start + 1;
  }

  /** Passes over `count` items. */
  skip(count: number): this {
    if (this.#parent.isText) {
      for (let i = 0; i < count && this.#at < this.#parent.end - 1; i++) this.#scanItem();
    } else if (count > 0) {
      this.#index += count;
      this.#entryAt = this.#entriesEnd;
    }
    return this;
  }

  /** The number of the next item. */
  get index(): number {
    return this.#index;
  }

  next(): Node | null {
    const parent = this.#parent;
    const { document } = parent;
    let { sizes } = parent;
    let itemStart = this.#at;
    if (parent.isText) {
      if (itemStart >= parent.end - 1) return null;
      this.#scanItem();
    } else {
      if (this.#entryAt === this.#entriesEnd) {
        if (this.#index >= parent.footerCount()) return null;
        this.#descend();
        itemStart = this.#at;
      }
      sizes = { at: this.#entryAt, outer: this.#leafSizes };
      this.#at += document.uint32(this.#entryAt);
      this.#entryAt += 4;
      this.#index++;
    }
    const start = parent.kind === 'object' ? skipName(document, itemStart) : itemStart;
    return new Node(document, start, this.#at - 1, parent, this.#index - 1, itemStart, sizes);
  }

  #scanItem(): void {
    const { document, end } = this.#parent;
    const at = document.open(this.#at, end);
    const bytes = skipValue(document.window, at) + 1 - at;
    document.work += bytes;
    this.#at += bytes;
    this.#index++;
  }

  /** Goes from the root block to the entry of the next item. */
  #descend(): void {
    const parent = this.#parent;
    const { document } = parent;
    let { sizes } = parent;
    let start = parent.start + 1;
    let end = parent.blockEnd();
    for (let rest = this.#index; ; ) {
      const height = document.byte(end - 1);
      const directory = end - 2 - document.byte(end - 2) * entryBytes(height);
      const first = document.open(directory, end);
      const { window } = document;
      let at = first;
      document.work += VISIT_WORK;
      if (height === 0) {
        for (; rest > 0; rest--, at += 4) start += uint32At(window, at);
        this.#at = start;
        this.#entryAt = directory + at - first;
        this.#entriesEnd = end - 2;
        this.#leafSizes = sizes;
        return;
      }
      for (; at < window.length; at += 8) {
        const items = uint32At(window, at + 4);
        if (rest < items) break;
        rest -= items;
        start += uint32At(window, at);
      }
      end = start + uint32At(window, at);
      sizes = { at: directory + at - first, outer: sizes };
    }
  }
}

export function countItems(container: Node): number {
  if (!container.isText) return container.footerCount();
  return new Items(container).skip(container.bytes).index;
}

export function itemAt(container: Node, index: number): Node | null {
  return new Items(container).skip(index).next();
}

/** Finds a node again after changes that have kept its number and those of its ancestors. */
export function refresh(node: Node): Node {
  return node.parent === null ? rootOf(node.document) : itemAt(refresh(node.parent), node.index)!;
}

export function memberOf(object: Node, name: Name): Node | null {
  const { document } = object;
  if (!object.isText) return searchNameIndex(object, name).member;
  const first = document.open(object.start, object.end);
  const { window } = document;
  const shift = object.start - first;
  const length = name.end - name.start;
  for (let at = first + 1, index = 0; at + shift < object.end - 1; index++) {
    const start = skipString(window, at) + 1;
    const end = skipValue(window, start);
    document.work += end - at;
    if (start - at - 3 === length && compareName(name, window, at) === 0) {
      return new Node(
        document,
        start + shift,
        end + shift,
        object,
        index,
        at + shift,
        object.sizes,
      );
    }
    at = end + 1;
  }
  return null;
}

/** Finds a member of an indexed object, and the position that its entry has or would have. */
export function searchNameIndex(
  object: Node,
  name: Name,
): { readonly member: Node | null; readonly entryAt: number } {
  const { document } = object;
  const hash = hashName(name.bytes, name.start, name.end);
  const base = object.blockEnd();
  let low = 0;
  let high = object.footerCount();
  document.work += VISIT_WORK + name.end - name.start;
  // Hashes are uniform. So two probes around the expected position usually confine the binary search to one chunk.
  const expected = ((hash / (1 << HASH_BITS)) * high) | 0;
  const margin = Math.sqrt(high) | 0;
  for (let probe = 0; low < high; probe++) {
    const guess = probe === 0 ? expected - margin : expected + margin;
    const middle = probe < 2 && guess >= low && guess < high ? guess : (low + high) >> 1;
    const entryAt = base + middle * NAME_ENTRY_BYTES;
    let order = hash - document.uint32(entryAt);
    if (order === 0) {
      const member = itemAt(object, document.uint32(entryAt + 4))!;
      const at = document.open(member.itemStart, member.start);
      order = compareName(name, document.window, at);
      if (order === 0) return { member, entryAt };
    }
    if (order < 0) high = middle;
    else low = middle + 1;
  }
  return { member: null, entryAt: base + low * NAME_ENTRY_BYTES };
}

/** Compares with the string at `quoteAt`, in the order of `compareQuoted`. */
function compareName({ bytes, start, end }: Name, text: Uint8Array, quoteAt: number): number {
  let at = quoteAt + 1;
  for (let i = start; i < end; i++, at++) if (bytes[i] !== text[at]) return bytes[i] - text[at];
  return QUOTE - text[at];
}

/** The start of a member's value. The name may span chunks. */
function skipName(document: Document, itemStart: number): number {
  let at = itemStart + 1;
  for (let byte = document.byte(at); byte !== QUOTE; byte = document.byte(at)) {
    at += byte === BACKSLASH ? 2 : 1;
  }
  document.work += at - itemStart;
  return at + 2;
}
