// The offset up to which a replica's append-only file is on the disk: what it reports as FACK, and WAITAOF counts.
//
// The file has positions of its own, because the stream has bytes that the file has not, such as PING and GETACK. So each report of the
// file's progress pairs its position with the offset of that moment. When the position is synced, so is the offset. An offset that has
// grown without a write shares the position before it, and needs no further fsync.

import type { FileProgress } from './contract.ts';

/** Under `appendfsync no` positions are rarely synced. Beyond this many, the newest pair is replaced, which only delays its FACK. */
const MARKS_MAX = 1024;

export const NOT_SYNCED = -1;

/** The offset up to which an append-only file has the stream on the disk. */
export class SyncedOffset {
  /** -1 while nothing is. */
  offset: number = NOT_SYNCED;
  /** The pairs that are not synced yet, oldest first. */
  #marks: { position: number; offset: number }[] = [];

  /** The stream has been applied up to `offset`. Returns whether the synced offset has changed. */
  update(file: FileProgress | null, offset: number): boolean {
    const before = this.offset;
    if (file === null) this.clear();
    else this.#advance(file, offset);
    return this.offset !== before;
  }

  #advance({ position, syncedPosition }: FileProgress, offset: number): void {
    const marks = this.#marks;
    if (marks.length === MARKS_MAX || marks.at(-1)?.position === position) marks.pop();
    marks.push({ position, offset });
    while (marks.length > 0 && marks[0].position <= syncedPosition) {
      this.offset = marks.shift()!.offset;
    }
  }

  /** The offsets so far belong to another history, or the file is off. */
  clear(): void {
    this.offset = NOT_SYNCED;
    this.#marks = [];
  }
}
