// Hot path. Reads the tokens and literals of a path, and notes which other servers would read them in the same way.

import { CommandError } from '@slotmesh/extension';
import { asciiBytes, asciiText, Output } from '../buffers.ts';
import { NESTING_MAX, PATH_NESTING_MAX } from '../limits.ts';
import { formatNumber, readNumber } from '../text/numbers.ts';
import { parseJson } from '../text/parse-json.ts';
import {
  checkUtf8,
  escapedBy,
  hexAt,
  LETTER_U,
  writeCodePoint,
  writeEscapedByte,
} from '../text/strings.ts';
import {
  BACKSLASH,
  CLOSE_ARRAY,
  CLOSE_OBJECT,
  COLON,
  COMMA,
  DOT,
  isDigit,
  MINUS,
  OPEN_ARRAY,
  OPEN_OBJECT,
  QUOTE,
  ZERO,
} from '../text/syntax.ts';

export const END = -1;
export const SPACE = 0x20;
export const DOLLAR = 0x24;
export const APOSTROPHE = 0x27;
export const OPEN_GROUP = 0x28;
export const PLUS = 0x2b;
export const TILDE = 0x7e;
const SLASH = 0x2f;
/** Beyond the end of any array. Larger indexes are cut to it. */
const INDEX_MAX = 2 ** 30 - 1;
/** Longer than the name of any function or operator. */
const WORD_BYTES_MAX = 32;

/** Whose meaning applies where Redis 8.8 and 8.10 differ. `usual` is that of 8.8, except that `@ in [1]` has an operator. */
type Dialect = '8.8' | 'usual' | '8.10';

export class Scanner {
  readonly bytes: Uint8Array;
  readonly dialect: Dialect;
  at = 0;
  /** The path has syntax that Redis 8.8 lacks. */
  isNewer = false;
  /** Redis 8.8 accepts a part of the path, but not every server gives it the same meaning. */
  isAmbiguous = false;
  /** It has a part such as `@ in [1]`, which is `@.in[1]` in Redis 8.8. */
  hasOperatorOrMember = false;
  #nesting = 0;

  constructor(bytes: Uint8Array, dialect: Dialect) {
    this.bytes = bytes;
    this.dialect = dialect;
  }

  peek(): number {
    return this.at < this.bytes.length ? this.bytes[this.at] : END;
  }

  /** Skips blanks, and returns the byte after them. */
  nextToken(): number {
    let byte = this.peek();
    for (; isBlank(byte); byte = this.peek()) {
      if (byte !== SPACE) this.isNewer = true;
      this.at++;
    }
    return byte;
  }

  take(byte: number): boolean {
    if (this.nextToken() !== byte) return false;
    this.at++;
    return true;
  }

  takeText(text: string): boolean {
    this.nextToken();
    for (let i = 0; i < text.length; i++) {
      if (this.bytes[this.at + i] !== text.charCodeAt(i)) return false;
    }
    this.at += text.length;
    return true;
  }

  /** The name of a function or an operator that comes next, or ''. It is not consumed. */
  nextWord(): string {
    this.nextToken();
    const end = Math.min(skipWord(this.bytes, this.at), this.at + WORD_BYTES_MAX);
    return asciiText(this.bytes, this.at, end);
  }

  /** Passes over a name without quotes, which may be empty. */
  skipName(): void {
    for (let byte = this.peek(); isNameByte(byte); byte = this.peek()) {
      if (byte > TILDE) this.isNewer = true;
      else if (byte === TILDE) {
        this.isAmbiguous = true;
        if (this.dialect === '8.10' && !isNameByte(this.bytes[this.at + 1] ?? END)) return;
      }
      this.at++;
    }
  }

  integer(): number | null {
    const isNegative = this.take(MINUS);
    if (!isDigit(this.peek())) return isNegative ? this.fail("'<number>'") : null;
    let value = 0;
    do value = Math.min(value * 10 + this.bytes[this.at++] - ZERO, INDEX_MAX);
    while (value > 0 && isDigit(this.peek()));
    return isNegative ? 0 - value : value;
  }

  /** Returns canonical text. */
  string(): Uint8Array | null {
    const quote = this.nextToken();
    if (quote !== QUOTE && quote !== APOSTROPHE) return null;
    const out = new Output(16);
    out.byte(QUOTE);
    // Redis drops leading spaces.
    if (this.bytes[++this.at] === SPACE) this.isAmbiguous = true;
    for (; this.peek() !== quote; this.at++) {
      if (this.peek() === END) this.fail('a closing quote');
      if (this.peek() === BACKSLASH) writeCodePoint(out, this.#escape(quote));
      else writeEscapedByte(out, this.peek());
    }
    this.at++;
    out.byte(QUOTE);
    const text = out.view();
    checkUtf8(text);
    return text;
  }

  /** Any value of JSON, whose strings may have single quotes. Returns canonical text. */
  literal(): Uint8Array {
    const first = this.nextToken();
    if (first !== OPEN_ARRAY && first !== OPEN_OBJECT) return this.#scalar();
    this.isNewer = true;
    const out = new Output();
    this.#writeValue(out);
    return parseJson(out.view()).text;
  }

  /** Every recursion of the parser passes here. */
  nested<T>(read: () => T): T {
    if (++this.#nesting > PATH_NESTING_MAX) {
      throw new CommandError(`ERR the path is more than ${PATH_NESTING_MAX} levels deep`);
    }
    // A replica of an earlier release has this lower limit.
    if (this.#nesting > NESTING_MAX) this.isAmbiguous = true;
    const result = read();
    this.#nesting--;
    return result;
  }

  fail(expected: string): never {
    checkUtf8(this.bytes);
    throw new CommandError(
      `Error occurred at position ${this.at}, expected one of the following: ${expected}`,
    );
  }

  #writeValue(out: Output): void {
    const opener = this.nextToken();
    if (!this.take(OPEN_ARRAY) && !this.take(OPEN_OBJECT)) {
      out.copy(this.#scalar());
      return;
    }
    const closer = opener === OPEN_ARRAY ? CLOSE_ARRAY : CLOSE_OBJECT;
    out.byte(opener);
    for (let count = 0; !this.take(closer); count++) {
      if (count > 0) out.byte(this.take(COMMA) ? COMMA : this.fail("',', a closing bracket"));
      if (opener === OPEN_OBJECT) {
        out.copy(this.string() ?? this.fail('<string>'));
        out.byte(this.take(COLON) ? COLON : this.fail("':'"));
      }
      this.nested(() => this.#writeValue(out));
    }
    out.byte(closer);
  }

  #scalar(): Uint8Array {
    const word = ['true', 'false', 'null'].find((each) => this.takeText(each));
    return word === undefined ? (this.string() ?? this.#decimal()) : asciiBytes(word);
  }

  #decimal(): Uint8Array {
    const { bytes, at: start } = this;
    if (this.integer() === null) this.fail("'@', '$', '<number>', <string>, true, false, null");
    if (this.peek() === DOT) this.#takeDigitsFrom(this.at + 1);
    if ((this.peek() | 0x20) === 0x65) {
      const hasSign = bytes[this.at + 1] === PLUS || bytes[this.at + 1] === MINUS;
      this.#takeDigitsFrom(this.at + (hasSign ? 2 : 1));
      this.isNewer = true;
    }
    const value = readNumber(bytes, start, this.at);
    // A number beyond the doubles has no canonical text. It compares as an infinity.
    return Number.isFinite(Number(value))
      ? asciiBytes(formatNumber(value))
      : asciiBytes(value < 0 ? '-1e999' : '1e999');
  }

  #takeDigitsFrom(start: number): void {
    for (let at = start; isDigit(this.bytes[at]); at++) this.at = at + 1;
  }

  /** Moves from a backslash to the last byte of its escape. Returns the code point. */
  #escape(quote: number): number {
    this.at++;
    const letter = this.peek();
    if (letter === quote || letter === BACKSLASH) return letter;
    this.isNewer = true;
    if (letter === LETTER_U) return this.#unicodeEscape();
    const code = letter === SLASH ? SLASH : escapedBy(letter);
    return code < 0 || code === QUOTE
      ? this.fail('a quote, a backslash, /, b, f, n, r, t, u')
      : code;
  }

  #unicodeEscape(): number {
    const { bytes } = this;
    const high = hexAt(bytes, this.at + 1);
    if (high < 0) this.fail('four hexadecimal digits');
    this.at += 4;
    if (high < 0xd800 || high > 0xdfff) return high;
    const hasNext = bytes[this.at + 1] === BACKSLASH && bytes[this.at + 2] === LETTER_U;
    const low = hasNext ? hexAt(bytes, this.at + 3) : -1;
    if (high > 0xdbff || low < 0xdc00 || low > 0xdfff) this.fail('a pair of surrogates');
    this.at += 6;
    return 0x10000 + ((high - 0xd800) << 10) + (low - 0xdc00);
  }
}

export function isBlank(byte: number): boolean {
  return byte <= SPACE && (byte === SPACE || byte === 0x09 || byte === 0x0a || byte === 0x0d);
}

export function skipBlanks(bytes: Uint8Array, start: number): number {
  let at = start;
  while (at < bytes.length && isBlank(bytes[at])) at++;
  return at;
}

/** Whether a word and a parenthesis begin here. */
export function isCallAt(bytes: Uint8Array, start: number): boolean {
  const end = skipWord(bytes, start);
  return end > start && end < bytes.length && bytes[skipBlanks(bytes, end)] === OPEN_GROUP;
}

/** A word is a letter, followed by letters, digits and underscores. */
function skipWord(bytes: Uint8Array, start: number): number {
  let at = start;
  for (; at < bytes.length; at++) {
    const byte = bytes[at];
    const isLetter = (byte | 0x20) >= 0x61 && (byte | 0x20) <= 0x7a;
    if (!isLetter && (at === start || !(isDigit(byte) || byte === 0x5f))) break;
  }
  return at;
}

/** Letters, digits, ^ _ ` / : # $ % + - ~, and all beyond ASCII. */
function isNameByte(byte: number): boolean {
  if (byte >= 0x5e) return byte <= 0x7a || byte === TILDE || byte >= 0x80;
  if (byte >= SLASH) return byte <= COLON || (byte >= 0x41 && byte <= 0x5a);
  return (byte >= 0x23 && byte <= 0x25) || byte === PLUS || byte === MINUS;
}
