// Hot path at a replica with durable writes: per message. A leader sends each numbered message on the cluster bus too, for direct
// subscribers. That copy can arrive after this node has taken over, and must not get a second number. Messages on the bus have no ids,
// so a copy is known by a hash.

/** A leader has more messages in flight only in a flood. */
const AWAITED_MAX = 16_384;
/** Of a longer text, only this many bytes at each end are hashed. */
const HASHED_BYTES = 128;
const FNV_PRIME = 0x01000193;

export class AwaitedCopies {
  readonly #hashes = new Int32Array(AWAITED_MAX);
  /** Counts of hashes: those that are done with, and all. */
  #first = 0;
  #end = 0;

  /** The stream has brought this message. */
  expect(channel: Uint8Array, text: Uint8Array): void {
    this.#hashes[this.#end++ % AWAITED_MAX] = hashOf(channel, text);
    this.#first = Math.max(this.#first, this.#end - AWAITED_MAX);
  }

  /** Whether a message of the bus is an awaited copy. Copies keep their order, so earlier ones are not awaited any more then. */
  take(channel: Uint8Array, text: Uint8Array): boolean {
    if (this.#first === this.#end) return false;
    const hash = hashOf(channel, text);
    for (let i = this.#first; i < this.#end; i++) {
      if (this.#hashes[i % AWAITED_MAX] !== hash) continue;
      this.#first = i + 1;
      return true;
    }
    return false;
  }
}

function hashOf(channel: Uint8Array, text: Uint8Array): number {
  return mix(mix(0, channel), text);
}

function mix(seed: number, bytes: Uint8Array): number {
  const { length } = bytes;
  let hash = Math.imul(seed ^ length, FNV_PRIME);
  for (let at = 0; at < length; at++) {
    if (at === HASHED_BYTES) at = Math.max(at, length - HASHED_BYTES);
    hash = Math.imul(hash ^ bytes[at], FNV_PRIME);
  }
  return hash;
}
