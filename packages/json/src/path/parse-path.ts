// Hot path. Accepts the paths of Redis 8.8, and no others: a Redis replica has to understand every write that we send it.

import { CommandError } from '@slotmesh/extension';
import { asciiBytes, Output } from '../buffers.ts';
import { type Budget, NESTING_MAX, PATH_BYTES_MAX, PATH_SEGMENTS_MAX } from '../limits.ts';
import { Document } from '../storage/document.ts';
import { rootOf } from '../storage/node.ts';
import { checkUtf8, writeEscapedByte } from '../text/strings.ts';
import {
  BACKSLASH,
  CLOSE_ARRAY,
  COLON,
  COMMA,
  DOT,
  isDigit,
  MINUS,
  OPEN_ARRAY,
  QUOTE,
  ZERO,
} from '../text/syntax.ts';
import type { Filter, Operand, Operator, Path, Segment, Selector } from './path.ts';

const END = -1;
const DOLLAR = 0x24;
const APOSTROPHE = 0x27;
const OPERATORS: readonly Operator[] = ['==', '!=', '<=', '>=', '<', '>', '=~'];
/** Beyond the end of any array. Larger indexes are cut to it. */
const INDEX_MAX = 2 ** 30 - 1;

const ROOT: Path = { isLegacy: false, isSingular: true, segments: [] };
const LEGACY_ROOT: Path = { isLegacy: true, isSingular: true, segments: [] };

/** Some commands take a path of invalid syntax for one without matches. A path over a limit is always an error. */
export class PathSyntaxError extends CommandError {}

export function isLegacyPath(bytes: Uint8Array | undefined): boolean {
  if (bytes === undefined || bytes[0] !== DOLLAR) return true;
  return bytes.length > 1 && bytes[1] !== DOT && bytes[1] !== OPEN_ARRAY;
}

/** An omitted path is the legacy root. */
export function parsePath(bytes: Uint8Array | undefined, budget: Budget): Path {
  if (bytes === undefined || (bytes.length === 1 && bytes[0] === DOT)) return LEGACY_ROOT;
  if (bytes.length === 1 && bytes[0] === DOLLAR) return ROOT;
  if (bytes.length > PATH_BYTES_MAX && budget.isLimited) {
    throw new CommandError(`ERR the path is longer than ${PATH_BYTES_MAX} bytes`);
  }
  if (!isLegacyPath(bytes)) return new PathParser(bytes, budget).parse(false);
  const prefix = bytes[0] === DOT ? '$' : '$.';
  const full = new Output(prefix.length + bytes.length);
  full.ascii(prefix);
  full.copy(bytes);
  return new PathParser(full.view(), budget).parse(true);
}

/** Null if the syntax is invalid. */
export function tryParsePath(bytes: Uint8Array | undefined, budget: Budget): Path | null {
  try {
    return parsePath(bytes, budget);
  } catch (error) {
    if (error instanceof PathSyntaxError) return null;
    throw error;
  }
}

class PathParser {
  readonly #bytes: Uint8Array;
  readonly #budget: Budget;
  #at = 1;
  #segmentCount = 0;
  #nesting = 0;

  constructor(bytes: Uint8Array, budget: Budget) {
    this.#bytes = bytes;
    this.#budget = budget;
  }

  parse(isLegacy: boolean): Path {
    const segments = this.#segments([]);
    if (this.#nextToken() !== END) this.#fail("'.', '..', '[', the end of the path");
    const isSingular = segments.every(({ kind }) => kind === 'name' || kind === 'index');
    return { isLegacy, isSingular, segments };
  }

  #segments(segments: Segment[]): Segment[] {
    for (;;) {
      const hasDot = this.#take(DOT);
      if (hasDot && this.#peek() === DOT) {
        this.#at++;
        segments.push({ kind: 'descendants' });
      }
      if (this.#take(OPEN_ARRAY)) {
        segments.push(this.#bracket());
        if (!this.#take(CLOSE_ARRAY)) this.#fail("']'");
      } else if (hasDot) segments.push(this.#shorthand() ?? this.#fail("<string>, '*'"));
      else return segments;
      if (++this.#segmentCount > PATH_SEGMENTS_MAX) {
        throw new CommandError(`ERR the path has more than ${PATH_SEGMENTS_MAX} segments`);
      }
    }
  }

  /** A name without quotes, or a star. */
  #shorthand(): Segment | null {
    if (!isNameByte(this.#nextToken())) {
      return this.#takeWord('*') ? { kind: 'items', filter: null } : null;
    }
    const start = this.#at;
    while (isNameByte(this.#peek())) this.#at++;
    return { kind: 'name', bytes: this.#bytes, start, end: this.#at };
  }

  #bracket(): Segment {
    const index = this.#integer();
    if (this.#take(COLON)) return this.#slice(index ?? 0);
    if (index === null) {
      if (this.#takeWord('*')) return { kind: 'items', filter: null };
      if (this.#takeWord('?')) return { kind: 'items', filter: this.#filter() };
    }
    const first: Selector =
      index === null
        ? this.#quotedName("'<number>', <string>, ':', '*', '?'")
        : { kind: 'index', index };
    if (this.#nextToken() !== COMMA) return first;
    const selectors = [first];
    while (this.#take(COMMA)) {
      if (index === null) selectors.push(this.#quotedName('<string>'));
      else selectors.push({ kind: 'index', index: this.#integer() ?? this.#fail("'<number>'") });
    }
    return { kind: 'union', selectors };
  }

  #slice(from: number): Segment {
    const to = this.#integer() ?? INDEX_MAX;
    const step = this.#take(COLON) ? (this.#integer() ?? 1) : 1;
    if (step < 1) this.#fail('a positive step');
    return { kind: 'slice', from, to, step };
  }

  #quotedName(expected: string): Selector {
    const bytes = this.#string() ?? this.#fail(expected);
    return { kind: 'name', bytes, start: 1, end: bytes.length - 1 };
  }

  #filter(): Filter {
    if (++this.#nesting > NESTING_MAX) {
      throw new CommandError(`ERR the path has filters more than ${NESTING_MAX} levels deep`);
    }
    const filter = this.#chain('or', '||', () => this.#chain('and', '&&', () => this.#test()));
    this.#nesting--;
    return filter;
  }

  #chain(kind: 'and' | 'or', word: string, next: () => Filter): Filter {
    const filters = [next()];
    while (this.#takeWord(word)) filters.push(next());
    return filters.length === 1 ? filters[0] : { kind, filters };
  }

  #test(): Filter {
    if (this.#takeWord('(')) {
      const filter = this.#filter();
      return this.#takeWord(')') ? filter : this.#fail("')', an operator");
    }
    const left = this.#operand();
    const operator = OPERATORS.find((word) => this.#takeWord(word));
    if (operator === undefined) return { kind: 'exists', operand: left };
    return { kind: 'compare', operator, left, right: this.#operand() };
  }

  #operand(): Operand {
    const isRoot = this.#take(DOLLAR);
    if (isRoot || this.#takeWord('@')) {
      const first = this.#shorthand();
      return { kind: isRoot ? 'root' : 'current', segments: this.#segments(first ? [first] : []) };
    }
    const word = ['true', 'false', 'null'].find((each) => this.#takeWord(each));
    const text = word === undefined ? (this.#string() ?? this.#decimal()) : asciiBytes(word);
    return { kind: 'literal', value: rootOf(new Document(text, this.#budget)) };
  }

  #decimal(): Uint8Array {
    const start = this.#at;
    if (this.#integer() === null) this.#fail("'@', '$', '<number>', <string>, true, false, null");
    if (this.#peek() === DOT && isDigit(this.#bytes[this.#at + 1])) {
      do this.#at++;
      while (isDigit(this.#peek()));
    }
    return this.#bytes.subarray(start, this.#at);
  }

  #integer(): number | null {
    const isNegative = this.#take(MINUS);
    if (!isDigit(this.#peek())) return isNegative ? this.#fail("'<number>'") : null;
    let value = 0;
    do value = Math.min(value * 10 + this.#bytes[this.#at++] - ZERO, INDEX_MAX);
    while (value > 0 && isDigit(this.#peek()));
    return isNegative ? 0 - value : value;
  }

  /** Returns canonical text. A backslash escapes only itself and the string's own quote. */
  #string(): Uint8Array | null {
    const quote = this.#nextToken();
    if (quote !== QUOTE && quote !== APOSTROPHE) return null;
    const out = new Output(16);
    out.byte(QUOTE);
    for (this.#at++; this.#peek() !== quote; this.#at++) {
      if (this.#peek() === END) this.#fail('a closing quote');
      if (this.#peek() === BACKSLASH) {
        this.#at++;
        if (this.#peek() !== quote && this.#peek() !== BACKSLASH)
          this.#fail('a quote, a backslash');
      }
      writeEscapedByte(out, this.#peek());
    }
    this.#at++;
    out.byte(QUOTE);
    const text = out.view();
    checkUtf8(text);
    return text;
  }

  #peek(): number {
    return this.#at < this.#bytes.length ? this.#bytes[this.#at] : END;
  }

  /** Skips spaces, and returns the byte after them. */
  #nextToken(): number {
    let byte = this.#peek();
    for (; byte === 0x20; byte = this.#peek()) this.#at++;
    return byte;
  }

  #take(byte: number): boolean {
    if (this.#nextToken() !== byte) return false;
    this.#at++;
    return true;
  }

  #takeWord(word: string): boolean {
    this.#nextToken();
    for (let i = 0; i < word.length; i++) {
      if (this.#bytes[this.#at + i] !== word.charCodeAt(i)) return false;
    }
    this.#at += word.length;
    return true;
  }

  #fail(expected: string): never {
    checkUtf8(this.#bytes);
    throw new PathSyntaxError(
      `Error occurred at position ${this.#at}, expected one of the following: ${expected}`,
    );
  }
}

/** Letters, digits, and ^ _ ` / : # $ % + - ~ */
function isNameByte(byte: number): boolean {
  if (byte >= 0x5e) return byte <= 0x7a || byte === 0x7e;
  if (byte >= 0x2f) return byte <= COLON || (byte >= 0x41 && byte <= 0x5a);
  return (byte >= 0x23 && byte <= 0x25) || byte === 0x2b || byte === MINUS;
}
