// When a primary asks for a successor. The other nodes still hear it, so they cannot tell by themselves that it does not serve.
//
// It stays the primary until a member has won, so it loses nothing if none can. A successor may have the same trouble, and must not pass
// the shard on without end. So a primary that has never served waits longer, or does not resign at all.

import type { Context } from './context.ts';
import type { Stall } from './contract.ts';
import type { ShardRecord } from './record.ts';

/** A new leader needs three saves of its keepers. If they take longer than this many `downAfterMs`, the keepers do not work. */
const FIRST_WAIT_FACTOR = 4;

/** What a primary knows of itself at a tick. */
export interface PrimaryState {
  readonly record: ShardRecord;
  readonly stall: Stall | null;
  readonly isDown: boolean;
}

/** One for as long as a node is a primary of one shard. */
export class Resignation {
  isDue = false;
  /** The members have confirmed a mark of this primary. */
  hasServed = false;
  readonly #context: Context;
  #diskMs = 0;
  #stalledMs = 0;

  constructor(context: Context) {
    this.#context = context;
  }

  /** Whether a deadline may be near. */
  get isUnderWay(): boolean {
    return this.#diskMs > 0 || this.#stalledMs > 0;
  }

  tick(state: PrimaryState, elapsedMs: number): void {
    const { electionFacts, options } = this.#context;
    const isOn = state.record.phase === 'on';
    const patienceMs = isOn ? this.#patienceMs(state) : null;
    this.#diskMs = isOn && electionFacts.isDiskFailing() ? this.#diskMs + elapsedMs : 0;
    this.#stalledMs = patienceMs === null ? 0 : this.#stalledMs + elapsedMs;
    const isStuck = state.isDown && patienceMs !== null && this.#stalledMs >= patienceMs;
    this.isDue = isStuck || this.#diskMs > options.memberTimeoutMs;
  }

  /** For how long this primary bears its stall; null if a successor would do no better. */
  #patienceMs({ record, stall }: PrimaryState): number | null {
    const { facts, options } = this.#context;
    switch (stall?.cause) {
      case 'not-member':
        return 0;
      case 'keepers':
        return this.hasServed ? 0 : FIRST_WAIT_FACTOR * options.downAfterMs;
      case 'min-replicas': {
        // Enough members run to serve without this node, and cannot replicate from it.
        const running = record.members.filter(({ node }) => facts.reachableNodes().includes(node));
        return this.hasServed && running.length > options.replicasMin ? options.downAfterMs : null;
      }
      default:
        return null;
    }
  }
}
