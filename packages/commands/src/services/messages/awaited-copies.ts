// Hot path at a replica with durable writes: per message. A leader sends each numbered message on the cluster bus too, for direct
// subscribers. That copy can arrive after this node has taken over, and must not get a second number. Messages on the bus have no ids,
// so a copy is known by a hash.

import { Crc64 } from '@slotmesh/kernels/internal';

/** A leader has more messages in flight only in a flood. */
const AWAITED_MAX = 16_384;
/** The bits of the checksum's upper half that fit into a number beside its lower half. */
const HIGH_BITS = 0xf_ffff;

export class AwaitedCopies {
  readonly #hashes = new Float64Array(AWAITED_MAX);
  readonly #crc = new Crc64();
  /** Counts of hashes: those that are done with, and all. */
  #first = 0;
  #end = 0;

  /** The stream has brought this message. */
  expect(channel: Uint8Array, text: Uint8Array): void {
    this.#hashes[this.#end++ % AWAITED_MAX] = this.#hashOf(channel, text);
    this.#first = Math.max(this.#first, this.#end - AWAITED_MAX);
  }

  /** Whether a message of the bus is an awaited copy. Copies keep their order, so earlier ones are not awaited any more then. */
  take(channel: Uint8Array, text: Uint8Array): boolean {
    if (this.#first === this.#end) return false;
    const hash = this.#hashOf(channel, text);
    for (let i = this.#first; i < this.#end; i++) {
      if (this.#hashes[i % AWAITED_MAX] !== hash) continue;
      this.#first = i + 1;
      return true;
    }
    return false;
  }

  #hashOf(channel: Uint8Array, text: Uint8Array): number {
    const crc = this.#crc;
    crc.reset();
    // The length marks where the channel ends.
    crc.low = channel.length;
    crc.update(channel);
    crc.high ^= text.length;
    crc.update(text);
    return (crc.high & HIGH_BITS) * 2 ** 32 + (crc.low >>> 0);
  }
}
