// Hot path: per element of a reply. Reads the parts of elements: lines, lengths, numbers, and strings as views of the
// chunk.
//
// Each file defines the byte constants that it uses per byte. Node.js reads an imported constant from memory each time,
// which made short replies 20 to 90% slower.

import { ChunkedInput } from './chunked-input.ts';
import { quote } from './constant-replies.ts';
import { DEFAULT_REPLY_LIMITS, limitsOf, type ReplyLimits } from './limits.ts';
import { parseInteger } from './parse-numbers.ts';
import { ProtocolError, type ProtocolErrorCode } from './protocol-error.ts';
import type { Reply } from './reply.ts';

const CR = 0x0d;
const LF = 0x0a;
const PLUS = 0x2b;
const MINUS = 0x2d;
const QUESTION = 0x3f;
const ZERO = 0x30;
const ONE = 0x31;
/** The byte `.` minus the byte `0`. */
const POINT_AS_DIGIT = -2;

/** Numbers with this many digits are exact in a double. */
const SAFE_DIGITS = 15;
/** All exact. */
const POWERS_OF_TEN: readonly number[] = Array.from({ length: SAFE_DIGITS + 1 }, (_, n) =>
  Number(`1e${n}`),
);
/** A fast path handles lines up to this length. */
const PLAIN_LINE_BYTES = 64;

/** The lengths `-1` and `?`. */
export const NULL_LENGTH: number = -1;
export const STREAMED: number = -2;
/** The line with the length is incomplete. */
export const CUT_LENGTH: number = -3;

/**
 * Reads parts of elements for {@link ReplyDecoder}. A base class and not a field, which would cost a further access per
 * byte.
 */
export abstract class ReplyParts {
  protected readonly limits: ReplyLimits;
  protected readonly input: ChunkedInput = new ChunkedInput();
  /** The position behind the length, number or string that was read last. */
  protected lineStop = 0;
  /** The position where an incomplete string will end, or 0. */
  protected wanted = 0;
  /** The current line was searched for its end up to here. */
  protected scanned = 0;
  protected failure: ProtocolError | undefined;
  /** The ArrayBuffer of the chunk, and the chunk's position in it. Set when the first byte string of a chunk is read. */
  protected memory: ArrayBufferLike | undefined;
  private memoryAt = 0;

  constructor(limits: ReplyLimits = DEFAULT_REPLY_LIMITS) {
    this.limits = limitsOf(DEFAULT_REPLY_LIMITS, limits);
  }

  /**
   * A fast path for an unsigned number in the line that begins at `start`. Returns -1 if the line is incomplete or
   * contains anything else. Otherwise sets `lineStop`.
   */
  protected plainNumber(bytes: Uint8Array, start: number, end: number): number {
    let number = bytes[start] - ZERO;
    if (!(number >= 0 && number <= 9)) return -1;
    let at = start + 1;
    if (at + 1 < end) {
      let digit = (bytes[at] - ZERO) >>> 0;
      if (digit <= 9) {
        number = number * 10 + digit;
        at++;
        // Two digits per step.
        for (const last = Math.min(end, start + SAFE_DIGITS) - 1; at < last; at += 2) {
          digit = (bytes[at] - ZERO) >>> 0;
          const next = (bytes[at + 1] - ZERO) >>> 0;
          if (digit > 9) break;
          if (next > 9) {
            number = number * 10 + digit;
            at++;
            break;
          }
          number = number * 100 + (digit * 10 + next);
        }
      }
    }
    if (at + 1 >= end || bytes[at] !== CR || bytes[at + 1] !== LF) return -1;
    this.lineStop = at + 2;
    return number;
  }

  /**
   * A fast path for a double in the line that begins at `start`. Returns NaN if the line is incomplete or contains more
   * than a few digits and a point. Otherwise sets `lineStop`.
   */
  protected plainDouble(bytes: Uint8Array, start: number, end: number): number {
    const negative = start < end && bytes[start] === MINUS;
    const first = negative ? start + 1 : start;
    const last = Math.min(end - 1, first + SAFE_DIGITS + 1);
    let value = 0;
    let point = -1;
    let at = first;
    for (; at < last; at++) {
      const digit = bytes[at] - ZERO;
      if (digit >= 0 && digit <= 9) value = value * 10 + digit;
      else if (digit === POINT_AS_DIGIT && point < 0) point = at;
      else break;
    }
    const digits = at - first - (point < 0 ? 0 : 1);
    if (digits < 1 || digits > SAFE_DIGITS || at - start > this.limits.lineBytesMax) return NaN;
    if (at + 1 >= end || bytes[at] !== CR || bytes[at + 1] !== LF) return NaN;
    this.lineStop = at + 2;
    // All values so far are exact, so the division rounds only once.
    if (point >= 0) value /= POWERS_OF_TEN[at - point - 1];
    return negative ? -value : value;
  }

  /** A fast path for the end of the line that begins at `start`. Returns -1 if the line is incomplete or long. */
  protected plainLineEnd(bytes: Uint8Array, start: number, end: number): number {
    const last = Math.min(
      end - 1,
      start + Math.min(PLAIN_LINE_BYTES, this.limits.lineBytesMax + 1),
    );
    let at = start;
    while (at < last && bytes[at] > CR) at++;
    return at < last && bytes[at] === CR && bytes[at + 1] === LF ? at : -1;
  }

  protected readInteger(): Reply | undefined {
    const { input } = this;
    const { bytes, end } = input;
    const start = input.at + 1;
    const negative = start < end && bytes[start] === MINUS;
    const number = this.plainNumber(bytes, negative ? start + 1 : start, end);
    if (number >= 0) {
      input.at = this.lineStop;
      return negative ? 0 - number : number;
    }
    const lineEnd = this.findLineEnd();
    if (lineEnd < 0) return undefined;
    input.at = lineEnd + 2;
    const signed = bytes[start] === PLUS && lineEnd > start + 1 && bytes[start + 1] !== MINUS;
    return this.checked(parseInteger(bytes, signed ? start + 1 : start, lineEnd), 'an integer');
  }

  /** Reads the length behind a type. Sets `lineStop`. May return NULL_LENGTH, STREAMED or CUT_LENGTH. */
  protected readLength(most: number): number {
    const { bytes, at, end } = this.input;
    const length = this.plainNumber(bytes, at + 1, end);
    if (length < 0) return this.readOtherLength();
    if (length > most) this.fail('INVALID_BULK_LENGTH', `a length of ${length} exceeds the limit`);
    return length;
  }

  private readOtherLength(): number {
    const { bytes, at } = this.input;
    const end = this.findLineEnd();
    if (end < 0) return CUT_LENGTH;
    this.lineStop = end + 2;
    if (end === at + 2 && bytes[at + 1] === QUESTION) return STREAMED;
    if (end === at + 3 && bytes[at + 1] === MINUS && bytes[at + 2] === ONE) return NULL_LENGTH;
    this.fail('INVALID_BULK_LENGTH', `invalid length after ${quote(bytes[at])}`);
  }

  /** Whether a string that ends at `end` has arrived, including its CR LF. */
  protected hasString(end: number): boolean {
    const { input } = this;
    if (end + 2 > input.end) {
      this.wanted = end + 2;
      return false;
    }
    if (input.bytes[end] !== CR || input.bytes[end + 1] !== LF) {
      this.fail('INVALID_VALUE', 'a string is longer than its announced length');
    }
    return true;
  }

  /** A view of the chunk's bytes from `start` on. */
  protected view(start: number, length: number): Uint8Array {
    if (this.memory === undefined) {
      this.memory = this.input.bytes.buffer;
      this.memoryAt = this.input.bytes.byteOffset;
    }
    // Always a plain Uint8Array, even if the chunk is a Buffer. Three times as fast as `subarray`.
    return new Uint8Array(this.memory, this.memoryAt + start, length);
  }

  /** The value `bytes[start, end)`. Never a view of a carry that will be reused. */
  protected bytesOf(start: number, end: number): Uint8Array {
    const { input } = this;
    if (!input.carried) return this.view(start, end - start);
    if (2 * (end - start) < input.bytes.length) return input.bytes.slice(start, end);
    input.giveAwayCarry();
    return input.bytes.subarray(start, end);
  }

  /** Position of the CR LF that ends the current line, or -1 if it has not arrived. */
  protected findLineEnd(): number {
    const { bytes, at: begin, end } = this.input;
    const { lineBytesMax } = this.limits;
    const stop = Math.min(end, begin + lineBytesMax + 2);
    let at = Math.max(begin + 1, this.scanned);
    while (at < stop && bytes[at] !== CR) {
      if (bytes[at] === LF) this.fail('INVALID_VALUE', 'a line ends without CR');
      at++;
    }
    this.scanned = at;
    if (at - begin > lineBytesMax + 1) this.fail('LINE_TOO_LONG', 'a line is too long');
    if (at + 1 >= end) return -1;
    if (bytes[at + 1] !== LF) this.fail('INVALID_VALUE', 'a CR inside a line');
    return at;
  }

  protected checked<V extends Reply>(value: V | undefined, what: string): V {
    if (value === undefined) this.fail('INVALID_VALUE', `not ${what}`);
    return value;
  }

  protected fail(code: ProtocolErrorCode, text: string): never {
    this.failure = new ProtocolError(code, `Protocol error: ${text}`);
    throw this.failure;
  }
}
