// When a primary asks for a successor. The other nodes still hear it, so they cannot tell by themselves that it does not serve.
//
// It stays the primary until a member has won, so it loses nothing if none can. A successor may have the same trouble, and must not pass
// the shard on without end. So a primary that has never served waits longer, or does not resign at all.

import type { Context } from './context.ts';
import type { Stall } from './contract.ts';
import { FIRST_WAIT_FACTOR } from './limits.ts';
import { hasQuorum, keepersOf, type ShardRecord } from './record.ts';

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
  readonly #isSuccessor: boolean;
  #diskMs = 0;
  #stalledMs = 0;

  /** `isSuccessor`: the node was a replica until now, and has not only restarted. */
  constructor(context: Context, isSuccessor: boolean) {
    this.#context = context;
    this.#isSuccessor = isSuccessor;
  }

  /** Whether a deadline may be near. */
  get isUnderWay(): boolean {
    return this.#diskMs > 0 || this.#stalledMs > 0;
  }

  tick(state: PrimaryState, elapsedMs: number): void {
    const { electionFacts, options, registers } = this.#context;
    const isOn = state.record.phase === 'on';
    const isAside = electionFacts.hasSteppedDown?.() ?? false;
    const patienceMs = isOn ? this.#patienceMs(state, isAside) : null;
    this.#diskMs = isOn && electionFacts.isDiskFailing() ? this.#diskMs + elapsedMs : 0;
    // A new leader does not blame the keepers for its own saves. If those hang, its disk is failing.
    const { shard } = state.record;
    const isSaving = !this.hasServed && registers.saved.get(shard) !== registers.all.get(shard);
    this.#stalledMs = patienceMs === null ? 0 : this.#stalledMs + (isSaving ? 0 : elapsedMs);
    const isStuck =
      (state.isDown || isAside) && patienceMs !== null && this.#stalledMs >= patienceMs;
    const isInScript = isOn && electionFacts.isStuckInScript?.() === true;
    this.isDue = isStuck || isInScript || this.#diskMs > options.memberTimeoutMs;
  }

  /** Slow work is no failure. A successor would have to wait for the same load, begin the synchronization again, or undo the rollback. */
  #isWorkUnderWay(record: ShardRecord, stall: Stall | null): boolean {
    const { facts } = this.#context;
    if (facts.isRolledBack?.()) return true;
    if (stall?.cause === 'min-replicas' && facts.isReplicaCatchingUp?.()) return true;
    return [...keepersOf(record), ...facts.replicas()].some((node) => facts.isLoading?.(node));
  }

  /** For how long this primary bears its stall; null if a successor would do no better. */
  #patienceMs({ record, stall }: PrimaryState, isAside: boolean): number | null {
    const { facts, options } = this.#context;
    if (stall?.cause === 'not-member') return 0;
    if (!isAside && stall?.cause !== 'keepers' && stall?.cause !== 'min-replicas') return null;
    if (this.#isWorkUnderWay(record, stall)) return null;
    // The better copy stands in the cluster's election first. It may lack the links for that, and have those to the keepers.
    if (isAside) return FIRST_WAIT_FACTOR * options.downAfterMs;
    const running = new Set([facts.self().node, ...facts.reachableNodes()]);
    if (stall?.cause === 'keepers' || !hasQuorum(record, (node) => running.has(node))) {
      return this.hasServed ? 0 : FIRST_WAIT_FACTOR * options.downAfterMs;
    }
    // Enough replicas may run to serve without this node, and be unable to replicate from it. Those that it cannot reach may run too.
    const replicas = facts.replicas();
    const mayServe =
      replicas.length > options.replicasMin && replicas.some((node) => running.has(node));
    if (!mayServe) return null;
    if (this.hasServed) return options.downAfterMs;
    return this.#isSuccessor ? null : FIRST_WAIT_FACTOR * options.downAfterMs;
  }
}
