// Hot path: an array whose length is known only at its end; bench in apps/node/bench/all-commands.
//
// The elements are written to a buffer of their own, and moved to the reply when the array is complete.

import type { NodeReader } from '@slotmesh/collections';
import type { ReplyWriter } from '@slotmesh/resp';
import { FieldFrames } from './field-frames.ts';

const CR = 0x0d;
const LF = 0x0a;
const DOLLAR = 0x24;
const STAR = 0x2a;
const COLON = 0x3a;
const ZERO = 0x30;

const FIRST_BYTES = 16 * 1024;
/** When a buffer has reached this size, the elements continue in another one, and nothing is copied. */
const PIECE_BYTES = 1024 * 1024;
/** Type, length, and two line ends. */
const FRAME_BYTES = 24;
/** Up to this many bytes a loop copies faster than a call does. */
const LOOP_BYTES_MAX = 48;

/** Writes elements of a reply: a {@link ReplyWriter}, or an array that is still open. */
export type ElementWriter = Pick<ReplyWriter, 'array' | 'bulk' | 'integer' | 'nullArray'>;

const FRAMES = new FieldFrames();

export class OpenArray implements ElementWriter {
  /** Number of elements. The caller counts them. */
  length = 0;
  #protocol: 2 | 3 = 2;
  #bytes: Uint8Array = new Uint8Array(FIRST_BYTES);
  /** A view of the same memory. */
  #view: DataView = new DataView(this.#bytes.buffer);
  #end = 0;
  /** Complete pieces, the oldest first. `#bytes` continues after them. */
  #pieces: Uint8Array[] = [];
  #piecesLength = 0;
  #lengthMax = Number.POSITIVE_INFINITY;
  #isOverLimit = false;

  /** Begins an array that will be part of `reply`. */
  begin({ protocol, lengthMax }: ReplyWriter): this {
    this.length = 0;
    this.#protocol = protocol;
    this.#lengthMax = lengthMax;
    this.#isOverLimit = false;
    this.#clear();
    return this;
  }

  /** Of the elements that have not been moved on. */
  get sizeBytes(): number {
    return this.#piecesLength + this.#end;
  }

  /** Writes the complete array. */
  end(reply: ReplyWriter): void {
    reply.array(this.length);
    this.moveElements(reply);
  }

  /** Writes the elements without the beginning of the array. */
  moveElements(reply: ReplyWriter): void {
    // The client will be disconnected.
    if (this.#isOverLimit) reply.isOverLimit = true;
    for (const piece of this.#pieces) reply.shared(piece);
    reply.raw(this.#bytes.subarray(0, this.#end));
    this.#clear();
  }

  /** Makes the complete array an element of another one. */
  endWithin(outer: OpenArray): void {
    outer.array(this.length);
    if (this.#isOverLimit) outer.#isOverLimit = true;
    if (this.#pieces.length > 0) {
      outer.#completePiece();
      for (const piece of this.#pieces) outer.#addPiece(piece);
    }
    outer.#reserve(this.#end);
    outer.#bytes.set(this.#bytes.subarray(0, this.#end), outer.#end);
    outer.#end += this.#end;
    this.#clear();
  }

  #clear(): void {
    this.#end = 0;
    if (this.#pieces.length === 0) return;
    this.#pieces = [];
    this.#piecesLength = 0;
    this.#use(new Uint8Array(FIRST_BYTES));
  }

  // ---- elements --------------------------------------------------------------------------------------------------

  array(length: number): void {
    this.#reserve(FRAME_BYTES);
    this.#end = writeLine(this.#bytes, this.#end, STAR, length);
  }

  integer(value: number | bigint): void {
    this.#reserve(FRAME_BYTES);
    if (value >= 0 && value <= Number.MAX_SAFE_INTEGER) {
      this.#end = writeLine(this.#bytes, this.#end, COLON, Number(value));
      return;
    }
    const text = `:${value}\r\n`;
    for (let i = 0; i < text.length; i++) this.#bytes[this.#end++] = text.charCodeAt(i);
  }

  nullArray(): void {
    this.#reserve(FRAME_BYTES);
    const text = this.#protocol === 3 ? '_\r\n' : '*-1\r\n';
    for (let i = 0; i < text.length; i++) this.#bytes[this.#end++] = text.charCodeAt(i);
  }

  bulk(bytes: Uint8Array, start = 0, end: number = bytes.length): void {
    const length = end - start;
    this.#reserve(length + FRAME_BYTES);
    const to = this.#bytes;
    let at = writeLine(to, this.#end, DOLLAR, length);
    if (length > LOOP_BYTES_MAX) {
      to.set(bytes.subarray(start, end), at);
      at += length;
    } else for (let i = start; i < end; i++) to[at++] = bytes[i];
    to[at] = CR;
    to[at + 1] = LF;
    this.#end = at + 2;
  }

  /** The fields and values of the current entry. */
  fields(entry: NodeReader): void {
    const { fieldCount, field, value } = entry;
    if (entry.hasNodeFields) {
      FRAMES.use(entry);
      for (let i = 0; i < fieldCount; i++) {
        this.#frame(i);
        entry.nextValue();
        this.bulk(value.bytes, value.start, value.end);
      }
      return;
    }
    this.array(2 * fieldCount);
    for (let i = 0; i < fieldCount; i++) {
      entry.nextField();
      this.bulk(field.bytes, field.start, field.end);
      this.bulk(value.bytes, value.start, value.end);
    }
  }

  #frame(i: number): void {
    const { view, ends } = FRAMES;
    const start = i === 0 ? 0 : ends[i - 1];
    const length = ends[i] - start;
    this.#reserve(length + FRAME_BYTES);
    const to = this.#view;
    const at = this.#end;
    for (let k = 0; k < length; k += 4) to.setInt32(at + k, view.getInt32(start + k));
    this.#end = at + length;
  }

  // ---- memory ----------------------------------------------------------------------------------------------------

  #reserve(size: number): void {
    if (this.#end + size <= this.#bytes.length) return;
    if (this.#end >= PIECE_BYTES) this.#completePiece();
    const length = Math.max(this.#end + size, 2 * this.#end, FIRST_BYTES);
    if (length <= this.#bytes.length) return;
    const longer = new Uint8Array(length);
    longer.set(this.#bytes.subarray(0, this.#end));
    this.#use(longer);
  }

  #use(bytes: Uint8Array): void {
    this.#bytes = bytes;
    this.#view = new DataView(bytes.buffer);
  }

  #completePiece(): void {
    if (this.#end === 0) return;
    this.#addPiece(this.#bytes.subarray(0, this.#end));
    this.#use(new Uint8Array(PIECE_BYTES));
    this.#end = 0;
  }

  #addPiece(piece: Uint8Array): void {
    this.#piecesLength += piece.length;
    if (this.#piecesLength > this.#lengthMax) this.#isOverLimit = true;
    if (this.#isOverLimit) this.#pieces = [];
    else this.#pieces.push(piece);
  }
}

/** Writes a type and a whole number with the end of the line. Returns the offset behind it. */
function writeLine(bytes: Uint8Array, start: number, type: number, value: number): number {
  bytes[start] = type;
  let at = start + 1;
  if (value < 10) bytes[at++] = ZERO + value;
  else if (value < 100) {
    const tens = (value / 10) | 0;
    bytes[at] = ZERO + tens;
    bytes[at + 1] = ZERO + value - 10 * tens;
    at += 2;
  } else {
    let digits = 3;
    for (let limit = 1000; value >= limit; limit *= 10) digits++;
    let rest = value;
    for (let i = at + digits - 1; i >= at; i--) {
      const tenth = Math.floor(rest / 10);
      bytes[i] = ZERO + rest - 10 * tenth;
      rest = tenth;
    }
    at += digits;
  }
  bytes[at] = CR;
  bytes[at + 1] = LF;
  return at + 2;
}
