// Splits the source of a chunk into tokens, as llex.c of Lua 5.1 does it, with its messages.

import { LuaError } from '../errors.ts';
import { charge } from '../runtime/memory.ts';
import { beforeZero } from '../strings/bytes.ts';
import { parseNumber } from '../strings/numbers.ts';

/** Reserved words and symbols are their own token. The others have these names, which messages show as well. */
export const NAME = '<name>';
export const STRING = '<string>';
export const NUMBER = '<number>';
export const END_OF_SOURCE = '<eof>';

const RESERVED: ReadonlySet<string> = new Set(
  'and break do else elseif end false for function if in local nil not or repeat return then true until while'.split(
    ' ',
  ),
);

/** What a token takes in the syntax tree, for the limit of memory. */
const TOKEN_BYTES = 64;

const NEWLINE = 10;
const RETURN = 13;
const QUOTE_DOUBLE = 34;
const QUOTE_SINGLE = 39;
const MINUS = 45;
const DOT = 46;
const EQUALS = 61;
const BRACKET_LEFT = 91;
const BACKSLASH = 92;
const BRACKET_RIGHT = 93;

const ESCAPES: ReadonlyMap<string, string> = new Map([
  ['a', '\x07'],
  ['b', '\b'],
  ['f', '\f'],
  ['n', '\n'],
  ['r', '\r'],
  ['t', '\t'],
  ['v', '\v'],
]);

interface TokenValues {
  readonly string: string;
  readonly number: number;
  readonly text: string;
}

export class Lexer {
  /** How messages name the chunk. */
  readonly chunkName: string;
  readonly #source: string;
  #at = 0;
  /** The line up to which the source has been read. */
  line = 1;
  /** The line of the token before the current one. */
  previousLine = 1;
  token: string = END_OF_SOURCE;
  /** The text of the current name, string or number as messages show it. */
  #text = '';
  /** The value of the current name or string. */
  string = '';
  number = 0;
  #ahead: ({ readonly token: string } & TokenValues) | undefined;

  constructor(source: string, chunkName: string) {
    this.#source = source;
    this.chunkName = chunkName;
  }

  next(): void {
    charge(TOKEN_BYTES);
    this.previousLine = this.line;
    if (this.#ahead === undefined) {
      this.token = this.#read();
    } else {
      this.token = this.#ahead.token;
      this.#take(this.#ahead);
      this.#ahead = undefined;
    }
  }

  /** Whether `token` comes after the current one, which stays current. */
  isFollowedBy(token: string): boolean {
    const current = { string: this.string, number: this.number, text: this.#text };
    this.#ahead = {
      token: this.#read(),
      string: this.string,
      number: this.number,
      text: this.#text,
    };
    this.#take(current);
    return this.#ahead.token === token;
  }

  #take(values: TokenValues): void {
    this.string = values.string;
    this.number = values.number;
    this.#text = values.text;
  }

  /** An error at the current token. */
  errorNear(message: string): LuaError {
    return this.#error(message, this.#isText(this.token) ? this.#text : this.token);
  }

  /** An error that names no token. */
  error(message: string): LuaError {
    return this.#error(message, '');
  }

  #isText(token: string): boolean {
    return token === NAME || token === STRING || token === NUMBER;
  }

  /** Messages are texts of C: they end at a zero byte. */
  #error(message: string, near: string): LuaError {
    const place = `${this.chunkName}:${this.line}: ${message}`;
    return new LuaError(
      near === '' || near === '\0' ? place : `${place} near '${beforeZero(near)}'`,
    );
  }

  #read(): string {
    const source = this.#source;
    for (;;) {
      const code = source.charCodeAt(this.#at);
      // There is no character at the end.
      if (Number.isNaN(code)) return END_OF_SOURCE;
      if (code === NEWLINE || code === RETURN) {
        this.#newline();
      } else if (code === 32 || (code >= 9 && code <= 13)) {
        this.#at++;
      } else if (isNameStart(code)) {
        return this.#name();
      } else if (isDigit(code)) {
        return this.#numeral(this.#at);
      } else if (code === MINUS && source.charCodeAt(this.#at + 1) === MINUS) {
        this.#comment();
      } else {
        return this.#symbol(code);
      }
    }
  }

  #symbol(code: number): string {
    const source = this.#source;
    const start = this.#at;
    switch (code) {
      case QUOTE_DOUBLE:
      case QUOTE_SINGLE:
        return this.#quoted(code);
      case BRACKET_LEFT: {
        const level = this.#longLevel(start);
        if (level >= 0) {
          this.string = this.#long(level, 'unfinished long string');
          return STRING;
        }
        if (level === -1) break;
        throw this.#error('invalid long string delimiter', source.slice(start, start - level));
      }
      case DOT:
        if (isDigit(source.charCodeAt(start + 1))) return this.#numeral(start);
        for (const dots of ['...', '..']) {
          if (!source.startsWith(dots, start)) continue;
          this.#at += dots.length;
          return dots;
        }
        break;
      case EQUALS:
      case 60:
      case 62:
      case 126:
        if (source.charCodeAt(start + 1) !== EQUALS) break;
        this.#at += 2;
        return source.slice(start, start + 2);
    }
    this.#at++;
    // Messages show control characters by their number.
    if (code !== 0 && (code < 32 || code === 127)) return `char(${code})`;
    return source[start]!;
  }

  /** Two different characters of a line's end count as one. */
  #newline(): void {
    const first = this.#source.charCodeAt(this.#at++);
    const second = this.#source.charCodeAt(this.#at);
    if ((second === NEWLINE || second === RETURN) && second !== first) this.#at++;
    this.line++;
  }

  #name(): string {
    const start = this.#at;
    const source = this.#source;
    let at = start + 1;
    while (isNamePart(source.charCodeAt(at))) at++;
    this.#at = at;
    const name = source.slice(start, at);
    if (RESERVED.has(name)) return name;
    this.string = name;
    this.#text = name;
    return NAME;
  }

  #numeral(start: number): string {
    const source = this.#source;
    let at = start;
    while (isDigit(source.charCodeAt(at)) || source.charCodeAt(at) === DOT) at++;
    if (source[at] === 'e' || source[at] === 'E') {
      at++;
      if (source[at] === '+' || source[at] === '-') at++;
    }
    while (isNamePart(source.charCodeAt(at))) at++;
    this.#at = at;
    this.#text = source.slice(start, at);
    const value = parseNumber(this.#text);
    if (value === undefined) throw this.#error('malformed number', this.#text);
    this.number = value;
    return NUMBER;
  }

  #comment(): void {
    const source = this.#source;
    this.#at += 2;
    if (source.charCodeAt(this.#at) === BRACKET_LEFT) {
      const level = this.#longLevel(this.#at);
      if (level >= 0) {
        this.#long(level, 'unfinished long comment');
        return;
      }
    }
    while (this.#at < source.length && !isLineEnd(source.charCodeAt(this.#at))) this.#at++;
  }

  /**
   * The number of equals signs between two brackets; -1 if there is one bracket only; if signs but no second bracket follow, minus the
   * length of all.
   */
  #longLevel(start: number): number {
    const source = this.#source;
    let at = start + 1;
    while (source.charCodeAt(at) === EQUALS) at++;
    const level = at - start - 1;
    if (source.charCodeAt(at) === source.charCodeAt(start)) return level;
    return -level - 1;
  }

  #long(level: number, unfinished: string): string {
    const source = this.#source;
    this.#at += level + 2;
    const start = this.#at;
    if (isLineEnd(source.charCodeAt(start))) this.#newline();
    let value = '';
    let from = this.#at;
    for (;;) {
      const code = source.charCodeAt(this.#at);
      if (Number.isNaN(code)) throw this.#error(unfinished, END_OF_SOURCE);
      if (code === BRACKET_RIGHT && this.#longLevel(this.#at) === level) break;
      if (
        code === BRACKET_LEFT &&
        level === 0 &&
        source.charCodeAt(this.#at + 1) === BRACKET_LEFT
      ) {
        throw this.#error('nesting of [[...]] is deprecated', '[');
      }
      if (isLineEnd(code)) {
        value += `${source.slice(from, this.#at)}\n`;
        this.#newline();
        from = this.#at;
      } else {
        this.#at++;
      }
    }
    value += source.slice(from, this.#at);
    this.#at += level + 2;
    this.#text = source.slice(start - level - 2, this.#at);
    return value;
  }

  #quoted(quote: number): string {
    const source = this.#source;
    const mark = String.fromCharCode(quote);
    let value = '';
    let from = ++this.#at;
    for (;;) {
      const code = source.charCodeAt(this.#at);
      if (code === quote) break;
      if (Number.isNaN(code)) throw this.#error('unfinished string', END_OF_SOURCE);
      if (isLineEnd(code)) {
        throw this.#error('unfinished string', mark + value + source.slice(from, this.#at));
      }
      this.#at++;
      if (code !== BACKSLASH) continue;
      value += source.slice(from, this.#at - 1);
      value += this.#escape(mark + value);
      from = this.#at;
    }
    value += source.slice(from, this.#at++);
    this.string = value;
    this.#text = mark + value + mark;
    return STRING;
  }

  /** The character after a backslash. `before` is what messages show of the string. */
  #escape(before: string): string {
    const source = this.#source;
    const code = source.charCodeAt(this.#at);
    if (Number.isNaN(code)) return '';
    if (isLineEnd(code)) {
      this.#newline();
      return '\n';
    }
    const character = source[this.#at]!;
    if (!isDigit(code)) {
      this.#at++;
      return ESCAPES.get(character) ?? character;
    }
    let value = 0;
    for (let i = 0; i < 3 && isDigit(source.charCodeAt(this.#at)); i++) {
      value = value * 10 + source.charCodeAt(this.#at++) - 48;
    }
    if (value > 255) throw this.#error('escape sequence too large', before);
    return String.fromCharCode(value);
  }
}

function isLineEnd(code: number): boolean {
  return code === NEWLINE || code === RETURN;
}

function isDigit(code: number): boolean {
  return code >= 48 && code <= 57;
}

function isNameStart(code: number): boolean {
  return (code >= 97 && code <= 122) || (code >= 65 && code <= 90) || code === 95;
}

function isNamePart(code: number): boolean {
  return isNameStart(code) || isDigit(code);
}
