// Hot path: per command. Decodes commands from clients: RESP arrays of bulk strings, and inline commands.
//
// The rules and error texts are those of Valkey 9.1:
// - CR and LF must follow each length and each string, so a wrong length is noticed.
// - A NUL hides the end of an inline command.
// - Empty commands get no reply.
//
// Some results of Valkey depend on how the bytes were split into packets. This decoder gives the result for single bytes.
//
// It allocates nothing per command: arguments are ranges of the chunk, and the state is in fields.

import { isOn } from './argument-types.ts';
import { ChunkedInput } from './chunked-input.ts';
import { FINAL_BYTES_MIN } from './final-buffers.ts';
import { splitInline } from './inline-command.ts';
import { type CommandLimits, DEFAULT_COMMAND_LIMITS, limitsOf } from './limits.ts';
import { parseInteger } from './parse-numbers.ts';
import { ProtocolError, type ProtocolErrorCode } from './protocol-error.ts';

const LF = 0x0a;
const CR = 0x0d;
const DOLLAR = 0x24;
const STAR = 0x2a;
const ZERO = 0x30;
const NINE = 0x39;

/** Memory for the ranges of this many arguments is kept between commands. */
const KEPT_RANGES = 1024;
const FIRST_RANGES = 16;
/** Positions are 32-bit integers. */
const COMMAND_BYTES_LIMIT = 2 ** 31 - 1;
/** `$0`, CR, LF, CR, LF. */
const EMPTY_BULK_BYTES = 6;
/** The fast path reads up to this position, and a length below this limit may get another digit. So no sum exceeds 32 bits. */
const USUAL_END_MAX: number = 2 ** 30;
const USUAL_LENGTH_LIMIT = 1e7;

/** Result of reading the current command: it is incomplete, complete, or had no arguments. */
const CUT = 0;
const COMPLETE = 1;
const SKIPPED = 2;

/** The arguments of a command as ranges of one buffer. Valid until the next call of the decoder's `next` or `push`. */
export interface Arguments {
  /** Number of arguments, including the command's name. */
  readonly count: number;
  /** Contains the bytes of all arguments. */
  readonly buffer: Uint8Array;
  /** Argument i lies in `buffer[starts[i], ends[i])`. Elements from `count` on are left over from earlier commands. */
  readonly starts: Int32Array;
  readonly ends: Int32Array;
}

/** The arguments of a command that was read ahead; see {@link CommandDecoder.moveTo}. */
export class CommandArguments implements Arguments {
  count = 0;
  buffer: Uint8Array = new Uint8Array(0);
  starts: Int32Array = new Int32Array(FIRST_RANGES);
  ends: Int32Array = new Int32Array(FIRST_RANGES);
}

/**
 * Decodes commands from a stream in chunks of any size. Push a chunk, then handle commands while `next()` returns true.
 *
 * After it has thrown a {@link ProtocolError}, every further call throws the same error, because the rest of the stream
 * has no meaning.
 */
export class CommandDecoder implements Arguments {
  private checkedLimits: CommandLimits = DEFAULT_COMMAND_LIMITS;
  count = 0;
  buffer: Uint8Array;
  starts: Int32Array = new Int32Array(FIRST_RANGES);
  ends: Int32Array = new Int32Array(FIRST_RANGES);

  /** Large commands usually come in a row, and a new buffer for each would cost more than the command. */
  private readonly input: ChunkedInput = new ChunkedInput(FINAL_BYTES_MIN - 1);
  /** Start of the current command in the input. */
  private begin = 0;
  /** Arguments of the current command that are still to be read. 0 before its first line was read. */
  private missing = 0;
  /** Length of the current argument, or -1 before its length line was read. */
  private bulkLength = -1;
  /** The current line was searched for its end up to here. */
  private scanned = 0;
  private failure: ProtocolError | undefined;

  constructor(limits: CommandLimits = DEFAULT_COMMAND_LIMITS) {
    // ReplyDecoder takes `{ limits }`. Ignoring that form here would apply no limit.
    const nested = (limits as { limits?: CommandLimits } | null)?.limits;
    this.limits = nested ? { ...nested, ...limits } : limits;
    this.buffer = this.input.bytes;
  }

  /** Apply from the next command on. Replace them when the client has authenticated. */
  get limits(): CommandLimits {
    return this.checkedLimits;
  }

  set limits(limits: CommandLimits) {
    if (limits === this.checkedLimits) return;
    isOn('limits.unauthenticated', limits?.unauthenticated);
    this.checkedLimits = limitsOf(DEFAULT_COMMAND_LIMITS, limits);
  }

  /** Number of bytes received that are not part of a returned command. */
  get buffered(): number {
    return this.input.buffered(this.missing > 0 ? this.begin : this.input.at);
  }

  /**
   * Adds a chunk of the stream. The chunk must not change until {@link next} has returned false. If you push another
   * chunk before that, the unread rest is copied.
   */
  push(chunk: Uint8Array): void {
    this.input.push(chunk);
  }

  /**
   * Copies the commands that were not read yet, so that the chunk's memory can be reused before {@link next} has returned
   * false. Invalidates the current command.
   */
  keep(): void {
    this.input.keep();
  }

  /** Frees memory that {@link keep} or a large command has left behind. Call it from time to time, so that idle decoders use little memory. */
  shrink(): void {
    this.input.shrink();
  }

  /**
   * Reads the next command into the fields of {@link Arguments}. Returns false if more bytes are needed. Skips empty
   * commands, so there is always at least one argument.
   * @throws ProtocolError with the error text of Redis, such as `Protocol error: invalid bulk length`
   */
  next(): boolean {
    if (this.failure !== undefined) throw this.failure;
    const { input } = this;
    for (;;) {
      const outcome = this.missing > 0 ? this.readArguments() : this.readFirstLine();
      if (outcome !== CUT) {
        input.settle();
        this.scanned = 0;
        if (outcome === COMPLETE) return true;
      } else {
        const { begin } = this;
        const wanted = this.bulkLength < 0 ? 0 : input.at + this.bulkLength + 2;
        const grown = input.more(begin, wanted);
        if (begin > 0) this.moveDown(begin);
        if (!grown) return false;
      }
    }
  }

  /**
   * Whether the current command stays valid while further commands are read from the same chunk. False for a command that
   * was split between chunks.
   */
  get isLasting(): boolean {
    return this.buffer === this.input.bytes;
  }

  /** Shows the bytes that follow the current command. Returns false while a command is incomplete, or else what `finder` returns. @internal */
  peek(finder: { find(bytes: Uint8Array, start: number, end: number): boolean }): boolean {
    const { bytes, at, end, carried } = this.input;
    return this.missing === 0 && !carried && finder.find(bytes, at, end);
  }

  /** Skips whole commands that {@link peek} has shown. The current command stays valid. @internal */
  skip(count: number): void {
    this.input.at += count;
  }

  /** Moves the current command to `to`, in exchange for its arrays. Copies no bytes. */
  moveTo(to: CommandArguments): void {
    const { starts, ends } = to;
    to.count = this.count;
    to.buffer = this.buffer;
    to.starts = this.starts;
    to.ends = this.ends;
    this.starts = starts;
    this.ends = ends;
  }

  /** Reads a command from its first byte. */
  private readFirstLine(): number {
    const { input } = this;
    const { bytes, at, end } = input;
    this.begin = at;
    this.count = 0;
    if (at === end) return CUT;
    if (bytes[at] !== STAR) return this.readInline();
    // Most commands have one to nine arguments.
    const digit = bytes[at + 1] - ZERO;
    const isShort = at + 3 < end && endsLine(bytes, at + 2) && digit > 0 && digit < 10;
    const isPlain = isShort && digit <= this.checkedLimits.argumentsMax;
    if (isPlain) input.at = at + 4;
    const count = isPlain ? digit : this.readCount();
    if (count < 0) return CUT;
    if (count === 0) return SKIPPED;
    this.missing = count;
    if (this.starts.length > KEPT_RANGES && count < KEPT_RANGES) this.resizeRanges(FIRST_RANGES, 0);
    return this.readArguments();
  }

  /** Reads the remaining arguments. */
  private readArguments(): number {
    for (;;) {
      if (this.bulkLength < 0) this.readUsualArguments();
      if (this.missing === 0) break;
      if (!this.readArgument()) return CUT;
    }
    this.buffer = this.input.bytes;
    return COMPLETE;
  }

  /** No argument of the current command may end behind this position. */
  private get stopMax(): number {
    return (
      this.begin + Math.min(this.checkedLimits.commandBytesMax ?? 2 ** 30, COMMAND_BYTES_LIMIT)
    );
  }

  /**
   * The fast path: reads arguments while they are complete, within all limits, and have the usual length line. That line is `$`, a number
   * without leading zeros, CR and LF.
   */
  private readUsualArguments(): void {
    const { input, starts, ends } = this;
    const { bytes } = input;
    // `| 0` saves the compiler a check for overflow. Positions stay far below it, because `end` does.
    const end = Math.min(input.end, this.stopMax, USUAL_END_MAX) | 0;
    const lengthMax = Math.min(this.checkedLimits.bulkBytesMax, USUAL_END_MAX) | 0;
    const countMax = Math.min(this.count + this.missing, starts.length) | 0;
    let count = this.count | 0;
    let at = input.at | 0;
    while (count < countMax && ((at + EMPTY_BULK_BYTES) | 0) <= end && bytes[at] === DOLLAR) {
      let length = (bytes[(at + 1) | 0] - ZERO) | 0;
      if (length >>> 0 > 9) break;
      let cr = (at + 2) | 0;
      let byte = bytes[cr];
      while (byte >= ZERO && byte <= NINE && length > 0 && length < USUAL_LENGTH_LIMIT) {
        length = (Math.imul(length, 10) + byte - ZERO) | 0;
        cr = (cr + 1) | 0;
        byte = cr < end ? bytes[cr] : 0;
      }
      const stop = (cr + 2 + length) | 0;
      if (byte !== CR || length > lengthMax || ((stop + 2) | 0) > end) break;
      if (bytes[(cr + 1) | 0] !== LF || !endsLine(bytes, stop)) break;
      starts[count] = cr + 2;
      ends[count] = stop;
      count = (count + 1) | 0;
      at = (stop + 2) | 0;
    }
    input.at = at;
    this.missing -= count - this.count;
    this.count = count;
  }

  /** Reads one argument in any form. Returns false if it is incomplete. */
  private readArgument(): boolean {
    const { input, count } = this;
    if (this.bulkLength < 0) this.bulkLength = this.readBulkLength();
    if (this.bulkLength < 0) return false;
    const stop = input.at + this.bulkLength;
    if (stop > this.stopMax) this.fail('COMMAND_TOO_LONG', 'too big command');
    if (stop + 2 > input.end) return false;
    this.checkLineEnd(stop);
    if (count === this.starts.length) this.resizeRanges(2 * count, count);
    this.starts[count] = input.at;
    this.ends[count] = stop;
    this.count++;
    this.missing--;
    this.bulkLength = -1;
    input.at = stop + 2;
    return true;
  }

  /** Reads `*count`. Returns -1 if the line is incomplete, and 0 for a negative count. */
  private readCount(): number {
    const { input, checkedLimits: limits } = this;
    const start = input.at;
    const cr = this.findByte(CR, start);
    if (cr < 0) {
      this.checkLine(start, 'MULTIBULK_COUNT_TOO_LONG', 'too big mbulk count string');
      return -1;
    }
    this.checkLineEnd(cr);
    const count = parseInteger(input.bytes, start + 1, cr);
    const most = limits.unauthenticated ? DEFAULT_COMMAND_LIMITS.argumentsMax : limits.argumentsMax;
    if (count === undefined || count > most) {
      this.fail('INVALID_MULTIBULK_LENGTH', 'invalid multibulk length');
    }
    if (count > limits.argumentsMax) {
      this.fail('UNAUTHENTICATED_MULTIBULK_LENGTH', 'unauthenticated multibulk length');
    }
    input.at = cr + 2;
    return count > 0 ? Number(count) : 0;
  }

  /** Reads `$length`. Returns -1 if the line is incomplete. */
  private readBulkLength(): number {
    const { input, checkedLimits: limits } = this;
    const { bytes } = input;
    const start = input.at;
    const cr = this.findByte(CR, start);
    if (cr < 0) {
      this.checkLine(start, 'BULK_COUNT_TOO_LONG', 'too big bulk count string');
      return -1;
    }
    if (bytes[start] !== DOLLAR) {
      const got = String.fromCharCode(bytes[start]).replace(/[\r\n]/, ' ');
      this.fail('EXPECTED_BULK', `expected '$', got '${got}'`);
    }
    this.checkLineEnd(cr);
    const length = parseInteger(bytes, start + 1, cr);
    const most = limits.unauthenticated ? DEFAULT_COMMAND_LIMITS.bulkBytesMax : limits.bulkBytesMax;
    if (length === undefined || length < 0 || length > most) {
      this.fail('INVALID_BULK_LENGTH', 'invalid bulk length');
    }
    if (length > limits.bulkBytesMax) {
      this.fail('UNAUTHENTICATED_BULK_LENGTH', 'unauthenticated bulk length');
    }
    input.at = cr + 2;
    return Number(length);
  }

  private readInline(): number {
    const { input } = this;
    const start = input.at;
    const lf = this.findByte(LF, start);
    if (lf < 0) {
      this.checkLine(start, 'INLINE_TOO_LONG', 'too big inline request');
      return CUT;
    }
    const end = lf > start && input.bytes[lf - 1] === CR ? lf - 1 : lf;
    const line = new Uint8Array(end - start);
    line.set(input.bytes.subarray(start, end));
    const ranges = splitInline(line);
    if (ranges === undefined) this.fail('UNBALANCED_QUOTES', 'unbalanced quotes in request');
    input.at = lf + 1;
    const count = ranges.length / 2;
    if (count === 0) return SKIPPED;
    if (count > this.starts.length) this.resizeRanges(count, 0);
    for (let i = 0; i < count; i++) {
      this.starts[i] = ranges[2 * i];
      this.ends[i] = ranges[2 * i + 1];
    }
    this.count = count;
    this.buffer = line;
    return COMPLETE;
  }

  /**
   * Position of the first `byte` in the line that begins at `start`, or -1 if it has not arrived. Also -1 beyond the
   * limit, and for an LF after a NUL, where Valkey stops to search. After a CR, one more byte must have arrived.
   */
  private findByte(byte: number, start: number): number {
    const { bytes, end } = this.input;
    const stop = Math.min(end, start + this.checkedLimits.inlineBytesMax + 1);
    let at = Math.max(start, this.scanned);
    while (at < stop && bytes[at] !== byte && (bytes[at] !== 0 || byte === CR)) at++;
    const found = at < stop && bytes[at] === byte && (byte === LF || at + 1 < end);
    this.scanned = found ? 0 : at;
    return found ? at : -1;
  }

  /** Throws if the line that begins at `start` cannot end within the limit. */
  private checkLine(start: number, code: ProtocolErrorCode, text: string): void {
    const { bytes, end } = this.input;
    const { inlineBytesMax } = this.checkedLimits;
    const { scanned } = this;
    const lacksOne =
      scanned + 1 === end && bytes[scanned] === CR && scanned - start <= inlineBytesMax;
    if (end - start > inlineBytesMax && !lacksOne) this.fail(code, text);
  }

  private checkLineEnd(at: number): void {
    if (!endsLine(this.input.bytes, at)) this.fail('INVALID_CRLF', 'invalid CRLF in request');
  }

  private fail(code: ProtocolErrorCode, text: string): never {
    this.failure = new ProtocolError(code, `Protocol error: ${text}`);
    throw this.failure;
  }

  /** Adjusts all positions after the input's bytes have moved. */
  private moveDown(distance: number): void {
    const { starts, ends, count } = this;
    for (let i = 0; i < count; i++) {
      starts[i] -= distance;
      ends[i] -= distance;
    }
    this.begin = 0;
    this.scanned -= distance;
  }

  /** Resizes the arrays to `size` ranges, of which `used` are kept. */
  private resizeRanges(size: number, used: number): void {
    const { starts, ends } = this;
    this.starts = new Int32Array(size);
    this.ends = new Int32Array(size);
    this.starts.set(starts.subarray(0, used));
    this.ends.set(ends.subarray(0, used));
  }
}

function endsLine(bytes: Uint8Array, at: number): boolean {
  return bytes[at] === CR && bytes[(at + 1) | 0] === LF;
}
