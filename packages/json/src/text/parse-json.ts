// Hot path. Checks a client's JSON and makes it canonical. It builds no values, and copies nothing while the input is canonical already.

import { CommandError } from '@slotmesh/extension';
import { IntList, Output } from '../buffers.ts';
import { DEPTH_MAX } from '../limits.ts';
import { runToEnd, STEP_BYTES, type Steps } from '../steps.ts';
import { hashName } from './names.ts';
import { EXACT_DIGITS, type FloatFormat, formatNumber, narrow, readNumber } from './numbers.ts';
import { findRepeats, mayRepeatLastName, removeRepeats } from './repeated-names.ts';
import { checkUtf8, escapedBy, hexAt, LETTER_U, skipMultibyte, writeCodePoint } from './strings.ts';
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
} from './syntax.ts';

export interface Json {
  /** Canonical text. It may be the input itself. */
  readonly text: Uint8Array;
  /** The deepest nesting of arrays and objects: 0 for a number. */
  readonly depth: number;
}

const END = -1;
const BYTE_ORDER_MARK: readonly number[] = [0xef, 0xbb, 0xbf];
const KEPT_NAMES_MAX = 4096;

/** Commands share one list of names, to save an allocation. */
let sharedNames = new IntList();

/** Throws RedisJSON's errors. With `floats`, the numbers at the start of each array are rounded to that format. */
export function parseJson(input: Uint8Array, floats: FloatFormat | null = null): Json {
  try {
    return runToEnd(new Parser(input, floats, sharedNames).parse());
  } finally {
    sharedNames.length = 0;
    if (sharedNames.items.length > KEPT_NAMES_MAX) sharedNames = new IntList();
  }
}

export function parseJsonInSteps(input: Uint8Array): Steps<Json> {
  return new Parser(input, null, new IntList()).parse();
}

/** An array or an object whose end has not been read. */
interface Container {
  readonly parent: Container | null;
  readonly depth: number;
  /** The bracket that closes it. */
  readonly closer: number;
  /** Null in an object, and after the first item that is no number. */
  floats: FloatFormat | null;
  /** Where its names begin in the parser's list, and a bit for the hash of each. */
  readonly base: number;
  seenBits: number;
  mayRepeat: boolean;
}

/** Each method takes the position of its token, and returns the position after it. */
class Parser {
  readonly #input: Uint8Array;
  readonly #floats: FloatFormat | null;
  /** Hash and position in the result of each name of the open objects. */
  readonly #names: IntList;
  /** The result for the input before `#copied`. Null while they are equal. */
  #out: Output | null = null;
  #copied = 0;
  #depth = 0;

  constructor(input: Uint8Array, floats: FloatFormat | null, names: IntList) {
    this.#input = input;
    this.#floats = floats;
    this.#names = names;
  }

  /** Each round reads a scalar or an opening bracket, the closing brackets behind it, and the way to the next value. */
  *parse(): Steps<Json> {
    let open: Container | null = null;
    for (let at = this.#spaces(0), pauseAt = STEP_BYTES; ; at = this.#item(at, open)) {
      if (at >= pauseAt) {
        pauseAt = at + STEP_BYTES;
        this.#resultTo(at);
        yield null;
      }
      const first = this.#peek(at);
      if (first === QUOTE) {
        at = this.#characters(at + 1);
        for (; this.#peek(at) !== QUOTE; at = this.#characters(at)) yield null;
        at++;
      } else if (first === OPEN_OBJECT || first === OPEN_ARRAY) {
        open = this.#open(at, open);
        at = this.#spaces(at + 1);
        const next = this.#peek(at);
        if (next === END && first === OPEN_ARRAY) this.#fail('EOF while parsing a list', at);
        if (next !== open.closer) continue;
      } else if (isDigit(first) || first === MINUS) at = this.#number(at, open?.floats ?? null);
      else at = this.#word(at);

      at = this.#spaces(at);
      for (; open !== null && this.#peek(at) === open.closer; open = open.parent) {
        if (open.mayRepeat) yield* this.#removeRepeats(at, open.base);
        this.#names.length = open.base;
        at = this.#spaces(at + 1);
      }
      if (open === null) return this.#end(at);
      if (this.#peek(at) !== COMMA) this.#missComma(at, open);
      at = this.#spaces(at + 1);
    }
  }

  #end(at: number): Json {
    if (at < this.#input.length) this.#fail('trailing characters', at);
    return { text: this.#resultTo(at), depth: this.#depth };
  }

  #open(at: number, parent: Container | null): Container {
    const depth = parent === null ? 1 : parent.depth + 1;
    if (depth > DEPTH_MAX) this.#fail('recursion limit exceeded', at);
    if (depth > this.#depth) this.#depth = depth;
    const isArray = this.#input[at] === OPEN_ARRAY;
    return {
      parent,
      depth,
      closer: isArray ? CLOSE_ARRAY : CLOSE_OBJECT,
      floats: isArray ? this.#floats : null,
      base: this.#names.length,
      seenBits: 0,
      mayRepeat: false,
    };
  }

  /** Reads an item up to its value. */
  #item(start: number, open: Container): number {
    const first = this.#peek(start);
    if (first === open.closer) this.#fail('trailing comma', start);
    if (open.closer === CLOSE_ARRAY) {
      if (!isDigit(first) && first !== MINUS) open.floats = null;
      return start;
    }
    const names = this.#names;
    if (first !== QUOTE) {
      const within = names.length === open.base ? 'an object' : 'a value';
      this.#unexpected('key must be a string', start, within);
    }
    const at = this.#spaces(this.#name(start));
    const bit = 1 << names.items[names.length - 2];
    if ((open.seenBits & bit) !== 0) open.mayRepeat ||= mayRepeatLastName(names, open.base);
    open.seenBits |= bit;
    if (this.#peek(at) !== COLON) this.#unexpected('expected `:`', at, 'an object');
    return this.#spaces(at + 1);
  }

  #missComma(at: number, open: Container): never {
    if (open.closer === CLOSE_ARRAY) this.#unexpected('expected `,` or `]`', at, 'a list');
    this.#unexpected('expected `,` or `}`', at, 'an object');
  }

  *#removeRepeats(end: number, base: number): Steps<void> {
    const sources = yield* findRepeats(this.#resultTo(end), this.#names, base);
    if (sources !== null) removeRepeats(this.#drop(end, end), this.#names, base, sources);
  }

  #word(at: number): number {
    const first = this.#peek(at);
    const word = first === 0x74 ? 'true' : first === 0x66 ? 'false' : 'null';
    for (let i = 0; i < word.length; i++) {
      if (this.#peek(at + i) === word.charCodeAt(i)) continue;
      this.#unexpected(i === 0 ? 'expected value' : 'expected ident', at + i, 'a value');
    }
    return at + word.length;
  }

  #name(start: number): number {
    const names = this.#names;
    const position = this.#out === null ? start : this.#out.length + start - this.#copied;
    let quote = this.#characters(start + 1);
    while (this.#peek(quote) !== QUOTE) quote = this.#characters(quote);
    if (this.#copied <= start) names.push(hashName(this.#input, start + 1, quote));
    else {
      const out = this.#drop(quote, quote);
      names.push(hashName(out.bytes, position + 1, out.length));
    }
    names.push(position);
    return quote + 1;
  }

  /** Reads the characters of a string up to its closing quote, or for one step. */
  #characters(start: number): number {
    const input = this.#input;
    const stop = start + STEP_BYTES;
    for (let at = start; ; ) {
      at = skipPlain(input, at, Math.min(stop, input.length));
      const byte = this.#peek(at);
      if (byte === QUOTE || at >= stop) return at;
      if (byte === BACKSLASH) at = this.#escape(at);
      else if (byte >= 0x80) at = skipMultibyte(input, at);
      else {
        const problem = 'control character (\\u0000-\\u001F) found while parsing a string';
        this.#unexpected(problem, at, 'a string');
      }
    }
  }

  #escape(start: number): number {
    const letter = this.#peek(start + 1);
    if (letter !== LETTER_U) {
      if (letter === 0x2f) this.#drop(start, start + 1);
      else if (escapedBy(letter) < 0) this.#unexpected('invalid escape', start + 1, 'a string');
      return start + 2;
    }
    let code = this.#hex(start + 2);
    let end = start + 6;
    if (code >= 0xd800 && code < 0xe000) {
      const lone = 'lone leading surrogate in hex escape';
      if (code >= 0xdc00) this.#fail(lone, end - 1);
      for (const byte of [BACKSLASH, LETTER_U]) {
        if (this.#peek(end++) === byte) continue;
        this.#unexpected('unexpected end of hex escape', end - 1, 'a string');
      }
      const low = this.#hex(end);
      end += 4;
      if (low < 0xdc00 || low >= 0xe000) this.#fail(lone, end - 1);
      code = 0x10000 + ((code - 0xd800) << 10) + (low - 0xdc00);
    }
    writeCodePoint(this.#drop(start, end), code);
    return end;
  }

  #hex(at: number): number {
    const value = hexAt(this.#input, at);
    return value >= 0 ? value : this.#unexpected('invalid escape', at + 3, 'a string');
  }

  #number(start: number, floats: FloatFormat | null): number {
    const input = this.#input;
    const first = input[start] === MINUS ? start + 1 : start;
    let at = this.#digits(first);
    const isBelowOne = input[first] === ZERO;
    if (isBelowOne && at > first + 1) this.#fail('invalid number', first + 1);
    let isCanonical = at - first <= 18 && !(isBelowOne && first > start);
    if (this.#peek(at) === DOT) {
      const fraction = at + 1;
      at = this.#digits(fraction);
      const mayBeTiny =
        isBelowOne && at - fraction > 5 && input[fraction] === ZERO && input[fraction + 4] === ZERO;
      const isPadded = input[at - 1] === ZERO && at > fraction + 1;
      isCanonical = at - first - 1 <= EXACT_DIGITS && !mayBeTiny && !isPadded;
    }
    if ((this.#peek(at) | 0x20) === 0x65) {
      const sign = this.#peek(at + 1);
      at = this.#digits(sign === MINUS || sign === 0x2b ? at + 2 : at + 1);
      isCanonical = false;
    }
    if (!isCanonical || floats !== null) this.#respell(start, at, floats);
    return at;
  }

  #respell(start: number, end: number, floats: FloatFormat | null): void {
    let value = readNumber(this.#input, start, end);
    if (!Number.isFinite(Number(value))) this.#fail('number out of range', end - 1);
    if (floats !== null) {
      value = narrow(Number(value), floats);
      if (!Number.isFinite(value)) this.#fail(`value out of range for ${floats.name}`, end);
    }
    this.#drop(start, end).ascii(formatNumber(value));
  }

  #digits(start: number): number {
    const input = this.#input;
    let at = start;
    while (at < input.length && isDigit(input[at])) at++;
    if (at === start) this.#unexpected('invalid number', at, 'a value');
    return at;
  }

  #spaces(at: number): number {
    return this.#peek(at) > 0x20 ? at : this.#dropSpaces(at);
  }

  #dropSpaces(start: number): number {
    let at = start;
    while (isSpace(this.#peek(at))) at++;
    if (at > start) this.#drop(start, at);
    return at;
  }

  #peek(at: number): number {
    return at < this.#input.length ? this.#input[at] : END;
  }

  /** Brings the result up to date with the input before `at`. */
  #resultTo(at: number): Uint8Array {
    return this.#out === null ? this.#input : this.#drop(at, at).view();
  }

  /** Leaves a range of the input out of the result. The caller may append its replacement. */
  #drop(start: number, end: number): Output {
    this.#out ??= new Output(this.#input.length);
    this.#out.copy(this.#input, this.#copied, start);
    this.#copied = end;
    return this.#out;
  }

  #unexpected(problem: string, at: number, within: string): never {
    this.#fail(at < this.#input.length ? problem : `EOF while parsing ${within}`, at);
  }

  #fail(problem: string, at: number): never {
    checkUtf8(this.#input);
    const read = this.#input.subarray(0, at + 1);
    let line = 1;
    for (let i = 0; i < read.length; i++) if (read[i] === 0x0a) line++;
    const column = read.length - read.lastIndexOf(0x0a) - 1;
    // The mark is invisible, so RedisJSON's words alone would not help.
    const isMark = BYTE_ORDER_MARK.every((byte, i) => this.#input[at + i] === byte);
    const advice = isMark ? ': remove the byte order mark (BOM)' : '';
    throw new CommandError(`${problem} at line ${line} column ${column}${advice}`);
  }
}

function isSpace(byte: number): boolean {
  return byte === 0x20 || byte === 0x0a || byte === 0x0d || byte === 0x09;
}

/** 1 for the ASCII characters that stand for themselves in a string. */
const IS_PLAIN = new Uint8Array(256).fill(1, 0x20, 0x80);
IS_PLAIN[QUOTE] = 0;
IS_PLAIN[BACKSLASH] = 0;

function skipPlain(input: Uint8Array, start: number, end: number): number {
  const isPlain = IS_PLAIN;
  let at = start;
  while (at < end && isPlain[input[at]] === 1) at++;
  return at;
}
