// Offers the keys of stray slots to their owners, and drops a slot when its owner has answered for all of them. An offer travels as a
// request, so it waits through handovers. Unlike a request it may be repeated.

import { SlotSet } from '@slotmesh/crc16-slots';
import type { Millis } from '@slotmesh/machine';
import type { SlotStore } from '@slotmesh/slot-store';
import { MemberError } from '../errors.ts';
import type { Buffers } from '../host.ts';
import { LetterKind, NO_BYTES } from '../messaging/letter.ts';
import type { Requests } from '../messaging/requests.ts';
import type { Handler } from '../messaging/responder.ts';
import type { Holdings } from './holdings.ts';

const IN_FLIGHT_BYTES_MAX = 1024 * 1024;
/** What a key counts beside its name and value. */
const KEY_COST_BYTES = 512;
/** Node timeouts without progress after which moves and leaving stop waiting. A failed owner has been replaced by then. */
const PATIENCE_TIMEOUTS = 3;

/** Follows the JSON of a key whose value is a Buffer. Release 0.5.0 reads past it. */
const BUFFER_MARK = ' ';

const encoder = new TextEncoder();
const decoder = new TextDecoder();

/** Decides at the owner about a key that a returning member offers. Returns the value to store, or undefined to change nothing. */
export type Merge = (offer: {
  readonly key: string;
  readonly offered: Uint8Array;
  /** What the owner has. */
  readonly current: Uint8Array | undefined;
}) => Uint8Array | undefined;

export interface OffersParts {
  readonly host: Buffers;
  readonly timeoutMs: number;
  readonly store: SlotStore;
  readonly holdings: Holdings;
  readonly requests: Requests;
  readonly nowMs: () => Millis;
  /** The slots of moves to this member that wait for their offers, and of those that have begun. */
  readonly incoming: (hasBegun: boolean) => SlotSet;
  readonly storeFailed: (error: unknown) => void;
  readonly refused: (error: MemberError) => void;
}

interface Job {
  readonly slot: number;
  /** The keys that are not sent yet. */
  readonly keys: string[];
  unanswered: number;
  hasFailed: boolean;
}

export class Offers {
  /** When a stray was last found, or a key taken. */
  progressMs: Millis = 0;
  readonly #parts: OffersParts;
  readonly #jobs = new Set<Job>();
  #current: Job | null = null;
  /** The strays that have had no job in this round. */
  #round = SlotSet.EMPTY;
  #roundDueMs: Millis = 0;
  #known = SlotSet.EMPTY;
  #inFlightBytes = 0;

  constructor(parts: OffersParts) {
    this.#parts = parts;
  }

  /** The strays that are worth waiting for. */
  underway(): SlotSet {
    const { timeoutMs, holdings, nowMs } = this.#parts;
    this.#noteNewStrays();
    const isStalled = nowMs() - this.progressMs > timeoutMs * PATIENCE_TIMEOUTS;
    return isStalled ? SlotSet.EMPTY : holdings.offerable;
  }

  settle(): void {
    const { holdings, incoming, nowMs } = this.#parts;
    this.#noteNewStrays();
    if (holdings.offerable === SlotSet.EMPTY && this.#jobs.size === 0) return;
    const open = holdings.offerable.difference(incoming(true));
    for (const job of this.#jobs) {
      job.hasFailed ||= !open.has(job.slot);
      if (job.unanswered === 0 && (job.hasFailed || job.keys.length === 0)) this.#finish(job);
    }
    if (this.#jobs.size + this.#round.count === 0 && nowMs() >= this.#roundDueMs)
      this.#round = holdings.offerable;
    this.#round = this.#round.intersection(open);
    while (this.#inFlightBytes < IN_FLIGHT_BYTES_MAX) {
      const job =
        this.#current?.keys.length && !this.#current.hasFailed ? this.#current : this.#start();
      if (job === null) return;
      this.#useStore(job, () => this.#offerNextKey(job));
    }
  }

  #noteNewStrays(): void {
    const { offerable } = this.#parts.holdings;
    if (offerable === this.#known) return;
    if (!this.#known.includes(offerable)) {
      this.progressMs = this.#parts.nowMs();
      this.#roundDueMs = 0;
    }
    this.#known = offerable;
  }

  #start(): Job | null {
    if (this.#round.count === 0) return null;
    const awaited = this.#round.intersection(this.#parts.incoming(false));
    const slot = (awaited.count > 0 ? awaited : this.#round).first;
    const job: Job = { slot, keys: [], unanswered: 0, hasFailed: false };
    this.#round = this.#round.without(slot);
    this.#jobs.add(job);
    this.#current = job;
    this.#useStore(job, () => {
      for (const key of this.#parts.store.keys(slot)) job.keys.push(key);
    });
    return job;
  }

  #offerNextKey(job: Job): void {
    const { host, store, requests, timeoutMs, nowMs, refused } = this.#parts;
    const key = job.keys.pop();
    if (key === undefined) return;
    if (typeof key !== 'string') throw new Error('store.keys must yield strings');
    const data = bytesOf('store.get', store.get(job.slot, key));
    if (data === undefined) return;
    // JSON keeps a lone surrogate, which UTF-8 cannot.
    const name = encoder.encode(JSON.stringify(key) + (host.isBuffer(data) ? BUFFER_MARK : ''));
    const costBytes = name.length + data.length + KEY_COST_BYTES;
    const done = (result: Uint8Array | MemberError): void => {
      this.#inFlightBytes -= costBytes;
      job.unanswered--;
      if (!(result instanceof MemberError)) this.progressMs = nowMs();
      else job.hasFailed = true;
      if (result instanceof MemberError && ['NO_HANDLER', 'HANDLER_FAILED'].includes(result.code))
        refused(result);
    };
    const deadlineMs = nowMs() + timeoutMs * PATIENCE_TIMEOUTS;
    requests.ask({ kind: LetterKind.offer, slot: job.slot, name, data, deadlineMs, done });
    this.#inFlightBytes += costBytes;
    job.unanswered++;
  }

  #finish(job: Job): void {
    const { holdings, timeoutMs, nowMs } = this.#parts;
    this.#jobs.delete(job);
    if (!job.hasFailed) this.#useStore(job, () => holdings.release(job.slot));
    if (job.hasFailed) this.#roundDueMs = nowMs() + timeoutMs / 2;
  }

  #useStore(job: Job, use: () => void): void {
    try {
      use();
    } catch (error) {
      job.hasFailed = true;
      this.#parts.storeFailed(error);
    }
  }
}

export interface TakerParts {
  readonly host: Buffers;
  readonly self: string;
  readonly store: SlotStore;
  readonly merge: Merge | undefined;
  /** Without `merge`: the owner has another value, and keeps it. */
  readonly conflicted: (from: string) => void;
  readonly storeFailed: (error: unknown) => void;
}

/** The owner's side. */
export function offerTaker(parts: TakerParts): Handler {
  const { host, self, store, merge, conflicted, storeFailed } = parts;
  return ({ slot, key: name, data, from }, done) => {
    try {
      const text = decoder.decode(name);
      const key: string = JSON.parse(text);
      const offered = text.endsWith(BUFFER_MARK) ? host.bufferOf(data) : data;
      const current = bytesOf('store.get', store.get(slot, key));
      // A stray that has become this member's own slot is in the store already.
      if (from.id === self) return done(NO_BYTES);
      const value = merge
        ? bytesOf('merge', merge({ key, offered, current }))
        : (current ?? offered);
      if (value !== undefined && value !== current) refusePromise(store.set(slot, key, value));
      if (!merge && current !== undefined && !isEqual(current, offered)) conflicted(from.address);
    } catch (error) {
      storeFailed(error);
      return done(error instanceof Error ? error : new Error('The store has failed'));
    }
    done(NO_BYTES);
  };
}

function bytesOf(name: string, value: Uint8Array | undefined): Uint8Array | undefined {
  if (value === undefined || (ArrayBuffer.isView(value) && value.BYTES_PER_ELEMENT === 1))
    return value;
  throw new Error(`${name} must return a Uint8Array or undefined`);
}

/** The sender would drop a key that is not stored yet. */
function refusePromise(result: unknown): void {
  if (typeof (result as { then?: unknown } | undefined)?.then === 'function')
    throw new Error('store.set returned a promise, but must be synchronous');
}

function isEqual(a: Uint8Array, b: Uint8Array): boolean {
  return a.length === b.length && a.every((byte, i) => byte === b[i]);
}
