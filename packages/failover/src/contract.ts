// Inputs and effects of the failover machine. cluster-core carries out `tell`, `announce` and
// `changed` at once, by gossip. The caller carries out the rest.

import type { BareMessage } from '@slotmesh/cluster-bus';
import type { Millis, Random } from '@slotmesh/machine';
import type { NodeAddress, NodeIndex, Topology } from '@slotmesh/topology';

/** Events for the machine. The table is up to date before the event. */
export type FailoverInput =
  /** A failover message of a member. Its header is already in the table. */
  | { readonly kind: 'message'; readonly sender: NodeIndex; readonly message: BareMessage }
  /** The primary of this replica takes no writes, so `offset` is final. */
  | { readonly kind: 'primaryPaused'; readonly offset: number }
  /**
   * `node` took the last slot of this primary, or of this replica's primary, with a greater config
   * epoch.
   */
  | { readonly kind: 'replaced'; readonly node: NodeIndex }
  /**
   * This replica and its primary follow each other, directly or through others. This one has to
   * become a primary.
   */
  | { readonly kind: 'replicationCycle' }
  /** Every 100 ms. */
  | { readonly kind: 'tick' };

/** The messages that only failover uses. */
export type FailoverMessageKind = BareMessage['kind'];

/**
 * What has to be done, in this order. The durable saves of a batch come before its first message.
 */
export type FailoverEffect =
  /** Save nodes.conf. Nothing is sent before it is on disk. */
  | { readonly kind: 'persist'; readonly durable: boolean }
  /** Send a message to one node or to all members, with these message flags. */
  | {
      readonly kind: 'tell';
      readonly to: NodeIndex | 'allMembers';
      readonly message: FailoverMessageKind;
      readonly messageFlags: number;
      /** The epoch of a vote. The header has it in place of the current epoch, or the vote could count in a later election. */
      readonly epoch?: number;
    }
  /** Ask the primary to stop writes. */
  | { readonly kind: 'askForPause' }
  /** Ask whether it has stopped them: its answer is the input `primaryPaused`. */
  | { readonly kind: 'pingPrimary' }
  /** Ask the replicas of this primary for their offsets. */
  | { readonly kind: 'pingReplicas' }
  /** Send a PONG to all nodes of this shard, because they need what this node says about itself. */
  | { readonly kind: 'announce' }
  /**
   * The role, the slots or the epoch of this node changed: save it, and announce it to all members.
   */
  | { readonly kind: 'changed'; readonly durable: boolean }
  | RoleEffect
  | { readonly kind: 'notice'; readonly notice: FailoverNotice };

/** What a change of roles requires of the rest of the node. To be carried out at once, in order. */
export type RoleEffect =
  /** Replicate this node from now on. Repeated when its address changes. */
  | {
      readonly kind: 'follow';
      readonly node: NodeIndex;
      readonly id: string;
      readonly address: NodeAddress;
    }
  /** Stop replicating: this node is a primary now, with the data that it has. */
  | { readonly kind: 'promote' }
  /** Take no writes of clients until `resumeWrites`, but not longer than `untilMs`. */
  | { readonly kind: 'pauseWrites'; readonly untilMs: Millis }
  | { readonly kind: 'resumeWrites' }
  /** Delete all keys: they belong to a cluster that this node has left. */
  | { readonly kind: 'emptyData' };

/** Why a vote was refused. */
export type VoteRefusal =
  /**
   * This node has no slots or is a replica. Not reported, because every request also reaches
   * replicas.
   */
  | { readonly reason: 'notAVoter' }
  /** The request's epoch is outdated. */
  | { readonly reason: 'oldEpoch'; readonly requestEpoch: number; readonly currentEpoch: number }
  /** This node has already voted in that epoch, or may have. */
  | { readonly reason: 'alreadyVoted'; readonly epoch: number }
  | { readonly reason: 'isPrimary' }
  | { readonly reason: 'primaryUnknown' }
  | { readonly reason: 'primaryUp' }
  /** This node voted about the same primary recently. */
  | { readonly reason: 'votedRecently'; readonly remainingMs: number }
  /** A slot has an owner with a greater config epoch. */
  | {
      readonly reason: 'slotEpoch';
      readonly slot: number;
      readonly slotEpoch: number;
      readonly requestEpoch: number;
    }
  /**
   * This node answered a PING of the primary recently, so the primary's lease may still be open.
   */
  | { readonly reason: 'leaseOpen'; readonly remainingMs: number }
  /** This node was started recently and does not know which PINGs it answered before. */
  | { readonly reason: 'justStarted'; readonly remainingMs: number }
  /** This node does not know in which epochs it voted, and has not heard a majority yet. */
  | { readonly reason: 'noVoteMemory' }
  /** This node was elected a moment ago, and its predecessor may still vote. */
  | { readonly reason: 'predecessorVotes' };

/** Why a replica of a failed primary is not a primary yet. */
export type FailoverObstacle =
  | 'dataAge'
  | 'loading'
  | 'notAMember'
  | 'unsynced'
  | 'noVoteMemory'
  | 'epochsUsedUp'
  | 'uncorroborated'
  | 'waitingDelay'
  | 'waitingVotes'
  | 'expired';

/** An event for the log. The app words it. */
export type FailoverNotice =
  | { readonly kind: 'failoverObstacle'; readonly obstacle: FailoverObstacle }
  | {
      readonly kind: 'electionScheduled';
      readonly delayMs: number;
      readonly rank: number;
      /** Failed primaries whose replicas go first. */
      readonly shardRank?: number;
      readonly offset: number;
    }
  | { readonly kind: 'electionRankUpdated'; readonly rank: number; readonly addedMs: number }
  /** `electionPolicy` has thrown, or has returned no valid time. The preset decides until this node's role changes. */
  | { readonly kind: 'electionPolicyFailed'; readonly reason: string }
  | { readonly kind: 'electionStarted'; readonly epoch: number }
  | { readonly kind: 'electionWon' }
  | { readonly kind: 'configEpochTaken'; readonly configEpoch: number }
  | { readonly kind: 'voteGranted'; readonly id: string; readonly epoch: number }
  | ({ readonly kind: 'voteRefused'; readonly id: string } & VoteRefusal)
  /** The vote is refused for now, and the request is kept. */
  | ({ readonly kind: 'voteDeferred'; readonly id: string } & VoteRefusal)
  | { readonly kind: 'voteMemoryRegained'; readonly epoch: number }
  | {
      readonly kind: 'manualFailoverAccepted';
      readonly mode: FailoverMode;
      /** No operator gave the order, but the primary, which shuts down. */
      readonly isFromPrimary?: boolean;
      /** The epoch of an undecided election, which this failover replaces. */
      readonly replacedEpoch?: number;
    }
  /** This primary shuts down, and has asked a replica to take its place. */
  | { readonly kind: 'successorInvited'; readonly id: string }
  /** No replica has done so in time. */
  | { readonly kind: 'noSuccessor' }
  /** A replica of this primary asked for the handover. */
  | { readonly kind: 'manualFailoverRequested'; readonly id: string }
  | { readonly kind: 'manualFailoverOffsetReceived'; readonly offset: number }
  | { readonly kind: 'manualFailoverReady' }
  | { readonly kind: 'manualFailoverTimedOut' }
  /** This node and its primary followed each other. Now this node is a primary without slots. */
  | { readonly kind: 'circleLeft'; readonly id: string }
  /**
   * This node follows another primary, because its slots were taken, its primary became a replica,
   * a primary without replicas needs one, or its shard has a new primary.
   */
  | {
      readonly kind: 'reconfigured';
      /** The new primary. */
      readonly id: string;
      /** The primary that this node followed before, if any. */
      readonly formerId?: string;
      readonly reason: 'slotsTaken' | 'subReplica' | 'migration' | 'shard';
    };

/** CLUSTER FAILOVER, CLUSTER FAILOVER FORCE and CLUSTER FAILOVER TAKEOVER. */
export type FailoverMode = 'graceful' | 'force' | 'takeover';

/** What failover asks the rest of the node. Read only. Pass all facts: leaving one out is deprecated, because its default turns a rule off. */
export interface FailoverFacts {
  /**
   * The replication offset of a primary. For a replica: how much of its primary's stream it has
   * applied; 0 while it has none of the data, before and during a full synchronization.
   */
  replicationOffset(): number;
  /** Whether a crash would keep all that this replica has applied. It waits for that before it replaces a primary that is alive. Default: true. */
  isDurable?(): boolean;
  /** Whether a script of this primary may still write, although its clients are paused. Default: false. @internal */
  isWriting?(): boolean;
  /** Whether writes are promised to survive any crash. Then a replica waits for {@link isDurable} also if its primary has failed. Default: false. */
  syncsEveryWrite?(): boolean;
  /**
   * For a replica in a shard with durable writes: whether it has every acknowledged write. It stands for election if so, however old
   * its data are, and never otherwise. It does not migrate to another shard. Null or missing: the shard is not in that mode.
   */
  isMember?(): boolean | null;
  /** For a replica: whether the link to its primary is up and synchronized. */
  primaryLinkUp(): boolean;
  /**
   * For a replica: when it last received anything from its primary, on the clock of `nowMs`. Null
   * if it has received nothing since it follows this primary.
   */
  lastPrimaryInteractionMs(): Millis | null;
  /** Whether the data is incomplete, because a file or a full synchronization is being loaded. */
  isLoading(): boolean;
  /** Keys in all databases. */
  keyCount(): number;
  keyCountInSlot(slot: number): number;
}

/** The facts as the rules take them: none that guards a rule is optional. */
export type CompleteFacts = Required<FailoverFacts> & {
  /**
   * Positive if another node of this shard has a better copy than this one, negative for a worse one. Missing, and null: the offsets decide.
   * It is not in `FailoverFacts`, because programs declare their facts as `Required<FailoverFacts>`.
   */
  compareCopy?(node: NodeIndex): number | null;
  /** Whether the data from the files are of this primary's shard. Missing, and null: the slots of the keys decide. */
  hasHistoryOf?(primary: NodeIndex): boolean | null;
};

/** The part of the configuration that failover reads. It may be replaced while the node runs. */
export interface FailoverOptions {
  /** cluster-node-timeout. */
  readonly nodeTimeoutMs: number;
  /** cluster-replica-no-failover. */
  readonly replicaNoFailover: boolean;
  /** cluster-replica-validity-factor; 0 = the data may be of any age. */
  readonly replicaValidityFactor: number;
  /** cluster-allow-replica-migration. */
  readonly allowReplicaMigration: boolean;
  /** cluster-migration-barrier: how many replicas a primary keeps. */
  readonly migrationBarrier: number;
  /** repl-ping-replica-period. */
  readonly replPingPeriodMs: number;
  /** How long a manual failover may take; cluster-manual-failover-timeout in Valkey 9. */
  readonly manualFailoverTimeoutMs: number;
  /**
   * How long replicas wait before they ask for votes: as in Redis and Valkey up to 8, or as in
   * Valkey 9.
   */
  readonly electionStrategy: ElectionStrategy;
  /** A strategy of your own. The preset of `electionStrategy` then applies only if this one fails. */
  readonly electionPolicy?: ElectionPolicy | undefined;
  /** Voters respect the write leases of primaries. Off = they vote as Redis and Valkey do. */
  readonly lease: boolean;
}

/** The name of a preset of {@link ElectionPolicy}: the strategy of Redis, or that of Valkey 9. */
export type ElectionStrategy = 'redis' | 'valkey9';

/**
 * An election strategy: which replica of a failed primary asks for votes first, and when. It decides neither who may stand nor who gets
 * a vote, so no strategy can give a shard two primaries. A manual failover does not use it.
 */
export interface ElectionPolicy {
  /** Called when an election is planned, and after each batch until the replica asks for votes. */
  rank(candidate: Candidate, nowMs: Millis): Rank;
  /** How long the replica waits before it asks for votes; 0 or more. Called once for each election. */
  delayMs(candidate: Candidate, rank: Rank, random: Random): number;
  /** How much longer it waits, because its rank has changed meanwhile; negative: shorter. 0 or missing: the former rank stays. */
  shiftMs?(candidate: Candidate, before: Rank, after: Rank): number;
  /** A request may arrive before the news of the failure, so voters keep it. They do so anyway with the option `lease`. */
  readonly asksEarly?: boolean;
}

/** The replica whose primary has failed: `topology.self`. A strategy must not change the table. */
export interface Candidate {
  /** See `CompleteFacts`. @internal */
  readonly compareCopy?: (node: NodeIndex) => number | null;
  readonly topology: Topology;
  readonly options: FailoverOptions;
  /** Its replication offset. Those of the other replicas are in the table. */
  readonly offset: number;
}

/** The place of a replica among those that could replace a failed primary. 0 goes first. */
export interface Rank {
  /** Replicas of the same primary that go first. */
  readonly own: number;
  /** Failed primaries whose replicas go first (Valkey 9); 0 with Redis's strategy. */
  readonly shard: number;
}
