// Keeps the other clients of this process out of the slots of a split transaction while its parts are executed.
//
// Each slot has a queue of tickets. A ticket joins the queues of all its slots at once, so any two tickets have the same order in every
// queue, and there is no deadlock. Its holder may use a slot while it is first there, and leaves the queue after its last use. So
// transactions on the same slots follow each other at the distance of one part, not of a whole transaction.

import type { HostTime, Timer } from '../runtime/host.ts';
import { type Task, waitFor } from '../runtime/task.ts';

export class SlotLocks {
  /** Whether any slot is locked. Read for every command. */
  isInUse = false;
  readonly #queues: Map<number, Set<Ticket>> = new Map();
  readonly #time: HostTime;
  readonly #ticketMsMax: number;

  /** A ticket expires after `ticketMsMax`, so that a shard that stays down does not stall the slots of healthy ones. */
  constructor(time: HostTime, ticketMsMax: number) {
    this.#time = time;
    this.#ticketMsMax = ticketMsMax;
  }

  isLocked(slot: number): boolean {
    return this.#queues.has(slot);
  }

  /** `slots` must not be empty. */
  enqueue(slots: Iterable<number>): Ticket {
    const expiry = this.#time.after(this.#ticketMsMax, () => ticket.releaseAll());
    const ticket: Ticket = new Ticket(this, new Set(slots), expiry);
    for (const slot of ticket.slots) {
      this.#queues.set(slot, (this.#queues.get(slot) ?? new Set()).add(ticket));
    }
    this.isInUse = true;
    return ticket;
  }

  /** For {@link Ticket}. */
  firstAt(slot: number): Ticket | undefined {
    return this.#queues.get(slot)?.values().next().value;
  }

  /** For {@link Ticket}. */
  dequeue(ticket: Ticket, slot: number): void {
    this.#queues.get(slot)?.delete(ticket);
    const first = this.firstAt(slot);
    if (first === undefined) this.#queues.delete(slot);
    else first.wake();
    this.isInUse = this.#queues.size > 0;
  }
}

/** A place in the queues of some slots. */
export class Ticket {
  /** The slots that it has not released. */
  readonly slots: Set<number>;
  /** Makes {@link untilFirst} check again. */
  wake: () => void = () => undefined;
  readonly #locks: SlotLocks;
  readonly #expiry: Timer;

  constructor(locks: SlotLocks, slots: Set<number>, expiry: Timer) {
    this.#locks = locks;
    this.slots = slots;
    this.#expiry = expiry;
  }

  /** Waits until the holder may use these slots. */
  *untilFirst(slots: Iterable<number>): Task<void> {
    for (const slot of slots) {
      while (this.slots.has(slot) && this.#locks.firstAt(slot) !== this) {
        yield* waitFor<void>((resume) => {
          this.wake = resume;
        });
      }
    }
  }

  release(slot: number): void {
    if (this.slots.delete(slot)) this.#locks.dequeue(this, slot);
  }

  releaseAll(): void {
    this.#expiry.cancel();
    for (const slot of this.slots) this.release(slot);
    this.wake();
  }
}
