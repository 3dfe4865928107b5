// An intact copy is not copied again. PSYNC continues only from the exact end of a replica's stream, and only from the backlog. After
// a crash that rarely works: the streams end with different marks, and the backlog is gone. So with durable writes a replica may move:
//
// 1. The replica announces its position, and the offset of its last change.
// 2. If the replica has no change after the fork, its data are those of the primary at the fork. It goes back to the fork.
// 3. If the backlog does not reach back to the fork, the primary sends a bridge: the changes in between, as one transaction from its
//    append-only file. The replica executes the bridge, and moves to the offset where the bridge ends.
//
// A bridge has other bytes than the stream had, so it enters no backlog.

import { type CopyPosition, compareCopies, type Fork } from './copies/position.ts';
import type { History } from './history.ts';

const LAST_CHANGE = /^last-change:(\d{1,16})$/;
const RESUME = /^(\d{1,16})\/(\d{1,10})\/(\d{1,10})$/;

/** Where a replica continues the stream, and the database that is selected there. */
export interface Resumption {
  readonly offset: number;
  readonly db: number;
  /** The length of the bridge that follows the reply to PSYNC; 0 if the replica lacks no change. */
  readonly bridgeBytes: number;
}

/** What a replica has announced about its data. */
interface AnnouncedCopy {
  readonly position: CopyPosition | null;
  readonly lastChange: number;
}

/** Null unless the data of `copy` are those that `primary` had at their fork. */
export function intactFork(copy: AnnouncedCopy, primary: CopyPosition): Fork | null {
  const { position, lastChange } = copy;
  const fork = position && compareCopies(position, primary).fork;
  if (position === null || fork === null) return null;
  return Math.max(lastChange, position.lastWrite) <= fork.offset ? fork : null;
}

/** Null if the replica needs a snapshot. */
export function findResumption(
  history: History,
  copy: AnnouncedCopy,
): (Resumption & { readonly bridge: readonly Uint8Array[] }) | null {
  const { log, origin, loaded } = history;
  const fork = intactFork(copy, history.position);
  if (log === null || fork === null) return null;
  if (fork.offset <= origin.offset && fork.id !== origin.id) return null;
  const at = (offset: number, db: number, bridge: readonly Uint8Array[] = []) => {
    const bridgeBytes = bridge.reduce((sum, { length }) => sum + length, 0);
    return { offset, db: Math.max(db, 0), bridge, bridgeBytes };
  };
  // The replica knows the database at the fork.
  if (fork.offset >= log.first - 1) return at(fork.offset, 0);
  if (fork.offset >= history.lastChange) return at(history.offset, history.db);
  if (loaded?.offset !== log.first - 1 || fork.offset < loaded.changes.fromOffset) return null;
  return at(loaded.offset, loaded.db, loaded.changes.transactionAfter(fork.offset, loaded.db));
}

/** A replica allows a resumption by this value of `REPLCONF capa`. A primary then adds its own to `+FULLRESYNC`. */
export function lastChangeCapability({ lastChange }: History): string {
  return `last-change:${lastChange}`;
}

/** Null for another capability. */
export function announcedLastChange(value: string): number | null {
  const match = LAST_CHANGE.exec(value);
  return match && Number(match[1]);
}

export function formatResumption({ offset, db, bridgeBytes }: Resumption): string {
  return `${offset}/${db}/${bridgeBytes}`;
}

/** Null for any other text. */
export function parseResumption(text: string): Resumption | null {
  const [offset, db, bridgeBytes] = RESUME.exec(text)?.slice(1).map(Number) ?? [];
  return Number.isSafeInteger(offset) ? { offset, db, bridgeBytes } : null;
}
