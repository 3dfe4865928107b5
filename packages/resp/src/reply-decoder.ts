// Hot path: per element of a reply. Decodes replies in RESP2 and RESP3, including streamed strings and aggregates (see
// the RESP specification at redis.io).
//
// Reads one element at a time. An incomplete element waits as bytes, and the incomplete aggregates around it wait on a
// stack with their elements so far. So a reply in many chunks is never read again from its start, and nesting needs no
// recursion.

import { isOn, wrongType } from './argument-types.ts';
import { concatBytes } from './bytes.ts';
import { constantEnd, quote } from './constant-replies.ts';
import type { ReplyLimits } from './limits.ts';
import { aggregateOf, OpenAggregate } from './open-aggregate.ts';
import { parseBigNumber, parseDouble } from './parse-numbers.ts';
import { type Push, type Reply, ReplyError, VerbatimText } from './reply.ts';
import { CUT_LENGTH, NULL_LENGTH, ReplyParts, STREAMED } from './reply-parts.ts';
import { type DecodeText, decodeText, TextReader } from './text-reader.ts';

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
const BANG = 0x21;
const SEMICOLON = 0x3b;
const DOT = 0x2e;
const ZERO = 0x30;
const BIG_K = 0x4b;
const BIG_O = 0x4f;
const SMALL_F = 0x66;
const SMALL_T = 0x74;

/** Numbers with this many digits are exact in a double. */
const SAFE_DIGITS = 15;

/** In the reply to EXEC, such a push is the element for its command. */
const CONFIRMATION = /^[ps]?(un)?subscribe$/;
/** Redis 7.0 puts such a push inside a reply if a client publishes to itself. It is no element, so it is returned before that reply. */
const MESSAGE = /^([ps]?message|invalidate)$/;

/** The current element was read, but it is not a value. */
const NO_VALUE: unique symbol = Symbol('no value');
/** Options of {@link ReplyDecoder}. */
export interface ReplyDecoderOptions {
  /**
   * Whether to return bulk strings as strings, decoded from UTF-8, instead of bytes. If invalid bytes make two keys of a map or set
   * equal, the decoder throws.
   */
  readonly strings?: boolean;
  /**
   * Decodes UTF-8, with U+FFFD for invalid bytes. The default uses the decoder of a Buffer, and TextDecoder for other chunks.
   */
  readonly decodeText?: DecodeText;
  readonly limits?: ReplyLimits;
}

/**
 * Decodes replies from a stream in chunks of any size. Push a chunk, then take replies until `next()` returns undefined.
 *
 * After it has thrown a {@link ProtocolError}, every further call throws the same error, because the rest of the stream
 * has no meaning.
 */
export class ReplyDecoder extends ReplyParts {
  /** The attributes of the reply that `next` returned last. Undefined if it has none. */
  attributes: Map<Reply, Reply> | undefined;

  private readonly strings: boolean;
  private readonly decodeText: DecodeText;
  private readonly text: TextReader;
  /** The incomplete aggregates, the outermost first. Elements from `depth` on are spare objects. */
  private readonly openAggregates: OpenAggregate[] = [];
  private depth = 0;
  /** Whether the decoder is between replies, with an empty stack, no carry and no attributes for the next reply. */
  private atRest = false;
  /** Whether the innermost aggregate is a streamed string, and its length so far. */
  private streaming = false;
  private streamedBytes = 0;
  /** Attributes of the next reply. */
  private pending: Map<Reply, Reply> | undefined;

  constructor(options: ReplyDecoderOptions = {}) {
    super(options.limits);
    this.strings = isOn('strings', options.strings);
    this.decodeText = options.decodeText ?? decodeText;
    if (typeof this.decodeText !== 'function')
      throw wrongType('decodeText', 'a function', this.decodeText);
    this.text = new TextReader(this.decodeText);
  }

  /** After `next` has returned undefined: whether a part of a further reply has arrived. */
  get isInsideReply(): boolean {
    return this.depth > 0 || this.input.carried || this.pending !== undefined;
  }

  /**
   * Adds a chunk of the stream. Byte strings in replies are views of the chunk where possible, so do not overwrite it
   * while they are in use. With the option `strings`, the chunk must stay unchanged only until `next` has returned
   * undefined.
   */
  push(chunk: Uint8Array): void {
    this.text.forget();
    this.memory = undefined;
    this.input.push(chunk);
  }

  /**
   * Returns the next reply or push, or undefined if more bytes are needed.
   * @throws ProtocolError if the bytes violate the protocol or exceed a limit
   */
  next(): Reply | undefined {
    const { input } = this;
    if (!this.atRest) return this.readReply();
    const { bytes, at, end } = input;
    if (at >= end) {
      input.release();
      return undefined;
    }
    // Each fast path is small, so that V8 can inline those that a program needs.
    const type = bytes[at];
    if (type === COLON) return this.readWholeInteger(bytes, at, end);
    if (at + 2 >= end) return this.readReply();
    if (type === DOLLAR && bytes[at + 1] !== MINUS) return this.readWholeString(bytes, at, end);
    const stop = constantEnd(bytes, at, end);
    if (stop === 0) return this.readReply();
    input.at = stop;
    return type === HASH ? bytes[at + 1] === SMALL_T : null;
  }

  /** A fast path for a reply that is an integer without a sign. */
  private readWholeInteger(bytes: Uint8Array, start: number, end: number): Reply | undefined {
    const last = Math.min(end - 1, start + SAFE_DIGITS + 2);
    let number = 0;
    for (let at = start + 1; at < last; at++) {
      const digit = bytes[at] - ZERO;
      if (digit >>> 0 > 9) {
        if (digit !== CR - ZERO || bytes[at + 1] !== LF || at === start + 1) break;
        this.input.at = at + 2;
        return number;
      }
      number = number * 10 + digit;
    }
    return this.readReply();
  }

  /** A fast path for a reply that is a bulk string. */
  private readWholeString(bytes: Uint8Array, at: number, end: number): Reply | undefined {
    const { input } = this;
    const number = this.plainNumber(bytes, at + 1, end);
    if (number < 0) return this.readReply();
    const start = this.lineStop;
    const stop = start + number;
    const isWhole = stop + 1 < end && bytes[stop] === CR && bytes[stop + 1] === LF;
    if (!isWhole || number > this.limits.bulkBytesMax) return this.readReply();
    input.at = stop + 2;
    return this.strings ? this.text.read(bytes, start, stop, end) : this.view(start, number);
  }

  private readReply(): Reply | undefined {
    const { input } = this;
    this.atRest = false;
    if (this.failure !== undefined) throw this.failure;
    for (;;) {
      if (!input.carried && !this.streaming) {
        const reply = this.readPlain();
        if (reply !== undefined) return reply;
      }
      const start = input.at;
      const value = this.readElement();
      if (value === undefined) {
        const grown = input.more(start, this.wanted);
        this.wanted = 0;
        if (this.scanned > 0) this.scanned -= start;
        if (grown) continue;
        this.rest();
        return undefined;
      }
      input.settle();
      this.scanned = 0;
      if (value === NO_VALUE) continue;
      const reply = this.depth === 0 ? this.deliver(value) : this.place(value);
      if (reply !== undefined) return reply;
    }
  }

  /**
   * A fast path for simple elements that lie completely in the chunk: integers, strings, statuses, doubles, arrays, nulls
   * and booleans. Stops at the end of a reply, which it returns, or at any other element, which {@link readElement} reads
   * with all the rules.
   */
  private readPlain(): Reply | undefined {
    const { input, strings, limits } = this;
    const { bytes, end } = input;
    let aggregate = this.depth === 0 ? undefined : this.openAggregates[this.depth - 1];
    let start = input.at;
    while (start + 2 < end) {
      const type = bytes[start];
      let value: Reply;
      let at = start + 1;
      let number = bytes[at] - ZERO;
      if ((type === COLON || type === DOLLAR || type === STAR) && number >= 0 && number <= 9) {
        // The same as `plainNumber`, without the call.
        const last = Math.min(end - 1, start + SAFE_DIGITS);
        for (at++; at < last; at++) {
          const digit = bytes[at] - ZERO;
          if (digit < 0 || digit > 9) break;
          number = number * 10 + digit;
        }
        if (bytes[at] !== CR || at + 1 >= end || bytes[at + 1] !== LF) break;
        at += 2;
        if (type === COLON) {
          value = number;
        } else if (type === DOLLAR) {
          const stop = at + number;
          if (stop + 1 >= end || bytes[stop] !== CR || bytes[stop + 1] !== LF) break;
          if (number > limits.bulkBytesMax) break;
          value = strings ? this.text.read(bytes, at, stop, end) : this.view(at, number);
          at = stop + 2;
        } else if (number === 0) {
          value = [];
        } else {
          if (number > limits.elementsMax || this.depth === limits.depthMax) break;
          this.open(STAR, number);
          aggregate = this.openAggregates[this.depth - 1];
          start = at;
          continue;
        }
      } else if (type === PLUS) {
        const stop = this.plainLineEnd(bytes, at, end);
        if (stop < 0) break;
        value =
          stop === at + 2 && bytes[at] === BIG_O && bytes[at + 1] === BIG_K
            ? 'OK'
            : this.text.read(bytes, at, stop, end);
        at = stop + 2;
      } else if (type === COMMA) {
        value = this.plainDouble(bytes, at, end);
        if (Number.isNaN(value)) break;
        at = this.lineStop;
      } else {
        at = constantEnd(bytes, start, end);
        if (at === 0) break;
        value = type === HASH ? bytes[start + 1] === SMALL_T : null;
      }
      start = at;
      if (aggregate === undefined) {
        input.at = start;
        return this.deliver(value);
      }
      aggregate.items[aggregate.filled++] = value;
      if (aggregate.filled === aggregate.total) {
        input.at = start;
        const reply = this.complete();
        if (reply !== undefined) return reply;
        aggregate = this.depth === 0 ? undefined : this.openAggregates[this.depth - 1];
      }
    }
    input.at = start;
    return undefined;
  }

  /** Reads the next element. If it is incomplete, leaves the input's position unchanged. */
  private readElement(): Reply | typeof NO_VALUE | undefined {
    const { input } = this;
    if (input.at >= input.end) return undefined;
    const type = input.bytes[input.at];
    if (this.streaming && type !== SEMICOLON)
      this.fail('MISPLACED', 'another element inside a streamed string');
    switch (type) {
      case DOLLAR:
      case BANG:
      case EQUALS:
        return this.readString(type);
      case COLON:
        return this.readInteger();
      case STAR:
      case PERCENT:
      case TILDE:
      case GREATER:
      case BAR:
        return this.readAggregate(type);
      case SEMICOLON:
        return this.readPart();
      case PLUS:
      case MINUS:
      case COMMA:
      case PAREN:
      case HASH:
      case UNDERSCORE:
      case DOT:
        return this.readLine(type);
      default:
        this.fail('UNKNOWN_TYPE', `unknown reply type ${quote(type)}`);
    }
  }

  /** Reads a value that is one line. */
  private readLine(type: number): Reply | typeof NO_VALUE | undefined {
    const { input } = this;
    const { bytes } = input;
    const start = input.at + 1;
    const end = this.findLineEnd();
    if (end < 0) return undefined;
    input.at = end + 2;
    switch (type) {
      case PLUS:
        return this.text.read(bytes, start, end, input.end);
      case MINUS:
        return new ReplyError(this.text.read(bytes, start, end, input.end));
      case COMMA:
        return this.checked(parseDouble(bytes, start, end), 'a double');
      case PAREN:
        return this.checked(parseBigNumber(bytes, start, end), 'a big number');
      case HASH:
        if (end !== start + 1 || (bytes[start] !== SMALL_T && bytes[start] !== SMALL_F)) break;
        return bytes[start] === SMALL_T;
      case UNDERSCORE:
        if (end !== start) break;
        return null;
      case DOT:
        if (end !== start) break;
        return this.endStreamed();
    }
    this.fail('INVALID_VALUE', `invalid reply of type ${quote(type)}`);
  }

  /** Reads a bulk string, a bulk error or a verbatim text. */
  private readString(type: number): Reply | typeof NO_VALUE | undefined {
    const { input } = this;
    const length = this.readLength(this.limits.bulkBytesMax);
    if (length < 0) {
      if (length === CUT_LENGTH) return undefined;
      if (type !== DOLLAR) this.fail('INVALID_VALUE', `invalid length after ${quote(type)}`);
      input.at = this.lineStop;
      if (length === NULL_LENGTH) return null;
      return this.open(DOLLAR, STREAMED);
    }
    const start = this.lineStop;
    const end = start + length;
    if (!this.hasString(end)) return undefined;
    input.at = end + 2;
    if (type === DOLLAR) {
      return this.strings
        ? this.text.read(input.bytes, start, end, input.end)
        : this.bytesOf(start, end);
    }
    if (type === BANG) return new ReplyError(this.decodeText(input.bytes, start, end));
    if (length < 4 || input.bytes[start + 3] !== COLON) {
      this.fail('INVALID_VALUE', 'a verbatim text without a format');
    }
    const format = this.decodeText(input.bytes, start, start + 3);
    return new VerbatimText(format, this.decodeText(input.bytes, start + 4, end));
  }

  /** Reads a part of a streamed string. An empty part ends it. */
  private readPart(): Reply | typeof NO_VALUE | undefined {
    if (!this.streaming) this.fail('MISPLACED', 'a part of a string outside of a streamed string');
    const { input } = this;
    const aggregate = this.openAggregates[this.depth - 1];
    const length = this.readLength(this.limits.bulkBytesMax - this.streamedBytes);
    if (length === CUT_LENGTH) return undefined;
    if (length < 0) this.fail('INVALID_VALUE', 'invalid length of a part of a string');
    if (length > 0) {
      const start = this.lineStop;
      if (!this.hasString(start + length)) return undefined;
      input.at = start + length + 2;
      this.streamedBytes += length;
      const part = new Uint8Array(length);
      part.set(input.bytes.subarray(start, start + length));
      aggregate.items.push(part);
      return NO_VALUE;
    }
    input.at = this.lineStop;
    const whole = concatBytes(aggregate.items as Uint8Array[]);
    aggregate.items = [];
    this.streaming = false;
    this.depth--;
    return this.strings ? this.decodeText(whole, 0, whole.length) : whole;
  }

  /** Reads the first line of an aggregate. */
  private readAggregate(type: number): Reply | typeof NO_VALUE | undefined {
    const { elementsMax } = this.limits;
    const paired = type === PERCENT || type === BAR;
    const length = this.readLength(paired ? Math.floor(elementsMax / 2) : elementsMax);
    if (length === CUT_LENGTH) return undefined;
    this.input.at = this.lineStop;
    if (length === NULL_LENGTH) {
      if (type === STAR) return null;
      this.fail('INVALID_VALUE', `invalid length after ${quote(type)}`);
    }
    if (length === 0 && type === STAR) return [];
    return this.open(type, paired && length > 0 ? 2 * length : length);
  }

  private open(type: number, length: number): Reply | typeof NO_VALUE {
    if (this.depth === this.limits.depthMax) this.fail('NESTED_TOO_DEEP', 'nested too deep');
    if (this.depth === this.openAggregates.length) this.openAggregates.push(new OpenAggregate());
    const aggregate = this.openAggregates[this.depth++];
    aggregate.type = type;
    aggregate.filled = 0;
    aggregate.streamed = length === STREAMED;
    aggregate.total = length === STREAMED ? this.limits.elementsMax + 1 : length;
    // Allocate the announced size at once only if enough bytes for it have arrived.
    if (length > 0 && 3 * length <= this.input.end - this.input.at) {
      aggregate.items = new Array<Reply>(length);
    }
    if (type === DOLLAR) {
      this.streaming = true;
      this.streamedBytes = 0;
    }
    return length === 0 ? this.close(aggregate) : NO_VALUE;
  }

  /** Adds a value to the innermost aggregate. Returns the reply if it is complete. */
  private place(value: Reply): Reply | undefined {
    const aggregate = this.openAggregates[this.depth - 1];
    aggregate.items[aggregate.filled++] = value;
    return aggregate.filled === aggregate.total ? this.complete() : undefined;
  }

  /**
   * Closes the innermost aggregate, and the outer ones that are complete with it. Returns the reply if it is complete.
   */
  private complete(): Reply | undefined {
    for (;;) {
      const last = this.openAggregates[this.depth - 1];
      if (last.streamed) this.fail('INVALID_BULK_LENGTH', 'too many elements');
      const value = this.close(last);
      if (value === NO_VALUE) return undefined;
      if (this.depth === 0) return this.deliver(value);
      if (last.type === GREATER && MESSAGE.test((value as Push).kind)) return value;
      const aggregate = this.openAggregates[this.depth - 1];
      aggregate.items[aggregate.filled++] = value;
      if (aggregate.filled !== aggregate.total) return undefined;
    }
  }

  /** Returns a complete reply to the caller. */
  private deliver(reply: Reply): Reply {
    if (this.pending !== undefined || this.attributes !== undefined) {
      this.attributes = this.pending;
      this.pending = undefined;
    }
    this.rest();
    return reply;
  }

  private rest(): void {
    this.atRest =
      this.depth === 0 &&
      !this.input.carried &&
      this.attributes === undefined &&
      this.pending === undefined;
  }

  /** The value of the innermost aggregate, which is complete. Attributes are not a value. */
  private close(aggregate: OpenAggregate): Reply | typeof NO_VALUE {
    const { type, items } = aggregate;
    aggregate.items = [];
    this.depth--;
    if (type === STAR) return items;
    const value = aggregateOf(type, items);
    if (value === undefined) {
      this.fail('INVALID_VALUE', 'keys of a map or set are not UTF-8: decode without `strings`');
    }
    if (type === GREATER && this.depth > 0) {
      const { kind } = value as Push;
      const isKnown = CONFIRMATION.test(kind) || (MESSAGE.test(kind) && !aggregate.streamed);
      if (!isKnown) this.fail('MISPLACED', 'a push inside a reply');
    }
    if (type !== BAR) return value;
    if (this.depth === 0) this.pending = value as Map<Reply, Reply>;
    return NO_VALUE;
  }

  /** Handles the end mark of a streamed aggregate. */
  private endStreamed(): Reply | typeof NO_VALUE {
    const aggregate = this.depth === 0 ? undefined : this.openAggregates[this.depth - 1];
    if (!aggregate?.streamed) {
      this.fail('MISPLACED', 'an end mark outside of a streamed aggregate');
    }
    if ((aggregate.type === PERCENT || aggregate.type === BAR) && aggregate.filled % 2 !== 0) {
      this.fail('INVALID_VALUE', 'a map ends with a key without a value');
    }
    return this.close(aggregate);
  }
}
