// How MIGRATE reaches another server.

import type { CommandArgument } from '@slotmesh/resp';

/** Keys for another server, and how to reach it. */
export interface KeyTransferRequest {
  readonly host: string;
  readonly port: number;
  /** The transfer fails after this long without progress. */
  readonly timeoutMs: number;
  /** The arguments of AUTH; empty: the target needs none. */
  readonly credentials: readonly Uint8Array[];
  /** The number of the database at the target. */
  readonly database: number;
  readonly keyCount: number;
  /** In a cluster: the slot of the keys, and whether they stay here too. Keys of an open slot go only to a node of the cluster. */
  readonly origin?: { readonly slot: number; readonly isCopy: boolean };
  /** The command that stores key `i` at the target. Null: the key has expired. May be asked for twice. */
  restoreCommand(i: number): readonly CommandArgument[] | null;
}

/** The result of a MIGRATE. */
export interface KeyTransferOutcome {
  /** By key: the target has confirmed that it has the key. */
  readonly isStored: readonly boolean[];
  /** The error for the client; null on success. */
  readonly error: string | null;
}

/** Sends keys to another server. */
export interface TransferPort {
  /** Connections that are kept open for the next transfer. */
  readonly idleCount?: number;
  /** Stores keys on another server. Calls `done` once, in a later turn. */
  send(request: KeyTransferRequest, done: (outcome: KeyTransferOutcome) => void): void;
}
