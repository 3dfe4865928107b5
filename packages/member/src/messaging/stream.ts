// The letters from one session to another arrive once and in order, also if a link is replaced. They travel in numbered batches, which
// the sender keeps until they are acknowledged. No timeout repeats a batch. The sender only asks with an empty one, and a link keeps
// its order, so the receiver sees whether something was lost.

import { decodeLetter, HEADER_BYTES, type Letter, NO_BYTES, sizeOfLetter } from './letter.ts';

/** Heartbeats share the link, and wait behind at most this many batches of this size. */
export const BATCHES_IN_FLIGHT_MAX = 8;
export const BATCH_BYTES: number = 128 * 1024;
/** What a queued letter counts beside its bytes. */
const LETTER_COST_BYTES = 200;

export interface Batch {
  readonly index: number;
  /** Counts from 1, and rises each time that the sender repeats its batches. */
  readonly attempt: number;
  readonly bytes: Uint8Array;
}

export interface Receipt {
  /** The index of the next batch. */
  readonly next: number;
  /** The attempt of which a batch is missing; 0 = none. */
  readonly missed: number;
}

/** An encoded letter. Its sender may withdraw it while it is `queued`. */
export interface Parcel {
  readonly bytes: Uint8Array;
  state: 'queued' | 'sent' | 'withdrawn';
}

export class OutStream {
  /** Of all letters that are queued or in flight. */
  waitingBytes = 0;
  /** The front of the queue in reverse order, and its back. */
  #front: Parcel[] = [];
  #back: Parcel[] = [];
  /** What the last batch had no room for. */
  #rest = NO_BYTES;
  readonly #inFlight: Uint8Array[] = [];
  #acknowledged = 0;
  #attempt = 1;

  get batchesInFlight(): number {
    return this.#inFlight.length;
  }

  push(parcel: Parcel): void {
    this.#back.push(parcel);
    this.waitingBytes += parcel.bytes.length + LETTER_COST_BYTES;
  }

  /** Takes the next letter out of the queue. */
  shift(): Uint8Array | undefined {
    for (;;) {
      if (this.#front.length === 0) [this.#front, this.#back] = [this.#back.reverse(), this.#front];
      const parcel = this.#front.pop();
      if (parcel === undefined) return undefined;
      this.waitingBytes -= parcel.bytes.length + LETTER_COST_BYTES;
      if (parcel.state === 'withdrawn') continue;
      parcel.state = 'sent';
      return parcel.bytes;
    }
  }

  /** Null if the queue is empty. A letter may continue in the next batch, but its header does not. */
  nextBatch(): Batch | null {
    const parts: Uint8Array[] = [];
    let length = 0;
    this.waitingBytes -= this.#rest.length;
    while (length + HEADER_BYTES <= BATCH_BYTES) {
      const bytes = this.#rest.length > 0 ? this.#rest : this.shift();
      if (bytes === undefined) break;
      const room = BATCH_BYTES - length;
      parts.push(bytes.length > room ? bytes.subarray(0, room) : bytes);
      this.#rest = bytes.length > room ? bytes.subarray(room) : NO_BYTES;
      length += Math.min(bytes.length, room);
    }
    this.waitingBytes += this.#rest.length + length;
    if (length === 0) return null;
    const bytes = new Uint8Array(length);
    let at = 0;
    for (const part of parts) {
      bytes.set(part, at);
      at += part.length;
    }
    return this.#batch(this.#inFlight.push(bytes) - 1);
  }

  /** The empty batch that asks for a receipt. */
  probe(): Batch {
    return this.#batch(this.#inFlight.length);
  }

  /** Returns the batches to send again. */
  acknowledge({ next, missed }: Receipt): Batch[] {
    for (const bytes of this.#inFlight.splice(0, Math.max(0, next - this.#acknowledged))) {
      this.waitingBytes -= bytes.length;
      this.#acknowledged++;
    }
    if (missed !== this.#attempt) return [];
    this.#attempt++;
    return this.#inFlight.map((_, i) => this.#batch(i));
  }

  #batch(position: number): Batch {
    const bytes = this.#inFlight[position] ?? NO_BYTES;
    return { index: this.#acknowledged + position, attempt: this.#attempt, bytes };
  }
}

export class InStream {
  /** What the sender has to be told; the caller resets it. */
  receipt: Receipt | null = null;
  #next = 0;
  /** The letter whose parts are arriving. */
  #letter: Uint8Array | null = null;
  #filledBytes = 0;

  /** Passes on each letter that this batch completes. */
  take({ index, attempt, bytes }: Batch, received: (letter: Letter) => void): void {
    const missed = index > this.#next ? attempt : 0;
    const isNext = index === this.#next && bytes.length > 0;
    if (isNext) this.#next++;
    this.receipt = { next: this.#next, missed };
    for (let at = 0; isNext && at < bytes.length; ) {
      const letter = this.#letter ?? new Uint8Array(sizeOfLetter(bytes.subarray(at)));
      const part = bytes.subarray(at, at + letter.length - this.#filledBytes);
      letter.set(part, this.#filledBytes);
      at += part.length;
      const isWhole = this.#filledBytes + part.length === letter.length;
      this.#letter = isWhole ? null : letter;
      this.#filledBytes = isWhole ? 0 : this.#filledBytes + part.length;
      if (isWhole) received(decodeLetter(letter));
    }
  }
}
