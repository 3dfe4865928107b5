// When a primary resumes its writes after a manual failover has timed out. Voters do not wait for the lease in a manual failover:
//
// 1. Primary A pauses its writes for its replica B, and is then cut off.
// 2. The voters elect B.
// 3. A's time is over. Its lease is still open, by answers from before the votes.
//
// So A discards those answers. Its clients keep waiting for new ones, which usually takes a tick and a round trip.

import type { FailoverEffect } from '@slotmesh/failover';
import type { Failover } from '@slotmesh/failover/internal';
import type { Gossip } from '@slotmesh/gossip/internal';
import type { EffectSink, Millis } from '@slotmesh/machine';
import type { Lease } from './lease.ts';

export class LateResume {
  readonly #gossip: Gossip;
  readonly #failover: Failover;
  readonly #lease: Lease;
  /** When the clients continue without a lease, and get CLUSTERDOWN. Null if none wait. */
  #untilMs: Millis | null = null;

  constructor(gossip: Gossip, failover: Failover, lease: Lease) {
    this.#gossip = gossip;
    this.#failover = failover;
    this.#lease = lease;
  }

  /** The sink for a tick of a primary that has announced its final offset. */
  holding(nowMs: Millis, sink: EffectSink<FailoverEffect>): EffectSink<FailoverEffect> {
    const push = (effect: FailoverEffect): void => {
      if (effect.kind !== 'resumeWrites') {
        sink.push(effect);
        return;
      }
      this.#untilMs = nowMs + this.#failover.options.manualFailoverTimeoutMs;
      this.#gossip.discardAnswers(nowMs);
    };
    return { push };
  }

  settle(nowMs: Millis, effects: EffectSink<{ readonly kind: 'resumeWrites' }>): void {
    if (this.#untilMs === null) return;
    const { topology } = this.#gossip;
    const isKnown = topology.isReplica(topology.self) || this.#lease.isOpen(nowMs);
    if (!isKnown && nowMs < this.#untilMs) return;
    this.#untilMs = null;
    // Another manual failover may have taken the pause over.
    if (!this.#failover.isBeingReplaced) effects.push({ kind: 'resumeWrites' });
  }
}
