// Inputs and effects of the gossip machine.

import type { BareMessage, BusMessage, GossipEntry } from '@slotmesh/cluster-bus';
import type { LinkId, NodeAddress, NodeIndex, NodeLabels } from '@slotmesh/topology';

/**
 * Events for the machine.
 * A `connect` effect numbers an outbound link (even numbers). The caller numbers an inbound link
 * (odd numbers). A number is never reused.
 */
export type GossipInput =
  /** A complete message arrived. */
  | { readonly kind: 'message'; readonly link: LinkId; readonly message: BusMessage }
  /**
   * A link is open: one that a `connect` effect asked for, or one that another node opened. Hosts
   * are IP addresses as text.
   */
  | {
      readonly kind: 'linkUp';
      readonly link: LinkId;
      readonly remoteHost: string;
      readonly localHost: string;
    }
  /** A link could not be opened, was closed by the peer, broke, or exceeded its send buffer. `isRefused`: the peer's port has refused it. */
  | { readonly kind: 'linkDown'; readonly link: LinkId; readonly isRefused?: boolean }
  /**
   * A client published a message. It goes to all other nodes, or to those of this shard if it is
   * sharded.
   */
  | {
      readonly kind: 'publish';
      readonly sharded: boolean;
      readonly channel: Uint8Array;
      readonly message: Uint8Array;
      /** The publishing node has put it into its replication stream too. @internal */
      readonly isNumbered?: boolean;
    }
  /**
   * Only with `savesInBackground`: a save of nodes.conf with the current table begins, and is
   * complete. There is one save at a time.
   */
  | { readonly kind: 'saving' }
  | { readonly kind: 'saved' }
  /**
   * Every 100 ms. In an idle node ticks may be further apart, up to a tenth of the node timeout.
   */
  | { readonly kind: 'tick' };

/**
 * What the caller has to do, in this order. Exception: the durable saves of a batch come before its
 * first send.
 */
export type GossipEffect =
  /**
   * Save nodes.conf from the table as it is when it is written. `durable`: the save has to be on
   * disk before anything is sent. With `savesInBackground` only votes and vote requests of the same
   * batch wait for it.
   */
  | { readonly kind: 'persist'; readonly durable: boolean }
  | { readonly kind: 'send'; readonly link: LinkId; readonly message: BusMessage }
  | { readonly kind: 'connect'; readonly link: LinkId; readonly address: NodeAddress }
  | { readonly kind: 'disconnect'; readonly link: LinkId }
  /** Deliver a message that was published at another node to this node's subscribers. */
  | {
      readonly kind: 'deliver';
      readonly sharded: boolean;
      readonly channel: Uint8Array;
      readonly message: Uint8Array;
      /** The publishing node has put it into its replication stream too. @internal */
      readonly isNumbered?: boolean;
    }
  /**
   * This node no longer serves these slots. Subscribers of their shard channels are notified; with
   * `deleteKeys` the keys of the slots are deleted.
   */
  | {
      readonly kind: 'slotsLost';
      readonly slots: readonly number[];
      readonly deleteKeys: boolean;
    }
  | { readonly kind: 'notice'; readonly notice: GossipNotice };

/** An event for the log. The app words it. */
export type GossipNotice =
  | { readonly kind: 'nodeJoined'; readonly id: string; readonly address: NodeAddress }
  | { readonly kind: 'nodeForgotten'; readonly id: string }
  | { readonly kind: 'handshakeTimedOut'; readonly address: NodeAddress }
  | { readonly kind: 'nodePfail'; readonly id: string }
  /** This primary has loaded data up to `offset` after a crash. It steps down if it is behind a replica, and leads otherwise. */
  | { readonly kind: 'offsetsCompared'; readonly offset: number; readonly isBehind: boolean }
  /**
   * `reporter` is the node whose FAIL message said so; null if this node counted the reports
   * itself.
   */
  | { readonly kind: 'nodeFailed'; readonly id: string; readonly reporter: string | null }
  | { readonly kind: 'nodeRecovered'; readonly id: string; readonly wasReplica: boolean }
  | { readonly kind: 'failureReported'; readonly id: string; readonly reporter: string }
  | { readonly kind: 'failureReportWithdrawn'; readonly id: string; readonly reporter: string }
  | { readonly kind: 'addressChanged'; readonly id: string; readonly address: NodeAddress }
  /** Another node answers at the address of this member. */
  | { readonly kind: 'addressLost'; readonly id: string }
  /** The candidate asked for votes with an outdated claim, and got an UPDATE about the owner. */
  | { readonly kind: 'candidateCorrected'; readonly id: string; readonly ownerId: string }
  | { readonly kind: 'ownAddressLearned'; readonly host: string }
  | { readonly kind: 'epochCollision'; readonly id: string; readonly configEpoch: number }
  /**
   * Voters had voted against this primary and no replica has replaced it, so it took a new config
   * epoch.
   */
  | { readonly kind: 'epochRenewed'; readonly configEpoch: number }
  /**
   * The node claimed slots of this primary without knowing that they are this primary's. This
   * primary kept them.
   */
  | { readonly kind: 'slotsDefended'; readonly id: string; readonly configEpoch: number }
  /**
   * Another process with this node's id answers at that address. `standsAside`: this process serves
   * nothing and is silent on the bus; otherwise the other process is.
   */
  | {
      readonly kind: 'twinFound';
      readonly address: NodeAddress;
      readonly standsAside: boolean;
      /** It does so until it ends. */
      readonly isCopy?: true;
    }
  /** The other process has not answered for two node timeouts. */
  | { readonly kind: 'twinGone' }
  | { readonly kind: 'slotsTaken'; readonly by: string; readonly slots: readonly number[] };

/**
 * Events for the rules of failover, to be handled after the step. The table is up to date by then.
 */
export type GossipNews =
  | { readonly kind: 'message'; readonly sender: NodeIndex; readonly message: BareMessage }
  /** The primary of this replica takes no writes, so its offset is final. */
  | { readonly kind: 'primaryPaused'; readonly offset: number }
  /** The node took the last slot of this primary, or of this replica's primary. */
  | { readonly kind: 'replaced'; readonly node: NodeIndex }
  /**
   * This replica and its primary have followed each other for a node timeout. This replica has to
   * become a primary.
   */
  | { readonly kind: 'replicationCycle' };

/** What gossip asks the rest of the node. Read only. */
export interface GossipFacts {
  keyCountInSlot(slot: number): number;
  replicationOffset(): number;
  /** Whether this node is a primary with durable writes. Default: false. */
  hasDurableWrites?(): boolean;
  /** Whether a closed link is opened again at once, to learn if the port refuses. Default: false. */
  probesClosedLinks?(): boolean;
  /** Whether a primary that compares offsets has to wait for this node. Default, and null: until it has reported an offset above 0. */
  awaitsOffsetOf?(node: NodeIndex): boolean | null;
  /** Whether this primary may step down for a replica that is ahead. Default: true. */
  yieldsTo?(replica: NodeIndex): boolean;
}

/**
 * What a node announces about itself. '' and 0 mean "not set"; the host is then learned from links.
 */
export interface Announcement {
  readonly host: string;
  readonly port: number;
  readonly altPort: number;
  readonly busPort: number;
  readonly hostname: string;
  readonly nodename: string;
  /** Addresses and ports that only clients use, the availability zone and the machine. Default: none. */
  readonly forClients?: Omit<NodeLabels, 'hostname' | 'nodename'>;
}

/**
 * Returns an existing entry with the same content, if there is one. For many nodes in one process,
 * such as a simulation, where most entries are equal. Entries are never modified.
 */
export type ShareEntry = (entry: GossipEntry) => GossipEntry;

/** The part of the configuration that gossip reads. It may be replaced while the node runs. */
export interface GossipOptions {
  /** cluster-node-timeout. */
  readonly nodeTimeoutMs: number;
  /** cluster-replica-no-failover. */
  readonly replicaNoFailover: boolean;
  /** cluster-blacklist-ttl, in seconds. */
  readonly blacklistTtlS: number;
  /**
   * Ping voters often enough for a write lease, and do not count their answers while votes of
   * theirs may be in use. Off = as Redis and Valkey do.
   */
  readonly lease: boolean;
  /** Answers from before a pause of this process do not extend the lease. */
  readonly stallGuard: boolean;
  /**
   * cluster-allow-replica-migration. It also decides whether a primary that lost its last slot
   * becomes a replica.
   */
  readonly allowReplicaMigration: boolean;
  readonly announce: Announcement;
  /** cluster-ping-interval: ping a member that is silent for this long. At most half the node timeout, which is the default and 0. */
  readonly pingIntervalMs?: number;
  /** cluster-message-gossip-perc: the share of all nodes that a message gossips about. Default: 10. */
  readonly gossipPercent?: number;
  /** Unknown nodes of other clusters get no answer. '': this node has no cluster yet, and answers only nodes without an id. */
  readonly clusterId?: string | undefined;
  /**
   * slotmesh-short-messages: send other nodes of this project only what has changed, and take published messages with the light header.
   * It needs a `BusDecoder` on each link, as `ClusterBus` has. Default: off.
   */
  readonly shortMessages?: boolean;
  /** For tests: open no links. */
  readonly noReconnection?: boolean;
  /** For tests: ping no random member. */
  readonly noRandomPing?: boolean;
}
