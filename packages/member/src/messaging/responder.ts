// The owner's side of requests and offers. A handler starts only while this member owns the slot, and a move waits for it.

import type { SlotSet } from '@slotmesh/crc16-slots';
import type { MemberInfo } from '../view.ts';
import {
  decodeWaiters,
  encodeLetter,
  type Letter,
  LetterKind,
  NO_BYTES,
  Outcome,
} from './letter.ts';
import type { Contact, Post } from './post.ts';

export interface Incoming {
  readonly slot: number;
  readonly key: Uint8Array;
  readonly data: Uint8Array;
  readonly from: MemberInfo;
  readonly epoch: number;
  /** For the handler's own requests: its slot, and those of the handlers that wait for it. Empty once it has finished. */
  readonly waiters: readonly number[];
}

/** It calls `done` once, at once or later, and must not throw. */
export type Handler = (request: Incoming, done: (result: Uint8Array | Error) => void) => void;

export interface ResponderParts {
  readonly post: Post;
  /** Undefined unless this member owns the slot at this instant, and may start a handler for these waiters. */
  readonly epochOf: (slot: number, waiters: readonly number[]) => number | undefined;
  /** A handler has finished. */
  readonly finished: () => void;
}

/** A longer chain of handlers forgets its first ones. */
const WAITERS_MAX = 64;

const encoder = new TextEncoder();

export class Responder {
  readonly #parts: ResponderParts;
  /** By slot: how many handlers run. */
  readonly #running = new Map<number, number>();
  /** The latest letter of waiters from each caller. */
  readonly #announced = new WeakMap<Contact, Letter>();

  constructor(parts: ResponderParts) {
    this.#parts = parts;
  }

  /** Whether a handler runs for one of these slots. */
  isBusy(slots: SlotSet): boolean {
    return [...this.#running.keys()].some((slot) => slots.has(slot));
  }

  noteWaiters(from: Contact, letter: Letter): void {
    this.#announced.set(from, letter);
  }

  respond(
    from: Contact,
    { id, tag: slot, name, data }: Letter,
    handler: Handler | undefined,
  ): void {
    const { post, epochOf, finished } = this.#parts;
    const reply = (tag: number, data = NO_BYTES): void => {
      post.send(from, encodeLetter({ kind: LetterKind.reply, id, tag, data }));
    };
    const announced = this.#announced.get(from);
    const waiters = announced?.id === id ? decodeWaiters(announced).slice(-WAITERS_MAX) : [];
    // The caller of an ended session has been told that the outcome is unknown, and may have tried again.
    const epoch = from.hasEnded ? undefined : epochOf(slot, waiters);
    if (epoch === undefined) reply(Outcome.notOwner);
    else if (handler === undefined) reply(Outcome.noHandler);
    else {
      this.#count(slot, 1);
      waiters.push(slot);
      handler({ slot, key: name, data, from: from.info, epoch, waiters }, (result) => {
        waiters.length = 0;
        this.#count(slot, -1);
        if (result instanceof Error) reply(Outcome.failed, encoder.encode(result.message));
        else reply(Outcome.answered, result);
        finished();
      });
    }
  }

  #count(slot: number, change: number): void {
    const count = (this.#running.get(slot) ?? 0) + change;
    if (count === 0) this.#running.delete(slot);
    else this.#running.set(slot, count);
  }
}
