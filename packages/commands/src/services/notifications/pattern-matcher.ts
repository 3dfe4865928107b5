// Hot path: per pattern and published message. Finds the subscribed patterns that match a channel.
//
// A parsed pattern takes much heap, so only some are kept. Most patterns need no parsing: their literal beginning or end differs
// from the channel's.

import { GlobPattern } from '@slotmesh/keyspace';
import { NONE } from '../../names/columns.ts';
import type { NameTable } from '../../names/name-table.ts';

/** The heap for parsed patterns, and what one takes: its objects, and a part for each byte of its text. */
const PARSED_BYTES_MAX = 8 * 1024 * 1024;
const PATTERN_BYTES = 640;
const BYTES_PER_BYTE = 48;

/** 1 for the bytes that may have a meaning in a pattern. */
const IS_SPECIAL: Uint8Array = Uint8Array.from({ length: 256 }, (_, byte) =>
  Number('*?[]\\'.includes(String.fromCharCode(byte))),
);
const STAR = 0x2a;

export class PatternMatcher {
  readonly #patterns: NameTable;
  readonly #parsed = new Map<number, GlobPattern>();
  #parsedBytes = 0;

  constructor(patterns: NameTable) {
    this.#patterns = patterns;
  }

  /** The id of the first pattern from `from` on that matches the channel, or `NONE`. */
  next(from: number, channel: Uint8Array): number {
    const patterns = this.#patterns;
    for (let id = from; id < patterns.end; id++) {
      if (patterns.has(id) && this.matches(id, channel)) return id;
    }
    return NONE;
  }

  /** To be called before a pattern is removed, because another one may get its id. */
  forget(id: number): void {
    if (this.#parsed.delete(id)) this.#parsedBytes -= this.#bytesOf(id);
  }

  forgetAll(): void {
    this.#parsed.clear();
    this.#parsedBytes = 0;
  }

  matches(id: number, channel: Uint8Array): boolean {
    const { buffer } = this.#patterns;
    const start = this.#patterns.startOf(id);
    const end = this.#patterns.endOf(id);
    let first = start;
    for (; first < end && IS_SPECIAL[buffer[first]] === 0; first++) {
      if (buffer[first] !== channel[first - start]) return false;
    }
    if (first === end) return channel.length === end - start;
    if (first === end - 1 && buffer[first] === STAR) return true;
    return mayEndAlike(buffer, first, end, channel) && this.#parse(id).matches(channel);
  }

  #parse(id: number): GlobPattern {
    const kept = this.#parsed.get(id);
    if (kept !== undefined) return kept;
    const patterns = this.#patterns;
    const glob = new GlobPattern(patterns.buffer, patterns.startOf(id), patterns.endOf(id));
    if (this.#parsedBytes + this.#bytesOf(id) <= PARSED_BYTES_MAX) {
      this.#parsed.set(id, glob);
      this.#parsedBytes += this.#bytesOf(id);
    }
    return glob;
  }

  #bytesOf(id: number): number {
    return PATTERN_BYTES + BYTES_PER_BYTE * this.#patterns.lengthOf(id);
  }
}

/** False if the pattern's first special byte is its only one and a star, and the channel does not end with the bytes after it. */
function mayEndAlike(
  pattern: Uint8Array,
  first: number,
  end: number,
  channel: Uint8Array,
): boolean {
  if (pattern[first] !== STAR) return true;
  let isAlike = true;
  for (let at = first + 1; at < end; at++) {
    if (IS_SPECIAL[pattern[at]] === 1) return true;
    isAlike &&= pattern[at] === channel[channel.length - (end - at)];
  }
  return isAlike;
}
