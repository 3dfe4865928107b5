// The commands of a transaction, each with keys in one slot or without keys. Their bytes are off the heap, and each has two numbers on it.

import type { Arguments } from '@slotmesh/resp';
import { ByteBuffer } from '../byte-buffer.ts';
import { decodeArguments } from '../commands/arguments.ts';

/** What is known of a step. */
export const StepFlag = { read: 1, keylessScript: 2, publish: 4 } as const;
const FLAG_BITS = 3;
const FLAG_MASK: number = (1 << FLAG_BITS) - 1;

/** The heap for one step, with the room that its arrays keep for growth. */
export const STEP_BYTES = 24;

export class Steps {
  /** The flags that any step has, and those that all have. */
  #anyFlags = 0;
  #commonFlags = FLAG_MASK;
  readonly #bytes: ByteBuffer = new ByteBuffer();
  readonly #ends: number[] = [];
  /** The slot, then the flags. */
  readonly #facts: number[] = [];

  get count(): number {
    return this.#ends.length;
  }

  /** All commands, encoded. */
  get bytes(): Uint8Array {
    return this.#bytes.view();
  }

  /** `slot` is -1 without keys. */
  addCommand(args: Arguments, slot: number, flags: number): void {
    this.#bytes.addCommand(args);
    this.#note(slot, flags);
  }

  addEncoded(bytes: Uint8Array, slot: number, flags: number): void {
    this.#bytes.add(bytes);
    this.#note(slot, flags);
  }

  addFrom(other: Steps, i: number): void {
    this.addEncoded(other.bytesOf(i), other.slotOf(i), other.#facts[i] & FLAG_MASK);
  }

  #note(slot: number, flags: number): void {
    this.#ends.push(this.#bytes.length);
    this.#facts.push((slot << FLAG_BITS) | flags);
    this.#anyFlags |= flags;
    this.#commonFlags &= flags;
  }

  bytesOf(i: number): Uint8Array {
    return this.#bytes.view(i === 0 ? 0 : this.#ends[i - 1], this.#ends[i]);
  }

  slotOf(i: number): number {
    return this.#facts[i] >> FLAG_BITS;
  }

  has(i: number, flag: number): boolean {
    return (this.#facts[i] & flag) !== 0;
  }

  anyHas(flag: number): boolean {
    return (this.#anyFlags & flag) !== 0;
  }

  allHave(flag: number): boolean {
    return (this.#commonFlags & flag) !== 0;
  }

  /** The channel of each PUBLISH. */
  *channels(): Generator<Uint8Array> {
    for (let i = 0; i < this.count; i++) {
      if (!this.has(i, StepFlag.publish)) continue;
      const { buffer, starts, ends } = decodeArguments(this.bytesOf(i));
      yield buffer.subarray(starts[1], ends[1]);
    }
  }
}
