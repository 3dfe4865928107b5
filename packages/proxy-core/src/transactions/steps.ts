// The commands of a transaction, each with keys in one slot or without keys. Their bytes are off the heap, and each has two numbers on it.

import { type Command, CommandFlag } from '@slotmesh/command-table';
import type { Arguments } from '@slotmesh/resp';
import { type Hazard, isRepeatable } from '@slotmesh/router';
import { hazardOf } from '@slotmesh/router/internal';
import { decodeArguments } from '../protocol/arguments.ts';
import { ByteBuffer } from '../runtime/byte-buffer.ts';

/** What is known of a step. */
export const StepFlag = {
  read: 1,
  keylessScript: 2,
  publish: 4,
  mayStall: 8,
  mayCrash: 16,
  mayBeSlow: 32,
  /** A replica would refuse it, as WAIT, or answer about itself. */
  forPrimary: 64,
} as const;
const FLAG_BITS = 7;
const FLAG_MASK: number = (1 << FLAG_BITS) - 1;

/** The heap for one step, with the room that its arrays keep for growth. */
export const STEP_BYTES = 24;

const HAZARD_FLAGS = {
  none: 0,
  slow: StepFlag.mayBeSlow,
  stall: StepFlag.mayStall,
  crash: StepFlag.mayCrash,
} as const;

/** The flags that decide whether a step is repeated after its connection broke, and where. */
export function repeatFlagsOf(command: Command): number {
  const where = command.flags & CommandFlag.readonly ? 0 : StepFlag.forPrimary;
  return (isRepeatable(command) ? StepFlag.read : 0) | where | HAZARD_FLAGS[hazardOf(command)];
}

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

  /** The worst that one of the steps can do to a node. */
  get hazard(): Hazard {
    if (this.anyHas(StepFlag.mayCrash)) return 'crash';
    if (this.anyHas(StepFlag.mayStall)) return 'stall';
    return this.anyHas(StepFlag.mayBeSlow) ? 'slow' : 'none';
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
