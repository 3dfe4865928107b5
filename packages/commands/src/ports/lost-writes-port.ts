// The writes that a node has given up, for LOSTWRITES and INFO. A `string` in a result is an error reply.

import type { InfoField } from '@slotmesh/metrics';

/** A file of lost writes. */
export interface LostWritesFile {
  readonly name: string;
  readonly sizeBytes: number;
  /** Unix time. */
  readonly modifiedMs: number;
  /** The file has the commands after this replication offset. Null for a whole copy. */
  readonly forkOffset: number | null;
  /** Its commands or keys. Null for a file of release 0.5.0. */
  readonly count: number | null;
}

/** The store of lost writes. It refuses every name that it would not list. */
export interface LostWritesPort {
  /** For INFO SLOTMESH. */
  fields(): InfoField[];
  /** The oldest first. */
  list(): readonly LostWritesFile[] | string;
  /** Some bytes from `offset` on; none at the end. */
  read(name: string, offset: number, done: (result: Uint8Array | string) => void): void;
  /** The file may be missing already. */
  delete(name: string, done: (error: string | null) => void): void;
}
