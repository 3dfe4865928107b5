// The tasks of a `ClusterAdmin` are those of a coordinator, and may also ask for answers that are not RESP.

import type { CommandArgument } from '@slotmesh/resp';
import type { ClusterAnswer, ClusterRequest, NodeAddress } from '@slotmesh/slot-migration';

/** An answer that is read as bytes, on a connection of its own. */
export interface Download {
  readonly address: NodeAddress;
  /** As in a `NodeCall`. */
  readonly node?: string;
  /** Sent after the login. The replies do not matter. */
  readonly greeting: readonly (readonly CommandArgument[])[];
  /** Sent after those replies. */
  readonly command: readonly CommandArgument[];
  /** How long the node may be silent. */
  readonly timeoutMs: number;
  /** Takes the next bytes of the answer, which may change after the call. Returns true if the connection can be closed. */
  receive(chunk: Uint8Array, nowMs: number): boolean;
}

/** What the caller has to do next. */
export type AdminRequest =
  | ClusterRequest
  /** Run the downloads at the same time. The reply to each is null, or the reason why it has ended early. */
  | { readonly kind: 'download'; readonly downloads: readonly Download[] };

/** Like a `ClusterTask`. It may also throw an `AdminError`. */
export type AdminTask<T> = Generator<AdminRequest, T, ClusterAnswer>;
