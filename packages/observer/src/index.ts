/**
 * Watches a cluster of slotmesh, Redis or Valkey, and keeps a `View` of it.
 *
 * | name | what it does |
 * |---|---|
 * | `createObserver` | gives an `Observer`, on any `ObserverHost` |
 * | `Observer.subscribe` | watches, and reports each `Update`. Updates can travel as JSON |
 * | `applyUpdate`, `EMPTY_VIEW` | build the view from the updates, on the other side |
 * | `Observer.act` | begins an `Action`, if the options allow that |
 * | `Observer.scrape` | the metrics of all nodes, for Prometheus |
 *
 * - Each node is polled on a connection of its own, so a node that hangs delays nothing else.
 * - Members, findings and actions are those of `ClusterAdmin` and `checkHealth` of `@slotmesh/operator`.
 * - The observer remembers the members, so it needs its seeds only until one has answered.
 * - Without a subscriber it polls nothing. The history stays, and the nodes are read anew for the next one.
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
export type { SlotRange } from './view/slot-range.ts';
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
  type SlowCommand,
  type TimelineEvent,
  type TimelineEventKind,
  type Totals,
  type View,
} from './view/view.ts';
