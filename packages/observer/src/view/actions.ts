// What an operator can ask an observer to do. Everything here can be written as JSON.

import type { MigrationProgress } from '@slotmesh/slot-migration';
import type { SlotRange } from './slot-range.ts';

/** One action runs at a time. Its course shows in `View.operation`. */
export type Action =
  /** Promotes a replica, or the best replica of a primary. `force` does not wait for the primary, and may lose writes. */
  | { readonly kind: 'failover'; readonly node: string; readonly force?: boolean }
  /** Changes nothing. The plan becomes `View.proposal`. `even` balances the number of slots, and `adaptive` their load. */
  | { readonly kind: 'plan-rebalance'; readonly strategy: 'even' | 'adaptive' }
  /** Runs the proposal with this id. */
  | { readonly kind: 'rebalance'; readonly proposal: number }
  /**
   * Without `source` these concern the rebalance that this observer runs; a paused one leaves no slot open. With `source` they concern
   * the atomic migrations from that node, whichever tool has begun them, and the result is an event. Only slotmesh can pause these.
   */
  | { readonly kind: 'pause' | 'resume' | 'cancel'; readonly source?: string };

/** Whether an action has begun. */
export type ActionResult =
  | { readonly isAccepted: true }
  | { readonly isAccepted: false; readonly reason: string };

/** A plan that waits for an operator's consent. */
export interface RebalanceProposal {
  readonly id: number;
  readonly atMs: number;
  /** The plan as `slotmesh rebalance` prints it. */
  readonly lines: readonly string[];
  /** Empty if the cluster is balanced. */
  readonly moves: readonly ProposedMove[];
}

/** One step of a proposal. */
export interface ProposedMove {
  /** Node ids. */
  readonly source: string;
  readonly target: string;
  readonly slots: readonly SlotRange[];
  readonly slotCount: number;
}

/** An action that runs or has ended. */
export interface Operation {
  readonly kind: 'failover' | 'plan-rebalance' | 'rebalance';
  /** `stopping`: it will be `paused` or `cancelled` when its open slots are closed. */
  readonly state: 'running' | 'stopping' | 'paused' | 'done' | 'cancelled' | 'failed';
  readonly sinceMs: number;
  /** The current step, the result, or why it has failed. */
  readonly message: string;
  /** Of a rebalance. */
  readonly progress: MigrationProgress | null;
}
