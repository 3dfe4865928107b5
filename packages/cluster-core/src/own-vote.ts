// A primary votes for its own replica when it has stepped down, and in a manual failover. That vote may have elected a successor:
//
// 1. Primary A votes for its replica B, and B wins.
// 2. A restarts before it has saved that, or gives up its step-down because B is cut off.
// 3. A counts itself in the majority of its lease. A cluster's only primary even is that majority. Both take writes.
//
// So after a start or a step-down, A has no lease until its replicas have answered, or enough voters without A itself.

import { othersAnsweredMs } from '@slotmesh/gossip/internal';
import type { Millis } from '@slotmesh/machine';
import { StatusBit, type Topology, voteValidityMs } from '@slotmesh/topology';

const NEVER = Number.NEGATIVE_INFINITY;

export class OwnVote {
  readonly #topology: Topology;
  /** Only answers to later PINGs end the doubt. Null: there is none. */
  #doubtSinceMs: Millis | null;
  readonly #startedMs: Millis;

  constructor(topology: Topology, nowMs: Millis) {
    this.#topology = topology;
    this.#startedMs = nowMs;
    this.#doubtSinceMs = this.#isInUse ? nowMs : null;
  }

  get mayHaveWon(): boolean {
    return this.#doubtSinceMs !== null && this.#isInUse;
  }

  /** To be called at each tick. Returns whether the lease has to be computed again. */
  tick(nowMs: Millis, nodeTimeoutMs: number): boolean {
    const topology = this.#topology;
    const { self } = topology;
    const sinceMs = this.#doubtSinceMs;
    if (!this.#isInUse) this.#doubtSinceMs = null;
    else if (topology.hasStatus(self, StatusBit.steppedDown)) this.#doubtSinceMs = nowMs;
    else {
      const answeredMs = this.#answeredMs;
      if (sinceMs !== null && answeredMs >= sinceMs) this.#doubtSinceMs = null;
      const votedMs = topology.votedMs(self);
      const usableUntilMs = Math.max(votedMs, this.#startedMs) + voteValidityMs(nodeTimeoutMs);
      // A failover that has failed long ago must not delay a later start.
      const isUnused = this.#doubtSinceMs === null && answeredMs > usableUntilMs;
      if (isUnused) topology.setVoted(self, votedMs, 0);
    }
    return this.#doubtSinceMs !== sinceMs;
  }

  get #isInUse(): boolean {
    const topology = this.#topology;
    const { self } = topology;
    return topology.isVoter(self) && topology.votedEpoch(self) > topology.configEpochOf(self);
  }

  /** Until this time no replica had won. */
  get #answeredMs(): Millis {
    const topology = this.#topology;
    const { voters, majority } = topology.census;
    const replicas = topology.replicasOf(topology.self);
    const byReplicas = Math.min(...replicas.map((node) => topology.pingAnsweredMs(node) || NEVER));
    if (voters === 1) return byReplicas;
    return Math.max(byReplicas, othersAnsweredMs(topology, Math.min(majority, voters - 1)));
  }
}
