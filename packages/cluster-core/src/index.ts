/**
 * ## What the caller does
 *
 * 1. Hands in every message, link event and published message, and a tick every 100 ms (in an idle cluster up to a tenth of the
 *    node timeout apart). Then calls `settle`.
 * 2. Carries out the effects of the batch. Durable saves come before the first send (`savesInBackground` is an alternative),
 *    and `slotsLost` before the next command. `follow`, `promote`, `pauseWrites`, `resumeWrites` and `emptyData` are carried
 *    out at once and in order.
 * 3. Calls `route` for every command with keys, or first the faster `serves`, which is enough for most commands. A command that
 *    is served here allocates nothing.
 * 4. Replaces `options` after CONFIG SET.
 *
 * `decideRoute` is the redirection table of Redis 7.0 as a pure function, with its order of checks: slot not served, CROSSSLOT,
 * CLUSTERDOWN, MIGRATE, TRYAGAIN, ASK, replica reads, MOVED.
 *
 * The options `lease` and `stallGuard` are the directives `cluster-write-lease` and `slotmesh-stall-guard`.
 *
 * @packageDocumentation
 */

// Part of ClusterInput and ClusterEffect.
export type { BusMessage } from '@slotmesh/cluster-bus';
export type {
  ElectionPolicy,
  ElectionStrategy,
  FailoverMode,
  FailoverNotice,
  FailoverObstacle,
  RoleEffect,
  VoteRefusal,
} from '@slotmesh/failover';
export {
  BUS_CODEC,
  type BusCodec,
  ClusterBus,
  normalizeIp,
  type ShareEntry,
} from '@slotmesh/gossip';
export type { BusLink, ClusterCoreParts } from './cluster-core.ts';
export {
  type ClusterEffect,
  type ClusterInput,
  type ClusterNotice,
  type ClusterOptions,
  clusterDefaults,
  type KeyPresence,
  type LocalFacts,
  type OperatorCommand,
  type OperatorOutcome,
  type Route,
  type RouteRequest,
  type SetSlot,
} from './contract.ts';
export {
  PublicClusterCore as ClusterCore,
  recoverySilenceMsMax,
} from './deprecated/cluster-core.ts';
export { recoveryWaitMsMax } from './loaded-data.ts';
export { decideRoute } from './route.ts';
