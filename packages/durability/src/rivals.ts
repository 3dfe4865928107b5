// The latest bid for a term of this node's shard. A member leaves a rival the time to finish, however slow the disks are. Otherwise both
// would become primaries, and the loser would need a full synchronization.

import type { Millis } from '@slotmesh/machine';
import type { Context } from './context.ts';
import type { Register } from './contract.ts';
import { FIRST_WAIT_FACTOR, RANK_MS } from './limits.ts';
import type { ShardRecord } from './record.ts';

interface Bid {
  readonly shard: string;
  readonly term: number;
  readonly node: string;
  /** The bidder has proposed a record, so it is a primary already. */
  readonly hasWon: boolean;
  sinceMs: Millis;
}

export class Rivals {
  readonly #context: Context;
  #bid: Bid | null = null;

  constructor(context: Context) {
    this.#context = context;
  }

  /** Hot path in the mode. The register is this node's, or a keeper's answer. */
  note({ accepted, promisedTerm: term, promisedTo: node }: Register): void {
    const known = this.#bid;
    const hasWon = accepted.term === term;
    if (known?.shard === accepted.shard) {
      // Two members that bid for one term outbid each other, and would try again in step. The smaller id goes first.
      const isAhead = !known.hasWon && (hasWon || node < known.node);
      const isNews = term === known.term ? isAhead : term > known.term;
      if (!isNews) return;
    }
    this.#bid = { shard: accepted.shard, term, node, hasWon, sinceMs: this.#context.nowMs };
  }

  /** The other node that may still finish its bid; null if there is none. */
  active(record: ShardRecord): string | null {
    const { facts, registers, options, nowMs } = this.#context;
    const bid = this.#bid;
    if (bid?.shard !== record.shard || bid.node === facts.self().node) return null;
    // The rival may be waiting for this very save.
    const isSaving = registers.saved.get(bid.shard) !== registers.all.get(bid.shard);
    if (isSaving && !bid.hasWon) bid.sinceMs = nowMs;
    // Each term that has chosen no record doubles the time.
    const patienceMs = bid.hasWon ? Infinity : RANK_MS * 2 ** (bid.term - record.term - 1);
    return nowMs - bid.sinceMs < Math.min(patienceMs, FIRST_WAIT_FACTOR * options.downAfterMs)
      ? bid.node
      : null;
  }
}
