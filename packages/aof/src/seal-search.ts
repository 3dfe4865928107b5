// Finds the seals of a file without parsing its commands. Damage can hide a seal from a parser, and that seal may be the only
// evidence that the damaged place had been synced.

import { parseSeal, SEAL_BYTES_MAX, SEAL_PREFIX } from './seal.ts';

const HASH = 0x23;
const LF = 0x0a;

export class SealSearch {
  /** The most that any seal has reported as synced. */
  syncedBytes = 0;
  /** The end of the bytes so far, in which a seal may begin that is not complete yet. */
  #overlap: Uint8Array = new Uint8Array(0);

  /** `position` is that of the chunk in the file. Only seals with this seed count; null = any, because it is not known. */
  push(chunk: Uint8Array, position: number, seed: number | null): void {
    const overlap = this.#overlap;
    const joint = new Uint8Array(overlap.length + Math.min(chunk.length, SEAL_BYTES_MAX));
    joint.set(overlap);
    joint.set(chunk.subarray(0, SEAL_BYTES_MAX), overlap.length);
    this.#search(joint, position - overlap.length, seed);
    if (chunk.length > SEAL_BYTES_MAX) this.#search(chunk, position, seed);
    const last = chunk.length > SEAL_BYTES_MAX ? chunk : joint;
    this.#overlap = new Uint8Array(last.subarray(-SEAL_BYTES_MAX));
  }

  #search(bytes: Uint8Array, position: number, seed: number | null): void {
    for (let at = bytes.indexOf(HASH); at >= 0; at = bytes.indexOf(HASH, at + 1)) {
      if (!beginsSeal(bytes, at)) continue;
      const window = bytes.subarray(at, at + SEAL_BYTES_MAX);
      const seal = parseSeal(window.subarray(0, window.indexOf(LF) + 1), position + at);
      if (seal === null || (seed !== null && seal.seed !== seed)) continue;
      this.syncedBytes = Math.max(this.syncedBytes, seal.syncedBytes);
    }
  }
}

export function beginsSeal(bytes: Uint8Array, at: number): boolean {
  for (let i = 0; i < SEAL_PREFIX.length; i++) {
    if (bytes[at + i] !== SEAL_PREFIX.charCodeAt(i)) return false;
  }
  return true;
}
