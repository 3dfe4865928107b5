/**
 * Watches a cluster of slotmesh, Redis or Valkey, and keeps a `View` of it.
 *
 * @packageDocumentation
 */

export type { Observer, ObserverHost, ObserverOptions } from './api.ts';
export { createObserver } from './observer.ts';
export type {
  Action,
  ActionResult,
  Operation,
  ProposedMove,
  RebalanceProposal,
} from './view/actions.ts';
export { applyUpdate, EMPTY_VIEW, HISTORY_MAX, type Update } from './view/update.ts';
export {
  HEAT_CELL_SLOTS,
  type Health,
  type HeatColumn,
  type History,
  type HotSlot,
  type LoadRound,
  type MigrationView,
  type NodeLoad,
  type NodeView,
  type Present,
  type ShardView,
  type SlotRange,
  type SlowCommand,
  type TimelineEvent,
  type TimelineEventKind,
  type Totals,
  type View,
} from './view/view.ts';
