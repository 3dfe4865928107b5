// A command whose long arguments are not copied, so that it can be written in slices. In the buffer, such an argument is empty.

import type { RdbLongString } from '@slotmesh/rdb';
import type { Arguments } from '@slotmesh/resp';
import { latin1Bytes } from '../bytes/bytes.ts';
import { CommandBuffer } from '../bytes/command-buffer.ts';
import { longBytes, longText, SLICE_BYTES, STRING_BYTES_MAX } from '../data/registry/slices.ts';

const LINE_END = latin1Bytes('\r\n');

export class LongCommand extends CommandBuffer {
  /** The long arguments, by their position. */
  readonly #long = new Map<number, RdbLongString>();
  #longBytes = 0;

  get isLong(): boolean {
    return this.#longBytes > 0;
  }

  override get length(): number {
    return super.length + this.#longBytes;
  }

  override clear(): this {
    if (this.isLong) this.#long.clear();
    this.#longBytes = 0;
    return super.clear();
  }

  override word(text: string): this {
    return text.length > STRING_BYTES_MAX ? this.long(longText(text)) : super.word(text);
  }

  /** A long range must not change until the command is written. */
  override bytes(bytes: Uint8Array, start: number, end: number): this {
    if (end - start <= STRING_BYTES_MAX) return super.bytes(bytes, start, end);
    return this.long(longBytes(bytes, start, end));
  }

  long(argument: RdbLongString): this {
    this.#long.set(this.count, argument);
    this.#longBytes += argument.length;
    return super.word('');
  }

  /** The command in RESP, in short parts. Each is valid until the keyspace changes. */
  *parts(): Generator<Uint8Array> {
    yield latin1Bytes(`*${this.count}\r\n`);
    for (let i = 0; i < this.count; i++) {
      const argument = this.#argument(i);
      yield latin1Bytes(`$${argument.length}\r\n`);
      for (let start = 0; start < argument.length; start += SLICE_BYTES) {
        yield argument.part(start, Math.min(start + SLICE_BYTES, argument.length));
      }
      yield LINE_END;
    }
  }

  /** All arguments, without a copy. */
  get arguments(): RdbLongString[] {
    return Array.from({ length: this.count }, (_, i) => this.#argument(i));
  }

  /** A copy with all arguments. */
  whole(): Arguments {
    const whole = new CommandBuffer();
    for (let i = 0; i < this.count; i++) {
      const argument = this.#argument(i);
      whole.bytes(argument.part(0, argument.length), 0, argument.length);
    }
    return whole;
  }

  #argument(i: number): RdbLongString {
    return this.#long.get(i) ?? longBytes(this.buffer, this.starts[i], this.ends[i]);
  }
}
