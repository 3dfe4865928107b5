// Hot path: per command. Decides how many commands of one client may be unanswered. Further ones wait as bytes, and nothing is refused.
//
// Two things limit the window. The replies must fit into memory if the client reads slowly, so it starts small, grows while it is the
// obstacle, and shrinks at a large reply. And each request takes heap until its reply, which in a failover is long: beyond a few, the
// requests of all clients share a part of the memory budget.

import type { MemoryBudget } from '@slotmesh/machine';
import { delay, type Task } from '../runtime/task.ts';

const SIZE_FIRST = 64;
const SIZE_MIN = 4;
const SIZE_MAX = 4096;
const GROWTH = 4;
/** The window shrinks until replies like the last one would add up to this. */
const REPLY_BYTES_MAX = 16 * 1024 * 1024;
/** The window is also full after this many bytes of commands. */
const COMMAND_BYTES_MAX = 1024 * 1024;
/** Every client may have this many requests, and takes more from the budget in such steps. */
export const GRANTED_REQUESTS = 32;
/** The heap for a request, its lane, and a short reply that waits for earlier ones. */
const REQUEST_BYTES = 640;
const BUDGET_SHARE = 1 / 4;
const ROOM_CHECK_MS = 5;

/** The part of the budget that the requests of all clients hold. */
export class RequestMemory {
  readonly #budget: MemoryBudget;
  #count = 0;

  constructor(budget: MemoryBudget) {
    this.#budget = budget;
  }

  get isFull(): boolean {
    return this.#count * REQUEST_BYTES >= this.#budget.limitBytes * BUDGET_SHARE;
  }

  *untilRoom(): Task<void> {
    while (this.isFull) yield* delay(ROOM_CHECK_MS);
  }

  hold(count: number): void {
    this.#count += count;
    this.#budget.hold(count * REQUEST_BYTES);
  }

  release(count: number): void {
    this.#count -= count;
    this.#budget.release(count * REQUEST_BYTES);
  }
}

export class RequestWindow {
  /** Requests that it has taken from the budget. Call {@link reset} when all commands are answered. */
  heldCount = 0;
  lastReplyBytes = 0;
  readonly #memory: RequestMemory;
  #size = SIZE_FIRST;
  #wasFull = false;
  /** The bytes of the commands, and the parts of split ones, since the last reset. */
  #bytes = 0;
  #parts = 0;

  constructor(memory: RequestMemory) {
    this.#memory = memory;
  }

  /** Whether another command may be executed. `hasSmallReplies`: the unanswered ones are known to be harmless. */
  hasRoom(unanswered: number, hasSmallReplies: boolean): boolean {
    if (unanswered === 0) {
      this.reset();
      return true;
    }
    if (unanswered >= this.#size && !hasSmallReplies) {
      this.#wasFull = true;
      return false;
    }
    const count = unanswered + this.#parts;
    if (count >= SIZE_MAX || this.#bytes > COMMAND_BYTES_MAX) return false;
    if (count < GRANTED_REQUESTS + this.heldCount) return true;
    if (this.#memory.isFull) return false;
    this.#hold(count + 1 - this.heldCount);
    return true;
  }

  addCommand(bytes: number): void {
    this.#bytes += bytes;
  }

  /** The last command has become this many requests. */
  addParts(count: number): void {
    this.#parts += count;
    const missing = this.#parts - GRANTED_REQUESTS - this.heldCount;
    if (missing > 0) this.#hold(missing);
  }

  replied(bytes: number): void {
    this.lastReplyBytes = bytes;
    if (bytes * this.#size <= REPLY_BYTES_MAX) return;
    this.#size = Math.max(SIZE_MIN, Math.floor(REPLY_BYTES_MAX / bytes));
    this.#wasFull = false;
  }

  /** All commands are answered, or the client has left. */
  reset(): void {
    if (this.#wasFull) this.#size = Math.min(SIZE_MAX, this.#size * GROWTH);
    if (this.heldCount > 0) this.#memory.release(this.heldCount);
    this.heldCount = 0;
    this.#wasFull = false;
    this.#bytes = 0;
    this.#parts = 0;
  }

  #hold(count: number): void {
    this.heldCount += count;
    this.#memory.hold(count);
  }
}
