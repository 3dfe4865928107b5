// Hot path: per reply. Writes a server's replies in RESP2 or RESP3, into one growing buffer per session. Long output
// continues in further buffers, called pieces, so its length is limited only by memory.
//
// In RESP2, the types of RESP3 have the form in which Redis sends them to older clients: a map is a flat array, sets and
// pushes are arrays, a boolean is 1 or 0, and doubles, big numbers and verbatim texts are strings.

import { checkBytes, wrongType } from './argument-types.ts';
import {
  concatBytes,
  countLength,
  textLength,
  WORDS_BYTES_MAX,
  writeBytes,
  writeCount,
  writeLongCount,
  writeText,
  writeWords,
} from './bytes.ts';
import { DOUBLE_BYTES_MAX, writeDouble } from './format-double.ts';
import { writeLatin1 } from './latin1.ts';
import type { ProtocolError } from './protocol-error.ts';

const CR = 0x0d;
const LF = 0x0a;
const PLUS = 0x2b;
const MINUS = 0x2d;
const COLON = 0x3a;
const DOLLAR = 0x24;
const STAR = 0x2a;
const PERCENT = 0x25;
const TILDE = 0x7e;
const GREATER = 0x3e;
const BAR = 0x7c;
const COMMA = 0x2c;
const HASH = 0x23;
const PAREN = 0x28;
const EQUALS = 0x3d;
const UNDERSCORE = 0x5f;
const ZERO = 0x30;
const ONE = 0x31;

/** Type byte, ten digits, CR LF. */
const HEADER_BYTES = 13;
/** As long as the id of a node. */
const WORD_LENGTH_MAX = 40;
const FIRST_BYTES = 1024;
const BLOCK_BYTES = 16 * 1024;
/**
 * A larger buffer is dropped after `take`. Up to this size it is kept, because large replies usually come in a row:
 * replies of 4 KiB then take less than half the time.
 */
const KEPT_BYTES = 256 * 1024;
/** When a buffer has reached this size, a longer reply continues in another buffer, and nothing is copied. */
const PIECE_BYTES = 1024 * 1024;
/** Shorter bytes are copied behind the replies, which costs less than a separate write. */
const SHARED_BYTES_MIN = 16 * 1024;
/** An idle writer may keep a buffer up to this size. */
const RESTING_BYTES = 2 * BLOCK_BYTES;
const INT64_MAX = 2n ** 63n - 1n;
const COUNT_MAX = 2 ** 31 - 1;
const NOTHING = new Uint8Array(0);
const NO_VIEW = new DataView(NOTHING.buffer);
const DOUBLE_TEXT = new Uint8Array(DOUBLE_BYTES_MAX);
/** The complete reply to most writes. */
const OK = Uint8Array.of(PLUS, 0x4f, 0x4b, CR, LF);

/** Writes replies, one after the other. Text in a reply can never end the reply early or begin another one. */
export class ReplyWriter {
  /** The protocol version of the client. Applies from the next reply on. */
  protocol: 2 | 3;
  private bytes: Uint8Array = NOTHING;
  /** A view of the same buffer. */
  private view: DataView = NO_VIEW;
  /** The start and end of the bytes that were not taken yet. */
  private start = 0;
  private end = 0;
  /** Complete pieces, the oldest first. `bytes` continues after them. */
  private pieces: Uint8Array[] = [];
  private piecesLength = 0;
  /**
   * Limit for the bytes that wait to be taken, because one command can write more than fits into memory. It is checked
   * when a piece is complete. Above it, further output is dropped and {@link isOverLimit} becomes true; then disconnect
   * the client.
   */
  lengthMax: number = Number.POSITIVE_INFINITY;
  /** Whether output was dropped. */
  isOverLimit = false;
  /** The view that was returned last, and the buffer and position that it belongs to. */
  private lastTaken: Uint8Array = NOTHING;
  private lastOf: Uint8Array = NOTHING;
  private lastStart = 0;

  constructor(protocol: 2 | 3 = 2) {
    if (protocol !== 2 && protocol !== 3) {
      const given = typeof protocol === 'string' ? `the string '${protocol}'` : protocol;
      throw new RangeError(`the protocol must be 2 or 3, not ${given}`);
    }
    this.protocol = protocol;
  }

  /** Number of bytes written and not taken yet. */
  get length(): number {
    return this.piecesLength + this.end - this.start;
  }

  /** Bytes of memory that the writer holds. */
  get heldBytes(): number {
    return this.bytes.length;
  }

  /**
   * Returns the bytes written since the last call. Output above a megabyte is returned in pieces, so call this until
   * {@link length} is 0. The result is a view that stays unchanged until {@link recycle} is called.
   */
  take(): Uint8Array {
    if (this.piecesLength > 0) return this.takePiece();
    const taken = this.written();
    if (this.bytes.length > KEPT_BYTES) {
      this.bytes = NOTHING;
      this.lastOf = NOTHING;
      this.lastTaken = NOTHING;
      this.view = NO_VIEW;
      this.end = 0;
    }
    this.start = this.end;
    return taken;
  }

  /**
   * Calls `read` with the bytes that were written and not taken yet: `bytes[start, end)`. They are valid during the call. Use it
   * for replies that do not leave, such as those to commands of a script.
   */
  read<Result>(read: (bytes: Uint8Array, start: number, end: number) => Result): Result {
    if (this.piecesLength === 0) return read(this.bytes, this.start, this.end);
    const joined = concatBytes([...this.pieces, this.bytes.subarray(this.start, this.end)]);
    return read(joined, 0, joined.length);
  }

  /** Like {@link read}, for the last `count` bytes. @internal */
  readLast<Result>(
    count: number,
    read: (bytes: Uint8Array, start: number, end: number) => Result,
  ): Result {
    if (count <= this.end - this.start) return read(this.bytes, this.end - count, this.end);
    const parts = [this.bytes.subarray(this.start, this.end)];
    for (let i = this.pieces.length - 1, length = parts[0].length; length < count; i--) {
      parts.unshift(this.pieces[i].subarray(Math.max(0, this.pieces[i].length + length - count)));
      length += parts[0].length;
    }
    return read(concatBytes(parts), 0, count);
  }

  /** Allows the writer to reuse the memory of everything that was taken. Does nothing while bytes wait to be taken. */
  recycle(): void {
    if (this.length > 0) return;
    this.start = 0;
    this.end = 0;
  }

  /** Frees a large buffer if no bytes wait in it. Call it from time to time, so that idle writers use little memory. */
  shrink(): void {
    if (this.length > 0 || this.bytes.length <= RESTING_BYTES) return;
    this.bytes = NOTHING;
    this.lastOf = NOTHING;
    this.lastTaken = NOTHING;
    this.view = NO_VIEW;
    this.start = 0;
    this.end = 0;
  }

  /**
   * Removes everything after the first `length` bytes that were not taken yet.
   * @throws RangeError if there are fewer bytes
   */
  truncate(length: number): void {
    if (!(length >= 0 && length <= this.length)) {
      throw new RangeError(`cannot truncate ${this.length} bytes to ${length}`);
    }
    while (length < this.piecesLength) this.reopenPiece(length);
    this.end = this.start + length - this.piecesLength;
  }

  /** A status such as OK. CR and LF are replaced by spaces. */
  simple(text: string): void {
    if (text === 'OK') {
      this.reserve(OK.length);
      this.end = writeBytes(this.bytes, this.end, OK, 0, OK.length);
      return;
    }
    checkText(text);
    this.line(PLUS, oneLine(text));
  }

  /**
   * An error: its code in capitals, then the text, such as `ERR no such key`. As in Redis, CR and LF are replaced by
   * spaces, and removed at both ends.
   */
  error(text: string): void {
    checkText(text);
    this.line(MINUS, oneLine(text.replace(/^[\r\n]+|[\r\n]+$/g, '')));
  }

  /**
   * The reply to bytes that violate the protocol. As in Redis, quoted bytes of the client are sent unchanged, not as
   * UTF-8.
   */
  protocolError(error: ProtocolError): void {
    const text = oneLine(`ERR ${error.message}`);
    this.reserve(3 + text.length);
    this.bytes[this.end++] = MINUS;
    writeLatin1(this.bytes, this.end, text);
    this.end += text.length;
    this.endLine();
  }

  /** An integer. @throws RangeError if `value` is not a signed 64-bit integer */
  integer(value: number | bigint): void {
    if (typeof value === 'number' && value >= 0 && value <= COUNT_MAX && value === (value | 0)) {
      this.header(COLON, value);
      return;
    }
    if (Number.isSafeInteger(value)) this.safeInteger(value as number);
    else this.line(COLON, integerText(value));
  }

  private safeInteger(value: number): void {
    this.reserve(2 * HEADER_BYTES);
    this.bytes[this.end++] = COLON;
    if (value < 0) this.bytes[this.end++] = MINUS;
    this.end = writeLongCount(this.bytes, this.end, Math.abs(value));
    this.endLine();
  }

  /**
   * A bulk string with `bytes[start, end)`. If the caller has a view of the same buffer, short strings are copied in half
   * the time.
   */
  bulk(
    bytes: Uint8Array,
    start = 0,
    end: number = bytes.length,
    view: DataView | null = null,
  ): void {
    // Runs once per value, so it is only the cheapest check that detects a string.
    if (typeof bytes !== 'object') throw wrongType('a bulk string', 'a Uint8Array', bytes);
    const length = end - start;
    this.reserve(HEADER_BYTES + length + 2);
    const { bytes: to } = this;
    let at = this.end;
    to[at] = DOLLAR;
    at = writeCount(to, at + 1, length);
    to[at] = CR;
    to[at + 1] = LF;
    at += 2;
    if (view === null || length > WORDS_BYTES_MAX) at = writeBytes(to, at, bytes, start, end);
    else at = writeWords(to, this.view, at, bytes, view, start, end);
    to[at] = CR;
    to[at + 1] = LF;
    this.end = at + 2;
  }

  /** A bulk string with a text as UTF-8. */
  text(value: string): void {
    checkText(value);
    if (value.length <= WORD_LENGTH_MAX && this.asciiWord(value)) return;
    const length = textLength(value);
    this.reserve(HEADER_BYTES + length + 2);
    this.header(DOLLAR, length);
    this.end = writeText(this.bytes, this.end, value, length);
    this.endLine();
  }

  /** Most texts are names of fields, which are written in one pass. False if the text is not ASCII; then nothing is written. */
  private asciiWord(word: string): boolean {
    const { length } = word;
    this.reserve(HEADER_BYTES + length + 2);
    const { bytes } = this;
    bytes[this.end] = DOLLAR;
    let at = writeCount(bytes, this.end + 1, length);
    bytes[at++] = CR;
    bytes[at++] = LF;
    for (let i = 0; i < length; i++) {
      const unit = word.charCodeAt(i);
      if (unit >= 0x80) return false;
      bytes[at++] = unit;
    }
    this.end = at;
    this.endLine();
    return true;
  }

  /** A bulk string with one byte per character. All characters must be below U+0100. */
  latin1(value: string): void {
    const { length } = value;
    this.reserve(HEADER_BYTES + length + 2);
    this.header(DOLLAR, length);
    writeLatin1(this.bytes, this.end, value);
    this.end += length;
    this.endLine();
  }

  /** A null value: `$-1` or `_`. */
  null(): void {
    this.nothing(DOLLAR);
  }

  /** A null array: `*-1` or `_`. */
  nullArray(): void {
    this.nothing(STAR);
  }

  /** The first line of an array. Its `length` elements must follow as replies. */
  array(length: number): void {
    this.header(STAR, length);
  }

  /** The first line of a map. A key and a value must follow `size` times. */
  map(size: number): void {
    if (this.protocol === 3) this.header(PERCENT, size);
    else this.header(STAR, typeof size === 'number' ? 2 * size : size);
  }

  /** The first line of a set. Its `size` members must follow as replies. */
  set(size: number): void {
    this.header(this.protocol === 3 ? TILDE : STAR, size);
  }

  /** The first line of a push. Its `length` elements must follow as replies, the first of them its kind. */
  push(length: number): void {
    this.header(this.protocol === 3 ? GREATER : STAR, length);
  }

  /**
   * The first line of attributes. A key and a value must follow `size` times, and then the reply that they describe.
   * @throws RangeError in RESP2, which has no attributes
   */
  attribute(size: number): void {
    if (this.protocol !== 3) throw new RangeError('RESP2 has no attributes');
    this.header(BAR, size);
  }

  /** A double in its shortest form, `inf`, `-inf` or `nan`. */
  double(value: number): void {
    if (typeof value !== 'number') throw wrongType('a double', 'a number', value);
    if (value >= 0 && value === (value | 0) && !Object.is(value, -0)) {
      this.wholeDouble(value);
      return;
    }
    if (this.protocol === 2) {
      this.bulk(DOUBLE_TEXT, 0, writeDouble(DOUBLE_TEXT, 0, value));
      return;
    }
    this.reserve(3 + DOUBLE_BYTES_MAX);
    this.bytes[this.end] = COMMA;
    this.end = writeDouble(this.bytes, this.end + 1, value);
    this.endLine();
  }

  /** A double that is an integer from 0 to 2^31 - 1, as most scores are. */
  private wholeDouble(value: number): void {
    if (this.protocol === 3) {
      this.header(COMMA, value);
      return;
    }
    this.header(DOLLAR, countLength(value));
    this.reserve(HEADER_BYTES);
    this.end = writeCount(this.bytes, this.end, value);
    this.endLine();
  }

  boolean(value: boolean): void {
    if (typeof value !== 'boolean') throw wrongType('the value', 'a boolean', value);
    this.reserve(4);
    this.bytes[this.end++] = this.protocol === 3 ? HASH : COLON;
    if (this.protocol === 3) this.bytes[this.end++] = value ? 0x74 : 0x66;
    else this.bytes[this.end++] = value ? ONE : ZERO;
    this.endLine();
  }

  /** An integer of any size. */
  bigNumber(value: bigint): void {
    if (this.protocol === 3) this.line(PAREN, value.toString());
    else this.text(value.toString());
  }

  /**
   * A text for people, with its format: `txt` or `mkd`.
   * @throws RangeError if `format` is not three ASCII characters
   */
  verbatim(format: string, text: string): void {
    if (!/^[!-9;-~]{3}$/.test(format)) {
      throw new RangeError(
        `the format of a verbatim text must be three ASCII characters, not '${format}'`,
      );
    }
    checkText(text);
    if (this.protocol !== 3) {
      this.text(text);
      return;
    }
    const length = textLength(text) + 4;
    this.reserve(HEADER_BYTES + length + 2);
    this.header(EQUALS, length);
    this.end = writeText(this.bytes, this.end, `${format}:`, 4);
    this.end = writeText(this.bytes, this.end, text, length - 4);
    this.endLine();
  }

  /** Copies bytes that consist of complete replies. */
  raw(bytes: Uint8Array): void {
    checkBytes(bytes, 'a reply');
    this.reserve(bytes.length);
    this.end = writeBytes(this.bytes, this.end, bytes, 0, bytes.length);
  }

  /**
   * Like {@link raw}, but does not copy long bytes. They must never change afterwards. Several writers may share them.
   * {@link truncate} cannot remove them.
   */
  shared(bytes: Uint8Array): void {
    if (bytes.length < SHARED_BYTES_MIN) {
      this.raw(bytes);
      return;
    }
    if (this.end > this.start) this.addPiece(this.bytes.subarray(this.start, this.end));
    this.start = this.end;
    this.addPiece(bytes);
  }

  private addPiece(piece: Uint8Array): void {
    this.pieces.push(piece);
    this.piecesLength += piece.length;
  }

  /**
   * The bytes that were not taken yet. Reuses the last view if it is the same range, which is common for single replies.
   */
  private written(): Uint8Array {
    const { bytes, start, end } = this;
    if (
      bytes !== this.lastOf ||
      start !== this.lastStart ||
      end - start !== this.lastTaken.length
    ) {
      this.lastTaken = bytes.subarray(start, end);
      this.lastOf = bytes;
      this.lastStart = start;
    }
    return this.lastTaken;
  }

  private header(type: number, count: number): void {
    if (!(count >= 0 && count <= COUNT_MAX && Number.isInteger(count))) {
      if (typeof count !== 'number') throw wrongType('a number of elements', 'a number', count);
      throw new RangeError(`the number of elements must be a whole number from 0 on, not ${count}`);
    }
    this.reserve(HEADER_BYTES);
    const { bytes } = this;
    bytes[this.end] = type;
    const at = writeCount(bytes, this.end + 1, count);
    bytes[at] = CR;
    bytes[at + 1] = LF;
    this.end = at + 2;
  }

  private nothing(type: number): void {
    this.reserve(5);
    const { bytes } = this;
    if (this.protocol === 3) {
      bytes[this.end++] = UNDERSCORE;
    } else {
      bytes[this.end++] = type;
      bytes[this.end++] = MINUS;
      bytes[this.end++] = ONE;
    }
    this.endLine();
  }

  private line(type: number, text: string): void {
    const length = textLength(text);
    this.reserve(3 + length);
    this.bytes[this.end++] = type;
    this.end = writeText(this.bytes, this.end, text, length);
    this.endLine();
  }

  private endLine(): void {
    this.bytes[this.end++] = CR;
    this.bytes[this.end++] = LF;
  }

  /** If output was dropped, nothing more is returned. */
  private takePiece(): Uint8Array {
    const piece = this.pieces.shift();
    this.piecesLength -= piece?.length ?? this.piecesLength;
    if (this.isOverLimit) this.end = this.start;
    return piece ?? NOTHING;
  }

  /** Drops `bytes` and continues at position `length` of the previous piece. */
  private reopenPiece(length: number): void {
    const piece = this.pieces.pop();
    if (piece === undefined) {
      this.piecesLength = length;
      return;
    }
    this.piecesLength -= piece.length;
    this.bytes = piece;
    this.view = new DataView(piece.buffer, piece.byteOffset, piece.length);
    this.start = 0;
    this.end = piece.length;
  }

  /** Completes the current piece and starts another buffer with room for `size` bytes. */
  private completePiece(size: number): void {
    if (this.length > this.lengthMax) {
      this.isOverLimit = true;
      this.pieces = [];
    }
    this.piecesLength += this.end - this.start;
    if (!this.isOverLimit) this.pieces.push(this.bytes.subarray(this.start, this.end));
    this.bytes = new Uint8Array(Math.max(PIECE_BYTES, size));
    this.view = new DataView(this.bytes.buffer);
    this.start = 0;
    this.end = 0;
  }

  /** Makes room for `size` more bytes. */
  private reserve(size: number): void {
    if (this.bytes.length - this.end >= size) return;
    const length = this.end - this.start;
    if (length >= PIECE_BYTES) {
      this.completePiece(size);
      return;
    }
    const least = this.bytes.length === 0 ? FIRST_BYTES : BLOCK_BYTES;
    const grown = new Uint8Array(Math.max(least, length + size, length > 0 ? 2 * length : 0));
    grown.set(this.bytes.subarray(this.start, this.end));
    this.bytes = grown;
    this.view = new DataView(grown.buffer);
    this.start = 0;
    this.end = length;
  }
}

function oneLine(text: string): string {
  return text.includes('\r') || text.includes('\n') ? text.replace(/[\r\n]/g, ' ') : text;
}

function checkText(text: string): void {
  if (typeof text !== 'string') throw wrongType('a text', 'a string', text);
}

function integerText(value: number | bigint): string {
  if (Number.isSafeInteger(value)) return String(value);
  if (typeof value !== 'number' && typeof value !== 'bigint') {
    throw wrongType('an integer', 'a number or a bigint', value);
  }
  if (typeof value === 'number' && !Number.isInteger(value)) {
    throw new RangeError(`the integer must be a whole number, not ${value}: use double()`);
  }
  const exact = BigInt(value);
  if (exact > INT64_MAX || exact < -INT64_MAX - 1n) {
    throw new RangeError(`the integer must fit into 64 bits, which ${value} does not`);
  }
  return exact.toString();
}
