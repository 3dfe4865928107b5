// Hot path: per command. Turns the JSON of a request into RESP. JSON.parse would round integers beyond 2^53, and could fill the heap.

import { ARGUMENTS_MAX, COMMANDS_MAX, Refusal } from './limits.ts';
import { ARRAY, type RespValues } from './resp-values.ts';

const QUOTE = 0x22;
const COMMA = 0x2c;
const OPEN = 0x5b;
const BACKSLASH = 0x5c;
const CLOSE = 0x5d;
const SPACE = 0x20;
const LITERAL = /^(true|false|-?(0|[1-9]\d*)(\.\d+)?([eE][+-]?\d+)?)$/;
const LITERAL_BYTES_MAX = 400;
const ESCAPES = '"\\/bfnrt';
const ESCAPED = '"\\/\b\f\n\r\t';
/** A surrogate pair, or any single code unit. */
const UNICODE_ESCAPE = /^\\u(d[89ab][\da-f]{2})\\u(d[c-f][\da-f]{2})|^\\u([\da-f]{4})/i;
const UNICODE_ESCAPE_BYTES_MAX = 12;

const encoder = new TextEncoder();

/** Appends the commands to `target`, and returns their offsets. Overwrites `body`. Throws a {@link Refusal}. */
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
    const bounds = this.#bounds;
    let count = 0;
    do {
      if (count === ARGUMENTS_MAX)
        throw new Refusal(413, `ERR a command may have ${ARGUMENTS_MAX} arguments`);
      const isString = this.#skip(QUOTE);
      bounds[2 * count] = this.#at;
      bounds[2 * count + 1] = isString ? this.#readString() : this.#readLiteral();
      count++;
    } while (this.#continues());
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

  #continues(): boolean {
    if (this.#skip(COMMA)) return true;
    if (this.#skip(CLOSE)) return false;
    throw this.#expected("',' or ']'");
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
    const index = ESCAPES.indexOf(String.fromCharCode(body[this.#at + 1]));
    if (index >= 0) {
      body[to] = ESCAPED.charCodeAt(index);
      this.#at += 2;
      return 1;
    }
    const match = UNICODE_ESCAPE.exec(this.#textUntil(this.#at + UNICODE_ESCAPE_BYTES_MAX));
    if (match === null) throw this.#expected('a valid escape');
    const [whole, high, low, single] = match;
    this.#at += whole.length;
    const text = single === undefined ? codeUnit(high) + codeUnit(low) : codeUnit(single);
    return encoder.encodeInto(text, body.subarray(to, this.#at)).written;
  }

  /** A number keeps its digits. */
  #readLiteral(): number {
    const body = this.#body;
    const limit = this.#at + LITERAL_BYTES_MAX;
    let end = this.#at;
    while (end < limit && body[end] > SPACE && body[end] !== COMMA && body[end] !== CLOSE) end++;
    if (!LITERAL.test(this.#textUntil(end)))
      throw this.#expected('a string, a number or a boolean (not null, an array or an object)');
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

function codeUnit(hex: string): string {
  return String.fromCharCode(Number.parseInt(hex, 16));
}
