// Finds the seals of a file without parsing its commands. Damage can hide a seal from a parser, and that seal may be the only
// evidence that the damaged place had been synced.

import { parseSeal, SEAL_BYTES_MAX, SEAL_PREFIX, type Seal } from './seal.ts';

const HASH = 0x23;
const LF = 0x0a;

export class SealSearch {
  /** The most that any seal has reported as synced. */
  syncedBytes = 0;
  /** Where the last seal that was found begins. */
  lastPosition = -1;
  /** The end of the bytes so far, in which a seal may begin that is not complete yet. */
  lastBytes: Uint8Array = new Uint8Array(0);
  /** Only seals with this seed count; null = any, because it is not known. */
  #seed: number | null = null;

  /** The parser has verified the file up to this seal, so the search continues behind it. Finds before the first one were values. */
  skipTo({ seed, position, syncedBytes }: Seal): void {
    this.syncedBytes = this.#seed === null ? syncedBytes : Math.max(this.syncedBytes, syncedBytes);
    this.#seed = seed;
    this.lastPosition = position;
  }

  /** `position` is that of the chunk in the file. */
  push(chunk: Uint8Array, position: number): void {
    const overlap = this.lastBytes;
    const joint = new Uint8Array(overlap.length + Math.min(chunk.length, SEAL_BYTES_MAX));
    joint.set(overlap);
    joint.set(chunk.subarray(0, SEAL_BYTES_MAX), overlap.length);
    this.#search(joint, position - overlap.length);
    if (chunk.length > SEAL_BYTES_MAX) this.#search(chunk, position);
    const last = chunk.length > SEAL_BYTES_MAX ? chunk : joint;
    this.lastBytes = new Uint8Array(last.subarray(-SEAL_BYTES_MAX));
  }

  #search(bytes: Uint8Array, position: number): void {
    const from = Math.max(0, this.lastPosition + 1 - position);
    for (let at = bytes.indexOf(HASH, from); at >= 0; at = bytes.indexOf(HASH, at + 1)) {
      if (!beginsSeal(bytes, at)) continue;
      const window = bytes.subarray(at, at + SEAL_BYTES_MAX);
      const seal = parseSeal(window.subarray(0, window.indexOf(LF) + 1));
      if (seal === null) continue;
      // A seal with the right seed counts wherever it is: bytes that were inserted or removed have moved it.
      const isOwn =
        this.#seed === null ? seal.position === position + at : seal.seed === this.#seed;
      if (!isOwn) continue;
      this.syncedBytes = Math.max(this.syncedBytes, seal.syncedBytes);
      this.lastPosition = position + at;
    }
  }
}

export function beginsSeal(bytes: Uint8Array, at: number): boolean {
  for (let i = 0; i < SEAL_PREFIX.length; i++) {
    if (bytes[at + i] !== SEAL_PREFIX.charCodeAt(i)) return false;
  }
  return true;
}
