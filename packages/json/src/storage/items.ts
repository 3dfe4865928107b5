// Hot path. Finds the items of arrays and objects: by a scan in plain text, and by the directories in an indexed container.

import { VISIT_WORK } from '../limits.ts';
import { HASH_BITS, hashName, type Name } from '../text/names.ts';
import { BACKSLASH, QUOTE, skipString, skipValue } from '../text/syntax.ts';
import type { Document } from './document.ts';
import { entryBytes, NAME_ENTRY_BYTES } from './layout.ts';
import { Node, rootOf, type Sizes } from './node.ts';

/** Hashes are uniform, so a few interpolations find a name. After this many the search is binary, whatever the hashes. */
const GUESSES = 8;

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
        if (this.#index >= parent.footerCount) return null;
        this.#descend();
        itemStart = this.#at;
      }
      sizes = { at: this.#entryAt, bytes: document.uint32(this.#entryAt), outer: this.#leafSizes };
      this.#at += sizes.bytes;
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

  /** Goes from the root block to the entry of the next item. Each directory is read from its nearer end. */
  #descend(): void {
    const parent = this.#parent;
    const { document } = parent;
    let { sizes } = parent;
    let start = parent.start + 1;
    let end = parent.blockEnd();
    let items = parent.footerCount;
    for (let rest = this.#index; ; ) {
      const height = document.byte(end - 1);
      const width = entryBytes(height);
      const directory = end - 2 - document.byte(end - 2) * width;
      let at = directory;
      if (2 * rest < items) {
        for (; ; at += width) {
          items = height === 0 ? 1 : document.uint32(at + 4);
          if (rest < items) break;
          rest -= items;
          start += document.uint32(at);
        }
      } else {
        start = directory;
        at = end - 2;
        for (rest -= items; rest < 0; rest += items) {
          at -= width;
          items = height === 0 ? 1 : document.uint32(at + 4);
          start -= document.uint32(at);
        }
      }
      document.work += VISIT_WORK;
      if (height === 0) {
        this.#at = start;
        this.#entryAt = at;
        this.#entriesEnd = end - 2;
        this.#leafSizes = sizes;
        return;
      }
      sizes = { at, bytes: document.uint32(at), outer: sizes };
      end = start + sizes.bytes;
    }
  }
}

export function countItems(container: Node): number {
  if (!container.isText) return container.footerCount;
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
    if (start - at - 3 === length && compareName(name, document, at + shift) === 0) {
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
  let high = object.footerCount;
  document.work += VISIT_WORK + name.end - name.start;
  const entriesPerHash = high / (1 << HASH_BITS);
  for (let probe = 0, guess = (hash * entriesPerHash) | 0; low < high; probe++) {
    const middle = probe < GUESSES ? Math.max(low, Math.min(guess, high - 1)) : (low + high) >> 1;
    const entryAt = base + middle * NAME_ENTRY_BYTES;
    let order = hash - document.uint32(entryAt);
    guess = middle + ((order * entriesPerHash) | 0);
    if (order === 0) {
      const member = itemAt(object, document.uint32(entryAt + 4))!;
      order = compareName(name, document, member.itemStart);
      if (order === 0) return { member, entryAt };
    }
    if (order < 0) high = middle;
    else low = middle + 1;
  }
  return { member: null, entryAt: base + low * NAME_ENTRY_BYTES };
}

/** Compares with the string at `quoteAt`, in the order of `compareQuoted`. */
function compareName({ bytes, start, end }: Name, document: Document, quoteAt: number): number {
  let at = quoteAt + 1;
  for (let i = start; i < end; i++, at++) {
    const order = bytes[i] - document.byte(at);
    if (order !== 0) return order;
  }
  return QUOTE - document.byte(at);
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
