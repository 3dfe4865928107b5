// Names of keys by their hash slot, so that the keys of a slot that moves are found without a look at all others.

import { keySlot } from '@slotmesh/crc16-slots';
import { latin1Bytes } from '../bytes/bytes.ts';

/** Names are latin1. */
export class KeysBySlot {
  readonly #keys = new Map<number, Set<string>>();

  constructor(keys: Iterable<string>) {
    for (const key of keys) this.add(key);
  }

  add(key: string): void {
    const slot = keySlot(latin1Bytes(key));
    const keys = this.#keys.get(slot);
    if (keys === undefined) this.#keys.set(slot, new Set([key]));
    else keys.add(key);
  }

  remove(key: string): void {
    this.#keys.get(keySlot(latin1Bytes(key)))?.delete(key);
  }

  /** A copy. */
  of(slot: number): string[] {
    return [...(this.#keys.get(slot) ?? [])];
  }
}
