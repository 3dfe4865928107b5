// Makes an atomic migration end under any writer. A writer can cause work faster than the link carries it: it changes or adds many keys,
// or replaces a large value again and again. So writers have a credit. Each byte of the first copy adds one to it, and each byte that is
// sent because of a write takes one.
//
// Writes to the slots wait when the credit is used up, or when the backlog of changes grows instead of shrinking. They continue when the
// first copy has earned a new credit. If the first copy is complete, they wait until the slots have moved.

import type { SlotSource } from './slot-export-contract.ts';

/** The credit at the start, and the one with which writers continue. */
const CREDIT_BYTES = 1024 * 1024;
/** The backlog may grow by this much while nothing but changes is sent. */
const GROWTH_BYTES_MAX = 4 * 1024 * 1024;
/** The backlog may reach this size while its changes wait for the copy of a large value. */
const BACKLOG_BYTES_MAX = 64 * 1024 * 1024;

export class WriteThrottle {
  readonly #source: SlotSource;
  #creditBytes = CREDIT_BYTES;
  /** Writers have used up their credit, and have no new one yet. */
  #isExhausted = false;
  /** The smallest backlog since the first copy last advanced. */
  #backlogBytesMin = 0;
  /** Since when writes wait; null: this object does not hold them. */
  #sinceMs: number | null = null;

  constructor(source: SlotSource) {
    this.#source = source;
  }

  get isHolding(): boolean {
    return this.#sinceMs !== null;
  }

  /** Counts a batch. `causedBytes` of its bytes are sent because of writes. */
  sent(bytes: number, causedBytes: number): void {
    const backlogBytes = this.#source.changesBytes ?? 0;
    const firstCopyBytes = bytes - causedBytes;
    this.#creditBytes += firstCopyBytes - causedBytes;
    if (firstCopyBytes > 0 || backlogBytes < this.#backlogBytesMin) {
      this.#backlogBytesMin = backlogBytes;
    }
    const isGrowing = backlogBytes > this.#backlogBytesMin + GROWTH_BYTES_MAX;
    if (this.#creditBytes < 0 || isGrowing || backlogBytes > BACKLOG_BYTES_MAX) this.exhaust();
    else if (this.#creditBytes >= CREDIT_BYTES) this.#isExhausted = false;
  }

  /** Writers have to wait from now on. */
  exhaust(): void {
    this.#creditBytes = 0;
    this.#isExhausted = true;
  }

  /** Gives writers a new credit, because their waiting would not end the migration. */
  forgive(): void {
    this.#creditBytes = Math.max(this.#creditBytes, CREDIT_BYTES);
    this.#isExhausted = false;
  }

  /** Holds or releases writes. They wait only while the migration `isSending`. Returns the length of a wait that has just ended. */
  update(isSending: boolean, nowMs: number): number {
    const holds = isSending && this.#isExhausted;
    if (holds === this.isHolding) return 0;
    if (holds) this.#source.holdWrites();
    else this.#source.releaseWrites();
    const heldMs = this.handOver(nowMs);
    if (holds) this.#sinceMs = nowMs;
    return heldMs;
  }

  /** The caller holds the writes from now on. Returns how long they have waited. */
  handOver(nowMs: number): number {
    const heldMs = nowMs - (this.#sinceMs ?? nowMs);
    this.#sinceMs = null;
    return heldMs;
  }
}
