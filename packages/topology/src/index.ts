/**
 * ## The views
 *
 * Views are functions of the table. NODES, INFO and REPLICAS are text. SLOTS, SHARDS and LINKS are plain read-only objects,
 * which a server encodes as RESP2 or RESP3. Tests compare them with real servers byte by byte, for every
 * `cluster-preferred-endpoint-type` and in both protocols. They differ from Valkey 9.1 on purpose in this:
 *
 * - **Order.** Valkey lists nodes in the order of a hash table, which differs between processes. Here all nodes that agree
 *   return the same list: primaries by their first slot, then primaries without slots by id, each followed by its replicas by
 *   id; then replicas of an unknown primary, then nodes in handshake. CLUSTER LINKS and SHARDS use the same order.
 * - **Shards** are grouped by shard id if there is one; Redis 7.0 announces none. A replica is always in the shard of its primary. Two
 *   primaries with one shard id form one shard with the slots of both.
 * - **TLS.** If a node announces only one client port, every client gets it.
 *
 * `Topology.revision` changes with everything that CLUSTER SLOTS shows, so its reply can be cached until the revision or the
 * options change. NODES, SHARDS, LINKS and INFO also show times, offsets and counters, which do not change the revision.
 *
 * ## Invariants
 *
 * The methods refuse changes that would break the table (`TopologyError`, with a stable `code`). `checkInvariants` scans the
 * whole table and throws `TopologyAssertionError`. It is for tests and the simulator, because it checks every slot: ids and
 * rows refer to each other; replicas follow known nodes without cycles and own no slots; bitmaps, counts and slot owners agree;
 * no slot is migrating and importing; no node is pfail and fail.
 *
 * @packageDocumentation
 */

export type { Census } from './census.ts';
export { STATUS_LIMIT, StatusBit } from './columns.ts';
export { countEpochSharers, EPOCH_MAX, epochAfter } from './epochs.ts';
export { TopologyAssertionError, TopologyError } from './errors.ts';
export type { NamedNode } from './id-hints.ts';
export { type DurableTable, type Handover, TopologyImage } from './image.ts';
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
export { NODES_MAX, Topology } from './topology.ts';
export {
  clientAddress,
  clientPort,
  type EndpointType,
  preferredEndpoint,
  type ViewOptions,
} from './views/endpoint.ts';
export {
  type BusTypeCount,
  type ClusterInfoFacts,
  clusterInfoFields,
  clusterInfoText,
} from './views/info-text.ts';
export { type LinkFacts, type LinkView, linksView } from './views/links-view.ts';
export { clusterNodeLine, clusterNodesText, clusterReplicaLines } from './views/nodes-text.ts';
export { nodesInOrder } from './views/order.ts';
export { type ShardNode, type ShardView, shardsView } from './views/shards-view.ts';
export { type SlotsEntry, type SlotsNode, slotsView } from './views/slots-view.ts';
