// Hot path: per command. Commands or replies in RESP2, known by their offsets. They stay bytes, so a million elements take no heap.

import { ReplyScanner } from '@slotmesh/resp';
import { ByteWriter, utf8 } from './byte-writer.ts';

export const ARRAY = 0x2a;
export const BULK = 0x24;
export const ERROR = 0x2d;
export const INTEGER = 0x3a;
export const STATUS = 0x2b;
const CR = 0x0d;
const LF = 0x0a;
const ZERO = 0x30;
/** No name of a command or an option is longer. */
const WORD_BYTES_MAX = 64;

/** Applications use few commands, so most names need no new string. */
const RECENT: string[] = Array.from({ length: 256 }, () => '');

const decoder = new TextDecoder();
const lowerCase = (byte: number): number => (byte >= 0x41 && byte <= 0x5a ? byte | 0x20 : byte);

export class RespValues extends ByteWriter {
  /** The offset after the line at `at`. It exceeds the length if the line is incomplete. */
  lineEnd(at: number): number {
    const { bytes, length } = this;
    let end = at;
    while (end < length && bytes[end] !== LF) end++;
    return end + 1;
  }

  /** The size of the array or bulk string at `at`; -1 for null. */
  sizeAt(at: number): number {
    const { bytes } = this;
    if (bytes[at + 1] < ZERO) return -1;
    let size = 0;
    for (let i = at + 1; bytes[i] >= ZERO; i++) size = size * 10 + bytes[i] - ZERO;
    return size;
  }

  /** The offset after a single value, or after the first line of an array. */
  next(at: number): number {
    const end = this.lineEnd(at);
    const size = this.bytes[at] === BULK && end <= this.length ? this.sizeAt(at) : -1;
    return size < 0 ? end : end + size + 2;
  }

  countAt(at: number): number {
    return this.bytes[at] === ARRAY ? Math.max(0, this.sizeAt(at)) : 0;
  }

  /** The offset after a complete value with all its elements. */
  endOf(start: number): number {
    return new ReplyScanner().find(this.bytes, start, this.length);
  }

  elementsAt(start: number, countMax: number = Number.POSITIVE_INFINITY): number[] {
    const count = Math.min(this.countAt(start), countMax);
    const offsets: number[] = [];
    for (let at = this.next(start); offsets.length < count; at = this.endOf(at)) offsets.push(at);
    return offsets;
  }

  /** A view of a string, an error or the digits of an integer. */
  contentAt(at: number): Uint8Array {
    const start = this.bytes[at] === BULK ? this.lineEnd(at) : at + 1;
    return this.bytes.subarray(start, this.next(at) - 2);
  }

  textAt(at: number): string {
    return decoder.decode(this.contentAt(at));
  }

  errorAt(at: number): string | null {
    return this.bytes[at] === ERROR ? this.textAt(at) : null;
  }

  /** The start of a bulk string in lower case. Like a server in C, it stops at a zero byte. */
  wordAt(at: number): string {
    const { bytes } = this;
    const start = this.lineEnd(at);
    const size = Math.min(this.sizeAt(at), WORD_BYTES_MAX);
    const place = (bytes[start] * 31 + bytes[start + (size >> 1)] * 7 + size) & (RECENT.length - 1);
    let word = RECENT[place];
    let same = 0;
    while (same < word.length && word.charCodeAt(same) === lowerCase(bytes[start + same])) same++;
    if (same === size && word.length === size) return word;
    word = '';
    for (let i = start; i < start + size && bytes[i] !== 0; i++)
      word += String.fromCharCode(lowerCase(bytes[i]));
    RECENT[place] = word;
    return word;
  }

  addHeader(type: number, size: number): void {
    let digits = 1;
    for (let bound = 10; bound <= size; bound *= 10) digits++;
    const bytes = this.reserve(digits + 1);
    bytes[this.length] = type;
    for (let i = digits, rest = size; i > 0; i--, rest = (rest / 10) | 0) {
      bytes[this.length + i] = ZERO + (rest % 10);
    }
    this.length += digits + 1;
    this.#endLine();
  }

  addBulk(from: Uint8Array, start = 0, end: number = from.length): void {
    this.addHeader(BULK, end - start);
    this.append(from, start, end);
    this.#endLine();
  }

  /** Returns its offset. */
  addCommand(args: readonly (string | Uint8Array)[]): number {
    const start = this.length;
    this.addHeader(ARRAY, args.length);
    for (const one of args) this.addBulk(typeof one === 'string' ? utf8(one) : one);
    return start;
  }

  /** Returns its offset. */
  addError(text: string): number {
    const start = this.length;
    this.append(utf8(`-${text.replace(/[\r\n]/g, ' ')}\r\n`));
    return start;
  }

  #endLine(): void {
    const bytes = this.reserve(2);
    bytes[this.length++] = CR;
    bytes[this.length++] = LF;
  }
}
