// What a `RequestRouter` takes, and what it asks of its caller.

import type { Command } from '@slotmesh/command-table';
import type { Hazard } from '../redirections/hazard.ts';
import type { RetryPolicy } from '../redirections/retry-policy.ts';
import type { ClusterNode } from '../slots/cluster-node.ts';
import type { ReadPolicy } from '../slots/shard.ts';
import type { SlotTable } from '../slots/slot-table.ts';
import type { Blocking, RoutedClient } from './lane.ts';
import type { WriteReply } from './reply-queue.ts';

/** A command that the router sends to a node. */
export interface RoutedRequest {
  readonly client: RoutedClient;
  readonly slot: number;
  /** The encoded command is `bytes[start, end)`. These bytes never change, but a blocking command gets others for each attempt. */
  readonly bytes: Uint8Array;
  readonly start: number;
  readonly end: number;
  /** Null for a {@link RequestBatch}, and for an unknown command. */
  readonly command: Command | null;
  /** The `nowMs` with which it was given to the router. */
  readonly sinceMs: number;
  /** How many replies the node sends. More than one only for a {@link RequestBatch}. */
  readonly replyCount: number;
  /** Whether it changes nothing, and may be repeated after the connection broke. */
  readonly isRead: boolean;
  /** Whether this attempt may take any connection: see {@link RouterOptions.aloneBytesMin} and {@link RequestRouter.dropped}. */
  readonly isAlone?: boolean;
}

/** Several commands for one slot that are sent together and get one reply, such as a transaction from MULTI to EXEC. */
export interface RequestBatch {
  readonly slot: number;
  /** The encoded commands. They must not change. */
  readonly bytes: Uint8Array;
  /** The number of commands. Give only one of the replies to {@link RequestRouter.replied}: the one that counts. */
  readonly replyCount: number;
  /** Whether they may be repeated after the connection broke. */
  readonly isRead: boolean;
  /** The worst that one of them can do to a node. `none` by default. */
  readonly hazard?: Hazard;
  /** Whether no replica may execute them, although they only read. */
  readonly needsPrimary?: boolean;
  /** Set this if the last command may wait in the node. */
  readonly blocking?: Blocking;
  /** The first attempt goes to this node, with ASKING. For EXEC after a WATCH that ASK has redirected. */
  readonly askNode?: ClusterNode;
  /** Gets the reply instead of the client, and must not call the router. Answer the client through `client.reserve()`. */
  readonly onReply?: WriteReply;
}

/** What the router wants from its caller. Do not call the router from inside these functions. */
export interface RouterEffects {
  /**
   * Send the request to the node. All requests of one client to one node need the same connection, unless they are `isAlone`.
   * With `isAsking`, send ASKING before it, and ignore the reply to that.
   */
  readonly send: (request: RoutedRequest, node: ClusterNode, isAsking: boolean) => void;
  /** The slot table may be wrong: give `refresh` to the `SlotRefresher`. `suspect` is the node that has not served. */
  readonly refresh: (suspect?: ClusterNode) => void;
  /** Call {@link RequestRouter.wake} at this time. Replaces the former time. */
  readonly wake: (atMs: number) => void;
  /** Why a node cannot be reached; with null, why a slot has no known node. The client's error then names the cause. */
  readonly obstacle?: (node: ClusterNode | null) => Obstacle | null;
  /** A request has failed because this node redirects to itself. Its name may have led to another node, so connect again. */
  readonly misconnected?: (node: ClusterNode) => void;
}

/** Why requests cannot be sent. */
export interface Obstacle {
  /** One line. */
  readonly cause: string;
  /** Whether waiting cannot help. Requests without a known node then fail at once. */
  readonly isLasting: boolean;
}

/** Settings of a {@link RequestRouter}. */
export interface RouterOptions {
  readonly table: SlotTable;
  readonly retries: RetryPolicy;
  /** Where reads are sent. To the primaries by default. */
  readonly reads?: ReadPolicy;
  /** The availability zone whose nodes `reads` prefers. None by default. */
  readonly zone?: string;
  /** Requests of this size or more are sent with `isAlone`. None by default. */
  readonly aloneBytesMin?: number;
}
