// One client's part of the proxy's memory budget. All of it is returned when the client leaves, whatever its commands were doing.

import type { MemoryBudget } from '@slotmesh/machine';
import type { Task } from './task.ts';

/** A client may hold this much also when the budget is used up. So one client cannot stop the ordinary work of others. */
const GRANTED_BYTES = 8 * 1024;

/** What bytes off the heap count. They burden only the container, which has at least four times the budget. */
export function offHeapCost(bytes: number): number {
  return Math.ceil(bytes / 2);
}

export class ClientMemory {
  readonly budget: MemoryBudget;
  #heldBytes = 0;
  #isClosed = false;

  constructor(budget: MemoryBudget) {
    this.budget = budget;
  }

  fits(bytes: number): boolean {
    return bytes <= this.budget.leftBytes || this.#heldBytes + bytes <= GRANTED_BYTES;
  }

  /** Holds the bytes if they fit. Returns the error for the client, or null. `purpose` is as in `MemoryBudget`. */
  take(bytes: number, purpose: string): string | null {
    if (!this.fits(bytes)) return this.budget.refuse(purpose).message;
    this.hold(bytes);
    return null;
  }

  /** Holds the bytes while a task runs. Throws an `OverBudgetError` instead of starting it if they do not fit. */
  *during<T>(bytes: number, purpose: string, task: Task<T>): Task<T> {
    if (bytes > 0 && !this.fits(bytes)) throw this.budget.refuse(purpose);
    this.hold(bytes);
    try {
      return yield* task;
    } finally {
      this.release(bytes);
    }
  }

  hold(bytes: number): void {
    if (this.#isClosed) return;
    this.#heldBytes += bytes;
    this.budget.hold(bytes);
  }

  release(bytes: number): void {
    if (this.#isClosed) return;
    this.#heldBytes -= bytes;
    this.budget.release(bytes);
  }

  /** Releases everything. Later calls count nothing. */
  close(): void {
    this.release(this.#heldBytes);
    this.#isClosed = true;
  }
}
