// The write lease: a primary may take writes while a majority of the voters has answered PINGs that
// it sent less than a node timeout ago. Voters wait for longer than that before they elect another
// primary, so two nodes never take writes for one slot.
//
// The lease counts from the time when a PING was sent, not from the answer. Other messages of a
// voter do not extend it: if a network problem affects one direction only, they would arrive
// forever.

import { majorityAnsweredMs } from '@slotmesh/gossip';
import type { Gossip } from '@slotmesh/gossip/internal';
import type { Millis } from '@slotmesh/machine';
import { CLOCK_RATE_SAFETY, type Topology } from '@slotmesh/topology';
import { OwnVote } from './own-vote.ts';

/** Earlier than any time, including the 0 of a clock that was never set. */
const CLOSED: Millis = Number.NEGATIVE_INFINITY;

export class Lease {
  readonly ownVote: OwnVote;
  readonly #topology: Topology;
  readonly #gossip: Gossip;
  #openUntilMs: Millis = CLOSED;
  /** When the end was last computed. A closed lease is computed at most once per millisecond. */
  #computedMs: Millis = CLOSED;

  constructor(topology: Topology, gossip: Gossip, nowMs: Millis) {
    this.ownVote = new OwnVote(topology, nowMs);
    this.#topology = topology;
    this.#gossip = gossip;
  }

  /** To be called when the voters may have changed. */
  invalidate(): void {
    this.#openUntilMs = CLOSED;
    this.#computedMs = CLOSED;
  }

  tick(nowMs: Millis): void {
    if (this.ownVote.tick(nowMs, this.#gossip.options.nodeTimeoutMs)) this.invalidate();
  }

  isOpen(nowMs: Millis): boolean {
    // No other voter is needed, so there is no answer to wait for.
    if (this.#openUntilMs === Number.POSITIVE_INFINITY) return true;
    if (nowMs < this.#openUntilMs) return !this.#gossip.isStalled(nowMs);
    if (nowMs === this.#computedMs) return false;
    this.#computedMs = nowMs;
    this.#openUntilMs = this.#computeEnd();
    if (this.#openUntilMs === Number.POSITIVE_INFINITY) return true;
    return nowMs < this.#openUntilMs && !this.#gossip.isStalled(nowMs);
  }

  #computeEnd(): Millis {
    if (this.ownVote.mayHaveWon) return CLOSED;
    const answeredMs = majorityAnsweredMs(this.#topology);
    if (answeredMs < this.#gossip.stalledUntilMs) return CLOSED;
    return answeredMs + this.#gossip.options.nodeTimeoutMs * CLOCK_RATE_SAFETY;
  }
}
