export type { Census } from './census.ts';
export { STATUS_LIMIT, StatusBit } from './columns.ts';
export { PublicTopology as Topology } from './deprecated/topology.ts';
export { countEpochSharers, EPOCH_MAX, epochAfter } from './epochs.ts';
export { TopologyAssertionError, TopologyError } from './errors.ts';
export type { NamedNode } from './id-hints.ts';
export { type DurableTable, TopologyImage } from './image.ts';
export { checkInvariants } from './invariants.ts';
export {
  type LinkId,
  type NewNode,
  NO_LABELS,
  NO_LINK,
  NO_NODE,
  type NodeAddress,
  type NodeIndex,
  type NodeLabels,
  type Succession,
} from './node.ts';
export { CLOCK_RATE_SAFETY, REPORT_VALIDITY_MULTIPLIER, voteValidityMs } from './timing.ts';
export { topPrimaryOf } from './top-primary.ts';
export { NODES_MAX } from './topology.ts';
export {
  clientPort,
  type EndpointType,
  preferredEndpoint,
  type ViewOptions,
} from './views/endpoint.ts';
export { type BusTypeCount, type ClusterInfoFacts, clusterInfoText } from './views/info-text.ts';
export { type LinkFacts, type LinkView, linksView } from './views/links-view.ts';
export { clusterNodeLine, clusterNodesText, clusterReplicaLines } from './views/nodes-text.ts';
export { nodesInOrder } from './views/order.ts';
export { type ShardNode, type ShardView, shardsView } from './views/shards-view.ts';
export { type SlotsEntry, type SlotsNode, slotsView } from './views/slots-view.ts';
