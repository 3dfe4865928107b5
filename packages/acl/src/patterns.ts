// Hot path: the key or channel patterns of one selector; bench in apps/node/bench/users.bench.ts.
//
// Most patterns are a name, or a prefix such as `cart:*`. Those are compared directly, and take little memory: a user may have very many.

import { GlobPattern } from '@slotmesh/glob';
import { writeLatin1 } from '@slotmesh/resp';
import { latin1Bytes } from '@slotmesh/resp/internal';

interface Pattern {
  /** Null for a name or a prefix, whose bytes are a range of the shared buffer. */
  readonly glob: GlobPattern | null;
  readonly start: number;
  readonly length: number;
  readonly isPrefix: boolean;
  /** READ and WRITE. */
  readonly access: number;
}

const NO_BYTES: Uint8Array = new Uint8Array(0);

/** Whether a pattern is a name or a prefix. */
export function isPlainPattern(pattern: string): boolean {
  return /^[^*?[\\]+\*?$/.test(pattern);
}

export class Patterns {
  readonly #patterns: Pattern[] = [];
  readonly #bytes: Uint8Array;

  /** `accessOf` returns what a pattern grants. */
  constructor(texts: readonly string[], accessOf: (pattern: string) => number) {
    const size = texts.reduce((sum, { length }) => sum + length, 0);
    this.#bytes = size === 0 ? NO_BYTES : new Uint8Array(size);
    let start = 0;
    for (const text of texts) {
      const glob = isPlainPattern(text) ? null : new GlobPattern(latin1Bytes(text));
      const isPrefix = text.endsWith('*');
      const length = text.length - Number(isPrefix);
      this.#patterns.push({ glob, start, length, isPrefix, access: accessOf(text) });
      writeLatin1(this.#bytes, start, text);
      start += text.length;
    }
  }

  /** Whether the pattern `*` grants this access. */
  coversAll(needed: number): boolean {
    return this.#patterns.some(({ glob, access }) => glob?.matchesAll && (access & needed) !== 0);
  }

  /** Whether a pattern with the needed access matches `bytes[start, end)`. As in Redis, `%R~*` does not cover the empty name. */
  allows(bytes: Uint8Array, start: number, end: number, needed: number): boolean {
    const patterns = this.#patterns;
    for (let p = 0; p < patterns.length; p++) {
      const pattern = patterns[p];
      const { glob } = pattern;
      if ((pattern.access & needed) !== needed) continue;
      if (glob === null) {
        if (this.#matchesPlain(pattern, bytes, start, end)) return true;
      } else if (glob.matches(bytes, start, end) && (start < end || !glob.matchesAll)) return true;
    }
    return false;
  }

  #matchesPlain(pattern: Pattern, bytes: Uint8Array, start: number, end: number): boolean {
    const { length, start: at } = pattern;
    if (pattern.isPrefix ? end - start < length : end - start !== length) return false;
    const own = this.#bytes;
    for (let i = 0; i < length; i++) if (bytes[start + i] !== own[at + i]) return false;
    return true;
  }
}
