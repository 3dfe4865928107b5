// Hot path: per command of the stream. Each write of a proxy comes as MULTI, the write, a note with its receipt, and EXEC. A replica
// that has received all four runs them as one command, which costs about half as much. Everything else takes the path of transactions.

import { RECEIPT_NOTE_HEAD } from '@slotmesh/command-table/internal';
import type { Arguments } from '@slotmesh/resp';
import { latin1Bytes } from '@slotmesh/resp/internal';

const MULTI = latin1Bytes('*1\r\n$5\r\nMULTI\r\n');
const ECHO = latin1Bytes('*2\r\n$4\r\nECHO\r\n');
const NOTE_HEAD = latin1Bytes(RECEIPT_NOTE_HEAD);
/** With the line end of the note. */
const EXEC = latin1Bytes('\r\n*1\r\n$4\r\nEXEC\r\n');
const [STAR, DOLLAR, ZERO, CR, LF] = latin1Bytes('*$0\r\n');
const LINE_END_BYTES = 2;
const DIGITS_MAX = 7;
/** From the start of a command to the first letter of its name, if the name is short. */
const NAME_AT = 8;

/** The note of the last unit that {@link find} has found. */
export class ReceiptUnit implements Arguments {
  readonly count = 2;
  buffer: Uint8Array = new Uint8Array(0);
  readonly starts: Int32Array = new Int32Array(2);
  readonly ends: Int32Array = new Int32Array(2);
  /** The bytes before and after the write. */
  readonly headBytes: number = MULTI.length;
  tailBytes = 0;
  /** The end of the last line that {@link #numberAt} has read. */
  #lineEnd = 0;

  /** Whether `bytes[start, end)` begin with a whole unit. The write itself is left to the decoder, which checks it. */
  find(bytes: Uint8Array, start: number, end: number): boolean {
    if (bytes[start + NAME_AT] !== MULTI[NAME_AT] || !hasAt(bytes, start, end, MULTI)) return false;
    const writeEnd = this.#commandEnd(bytes, start + MULTI.length, end);
    if (writeEnd < 0 || !hasAt(bytes, writeEnd, end, ECHO)) return false;
    const size = this.#numberAt(bytes, writeEnd + ECHO.length, end, DOLLAR);
    const noteStart = this.#lineEnd;
    if (size <= NOTE_HEAD.length || !hasAt(bytes, noteStart, end, NOTE_HEAD)) return false;
    if (!hasAt(bytes, noteStart + size, end, EXEC)) return false;
    this.buffer = bytes;
    this.starts[0] = writeEnd + NAME_AT;
    this.ends[0] = writeEnd + ECHO.length - LINE_END_BYTES;
    this.starts[1] = noteStart;
    this.ends[1] = noteStart + size;
    this.tailBytes = noteStart + size + EXEC.length - writeEnd;
    return true;
  }

  /** -1 if the command is cut or unusual. */
  #commandEnd(bytes: Uint8Array, start: number, end: number): number {
    let missing = this.#numberAt(bytes, start, end, STAR);
    if (missing <= 0) return -1;
    let at = this.#lineEnd;
    for (; missing > 0; missing--) {
      const size = this.#numberAt(bytes, at, end, DOLLAR);
      if (size < 0) return -1;
      at = this.#lineEnd + size + LINE_END_BYTES;
    }
    return at;
  }

  /** The number of a line that begins with `type`; -1 if the line is cut or unusual. */
  #numberAt(bytes: Uint8Array, start: number, end: number, type: number): number {
    if (start + DIGITS_MAX + 1 + LINE_END_BYTES > end || bytes[start] !== type) return -1;
    let at = start + 1;
    let value = 0;
    for (; at <= start + DIGITS_MAX && (bytes[at] - ZERO) >>> 0 <= 9; at++) {
      value = value * 10 + bytes[at] - ZERO;
    }
    this.#lineEnd = at + LINE_END_BYTES;
    return at > start + 1 && bytes[at] === CR && bytes[at + 1] === LF ? value : -1;
  }
}

function hasAt(bytes: Uint8Array, at: number, end: number, text: Uint8Array): boolean {
  const { length } = text;
  if (at + length > end) return false;
  for (let i = 0; i < length; i++) if (bytes[at + i] !== text[i]) return false;
  return true;
}
