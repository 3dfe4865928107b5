// Hot path.

import type { Name } from '../text/names.ts';
import { type JsonNumber, readNumber } from '../text/numbers.ts';
import { unescaped } from '../text/strings.ts';
import { CLOSE_ARRAY, CLOSE_OBJECT, isDigit, QUOTE } from '../text/syntax.ts';
import type { Document } from './document.ts';
import {
  FOOTER_BYTES,
  INDEXED_ARRAY,
  INDEXED_OBJECT,
  LONG_STRING,
  NAME_ENTRY_BYTES,
} from './layout.ts';

export type Kind = 'null' | 'boolean' | 'number' | 'string' | 'array' | 'object';

/** A list of the directory entries whose sizes include a value, innermost first. */
export interface Sizes {
  readonly at: number;
  readonly bytes: number;
  readonly outer: Sizes | null;
}

/** Where a value is stored. It is stale after any change of its document. */
export class Node {
  readonly document: Document;
  readonly start: number;
  readonly end: number;
  readonly parent: Node | null;
  /** Its number among the items of its parent. */
  readonly index: number;
  /** The start of its name if it has one, otherwise `start`. */
  readonly itemStart: number;
  readonly sizes: Sizes | null;
  /** The items of an indexed container, or the bytes of a long string's content. */
  readonly footerCount: number;
  readonly #lastByte: number;

  constructor(
    document: Document,
    start: number,
    end: number,
    parent: Node | null = null,
    index = 0,
    itemStart: number = start,
    sizes: Sizes | null = null,
  ) {
    this.document = document;
    this.start = start;
    this.end = end;
    this.parent = parent;
    this.index = index;
    this.itemStart = itemStart;
    this.sizes = sizes;
    this.#lastByte = document.byte(end - 1);
    this.footerCount = this.isText ? 0 : document.uint32(end - FOOTER_BYTES);
  }

  get kind(): Kind {
    const byte = this.#lastByte;
    if (byte === CLOSE_OBJECT || byte === INDEXED_OBJECT) return 'object';
    if (byte === CLOSE_ARRAY || byte === INDEXED_ARRAY) return 'array';
    if (byte === QUOTE || byte === LONG_STRING) return 'string';
    if (isDigit(byte)) return 'number';
    return byte === 0x65 ? 'boolean' : 'null';
  }

  get isContainer(): boolean {
    const { kind } = this;
    return kind === 'object' || kind === 'array';
  }

  /** It is stored as plain text, without a footer. */
  get isText(): boolean {
    return this.#lastByte > INDEXED_OBJECT;
  }

  /** Of a container. */
  get isEmpty(): boolean {
    return this.bytes === 2;
  }

  /** Of a boolean. */
  get isTrue(): boolean {
    return this.bytes === 'true'.length;
  }

  get bytes(): number {
    return this.end - this.start;
  }

  /** The number of containers around it. */
  get depth(): number {
    let depth = 0;
    for (let node = this.parent; node !== null; node = node.parent) depth++;
    return depth;
  }

  /** The end of an indexed container's root block, and the start of an object's name index. */
  blockEnd(): number {
    const names = this.#lastByte === INDEXED_OBJECT ? this.footerCount : 0;
    return this.end - FOOTER_BYTES - names * NAME_ENTRY_BYTES;
  }

  number(): JsonNumber {
    const at = this.document.open(this.start, this.end);
    return readNumber(this.document.window, at, at + this.bytes);
  }

  /** A string's content. It may be a view of the value. */
  string(): Uint8Array {
    const end = this.isText ? this.end : this.end - FOOTER_BYTES;
    return unescaped(this.document.view(this.start + 1, end - 1));
  }

  stringLength(): number {
    return this.isText ? this.string().length : this.footerCount;
  }

  /** A member's name. Its bytes are a view of just the name. */
  name(): Name {
    const bytes = this.document.view(this.itemStart + 1, this.start - 2);
    return { bytes, start: 0, end: bytes.length };
  }
}

export function rootOf(document: Document): Node {
  return new Node(document, document.rootStart, document.length);
}
