// The commands' interface to the cluster: the table, routing, and operator commands. The server implements it around the
// machine of cluster-core, and collects the machine's effects in its outbox.

import type { OperatorCommand, OperatorOutcome, Route, RouteRequest } from '@slotmesh/cluster-core';
import type {
  BusTypeCount,
  EndpointType,
  LinkFacts,
  LinkId,
  NodeIndex,
  Topology,
} from '@slotmesh/topology';

/** What commands need of the cluster. */
export interface ClusterPort {
  readonly topology: Topology;
  /** `cluster-preferred-endpoint-type`: how redirections and CLUSTER SLOTS name nodes. */
  readonly endpointType: EndpointType;
  /** `tls-cluster`: a node's first port is then its TLS port. */
  readonly tlsCluster: boolean;
  /** Whether a command on keys of one slot is served here for every client. If false, ask {@link route}. */
  serves(slot: number, write: boolean): boolean;
  /** Whether the lease of this node allows writes now. Missing: it does. */
  mayWrite?(): boolean;
  /** A command has kept the process busy for this many milliseconds. That was no stall. */
  worked?(ms: number): void;
  /** Whether this node remains the only writer of its slots for the given time. */
  isPrimaryFor(ms: number): boolean;
  /** Where a command is served. Reads the table and changes nothing. */
  route(request: RouteRequest): Route;
  /** Executes an operator's command. Durable changes are saved before the reply is sent. */
  execute(command: OperatorCommand): OperatorOutcome;
  /** Publishes over the bus to all nodes, or to this shard. The bytes are copies and never change. */
  publish(sharded: boolean, channel: Uint8Array, message: Uint8Array): void;
  /** This node's own replication offset. */
  readonly replicationOffset: number;
  /** The failure reports about a node that have not expired. */
  failureReportCount(node: NodeIndex): number;
  /** Undefined for a link that is not open. */
  linkFacts(link: LinkId): LinkFacts | undefined;
  /** In the order of the wire's type numbers; types never seen may be left out. */
  messageCounts(): Iterable<BusTypeCount>;
  /** How often a link was closed over `cluster-link-sendbuf-limit`. */
  readonly linksBufferLimitExceeded: number;
  /** Why nodes.conf cannot be saved; null or missing if it can. */
  readonly saveError?: string | null;

  /** Bytes that wait to be sent on the links of the cluster bus. */
  readonly linkBytes: number;

  /** DEBUG CLUSTERLINK KILL: closes the node's bus connections of that direction. */
  killLinks(direction: 'to' | 'from' | 'all', node: NodeIndex): void;
  /** DEBUG DROP-CLUSTER-PACKET-FILTER: messages of this wire type are dropped as they come; -1 = none, -2 = all. */
  dropPackets(type: number): void;
  /** DEBUG CLOSE-CLUSTER-LINK-ON-PACKET-DROP. */
  closeLinkOnPacketDrop(on: boolean): void;
}
