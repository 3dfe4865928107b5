// Inputs, effects and options of the machine of a cluster node.

import type { SlotSet } from '@slotmesh/crc16-slots';
import type {
  FailoverFacts,
  FailoverMode,
  FailoverNotice,
  FailoverOptions,
  RoleEffect,
} from '@slotmesh/failover';
import { failoverDefaults } from '@slotmesh/failover';
import type {
  GossipEffect,
  GossipFacts,
  GossipInput,
  GossipNotice,
  GossipOptions,
} from '@slotmesh/gossip';
import { gossipDefaults } from '@slotmesh/gossip';
import type { NodeIndex } from '@slotmesh/topology';

/**
 * Events for the machine: messages, links that open and close, published messages, and a tick every
 * 100 ms. In an idle cluster ticks may be further apart, up to a tenth of the node timeout.
 * A `connect` effect numbers an outbound link (even numbers). The caller numbers an inbound link
 * (odd numbers). A number is never reused.
 */
export type ClusterInput =
  | GossipInput
  /**
   * nodes.conf cannot be saved. Until the next `saved` this node does not stand for election and
   * refuses operator commands.
   */
  | { readonly kind: 'saveFailed'; readonly reason: string };

/**
 * What has to be done, in this order. The durable saves of a batch come before its first send.
 * `follow`, `promote`, `pauseWrites`, `resumeWrites` and `emptyData` are for replication and the
 * keyspace. They are carried out at once, in order, and wait for no save. A node starts as a
 * primary; one that was saved as a replica gets `follow` in its first batch.
 */
export type ClusterEffect =
  | Exclude<GossipEffect, { readonly kind: 'notice' }>
  | RoleEffect
  | { readonly kind: 'notice'; readonly notice: ClusterNotice };

/** An event for the log. The app words it. */
export type ClusterNotice =
  | GossipNotice
  | FailoverNotice
  /** A primary started without its data and waits for a replica to take its place. */
  | { readonly kind: 'dataMissing'; readonly waitMs: number }
  /** A primary started after a crash, and waits at most this long for the offsets of its replicas. */
  | { readonly kind: 'dataMayBeBehind'; readonly waitMs: number }
  /** This node had keys in slots without an owner, and owns the slots now. */
  | { readonly kind: 'slotsAdopted'; readonly slots: readonly number[] }
  /** The source of slots that this node imported has given them up. This node owns them now. */
  | {
      readonly kind: 'importsFinished';
      readonly slots: readonly number[];
      readonly configEpoch: number;
    }
  /** This node had keys in slots of other nodes. They are deleted. */
  | { readonly kind: 'keysOfOthers'; readonly slots: readonly number[] }
  /** This primary has no slots left, and follows no other node. */
  | { readonly kind: 'lastSlotLost' }
  /** Why the cluster is down. Reported again when the reason changes. */
  | { readonly kind: 'clusterDown'; readonly reason: 'minority' | 'slotNotServed' }
  | { readonly kind: 'stateChanged'; readonly state: 'ok' | 'fail' };

/** Operator commands: CLUSTER's subcommands. The caller has checked the range of numbers. */
export type OperatorCommand =
  | {
      readonly kind: 'meet';
      readonly host: string;
      readonly port: number;
      readonly busPort: number;
    }
  | { readonly kind: 'forget'; readonly id: string }
  /** In the given order, with repetitions. */
  | { readonly kind: 'addSlots'; readonly slots: readonly number[] }
  | { readonly kind: 'delSlots'; readonly slots: readonly number[] }
  | { readonly kind: 'flushSlots' }
  | SetSlot
  /**
   * The last step of an atomic migration, at the source: from now on the target may take the slots. Until it ends, this node takes
   * no new config epoch, because it would win the slots back. With `targetId` the handover is saved, and outlasts a restart.
   */
  | { readonly kind: 'startHandover'; readonly slots: SlotSet; readonly targetId?: string }
  /** `isTargetLost`: this node keeps the slots, with a config epoch that a late claim of the target cannot beat. */
  | { readonly kind: 'endHandover'; readonly slots: SlotSet; readonly isTargetLost: boolean }
  /** The same step at the target: it takes the slots of their owner, with a new config epoch. */
  | {
      readonly kind: 'takeSlots';
      readonly slots: SlotSet;
      readonly sourceId: string;
      /** The source's config epoch; this node may not have heard of it yet. */
      readonly sourceEpoch: number;
    }
  | { readonly kind: 'reset'; readonly hard: boolean }
  /** CLUSTER REPLICATE. */
  | { readonly kind: 'replicate'; readonly id: string }
  /** CLUSTER REPLICATE NO ONE: a replica becomes a primary without slots and data. */
  | { readonly kind: 'detach' }
  /** CLUSTER FAILOVER. `graceful` is the one without FORCE or TAKEOVER. */
  | { readonly kind: 'failover'; readonly mode: FailoverMode; readonly isFromPrimary?: boolean }
  /** SHUTDOWN FAILOVER: this primary asks a replica to take its place. `isWanted` false gives that up. */
  | { readonly kind: 'seekSuccessor'; readonly isWanted: boolean }
  | { readonly kind: 'bumpEpoch' }
  | { readonly kind: 'setConfigEpoch'; readonly epoch: number }
  | { readonly kind: 'saveConfig' };

/** CLUSTER SETSLOT. */
export interface SetSlot {
  readonly kind: 'setSlot';
  readonly slot: number;
  /** `stable` closes the slot, `node` gives it to a node. */
  readonly state: 'migrating' | 'importing' | 'stable' | 'node';
  /** The other node; '' with `stable`. */
  readonly id: string;
  /**
   * `try` only tells whether the command is possible. `follow` is for the command in a primary's
   * replication stream: the replica knows the slot as its primary does, and would carry on after a
   * failover.
   */
  readonly mode: 'try' | 'do' | 'follow';
}

/** The reply to an operator, without the type byte: 'OK', 'BUMPED 7', 'ERR ...'. */
export interface OperatorOutcome {
  readonly ok: boolean;
  readonly text: string;
}

/**
 * What the rules ask the rest of the node: the number of keys, and the state of replication. Read
 * only. They may ask in every step, so the answers must be fast.
 */
export interface LocalFacts extends GossipFacts, FailoverFacts {}

/**
 * The part of the configuration that the rules read. It may be replaced while the node runs. {@link
 * clusterDefaults} has Redis's defaults.
 * With `lease` writes need answers of a majority that are younger than the node timeout, and voters
 * wait until their answers have expired before they vote against a primary. Off = as Redis and
 * Valkey do. With `stallGuard` answers from before a pause of this process do not count for the
 * lease.
 */
export interface ClusterOptions extends GossipOptions, FailoverOptions {
  /** cluster-require-full-coverage. */
  readonly requireFullCoverage: boolean;
  /** cluster-allow-reads-when-down. */
  readonly allowReadsWhenDown: boolean;
  /** cluster-allow-pubsubshard-when-down. */
  readonly allowPubsubShardWhenDown: boolean;
  /** How long a primary waits after a restart before it calls the cluster ok. */
  readonly writableDelayMs: number;
  /**
   * A primary that was cut off with a minority waits for a node timeout before it calls the cluster
   * ok again, but at least this long ...
   */
  readonly rejoinDelayMsMin: number;
  /** ... and at most this long. */
  readonly rejoinDelayMsMax: number;
  /**
   * A primary that starts without its data serves nothing until one of its replicas has taken its
   * place. Off = as Redis and Valkey do: the primary starts empty, and its replicas discard their
   * data.
   */
  readonly recoverySilence: boolean;
}

/** The defaults of redis.conf, and this project's own where redis.conf has none. */
export const clusterDefaults: ClusterOptions = Object.freeze({
  ...gossipDefaults,
  ...failoverDefaults,
  requireFullCoverage: true,
  allowReadsWhenDown: false,
  allowPubsubShardWhenDown: true,
  writableDelayMs: 2000,
  rejoinDelayMsMin: 500,
  rejoinDelayMsMax: 5000,
  recoverySilence: true,
});

/** The keys of a command, as far as routing needs them. */
export interface KeyPresence {
  /** How many different keys the command names. */
  readonly keyCount: number;
  /** How many of them are not in the keyspace now. */
  missingCount(): number;
  /** Whether it writes to another database than it reads, as MOVE does. Without this method it does not. */
  crossesDatabases?(): boolean;
}

/** A command to be routed. */
export interface RouteRequest {
  /**
   * The slot of its keys or shard channels. If they are in different slots, that of the first one.
   * -1 = it has none.
   */
  readonly slot: number;
  /** Its keys or channels are in different slots. */
  readonly crossSlot: boolean;
  readonly write: boolean;
  readonly shardedPubSub: boolean;
  /** The command is MIGRATE. */
  readonly isMigrate: boolean;
  /** The client has sent READONLY. */
  readonly readonlyClient: boolean;
  /** The client has just sent ASKING, or the command implies it. */
  readonly asking: boolean;
  /**
   * The command is part of a script or a transaction that was allowed to begin. It is served
   * although the cluster has gone down or the lease has run out since.
   */
  readonly hasBegun?: boolean;
  /** Null if presence does not matter yet, because the command is queued in MULTI. */
  readonly presence: KeyPresence | null;
}

/** Where a command is served, or why it is not. */
export type Route =
  | { readonly kind: 'serve' }
  | { readonly kind: 'moved'; readonly slot: number; readonly node: NodeIndex }
  | { readonly kind: 'ask'; readonly slot: number; readonly node: NodeIndex }
  | { readonly kind: 'tryAgain' }
  | { readonly kind: 'crossSlot' }
  | { readonly kind: 'clusterDown'; readonly reason: 'slotNotServed' | 'down' | 'readOnly' };
