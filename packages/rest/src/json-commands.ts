// Hot path: per command. Turns the JSON of a request into RESP. JSON.parse would round integers beyond 2^53, and could fill the heap.

import { EMPTY_COMMAND, NESTED_ARGUMENT, NULL_ARGUMENT } from './command-rules.ts';
import { ARGUMENTS_MAX, COMMANDS_MAX, Refusal } from './limits.ts';
import { ARRAY, type RespValues } from './resp-values.ts';

const QUOTE = 0x22;
const COMMA = 0x2c;
const OPEN = 0x5b;
const BACKSLASH = 0x5c;
const CLOSE = 0x5d;
const SPACE = 0x20;
const LITERAL = /^(true|false|null|-?(0|[1-9]\d*)(\.\d+)?([eE][+-]?\d+)?)$/;
const LITERAL_BYTES_MAX = 400;
const ESCAPES = '"\\/bfnrt';
const ESCAPED = '"\\/\b\f\n\r\t';
const NESTING_MAX = 1000;
const COLON = 0x3a;
const OPEN_OBJECT = 0x7b;
const CLOSE_OBJECT = 0x7d;
const LETTER_U = 0x75;
const REPLACEMENT_CHARACTER = 0xfffd;

/**
 * Appends the commands to `target`, and returns their offsets. An error takes the place of a command with a wrong argument.
 * Overwrites `body`. Throws a {@link Refusal}.
 */
export function readCommands(body: Uint8Array, isList: boolean, target: RespValues): number[] {
  const reader = new Reader(body, target);
  const offsets = isList ? reader.readList() : [reader.readCommand()];
  reader.expectEnd();
  return offsets;
}

class Reader {
  readonly #body: Uint8Array;
  readonly #target: RespValues;
  /** The start and the end of each argument of the current command. */
  readonly #bounds: number[] = [];
  #at: number;

  constructor(body: Uint8Array, target: RespValues) {
    this.#body = body;
    this.#target = target;
    const hasByteOrderMark = body[0] === 0xef && body[1] === 0xbb && body[2] === 0xbf;
    this.#at = hasByteOrderMark ? 3 : 0;
  }

  readList(): number[] {
    if (!this.#skip(OPEN)) throw this.#expected('an array of commands');
    const offsets: number[] = [];
    do {
      if (offsets.length === COMMANDS_MAX)
        throw new Refusal(413, `ERR a request may have ${COMMANDS_MAX} commands`);
      offsets.push(this.readCommand());
    } while (this.#continues());
    return offsets;
  }

  readCommand(): number {
    if (!this.#skip(OPEN)) throw this.#expected('a command as an array');
    if (this.#skip(CLOSE)) return this.#target.addError(EMPTY_COMMAND);
    const bounds = this.#bounds;
    let count = 0;
    let error: string | null = null;
    do {
      if (count === ARGUMENTS_MAX)
        throw new Refusal(413, `ERR a command may have ${ARGUMENTS_MAX} arguments`);
      const isString = this.#skip(QUOTE);
      const first = isString ? QUOTE : this.#body[this.#at];
      bounds[2 * count] = this.#at;
      if (first === OPEN || first === OPEN_OBJECT) {
        error ??= NESTED_ARGUMENT;
        this.#skipValue(0);
      } else bounds[2 * count + 1] = isString ? this.#readString() : this.#readLiteral();
      if (first === 0x6e) error ??= NULL_ARGUMENT;
      count++;
    } while (this.#continues());
    if (error !== null) return this.#target.addError(error);
    const target = this.#target;
    const offset = target.length;
    target.addHeader(ARRAY, count);
    for (let i = 0; i < count; i++) target.addBulk(this.#body, bounds[2 * i], bounds[2 * i + 1]);
    return offset;
  }

  expectEnd(): void {
    this.#skipSpace();
    if (this.#at < this.#body.length) throw this.#expected('the end');
  }

  #skipSpace(): void {
    const body = this.#body;
    while (this.#at < body.length && isSpace(body[this.#at])) this.#at++;
  }

  #skip(byte: number): boolean {
    if (this.#body[this.#at] !== byte) this.#skipSpace();
    if (this.#body[this.#at] !== byte) return false;
    this.#at++;
    return true;
  }

  #continues(close = CLOSE): boolean {
    if (this.#skip(COMMA)) return true;
    if (this.#skip(close)) return false;
    throw this.#expected(`',' or '${String.fromCharCode(close)}'`);
  }

  #skipValue(depth: number): void {
    if (depth > NESTING_MAX) throw this.#expected('less nesting');
    const isObject = this.#skip(OPEN_OBJECT);
    if (!isObject && !this.#skip(OPEN)) {
      if (this.#skip(QUOTE)) this.#readString();
      else this.#readLiteral();
      return;
    }
    const close = isObject ? CLOSE_OBJECT : CLOSE;
    if (this.#skip(close)) return;
    do {
      if (isObject) {
        if (!this.#skip(QUOTE)) throw this.#expected('a name');
        this.#readString();
        if (!this.#skip(COLON)) throw this.#expected("':'");
      }
      this.#skipValue(depth + 1);
    } while (this.#continues(close));
  }

  /** Decodes in place, because no escape is shorter than its meaning. Returns the end of the decoded bytes. */
  #readString(): number {
    const body = this.#body;
    let at = this.#at;
    let to = at;
    for (;;) {
      const byte = at < body.length ? body[at] : 0;
      if (byte === QUOTE) break;
      if (byte >= SPACE && byte !== BACKSLASH) {
        body[to++] = byte;
        at++;
        continue;
      }
      this.#at = at;
      if (byte < SPACE) throw this.#expected('the end of the string');
      to += this.#readEscape(to);
      at = this.#at;
    }
    this.#at = at + 1;
    return to;
  }

  /** Returns how many bytes it has written at `to`. */
  #readEscape(to: number): number {
    const body = this.#body;
    const unit = this.#unitAt(this.#at);
    if (unit < 0) {
      const index = ESCAPES.indexOf(String.fromCharCode(body[this.#at + 1]));
      if (index < 0) throw this.#expected('a valid escape');
      body[to] = ESCAPED.charCodeAt(index);
      this.#at += 2;
      return 1;
    }
    this.#at += 6;
    if (unit < 0xd800 || unit > 0xdfff) return writeUtf8(body, to, unit);
    const low = unit < 0xdc00 ? this.#unitAt(this.#at) : -1;
    if (low < 0xdc00 || low > 0xdfff) return writeUtf8(body, to, REPLACEMENT_CHARACTER);
    this.#at += 6;
    return writeUtf8(body, to, 0x10000 + ((unit - 0xd800) << 10) + (low - 0xdc00));
  }

  /** The code unit of a `\uXXXX` at `at`. Negative if there is none. */
  #unitAt(at: number): number {
    const body = this.#body;
    if (at + 6 > body.length || body[at] !== BACKSLASH || body[at + 1] !== LETTER_U) return -1;
    let unit = 0;
    for (let i = at + 2; i < at + 6; i++) unit = (unit << 4) | hexDigit(body[i]);
    return unit;
  }

  /** A number keeps its digits. */
  #readLiteral(): number {
    const body = this.#body;
    const limit = this.#at + LITERAL_BYTES_MAX;
    let end = this.#at;
    while (end < limit && body[end] > SPACE && !endsValue(body[end])) end++;
    if (!LITERAL.test(this.#textUntil(end)))
      throw this.#expected('a string, a number or a boolean');
    this.#at = end;
    return end;
  }

  #textUntil(end: number): string {
    let text = '';
    for (let i = this.#at; i < end; i++) text += String.fromCharCode(this.#body[i]);
    return text;
  }

  #expected(what: string): Refusal {
    return new Refusal(400, `ERR failed to parse the JSON: expected ${what} at byte ${this.#at}`);
  }
}

function isSpace(byte: number): boolean {
  return byte <= SPACE && (byte === SPACE || byte === 0x0a || byte === 0x0d || byte === 0x09);
}

function endsValue(byte: number): boolean {
  return byte === COMMA || byte === CLOSE || byte === CLOSE_OBJECT;
}

/** -1 for any other byte. */
function hexDigit(byte: number): number {
  if (byte >= 0x30 && byte <= 0x39) return byte - 0x30;
  const letter = (byte | 0x20) - 0x61;
  return letter >= 0 && letter < 6 ? 10 + letter : -1;
}

/** Returns the number of bytes. */
function writeUtf8(bytes: Uint8Array, at: number, codePoint: number): number {
  const count = codePoint < 0x80 ? 1 : codePoint < 0x800 ? 2 : codePoint < 0x10000 ? 3 : 4;
  let rest = codePoint;
  for (let i = count - 1; i > 0; i--, rest >>= 6) bytes[at + i] = 0x80 | (rest & 0x3f);
  bytes[at] = count === 1 ? rest : (0xf00 >> count) | rest;
  return count;
}
