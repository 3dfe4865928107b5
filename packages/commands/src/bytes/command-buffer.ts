// A command that is put together from parts, in memory that is used again.

import { integerLength, writeBytes, writeInteger } from '@slotmesh/arena';
import { type Arguments, writeLatin1 } from '@slotmesh/resp';

const FIRST_BYTES = 256;
const FIRST_ARGUMENTS = 8;
/** Memory beyond this is given up with the next command. */
const KEPT_BYTES_MAX = 64 * 1024;
/** Room behind a long argument, so that the options that follow it do not double the buffer. */
const SPARE_BYTES = 64;

/** Strings have many inner classes, and V8 would look the method up for each character. */
const { charCodeAt } = String.prototype;

export class CommandBuffer implements Arguments {
  count = 0;
  buffer: Uint8Array = new Uint8Array(FIRST_BYTES);
  starts: Int32Array = new Int32Array(FIRST_ARGUMENTS);
  ends: Int32Array = new Int32Array(FIRST_ARGUMENTS);
  #length = 0;
  readonly #keptBytesMax: number;

  constructor(keptBytesMax: number = KEPT_BYTES_MAX) {
    this.#keptBytesMax = keptBytesMax;
  }

  /** Bytes of all arguments. */
  get length(): number {
    return this.#length;
  }

  /** Forgets what was there, and begins a command of that name. */
  begin(name: string): this {
    return this.clear().word(name);
  }

  clear(): this {
    if (this.buffer.length > this.#keptBytesMax) this.buffer = new Uint8Array(FIRST_BYTES);
    this.count = 0;
    this.#length = 0;
    return this;
  }

  /** Characters are bytes (latin1). */
  word(text: string): this {
    const start = this.#add(text.length);
    writeLatin1(this.buffer, start, text);
    return this;
  }

  /** For a short text. Adds nothing, and returns false, unless it is ASCII. */
  ascii(text: string): boolean {
    const { length } = text;
    const start = this.#add(length);
    const { buffer } = this;
    let bits = 0;
    for (let i = 0; i < length; i++) {
      const unit = charCodeAt.call(text, i);
      buffer[start + i] = unit;
      bits |= unit;
    }
    if (bits < 0x80) return true;
    this.count--;
    this.#length = start;
    return false;
  }

  /** A whole number. */
  integer(value: number | bigint): this {
    if (!Number.isSafeInteger(value)) return this.word(String(value));
    const length = integerLength(value);
    const start = this.#add(length);
    writeInteger(this.buffer, start, length, value);
    return this;
  }

  bytes(bytes: Uint8Array, start: number, end: number): this {
    const at = this.#add(end - start);
    writeBytes(this.buffer, at, bytes, start, end);
    return this;
  }

  /** Argument `i` of another command. */
  argument(args: Arguments, i: number): this {
    return this.bytes(args.buffer, args.starts[i], args.ends[i]);
  }

  /** Arguments `from` and later of another command. */
  argumentsFrom(args: Arguments, from: number): this {
    for (let i = from; i < args.count; i++) this.argument(args, i);
    return this;
  }

  /** Makes room for one more argument; where its bytes begin. */
  #add(length: number): number {
    const start = this.#length;
    const end = start + length;
    if (end > this.buffer.length) {
      const longer = new Uint8Array(Math.max(end + SPARE_BYTES, this.buffer.length * 2));
      longer.set(this.buffer.subarray(0, start));
      this.buffer = longer;
    }
    if (this.count === this.starts.length) {
      this.starts = grown(this.starts);
      this.ends = grown(this.ends);
    }
    this.starts[this.count] = start;
    this.ends[this.count++] = end;
    this.#length = end;
    return start;
  }
}

function grown(numbers: Int32Array): Int32Array {
  const longer = new Int32Array(numbers.length * 2);
  longer.set(numbers);
  return longer;
}
