// How the coordinator talks to a cluster without a connection or a clock: its methods are generators that yield requests.
// The caller carries out each request and passes the answer to `next`.

import type { CommandArgument, Reply } from '@slotmesh/resp';
import { recognizeCopies } from '@slotmesh/resp/internal';

/** Where a node accepts clients. */
export interface NodeAddress {
  readonly host: string;
  readonly port: number;
}

/** A command for one node. */
export interface NodeCall {
  readonly address: NodeAddress;
  /** The id of the node that is meant. Send the command only if the connection leads to it: `PeerIdentity` checks that. */
  readonly node?: string;
  readonly command: readonly CommandArgument[];
  /** If there is no reply after this time, close the connection and answer with {@link NoReply}. */
  readonly timeoutMs: number;
}

/** What the caller has to do next. */
export type ClusterRequest =
  /**
   * Send the commands and collect the replies. Commands for the same address use one connection, in the given order.
   * Different nodes can work at the same time.
   */
  | {
      readonly kind: 'call';
      readonly calls: readonly NodeCall[];
      /** Optional work for the time between sending and the replies. If you do not call it, the task does that work later. */
      readonly meanwhile?: () => void;
    }
  /** Wait, for a second at most. The caller may answer earlier, for example after `cancel`. */
  | { readonly kind: 'wait'; readonly ms: number };

/** No reply: the node cannot be reached, or the connection has failed. The node may have executed the command. */
export class NoReply {
  static {
    recognizeCopies(NoReply, 'NoReply');
  }

  /** The cause, in words for operators. */
  readonly reason: string;

  constructor(reason: string) {
    this.reason = reason;
  }
}

/** A reply to a command, or the reason why there is none. Bulk strings are bytes. */
export type ClusterReply = Reply | NoReply;

/** The answer to a {@link ClusterRequest}. */
export interface ClusterAnswer {
  /** The current time, from any clock that never goes back. */
  readonly nowMs: number;
  /**
   * One reply for each call, in the same order. Empty after a wait. An error of your client counts as the node's refusal if it has
   * the node's message. Any other error, and a reply that does not fit its command, counts as {@link NoReply}.
   */
  readonly replies: readonly ClusterReply[];
}

/**
 * Work on a cluster that ends with a `T`, or throws a `MigrationError`. To run it, call `next()`, and then `next(answer)`
 * until `done` is true.
 */
export type ClusterTask<T> = Generator<ClusterRequest, T, ClusterAnswer>;
