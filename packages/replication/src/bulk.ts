// Frames an incoming snapshot: it has either a length, or a random end mark of 40 bytes.
//
// After the mark the primary sends nothing until our first ack. So, as in Redis, the mark is only looked for at the end of
// the input. The last 40 bytes are always held back, because they may be the mark.

import { latin1 } from '@slotmesh/resp';
import { ID_LENGTH } from './limits.ts';

/** Parses the framing from the transfer's first line. Null if the line is malformed. */
export function parseBulkHeader(line: string): Bulk | null {
  if (line.startsWith('$EOF:')) {
    const mark = line.slice(5, 5 + ID_LENGTH);
    return mark.length === ID_LENGTH ? new Bulk(mark, null) : null;
  }
  if (!/^\$\d{1,15}$/.test(line)) return null;
  return new Bulk('', Number(line.slice(1)));
}

export class Bulk {
  /** Null for a transfer with an end mark. */
  readonly sizeBytes: number | null;
  /** The bytes received, including those held back. */
  receivedBytes = 0;
  readonly #mark: string;
  #held: Uint8Array = new Uint8Array(0);

  constructor(mark: string, sizeBytes: number | null) {
    this.#mark = mark;
    this.sizeBytes = sizeBytes;
  }

  /**
   * Passes the snapshot's part of `bytes`, from `at` on, to `out`. Returns where the rest begins if the snapshot is
   * complete, or -1.
   */
  take(bytes: Uint8Array, at: number, out: (bytes: Uint8Array) => void): number {
    if (this.sizeBytes !== null) {
      const end = Math.min(bytes.length, at + this.sizeBytes - this.receivedBytes);
      if (end > at) out(bytes.subarray(at, end));
      this.receivedBytes += end - at;
      return this.receivedBytes === this.sizeBytes ? end : -1;
    }
    this.receivedBytes += bytes.length - at;
    const arrived = bytes.subarray(at);
    const held = this.#held;
    const surplus = held.length + arrived.length - ID_LENGTH;
    const fromHeld = Math.min(Math.max(surplus, 0), held.length);
    const fromArrived = Math.max(surplus - fromHeld, 0);
    if (fromHeld > 0) out(held.subarray(0, fromHeld));
    if (fromArrived > 0) out(arrived.subarray(0, fromArrived));
    const kept = new Uint8Array(held.length - fromHeld + arrived.length - fromArrived);
    kept.set(held.subarray(fromHeld));
    kept.set(arrived.subarray(fromArrived), held.length - fromHeld);
    this.#held = kept;
    return kept.length === ID_LENGTH && latin1(kept, 0, ID_LENGTH) === this.#mark
      ? bytes.length
      : -1;
  }
}
