// Where requests go, and who hears of their replies.

import type { RoutedRequest } from '@slotmesh/router';

/** A connection to a node, or something in its place. */
export interface RequestLink {
  /** See `RouterEffects.send`. */
  send(request: RoutedRequest, isAsking: boolean): void;
}

/** Sends nothing. For a caller whose client has left. */
export const NO_LINK: RequestLink = { send: () => undefined };
