// Merges what several nodes say about the owners of slots. The highest rank decides, and among equal ranks the majority.

import { SLOT_COUNT } from '@slotmesh/crc16-slots';
import { addressOf, type ClusterView, type SlotsView } from './cluster-view.ts';

/** What one view says about a slot. */
interface Ballot {
  /** Index in {@link OwnerVote.owners}. */
  readonly owner: number;
  readonly rank: number;
}

const NO_OWNER: Ballot = { owner: 0, rank: 0 };

/** Counts for each slot how many views name which owner. */
export class OwnerVote {
  /** Everything that was named as an owner, as the range with the highest rank describes it. Null, at index 0, is no owner. */
  readonly owners: (SlotsView | null)[] = [null];
  /** Index in {@link owners} by node id. */
  readonly #indexes: Map<string, number> = new Map();
  /** For each view, its ballot for each slot. */
  readonly #views: Ballot[][] = [];
  /** 1 for each slot at which a range begins or has ended. Other slots have the ballots of the slot before. */
  readonly borders: Uint8Array = new Uint8Array(SLOT_COUNT + 1);

  add(view: ClusterView): void {
    const ballots = new Array<Ballot>(SLOT_COUNT).fill(NO_OWNER);
    for (const range of view) {
      const ballot = { owner: this.#indexOf(range), rank: range.rank ?? 0 };
      ballots.fill(ballot, range.start, range.end + 1);
      this.borders[range.start] = this.borders[range.end + 1] = 1;
    }
    this.#views.push(ballots);
  }

  /** The owner of a slot, as an index. On a tie `present` wins, if it is among the named. */
  winner(slot: number, present: number): number {
    const views = this.#views;
    let winner = views[0][slot];
    let votesMax = 0;
    for (let i = 0; i < views.length; i++) {
      const ballot = views[i][slot];
      const { owner, rank } = ballot;
      // Usually all views agree.
      if (rank < winner.rank || (i > 0 && owner === winner.owner && rank === winner.rank)) continue;
      let votes = 0;
      for (let j = 0; j < views.length; j++) if (views[j][slot].owner === owner) votes++;
      if (rank > winner.rank || votes > votesMax || (votes === votesMax && owner === present)) {
        winner = ballot;
        votesMax = votes;
      }
    }
    return winner.owner;
  }

  #indexOf(range: SlotsView): number {
    // Nodes may know each other by different addresses.
    const name = range.primary.id || addressOf(range.primary);
    const index = this.#indexes.get(name) ?? this.owners.push(range) - 1;
    this.#indexes.set(name, index);
    if ((range.rank ?? 0) > (this.owners[index]?.rank ?? 0)) this.owners[index] = range;
    return index;
  }
}
