import { HeldLock } from './lock/held-lock.ts';

/**
 * A lock on a file. The kernel ends it with the process or the worker thread that holds it, so it is free at once after kill -9.
 * It also excludes other containers that share the folder.
 */
export class FileLock {
  readonly #held: HeldLock;

  private constructor(held: HeldLock) {
    this.#held = held;
  }

  /**
   * Locks `path` for this thread, until {@link release} or its end.
   * Throws a {@link FileLockedError} if a living process holds it (this one included), a {@link FileError} otherwise.
   */
  static acquire(path: string): FileLock {
    return new FileLock(HeldLock.acquire([path]));
  }

  /**
   * Whether another writer has replaced this lock. That can happen only where the kernel cannot be asked, or after the lock file was
   * deleted. Check it before a write, and stop if it is true. Throws a {@link FileError}.
   */
  get isTaken(): boolean {
    return this.#held.isTaken;
  }

  /** Gives the lock up. Safe to call again, and where the file has gone or is somebody else's by now. */
  release(): void {
    this.#held.release();
  }
}
