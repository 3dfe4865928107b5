// Hot path: per write on a proxy's link. Keeps the writes that have waited for a stall of this node from running after it.
//
//   1. The node freezes, pauses its clients or runs a slow command. A write arrives on the link of proxy A, and waits.
//   2. Its client times out, closes its connection, and sends a newer value through proxy B.
//   3. The node resumes, and reads the link of B first. The old value would then replace the acknowledged one.
//
// The node cannot see that the client has left. So after a stall it refuses the writes of all links until they are opened again, and
// each proxy repeats only the writes whose clients have not given up.

import type { ReceiptState } from '../../sessions/receipt-state.ts';

/** A node has stalled if a beat comes this much too late, and no write has run meanwhile. */
const LATE_MS_MAX = 100;
/** What a stall adds to the time of service. */
const STALL_WORTH_MS = 100;
/** A link that was fenced before its first write is spared for this much service, or a series of slow commands would keep all writes out. */
const SPARED_MS = 500;

export class StallFence {
  #lookedMs = Number.NaN;
  #gapMsMax = 0;
  /** For how long the node has run writes. Links and stalls are ordered by this time. */
  #servedMs = 0;
  #lastStallMs = -1;

  /** To be called at each beat and before each write of a link, unless writes are paused. The next beat comes within `beatMs`. */
  look(nowMs: number, beatMs: number): void {
    const gapMs = nowMs - this.#lookedMs;
    this.#lookedMs = nowMs;
    if (gapMs > this.#gapMsMax) {
      this.#servedMs += STALL_WORTH_MS;
      this.#lastStallMs = this.#servedMs;
    } else if (gapMs > 0) this.#servedMs += gapMs;
    this.#gapMsMax = beatMs + LATE_MS_MAX;
  }

  /** The `sparedUntilMs` of a link that opens now. `former` is the state that its connection had before. */
  sparedUntilMs(former: ReceiptState | null): number {
    const isStarved = former !== null && !former.hasWritten && this.fences(former);
    return this.#servedMs + (isStarved ? SPARED_MS : 0);
  }

  fences({ sparedUntilMs }: ReceiptState): boolean {
    return sparedUntilMs < this.#lastStallMs;
  }
}
