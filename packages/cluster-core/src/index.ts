// Part of ClusterInput and ClusterEffect.
export type { BusMessage } from '@slotmesh/cluster-bus';
export type {
  ElectionStrategy,
  FailoverMode,
  FailoverNotice,
  FailoverObstacle,
  RoleEffect,
  VoteRefusal,
} from '@slotmesh/failover';
export type { ShareEntry } from '@slotmesh/gossip';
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
