// Hot path: runs once per key for KEYS and SCAN, and once per pattern for PUBLISH; bench in keyspace/bench/keyspace.bench.ts.
//
// Glob patterns of KEYS, SCAN, PSUBSCRIBE and CONFIG GET: `*`, `?`, `[a-z]`, `[^a-z]`, and `\` before a literal byte. A
// pattern is parsed once and matched without recursion. After a mismatch, only the last star before it must be tried
// again, and the part behind the last star of the pattern can only match the end of the text. So the work is at most the
// product of two lengths, of the text and of the longest part between two stars. Usually it is their sum.

const ANY_BYTE = 256;
const STAR = 257;
/** Elements from this number on refer to a set of bytes. */
const FIRST_SET = 258;

const CODE_STAR = 0x2a;
const CODE_QUESTION = 0x3f;
const CODE_OPEN = 0x5b;
const CODE_CLOSE = 0x5d;
const CODE_BACKSLASH = 0x5c;
const CODE_CARET = 0x5e;
const CODE_DASH = 0x2d;

/** Longer patterns are refused: a parsed pattern needs up to thirty times the memory of its text. */
export const PATTERN_BYTES_MAX = 65_536;

/** The pattern is too long: a mistake of the caller. */
export class GlobPatternError extends Error {
  override readonly name = 'GlobPatternError';
  readonly code = 'PATTERN_TOO_LONG';
}

/** Bytes of a set. It is a bitmap. */
const SET_BYTES = 32;

/** A parsed pattern. */
export class GlobPattern {
  /** Whether the pattern is just `*`, which matches everything, even the empty text. */
  readonly matchesAll: boolean;
  readonly #elements: number[] = [];
  /** The bitmaps of all sets `[...]`, one after the other. */
  readonly #sets: Uint8Array;
  #setCount = 0;
  /** By position in the pattern: how many bytes the rest of the pattern needs at least. */
  readonly #needs: Int32Array;
  readonly #ignoreCase: boolean;
  readonly #lastStar: number;

  /**
   * Copies and parses the pattern in `bytes[start, end)`. Any bytes are valid.
   * @throws GlobPatternError if the pattern is longer than {@link PATTERN_BYTES_MAX}
   */
  constructor(
    bytes: Uint8Array,
    start = 0,
    end: number = bytes.length,
    options: { readonly ignoreCase?: boolean } = {},
  ) {
    if (end - start > PATTERN_BYTES_MAX) {
      throw new GlobPatternError(`a pattern has at most ${PATTERN_BYTES_MAX} bytes`);
    }
    this.#ignoreCase = options.ignoreCase ?? false;
    let setsMax = 0;
    for (let i = start; i < end; i++) if (bytes[i] === CODE_OPEN) setsMax++;
    this.#sets = new Uint8Array(setsMax * SET_BYTES);
    this.matchesAll = end - start === 1 && bytes[start] === CODE_STAR;
    this.#parse(bytes, start, end);
    this.#lastStar = this.#elements.lastIndexOf(STAR);
    this.#needs = new Int32Array(this.#elements.length + 1);
    for (let i = this.#elements.length - 1; i >= 0; i--) {
      this.#needs[i] = this.#needs[i + 1] + (this.#elements[i] === STAR ? 0 : 1);
    }
  }

  /** Whether the pattern matches all of `bytes[start, end)`. */
  matches(bytes: Uint8Array, start = 0, end: number = bytes.length): boolean {
    const elements = this.#elements;
    // As in Redis, `*` is the only pattern that matches the empty text, apart from the empty pattern.
    if (start === end) return elements.length === 0 || this.matchesAll;
    let at = 0;
    let text = start;
    let retryAt = -1;
    let retryText = 0;
    for (;;) {
      if (at < elements.length && elements[at] === STAR) {
        at++;
        if (at === elements.length) return true;
        if (at > this.#lastStar) {
          // The part behind the last star has a fixed length, so it can only match the end of the text.
          if (end - text < this.#needs[at]) return false;
          text = end - this.#needs[at];
          retryAt = -1;
        } else {
          retryAt = at;
          retryText = text;
        }
        continue;
      }
      if (text < end && at < elements.length && this.#accepts(elements[at], bytes[text])) {
        at++;
        text++;
        continue;
      }
      if (text === end && at === elements.length) return true;
      // After a mismatch the last star takes one more byte, if enough bytes are left for the rest of the pattern.
      if (retryAt < 0) return false;
      retryText++;
      const last = end - this.#needs[retryAt];
      const first = elements[retryAt];
      if (first < ANY_BYTE && !this.#ignoreCase) {
        while (retryText <= last && bytes[retryText] !== first) retryText++;
      }
      if (retryText > last) return false;
      at = retryAt;
      text = retryText;
    }
  }

  #accepts(element: number, byte: number): boolean {
    if (element === ANY_BYTE) return true;
    if (element >= FIRST_SET) {
      const place = (element - FIRST_SET) * SET_BYTES + (byte >> 3);
      return (this.#sets[place] & (1 << (byte & 7))) !== 0;
    }
    return element === (this.#ignoreCase ? lower(byte) : byte);
  }

  #parse(bytes: Uint8Array, start: number, end: number): void {
    const elements = this.#elements;
    for (let i = start; i < end; i++) {
      const byte = bytes[i];
      if (byte === CODE_STAR) {
        if (elements[elements.length - 1] !== STAR) elements.push(STAR);
      } else if (byte === CODE_QUESTION) {
        elements.push(ANY_BYTE);
      } else if (byte === CODE_OPEN) {
        i = this.#parseSet(bytes, i + 1, end);
      } else {
        // A backslash at the very end is a literal.
        if (byte === CODE_BACKSLASH && i + 1 < end) i++;
        elements.push(this.#ignoreCase ? lower(bytes[i]) : bytes[i]);
      }
    }
  }

  /** Parses a set from behind its `[`. Returns the position of its `]`, or of the last byte if there is none. */
  #parseSet(bytes: Uint8Array, start: number, end: number): number {
    const at = this.#setCount++ * SET_BYTES;
    const set = this.#sets.subarray(at, at + SET_BYTES);
    this.#elements.push(FIRST_SET + at / SET_BYTES);
    let i = start;
    const negated = i < end && bytes[i] === CODE_CARET;
    if (negated) i++;
    for (; i < end && bytes[i] !== CODE_CLOSE; i++) {
      if (bytes[i] === CODE_BACKSLASH && i + 1 < end) {
        // An escaped byte keeps its case, even if the pattern ignores case.
        i++;
        add(set, bytes[i]);
      } else if (i + 2 < end && bytes[i + 1] === CODE_DASH) {
        this.#addRange(set, bytes[i], bytes[i + 2]);
        i += 2;
      } else {
        this.#addRange(set, bytes[i], bytes[i]);
      }
    }
    if (negated) for (let k = 0; k < SET_BYTES; k++) set[k] ^= 0xff;
    return i < end ? i : end - 1;
  }

  /** The ends may be in either order. If the pattern ignores case, the ends and all bytes are compared in lower case. */
  #addRange(set: Uint8Array, from: number, to: number): void {
    let low = Math.min(from, to);
    let high = Math.max(from, to);
    if (this.#ignoreCase) {
      low = lower(low);
      high = lower(high);
      for (let byte = 0x41; byte <= 0x5a; byte++) {
        if (lower(byte) >= low && lower(byte) <= high) add(set, byte);
      }
    }
    for (let byte = low; byte <= high; byte++) {
      if (!this.#ignoreCase || lower(byte) === byte) add(set, byte);
    }
  }
}

function add(set: Uint8Array, byte: number): void {
  set[byte >> 3] |= 1 << (byte & 7);
}

function lower(byte: number): number {
  return byte >= 0x41 && byte <= 0x5a ? byte | 0x20 : byte;
}
