// Inputs, effects and facts of the machine. Nodes are named by their ids, and offsets are those of the replication stream.

import type { SlotSet } from '@slotmesh/crc16-slots';
import type { Member, ShardRecord } from './record.ts';

/** What a node stores about one shard. Immutable. */
export interface Register {
  /** The newest record that this node knows to be chosen. */
  readonly chosen: ShardRecord;
  /** The newest record that it has been given: `chosen`, or a later proposal. */
  readonly accepted: ShardRecord;
  /** It accepts no record of a lower term. */
  readonly promisedTerm: number;
  readonly promisedTo: string;
}

/** Messages may be lost, repeated and reordered. Each carries a chosen record, so any message spreads the news. */
export type DurabilityMessage =
  | {
      readonly kind: 'tell';
      readonly chosen: ShardRecord;
      /** Asks whether the receiver has lost the data with this id. @internal */
      readonly soughtId?: string;
      /** The answer, if it has. @internal */
      readonly lostId?: string;
      /** Asks whether the receiver's table lacks this node too. @internal */
      readonly missedNode?: string;
      /** The answer, if it does. @internal */
      readonly forgottenNode?: string;
    }
  /** Asks for the register, and for a promise of `term` unless that is 0. */
  | { readonly kind: 'ask'; readonly chosen: ShardRecord; readonly term: number }
  | { readonly kind: 'propose'; readonly chosen: ShardRecord; readonly record: ShardRecord }
  /** The answer to both: the register as it is on the disk. */
  | ({ readonly kind: 'answer' } & Register)
  /** The sender is a member with the stream up to `offset`, and wants to replace its primary. */
  | {
      readonly kind: 'stand';
      readonly chosen: ShardRecord;
      readonly primary: string;
      readonly offset: number;
    }
  /** The answer to that, if the sender has lost this primary too. */
  | { readonly kind: 'back'; readonly chosen: ShardRecord; readonly primary: string }
  /** The sender is a primary that cannot serve, and wants to be replaced. */
  | { readonly kind: 'resign'; readonly chosen: ShardRecord };

/** Events for the machine. */
export type DurabilityInput =
  /** Every 100 ms while `needsTicks` is true, otherwise at least twice a second. */
  | { readonly kind: 'tick' }
  | { readonly kind: 'message'; readonly from: string; readonly message: DurabilityMessage }
  /** A link to this node has opened, so it may have missed records. */
  | { readonly kind: 'linked'; readonly node: string }
  /** A replica that knows `term` as the newest has the stream up to `offset`. */
  | {
      readonly kind: 'ack';
      readonly member: Member;
      readonly term: number;
      readonly offset: number;
      /** It has applied the stream up to here, and may not have synced that yet. Default: `offset`. @internal */
      readonly appliedOffset?: number;
      /** It has called `promise` after this time of the leader's clock. @internal */
      readonly askedMs?: number | undefined;
    }
  /** The caller is writing `registers` as they are now. */
  | { readonly kind: 'saving' }
  /** The registers of the last `saving` are on the disk. */
  | { readonly kind: 'saved' };

/** What the caller has to do. */
export type DurabilityEffect =
  | { readonly kind: 'send'; readonly to: string; readonly message: DurabilityMessage }
  /** Save `registers`. */
  | { readonly kind: 'persist' }
  /** Append a mark to the stream, which replicas acknowledge at once. */
  | { readonly kind: 'mark' }
  /** The replies that wait can no longer become safe: close their connections. */
  | {
      readonly kind: 'abandon';
      /** Only with disposable data. Also delete all keys, before the next command runs. @internal */
      readonly dropsData?: boolean;
    }
  /** This leader has turned the mode off: send the replies that wait. */
  | { readonly kind: 'release' }
  /** The record gives these slots to the shard that this node leads, and gossip does not: claim them. */
  | { readonly kind: 'claim'; readonly slots: SlotSet }
  /** Gossip gives these slots to this leader, and the records do not: give them up. */
  | { readonly kind: 'yield'; readonly slots: SlotSet }
  /** Only with {@link ElectionFacts}. The keepers have elected this replica: make it the primary, and have the cluster follow. */
  | { readonly kind: 'succeed'; readonly cause: Loss }
  /** For the log: this leader has had `record` chosen. `previous` is null for the first record of its term. */
  | {
      readonly kind: 'chosen';
      readonly record: ShardRecord;
      readonly previous: ShardRecord | null;
    };

/** What the machine asks the rest of the node. Read only. */
export interface DurabilityFacts {
  /** This node, with the id of the data that it has now. */
  self(): Member;
  /** The slots of this node, or of its primary. */
  slots(): SlotSet;
  /** Whether the cluster has made this node a primary. It acknowledges no other node's stream then. */
  isPrimary(): boolean;
  /** Whether this primary has reason to believe that it is the only one. It only keeps two primaries from disturbing each other. */
  mayLead(): boolean;
  /** Whether this primary has slots and no write lease. It needs one only until the mode is on. */
  lacksLease?(): boolean;
  /** Whether this node is shutting down. As a leader it then keeps the members that have stopped. */
  isEnding?(): boolean;
  /** Whether this node's disk has held its replies back for `downAfterMs`. */
  isDiskHanging?(): boolean;
  /** False while this primary's own copy does not count, because a crash could bring its data id back without its writes. */
  mayAcknowledge(): boolean;
  /** Whether this replica may soon be needed. */
  isPrimaryFailing(): boolean;
  /** The end of this primary's stream, and that of its last mark. */
  offset(): number;
  markOffset(): number;
  /** The stream ends inside a long transaction, so replicas cannot acknowledge its end. */
  isStreamHeld(): boolean;
  replicas(): readonly string[];
  /** The other nodes that may get this primary's slots: its replicas, and former primaries of its shard. */
  shardNodes(): readonly string[];
  /** Whether gossip puts a node into the same shard as this one. True for this node itself. */
  isOfShard(node: string): boolean;
  /** The other nodes that run this machine and answer, the best keepers first. */
  reachableNodes(): readonly string[];
  /** Whether a node is known to have the same chosen records as this one. Default: false. */
  hasSameRecords?(node: string): boolean;
  /** Whether a node has failed, or has left the cluster. */
  isGone(node: string): boolean;
  /** Whether the shard may start empty when all members have lost their data. @internal */
  isDisposable?(): boolean;
  /** Whether a node is silent, and one with another id has taken its place. @internal */
  isReplaced?(node: string): boolean;
  /** Whether the cluster's table lacks a node. @internal */
  isUnknown?(node: string): boolean;
  /** Whether a node is loading the files of its start, and makes progress. @internal */
  isLoading?(node: string): boolean;
  /** Whether a replica of this primary is getting on with its synchronization. @internal */
  isReplicaCatchingUp?(): boolean;
  /** Whether an operator has taken this primary's data back in time, and it has not led with them yet. @internal */
  isRolledBack?(): boolean;
  /** Where a node runs, if that is known. Keepers are spread over machines and zones. */
  placeOf?(node: string): Place | undefined;
  /** How busy a node is with other shards, from 0 up. Of equally placed nodes, the least busy becomes a keeper, or stays one if `isKeeper`. */
  burdenOf?(node: string, isKeeper: boolean): number;
}

/** Nodes on the same machine, or in the same zone, can be lost together. An empty name is not known, and equals no other. */
export interface Place {
  /** Stands for the machine, unless both nodes name theirs. */
  readonly host: string;
  readonly machine?: string;
  readonly zone: string;
}

/**
 * Why a node is given up. `refused`: its links have closed, and its port refuses. `silent`: it has not answered for a node timeout.
 * `resigned`: it has asked for a successor.
 */
export type Loss = 'refused' | 'silent' | 'resigned';

/** What the keepers' election asks the rest of the node. A wrong answer may cost a failover, but no write. */
export interface ElectionFacts {
  /** The primary that this replica follows; null unless that has slots. */
  primary(): string | null;
  /** Why this node has lost another one; null if it has not. */
  lossOf(node: string): Exclude<Loss, 'resigned'> | null;
  /** Whether this replica may be promoted now. */
  mayStand(): boolean;
  /** Whether this replica has started so recently that its primary may have resigned for want of it. @internal */
  hasJustStarted?(): boolean;
  /** Whether this primary serves nothing, because a replica has a better copy. @internal */
  hasSteppedDown?(): boolean;
  /** Whether this primary serves nothing, because a script does not end. @internal */
  isStuckInScript?(): boolean;
  /** Whether this node cannot write one of its files, or has waited too long for one. */
  isDiskFailing(): boolean;
  /** Positive if another node of this shard has a better copy than this one, negative for a worse one. Default, and null: the offsets decide. @internal */
  compareCopy?(node: string): number | null;
}

/** They may be replaced while the node runs. */
export interface DurabilityOptions {
  /** A member that is this late is dropped. */
  readonly memberTimeoutMs: number;
  /** A primary whose replies have not become safe for this long is down. */
  readonly downAfterMs: number;
  /** The least number of replicas among the members. */
  readonly replicasMin: number;
}

/** `candidate`: a primary that does not lead yet. `outsider`: the node may lack acknowledged writes. */
export type DurableRole = 'leader' | 'candidate' | 'member' | 'outsider';

/** Why replies wait, or why a shard is still starting. `nodes` are those that are waited for. */
export interface Stall {
  readonly cause:
    | 'member'
    | 'keepers'
    | 'lease'
    | 'min-replicas'
    | 'not-member'
    | 'slots'
    | 'starting';
  readonly nodes: readonly string[];
}
