// Hot path (per turn with writes). Shows with one system call that a lock file is still in its place: the removal or replacement of any
// of its names changes its inode. A network file system caches that state, so this works only on local ones.
// It keeps no descriptor open, because a node at `maxclients` needs its last ones for saving.

import { type Stats, statfsSync, statSync } from 'node:fs';

/** The types that statfs(2) reports on Linux. */
const LOCAL_TYPES = {
  ext4: 0xef53,
  xfs: 0x58465342,
  btrfs: 0x9123683e,
  zfs: 0x2fc12fc1,
  tmpfs: 0x01021994,
  overlay: 0x794c7630,
};
const MAY_BE_MISSING = { throwIfNoEntry: false } as const;

export class LockWatch {
  readonly #path: string;
  /** The inode at the last time when all its names were in place. */
  #known: Stats | null = null;

  private constructor(path: string) {
    this.#path = path;
  }

  /** Null if the file cannot be watched. */
  static of(path: string): LockWatch | null {
    try {
      const isLocal =
        process.platform === 'linux' && Object.values(LOCAL_TYPES).includes(statfsSync(path).type);
      return isLocal ? new LockWatch(path) : null;
    } catch {
      return null;
    }
  }

  /** `verify` reads all names of the file. It is called only after a change. */
  isInPlace(verify: () => boolean): boolean {
    const stats = statSync(this.#path, MAY_BE_MISSING);
    if (stats === undefined) return false;
    if (this.#known !== null && isUnchanged(this.#known, stats)) return true;
    this.#known = verify() ? stats : null;
    return this.#known !== null;
  }
}

function isUnchanged(before: Stats, now: Stats): boolean {
  return now.ino === before.ino && now.nlink === before.nlink && now.ctimeMs === before.ctimeMs;
}
