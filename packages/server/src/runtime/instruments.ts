// What a simulation attaches to a server to watch it, and to save work where many servers run in one process. A server in
// production has none of it.

import type { BusMessage } from '@slotmesh/cluster-bus';
import type {
  BusCodec,
  ClusterCoreParts,
  ClusterEffect,
  ClusterInput,
  ClusterNotice,
  OperatorCommand,
  OperatorOutcome,
  RouteRequest,
} from '@slotmesh/cluster-core';
import type { CommandWatcher } from '@slotmesh/commands';
import type { ServedCommands } from '@slotmesh/commands/internal';
import type { ReplicationNotice } from '@slotmesh/replication';
import type { LinkId } from '@slotmesh/topology';
import type { HostTime } from './host.ts';

/** A command of a client that this node serves. */
export type ServedCommand = Pick<
  RouteRequest,
  'slot' | 'write' | 'asking' | 'shardedPubSub' | 'hasBegun'
>;

/** Watches the cluster's rules. */
export interface ClusterWatcher {
  /** The rules are about to see an event. */
  stepping(input: ClusterInput): void;
  /** A batch was settled, and its effects were not carried out yet. */
  settled(): void;
  sending(link: LinkId, message: BusMessage): void;
  noticed(notice: ClusterNotice): void;
  executed(command: OperatorCommand, outcome: OperatorOutcome): void;
  /** A leader of durable writes is about to bring its table in line with the records, and has done so. */
  reclaiming?(): void;
  reclaimed?(): void;
  /** The rules have decided that a client's command is served here. It runs next, unless writes are paused. */
  served(command: ServedCommand): void;
  /** A message that was published at another node reaches the subscribers here. */
  delivered(publication: Extract<ClusterEffect, { readonly kind: 'deliver' }>): void;
}

/** Watches the data. */
export interface DataWatcher {
  replicationNoticed(notice: ReplicationNotice): void;
  /** The commands of a turn have been executed, and are in the replication stream. */
  wrote(): void;
  /** A stream of the primary begins behind the present offset. */
  streamBegun(): void;
  /** Bytes of the primary's stream are about to be executed. */
  streamReceived(bytes: Uint8Array): void;
  /** Commands of the primary's stream have been executed. */
  applied(): void;
  /** Keys are about to be deleted, because their slots belong to another node or this node must be empty. */
  deleting(slots: readonly number[] | 'all'): void;
  /** All keys were deleted, because those of the primary take their place. */
  emptied(): void;
  /** A snapshot of the primary is the data set now. */
  loaded(): void;
  /** The node gives up its writes after the fork, and keeps no file of them. The data still have them. @internal */
  lostWritesCounted?(given: {
    readonly historyId: string;
    readonly offset: number;
    readonly forkOffset: number | null;
  }): void;
  /** The bound is about to remove this file of lost writes. It can still be read. @internal */
  lostWritesRemoving?(path: string): void;
}

/** What a simulation attaches to a server to watch it. A server in production has none. */
export interface Instruments {
  readonly cluster?: ClusterWatcher;
  readonly data?: DataWatcher;
  readonly commands?: CommandWatcher;
  /** In place of the usual commands and data types. @internal */
  readonly served?: ServedCommands;
  /**
   * The clock by which replicas get snapshots. Work takes no virtual time: by the clock of the host a snapshot would be complete before the
   * next command comes.
   */
  readonly snapshotTime?: HostTime;
  /** The replication stream has blocks of this size, and each may wait in a file. So a short stream takes the paths of a long one. */
  readonly streamBlockBytes?: number | undefined;
  /** The data that the server starts with are loaded, and nothing has changed them yet. */
  readonly loaded?: () => void;
  /** In place of the wire format. */
  readonly busCodec?: BusCodec;
  /** Lets the tables of many nodes share equal entries. */
  readonly shareEntry?: NonNullable<ClusterCoreParts['shareEntry']>;
}
