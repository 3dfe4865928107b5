// What this node knows about votes against it. Voters that run this package say so in their
// answers. Voters that run redis-server or Valkey do not; for them only the epoch of an answer is
// known, and every vote is given in a new epoch.

import { NO_NODE, type NodeIndex, type Topology, voteValidityMs } from '@slotmesh/topology';

/** A voter whose answers say that it has voted against this node. */
export interface VoteAgainstUs {
  /** When the voter first said so. The vote is older. */
  readonly sinceMs: number;
  /** When the last PING that the voter answered was sent. */
  sentMs: number;
}

export type VotesAgainstUs = Map<NodeIndex, VoteAgainstUs>;

/** The epochs in which no vote against this node can still be in use. */
export class VoteWatch {
  #safeEpoch: number;
  #seenEpoch: number;
  #seenMs = 0;
  /** The table's revision when the safe epoch was last computed. */
  #revision = -1;

  constructor(epoch: number) {
    this.#safeEpoch = epoch;
    this.#seenEpoch = epoch;
  }

  /** Notes the current epoch. */
  note(epoch: number, nowMs: number): void {
    if (epoch <= this.#seenEpoch) return;
    this.#seenEpoch = epoch;
    this.#seenMs = nowMs;
  }

  /** Starts again after CLUSTER RESET HARD. */
  restart(epoch: number): void {
    this.#safeEpoch = epoch;
    this.#seenEpoch = epoch;
    this.#revision = -1;
  }

  isSafe(epoch: number, topology: Topology, nowMs: number, nodeTimeoutMs: number): boolean {
    if (epoch <= this.#safeEpoch) return true;
    // The votes of all known epochs have expired.
    if (nowMs - this.#seenMs > voteValidityMs(nodeTimeoutMs)) this.#safeEpoch = this.#seenEpoch;
    else this.#skipWonEpochs(topology);
    return epoch <= this.#safeEpoch;
  }

  /**
   * Skips epochs that another primary has as its config epoch. A majority voted for that primary,
   * so no replica of this node won in that epoch.
   */
  #skipWonEpochs(topology: Topology): void {
    if (this.#revision === topology.revision) return;
    this.#revision = topology.revision;
    const won = new Set<number>();
    for (const node of topology.nodes()) {
      if (topology.primaryOf(node) === NO_NODE) won.add(topology.configEpochOf(node));
    }
    while (won.has(this.#safeEpoch + 1)) this.#safeEpoch++;
  }
}
