// Where requests go, and who hears of their replies.

import type { ClusterNode, RoutedRequest } from '@slotmesh/router';
import type { Loss, PendingRequest } from '@slotmesh/router/internal';

/** A connection to a node, or something in its place. */
export interface RequestLink {
  /** See `RouterEffects.send`. */
  send(request: RoutedRequest, isAsking: boolean): void;
}

/** Sends nothing. For a caller whose client has left. */
export const NO_LINK: RequestLink = { send: () => undefined };

/** A request without a reply. */
export interface LostRequest {
  readonly request: PendingRequest;
  /** False if no byte of it was written. */
  readonly wasSent: boolean;
  /** It is a script between MULTI and EXEC. */
  readonly isWrapped: boolean;
}

/** A connection that has ended with unanswered requests. */
export interface BrokenLink {
  readonly node: ClusterNode;
  /** Null unless the link had stalled. */
  readonly silentSinceMs: number | null;
  readonly closing: Loss['closing'];
  /** In the order in which they were sent. */
  readonly requests: readonly LostRequest[];
  /** Null if the link had no receipts, or nobody waits for them. */
  readonly ticket: string | null;
  /** The node has announced that it runs none of the writes. */
  readonly refusesWrites: boolean;
}
