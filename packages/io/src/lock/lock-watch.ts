// Hot path (per turn with writes). Shows with one system call that a lock file is still in its place: the removal or replacement of any
// of its names changes its inode. A network file system caches that state, so this works only on local ones.

import { closeSync, fstatSync, openSync, type Stats, statfsSync } from 'node:fs';

/** The types that statfs(2) reports on Linux. */
const LOCAL_TYPES = {
  ext4: 0xef53,
  xfs: 0x58465342,
  btrfs: 0x9123683e,
  zfs: 0x2fc12fc1,
  tmpfs: 0x01021994,
  overlay: 0x794c7630,
};

export class LockWatch {
  readonly #descriptor: number;
  /** The inode at the last time when all its names were in place. */
  #known: Stats | null = null;

  private constructor(descriptor: number) {
    this.#descriptor = descriptor;
  }

  /** Null if the file cannot be watched. */
  static open(path: string): LockWatch | null {
    try {
      const isLocal =
        process.platform === 'linux' && Object.values(LOCAL_TYPES).includes(statfsSync(path).type);
      return isLocal ? new LockWatch(openSync(path, 'r')) : null;
    } catch {
      return null;
    }
  }

  /** `verify` reads all names of the file. It is called only after a change. */
  isInPlace(verify: () => boolean): boolean {
    const stats = fstatSync(this.#descriptor);
    if (stats.nlink === this.#known?.nlink && stats.ctimeMs === this.#known.ctimeMs) return true;
    // A tool may have put a copy in the place of the watched file.
    this.#known = stats.nlink > 0 && verify() ? stats : null;
    return this.#known !== null;
  }

  close(): void {
    closeSync(this.#descriptor);
  }
}
