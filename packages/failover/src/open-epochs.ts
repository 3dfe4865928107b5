// The epochs below the current one in which a voter may still vote. Candidates of different shards ask in different epochs
// (election-epoch.ts), and their requests arrive in any order. redis-server refuses each request that another one has overtaken.
//
// A vote in an open epoch is one that this voter could have given if the later epochs had reached it later. So an epoch is open only
// if this process was a voter when it passed the epoch, has not voted in it, and passed it so recently that a candidate can use the vote.
// Nothing here is saved: `lastVoteEpoch` is the greatest epoch of a vote, and after a restart all earlier epochs are closed.

import type { Millis } from '@slotmesh/machine';
import { type Topology, voteValidityMs } from '@slotmesh/topology';

/** Rises of the current epoch that are remembered. Beyond this the oldest epochs close early. */
const RISES_MAX = 4096;

/** The current epoch has risen from `fromEpoch`. */
interface Rise {
  readonly fromEpoch: number;
  readonly atMs: Millis;
}

export class OpenEpochs {
  readonly #topology: Topology;
  /** The oldest first. */
  #rises: Rise[] = [];
  /** The epochs of this process's votes, as far as they could be open. */
  readonly #voted = new Set<number>();
  /** This epoch and all earlier ones count as voted in. */
  #closedEpoch = 0;
  /** The table's epochs at the last {@link update}. */
  #currentEpoch = 0;
  #lastVoteEpoch = 0;

  constructor(topology: Topology) {
    this.#topology = topology;
    this.reset();
  }

  /** Follows the table. To be called in each batch, and before {@link has}. */
  update(nowMs: Millis, nodeTimeoutMs: number): void {
    const topology = this.#topology;
    const { self, currentEpoch, lastVoteEpoch, hasVoteMemory, succession } = topology;
    const mayVote = topology.isVoter(self) && hasVoteMemory && succession === null;
    // Other rules set `lastVoteEpoch` to cover votes that are not known one by one, such as those of a predecessor.
    if (!mayVote || lastVoteEpoch !== this.#lastVoteEpoch) {
      this.reset();
      return;
    }
    const rises = this.#rises;
    if (currentEpoch > this.#currentEpoch) {
      rises.push({ fromEpoch: this.#currentEpoch, atMs: nowMs });
      this.#currentEpoch = currentEpoch;
    }
    const oldestMs = nowMs - voteValidityMs(nodeTimeoutMs);
    if (rises.length === 0 || (rises[0].atMs >= oldestMs && rises.length <= RISES_MAX)) return;
    this.#rises = rises.filter(({ atMs }) => atMs >= oldestMs).slice(-RISES_MAX);
    const firstOpen = this.#rises[0]?.fromEpoch ?? currentEpoch;
    this.#closedEpoch = Math.max(this.#closedEpoch, firstOpen - 1);
    for (const epoch of this.#voted) if (epoch < firstOpen) this.#voted.delete(epoch);
  }

  /** Whether this voter may vote in an epoch that it has passed. */
  has(epoch: number): boolean {
    return epoch > this.#closedEpoch && !this.#voted.has(epoch);
  }

  /** Enters a vote here and in the table, which the caller has to save. */
  noteVote(epoch: number): void {
    this.#voted.add(epoch);
    this.#lastVoteEpoch = Math.max(this.#lastVoteEpoch, epoch);
    this.#topology.lastVoteEpoch = this.#lastVoteEpoch;
  }

  /** Closes all epochs that this node has passed. */
  reset(): void {
    const { currentEpoch, lastVoteEpoch } = this.#topology;
    this.#closedEpoch = Math.max(currentEpoch - 1, lastVoteEpoch);
    this.#currentEpoch = currentEpoch;
    this.#lastVoteEpoch = lastVoteEpoch;
    if (this.#rises.length > 0) this.#rises = [];
    if (this.#voted.size > 0) this.#voted.clear();
  }
}
