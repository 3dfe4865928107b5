// Hot path. Checks a client's JSON and makes it canonical. It builds no values, and copies nothing while the input is canonical already.

import { CommandError } from '@slotmesh/extension';
import { IntList, Output } from '../buffers.ts';
import { DEPTH_MAX } from '../limits.ts';
import { compareQuoted, hashName, sortNames } from './names.ts';
import { EXACT_DIGITS, type FloatFormat, formatNumber, narrow, readNumber } from './numbers.ts';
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
/** Up to this many names of an object are compared in pairs. More are sorted. */
const FEW_NAMES = 64;
const KEPT_NAMES_MAX = 4096;

/** Hash and position in the result of each name of the open objects. Calls share it to save an allocation. */
let names = new IntList();

/** Throws RedisJSON's errors. With `floats`, the numbers at the start of each array are rounded to that format. */
export function parseJson(input: Uint8Array, floats: FloatFormat | null = null): Json {
  try {
    return new Parser(input, floats).parse();
  } finally {
    names.length = 0;
    if (names.items.length > KEPT_NAMES_MAX) names = new IntList();
  }
}

/** Each method takes the position of its token, and returns the position after it. */
class Parser {
  readonly #input: Uint8Array;
  readonly #floats: FloatFormat | null;
  /** The result for the input before `#copied`. Null while they are equal. */
  #out: Output | null = null;
  #copied = 0;
  #depth = 0;

  constructor(input: Uint8Array, floats: FloatFormat | null) {
    this.#input = input;
    this.#floats = floats;
  }

  parse(): Json {
    const end = this.#spaces(this.#value(this.#spaces(0), 0));
    if (end < this.#input.length) this.#fail('trailing characters', end);
    const text = this.#out === null ? this.#input : this.#drop(end, end).view();
    return { text, depth: this.#depth };
  }

  #value(at: number, depth: number): number {
    const byte = this.#peek(at);
    if (byte === QUOTE) return this.#string(at);
    if (isDigit(byte) || byte === MINUS) return this.#number(at, null);
    if (byte === OPEN_OBJECT || byte === OPEN_ARRAY) {
      if (depth === DEPTH_MAX) this.#fail('recursion limit exceeded', at);
      if (depth === this.#depth) this.#depth++;
      return byte === OPEN_OBJECT ? this.#object(at, depth + 1) : this.#array(at, depth + 1);
    }
    const word = byte === 0x74 ? 'true' : byte === 0x66 ? 'false' : 'null';
    for (let i = 0; i < word.length; i++) {
      if (this.#peek(at + i) === word.charCodeAt(i)) continue;
      this.#unexpected(i === 0 ? 'expected value' : 'expected ident', at + i, 'a value');
    }
    return at + word.length;
  }

  #array(start: number, depth: number): number {
    let at = this.#spaces(start + 1);
    if (this.#peek(at) === CLOSE_ARRAY) return at + 1;
    if (this.#peek(at) === END) this.#fail('EOF while parsing a list', at);
    for (let floats = this.#floats; ; ) {
      const first = this.#peek(at);
      if (first === CLOSE_ARRAY) this.#fail('trailing comma', at);
      if (!isDigit(first) && first !== MINUS) floats = null;
      at = this.#spaces(floats === null ? this.#value(at, depth) : this.#number(at, floats));
      const next = this.#peek(at);
      if (next === CLOSE_ARRAY) return at + 1;
      if (next !== COMMA) this.#unexpected('expected `,` or `]`', at, 'a list');
      at = this.#spaces(at + 1);
    }
  }

  #object(start: number, depth: number): number {
    let at = this.#spaces(start + 1);
    if (this.#peek(at) === CLOSE_OBJECT) return at + 1;
    const base = names.length;
    let seenBits = 0;
    let mayRepeat = false;
    for (;;) {
      if (this.#peek(at) !== QUOTE) {
        const problem = this.#peek(at) === CLOSE_OBJECT ? 'trailing comma' : 'key must be a string';
        this.#unexpected(problem, at, names.length === base ? 'an object' : 'a value');
      }
      at = this.#name(at);
      const bit = 1 << names.items[names.length - 2];
      if ((seenBits & bit) !== 0) mayRepeat ||= mayRepeatLastName(base);
      seenBits |= bit;
      if (this.#peek(at) !== COLON) {
        at = this.#spaces(at);
        if (this.#peek(at) !== COLON) this.#unexpected('expected `:`', at, 'an object');
      }
      at = this.#spaces(this.#value(this.#spaces(at + 1), depth));
      const next = this.#peek(at);
      if (next === CLOSE_OBJECT) break;
      if (next !== COMMA) this.#unexpected('expected `,` or `}`', at, 'an object');
      at = this.#spaces(at + 1);
    }
    if (mayRepeat) removeRepeatedNames(this.#drop(at, at), base);
    names.length = base;
    return at + 1;
  }

  #name(start: number): number {
    const position = this.#out === null ? start : this.#out.length + start - this.#copied;
    const end = this.#string(start);
    if (this.#copied <= start) names.push(hashName(this.#input, start + 1, end - 1));
    else {
      const out = this.#drop(end, end);
      names.push(hashName(out.bytes, position + 1, out.length - 1));
    }
    names.push(position);
    return end;
  }

  #string(start: number): number {
    const input = this.#input;
    let at = start + 1;
    for (;;) {
      at = skipPlain(input, at);
      const byte = this.#peek(at);
      if (byte === QUOTE) return at + 1;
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
    throw new CommandError(`${problem} at line ${line} column ${column}`);
  }
}

function isSpace(byte: number): boolean {
  return byte === 0x20 || byte === 0x0a || byte === 0x0d || byte === 0x09;
}

/** 1 for the ASCII characters that stand for themselves in a string. */
const IS_PLAIN = new Uint8Array(256).fill(1, 0x20, 0x80);
IS_PLAIN[QUOTE] = 0;
IS_PLAIN[BACKSLASH] = 0;

function skipPlain(input: Uint8Array, start: number): number {
  const isPlain = IS_PLAIN;
  let at = start;
  while (at < input.length && isPlain[input[at]] === 1) at++;
  return at;
}

function mayRepeatLastName(base: number): boolean {
  const { items } = names;
  const last = names.length - 2;
  if (last - base > 2 * FEW_NAMES) return true;
  for (let i = base; i < last; i += 2) if (items[i] === items[last]) return true;
  return false;
}

/** Rewrites the members at the end of `out`, so that a repeated name has its first position and its last value. */
function removeRepeatedNames(out: Output, base: number): void {
  const order = sortNames(out.bytes, names, base);
  const end = out.length;
  const hashOf = (i: number): number => names.items[base + 2 * i];
  const startOf = (i: number): number =>
    i < order.length ? names.items[base + 2 * i + 1] : end + 1;
  const isSame = (a: number, b: number): boolean =>
    hashOf(a) === hashOf(b) && compareQuoted(out.bytes, startOf(a), startOf(b)) === 0;

  const sources = new Int32Array(order.length).fill(-1);
  for (let i = 0, first = order[0]; i < order.length; i++) {
    if (!isSame(first, order[i])) first = order[i];
    sources[first] = order[i];
  }
  if (!sources.includes(-1)) return;

  const start = startOf(0);
  const members = out.bytes.slice(start, end);
  out.length = start;
  for (const source of sources) {
    if (source < 0) continue;
    if (out.length > start) out.byte(COMMA);
    out.copy(members, startOf(source) - start, startOf(source + 1) - 1 - start);
  }
}
