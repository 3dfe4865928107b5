// Hot path: per reply. Finds the end of a reply without decoding it.
//
// A reply ends when no element is missing, so a count is enough for any nesting. Streamed strings and aggregates are not
// supported, because neither Redis nor Valkey sends them.

import { checkBytes } from './argument-types.ts';
import { ProtocolError } from './protocol-error.ts';

const LF = 0x0a;
const CR = 0x0d;
const MINUS = 0x2d;
const ZERO = 0x30;

/** What follows the first line of an element, by its type. */
const LINE = 1;
const STRING = 2;
const AGGREGATE = 3;
const MAP = 4;
const ATTRIBUTES = 5;

const FORMS = new Uint8Array(256);
for (const [types, form] of [
  ['+-:,#(_', LINE],
  ['$!=', STRING],
  ['*~>', AGGREGATE],
  ['%', MAP],
  ['|', ATTRIBUTES],
] as const) {
  for (const type of types) FORMS[type.charCodeAt(0)] = form;
}

/**
 * Finds the ends of replies and pushes, one after the other, in chunks of any size. It keeps no bytes, so a reply of any size can be passed
 * on unchanged. It checks only types and lengths. Close the connection after it has thrown.
 */
export class ReplyScanner {
  /** Elements that are still missing. */
  #elements = 1;
  /** Bytes of the current string that are still missing, with its CR LF. */
  #stringBytes = 0;
  /** Form of the element whose first line is being read. 0 between two elements. */
  #form = 0;
  /** The number in that line, so far. */
  #length = 0;
  #isNull = false;

  /**
   * The position behind the reply that begins at `start`, or -1 if it does not end before `end`. In that case call it again
   * with the bytes that follow.
   * @throws ProtocolError `UNKNOWN_TYPE`, `INVALID_BULK_LENGTH`
   */
  find(bytes: Uint8Array, start = 0, end: number = bytes.length): number {
    let at = start;
    do {
      at = this.findElement(bytes, at, end);
      if (at < 0) return -1;
    } while (this.#elements > 0);
    this.#elements = 1;
    return at;
  }

  /** Like {@link find}, for one string, one line, or the first line of an aggregate. Use only one of the two on a scanner. @internal */
  findElement(bytes: Uint8Array, start: number, end: number): number {
    const at = this.#stringBytes > 0 ? start : this.#readLine(bytes, start, end);
    if (this.#stringBytes === 0) return at;
    const length = Math.min(this.#stringBytes, end - at);
    this.#stringBytes -= length;
    return this.#stringBytes > 0 ? -1 : at + length;
  }

  /** Returns the position behind the line, or -1 if it is incomplete. */
  #readLine(bytes: Uint8Array, start: number, end: number): number {
    let at = start;
    if (at >= end) return -1;
    if (this.#form === 0) {
      this.#form = FORMS[bytes[at]];
      if (this.#form === 0) throw unknownType(bytes[at]);
      at++;
    }
    if (this.#form === LINE) {
      while (at < end && bytes[at] !== LF) at++;
    } else {
      let length = this.#length;
      for (; at < end && bytes[at] !== LF; at++) {
        const digit = bytes[at] - ZERO;
        if (digit >= 0 && digit <= 9) length = length * 10 + digit;
        else if (bytes[at] === MINUS) this.#isNull = true;
        else if (bytes[at] !== CR) throw invalidLength(bytes);
      }
      this.#length = length;
    }
    if (at === end) return -1;
    this.#endLine();
    return at + 1;
  }

  #endLine(): void {
    const length = this.#isNull ? 0 : this.#length;
    switch (this.#form) {
      case STRING:
        if (!this.#isNull) this.#stringBytes = length + 2;
        this.#elements--;
        break;
      case AGGREGATE:
        this.#elements += length - 1;
        break;
      case MAP:
        this.#elements += 2 * length - 1;
        break;
      case ATTRIBUTES:
        // The element that they belong to is still missing.
        this.#elements += 2 * length;
        break;
      default:
        this.#elements--;
    }
    this.#form = 0;
    this.#length = 0;
    this.#isNull = false;
  }
}

function unknownType(byte: number): ProtocolError {
  const type = String.fromCharCode(byte);
  return new ProtocolError('UNKNOWN_TYPE', `Protocol error: '${type}' is not the type of a reply`);
}

function invalidLength(bytes: Uint8Array): ProtocolError {
  // Text instead of bytes leads here, so the check costs nothing on the hot path.
  checkBytes(bytes, 'a chunk');
  return new ProtocolError('INVALID_BULK_LENGTH', 'Protocol error: invalid length in a reply');
}
