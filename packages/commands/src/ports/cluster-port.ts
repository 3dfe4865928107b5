// The commands' interface to the cluster: the table, routing, and operator commands. The server implements it around the
// machine of cluster-core, and collects the machine's effects in its outbox.

import type { OperatorCommand, OperatorOutcome, Route, RouteRequest } from '@slotmesh/cluster-core';
import type {
  BusTypeCount,
  ClusterInfoFacts,
  EndpointType,
  LinkFacts,
  LinkId,
  NodeIndex,
  Topology,
} from '@slotmesh/topology';
import type { Session } from '../sessions/session.ts';
import type { AutomationPort } from './automation-port.ts';
import type { DefinitionsPort } from './definitions-port.ts';
import type { DurablePort } from './durable-port.ts';
import type { SingleShardPort } from './single-shard-port.ts';

/** One entry of CLUSTER EVENTS. A field that does not apply is '' or 0. */
export interface ClusterEvent {
  /** Counts from 1 in each run of the server. */
  readonly seq: number;
  /** Unix time. */
  readonly timeMs: number;
  readonly kind: string;
  /** The id of the other node that the event is about. */
  readonly node: string;
  /** The id of the node that has reported a failure. */
  readonly reporter: string;
  readonly epoch: number;
  /** One word that programs can compare. */
  readonly reason: string;
  /** A sentence for people. */
  readonly message: string;
}

/** The latest events of a node. */
export interface ClusterEvents {
  /** `run_id` of INFO. */
  readonly runId: string;
  /** 0 before the first event. */
  readonly lastSeq: number;
  /** How many events of each kind this run has had. */
  readonly counts: ReadonlyMap<string, number>;
  /** The kept events after this one, oldest first. */
  since(seq: number): readonly ClusterEvent[];
}

/** How a primary treats clients while it cannot serve, and may have a successor that it does not know of. */
export interface CutOffPort {
  readonly isCutOff: boolean;
  /** This primary has durable writes and is still starting. Its keepers may have elected a replica meanwhile. */
  readonly isStuckInStart: boolean;
  /** A command has got CLUSTERDOWN. */
  noteRefusal(): void;
  /** The error for this client's CLUSTER SLOTS; null if it gets the slots. */
  slotsRefusal(session: Session): string | null;
  /** For this client's CLUSTER SLOTS: see `ViewOptions.doubted`. */
  doubtedFor(session: Session): ReadonlyMap<NodeIndex, NodeIndex>;
  /** Whether this client has to be disconnected because of the library that it has named. */
  turnsAway(session: Session): boolean;
}

/** What commands ask a node that has a Sentinel port. */
export interface SentinelPort {
  readonly port: number;
  /** Whether this client may have come through a Sentinel, and so must not get MOVED. */
  treatsAsStandalone(session: Session): boolean;
  /** A command is about to get this error. True: its client has to be disconnected instead. */
  drops(session: Session, refusal: string): boolean;
}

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
  /** The same for statistics. Null or missing: this node has no slots. */
  readonly holdsLease?: boolean | null;
  /** Another process with this node's id, and whether this one serves nothing because of it. @internal */
  readonly duplicate?: {
    readonly address: { readonly host: string; readonly port: number };
    readonly standsAside: boolean;
  } | null;
  /** A command has kept the process busy for this many milliseconds. That was no stall. */
  worked?(ms: number): void;
  /** Whether this node remains the only writer of its slots for the given time. */
  isPrimaryFor(ms: number): boolean;
  /** Where a command is served. Reads the table and changes nothing. */
  route(request: RouteRequest): Route;
  /** Executes an operator's command. Durable changes are saved before the reply is sent. */
  execute(command: OperatorCommand): OperatorOutcome;
  /** Publishes over the bus to all nodes, or to this shard. The bytes are copies and never change. `isNumbered` has to reach `deliver` there. */
  publish(sharded: boolean, channel: Uint8Array, message: Uint8Array, isNumbered?: true): void;
  /** Null or missing: each node has its own users and libraries. */
  readonly definitions?: DefinitionsPort | null;
  /** Null or missing: CLUSTER DURABLE is refused. */
  readonly durable?: DurablePort | null;
  /** Null or missing: this node never sends clients away. */
  readonly cutOff?: CutOffPort | null;
  /** Null or missing: this node does not run with `--join`. */
  readonly automation?: AutomationPort | null;
  /** Null or missing: no command of a client crosses slots. @internal */
  readonly singleShard?: SingleShardPort | null;
  /** Null or missing: every client is redirected. @internal */
  readonly sentinel?: SentinelPort | null;
  /** This node's own replication offset. */
  readonly replicationOffset: number;
  /** The failure reports about a node that have not expired. */
  failureReportCount(node: NodeIndex): number;
  /** Undefined for a link that is not open. */
  linkFacts(link: LinkId): LinkFacts | undefined;
  /** In the order of the wire's type numbers; types never seen may be left out. */
  messageCounts(): Iterable<BusTypeCount>;
  /** Missing: CLUSTER INFO has no such lines. */
  readonly byteCounts?: ClusterInfoFacts['byteCounts'];
  /** CONFIG RESETSTAT. */
  resetStats?(): void;
  /** How often a link was closed over `cluster-link-sendbuf-limit`. */
  readonly linksBufferLimitExceeded: number;
  /** Why nodes.conf cannot be saved; null or missing if it can. */
  readonly saveError?: string | null;
  /** `run_id` of INFO. Missing: CLUSTERSCAN takes the node id to recognize its own cursors. */
  readonly runId?: string;
  /** What has happened lately. Missing: CLUSTER EVENTS is refused. */
  readonly events?: ClusterEvents;

  /** Bytes that wait to be sent on the links of the cluster bus. */
  readonly linkBytes: number;

  /** DEBUG CLUSTERLINK KILL: closes the node's bus connections of that direction. */
  killLinks(direction: 'to' | 'from' | 'all', node: NodeIndex): void;
  /** DEBUG DROP-CLUSTER-PACKET-FILTER: messages of this wire type are dropped as they come; -1 = none, -2 = all. */
  dropPackets(type: number): void;
  /** DEBUG CLOSE-CLUSTER-LINK-ON-PACKET-DROP. */
  closeLinkOnPacketDrop(on: boolean): void;
  /** DEBUG DISABLE-CLUSTER-RECONNECTION and DISABLE-CLUSTER-RANDOM-PING. */
  setDebugOption?(name: 'noReconnection' | 'noRandomPing', on: boolean): void;
}
