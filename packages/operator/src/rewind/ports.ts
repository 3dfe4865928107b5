// What a rewind needs from the program that runs it, beside the surroundings of an import.

import type { AofFiles } from '@slotmesh/aof';
import type { ImportHost } from '../import/ports.ts';
import type { Point } from './point.ts';

/** Files that exist until the tool ends. */
export interface Scratch extends AofFiles {
  /** Creates the file if needed. @throws ImportError */
  append(name: string, bytes: Uint8Array): void;
  remove(name: string): void;
}

/** What a server would load. Each chunk is valid until the next one. */
export interface LoggedData {
  /** An RDB file. Null if the data begin empty. */
  readonly snapshot: Iterable<Uint8Array> | null;
  /** The bytes of each file of commands. */
  readonly commands: readonly Iterable<Uint8Array>[];
  readonly databases: number;
  /** Gets each key of the loaded data, with the memory that it takes. A key for which it is false is left out. */
  readonly keeps?: (database: number, key: Uint8Array, memoryBytes: number) => boolean;
}

/** The surroundings of one run. */
export interface RewindHost extends ImportHost {
  readonly scratch: Scratch;
  /** Loads the data as a node would, and passes them on as an RDB file. Returns the memory that they take. It may throw any error. */
  replay(data: LoggedData, write: (bytes: Uint8Array) => void): number;
}

/** What the operator has asked for. */
export interface RewindCommand {
  /** A point, or a time before the present by the cluster's clocks. `continue` and `abort` concern an unfinished rewind. */
  readonly until: Point | { readonly agoMs: number } | 'list' | 'continue' | 'abort';
  /** A glob pattern, as `losslessTextOf` gives its bytes. With it, `missingOnly` or `database`, clients keep working. */
  readonly match?: string | undefined;
  readonly missingOnly?: boolean | undefined;
  /** Only the keys of this database. */
  readonly database?: number | undefined;
}
