// Looks for two faults of the append-only file that no system call reports: a disk that hangs, and files that were deleted while open.

import type { HostTime, Log } from '../../runtime/host.ts';
import { ProgressWatch } from '../../runtime/progress-watch.ts';
import type { Folder } from './folder.ts';
import type { WritePath } from './write-path.ts';

const HANGING_MS = 3000;
/** The folder is listed this often, and only after writes, so an idle node does not touch its disk. */
const LISTING_INTERVAL_MS = 2000;

export class FileWatch {
  readonly #path: WritePath;
  readonly #time: HostTime;
  readonly #log: Log;
  readonly #progress = new ProgressWatch();
  #listedMs = 0;
  #listedPosition = 0;

  constructor(path: WritePath, log: Log) {
    this.#path = path;
    this.#time = path.time;
    this.#log = log;
  }

  /** To be called at each beat. `isExcused`: the file waits for something else than the disk. */
  reportHanging(isExcused: boolean): void {
    const { failure, blockedAt, hasOtherData } = this.#path;
    const progress = this.#progress;
    const wasHanging = progress.stalledMs >= HANGING_MS;
    progress.look(
      this.#time.monotonicMs(),
      isExcused || hasOtherData || failure !== null ? null : blockedAt,
    );
    if (wasHanging || progress.stalledMs < HANGING_MS) return;
    this.#log.warning(
      `The disk of the append-only file has not answered for ${HANGING_MS / 1000} seconds. Writes and a shutdown wait for it.`,
    );
  }

  /** Whether a rewrite has to replace deleted files. To be called while no other job changes the folder. */
  findsDeleted(folder: Folder): boolean {
    const { syncedPosition } = this.#path;
    if (syncedPosition <= this.#listedPosition) return false;
    const nowMs = this.#time.monotonicMs();
    if (nowMs - this.#listedMs < LISTING_INTERVAL_MS) return false;
    this.#listedMs = nowMs;
    this.#listedPosition = syncedPosition;
    return this.findsDeletedNow(folder);
  }

  /** The same, whether or not a look is due. */
  findsDeletedNow(folder: Folder): boolean {
    const path = this.#path.appender?.isListed ? folder.missingFile() : null;
    if (path !== null)
      this.#log.warning(
        `${path} was deleted or moved. A restart loses data until a rewrite has finished.`,
      );
    return path !== null;
  }
}
