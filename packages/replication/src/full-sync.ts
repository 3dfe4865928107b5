// The state of a full synchronization, at the replica.

import type { Bulk } from './bulk.ts';
import type { GivenUp } from './copies/given-up.ts';
import type { CopyPosition } from './copies/position.ts';

export class FullSync {
  /** That of the snapshot. Its id is empty after SYNC, which names none. */
  readonly position: CopyPosition;
  /** See `History`. */
  readonly lastChange: number;
  /** The snapshot is not read until these writes are saved. */
  unsaved: GivenUp | null;
  /** Null until its first line has come. */
  bulk: Bulk | null = null;
  load = 0;
  replaces: 'now' | 'atEnd' = 'atEnd';
  /** The history of the old data set when the transfer ended; null before that, or if it had none. */
  former: {
    readonly position: CopyPosition;
    readonly db: number;
    readonly isSynced: boolean;
  } | null = null;

  constructor(position: CopyPosition, lastChange: number, unsaved: GivenUp | null) {
    this.lastChange = lastChange;
    this.position = position;
    this.unsaved = unsaved;
  }
}
