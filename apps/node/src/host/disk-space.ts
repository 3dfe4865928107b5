// The size of a disk from the result of statfs, whose `bsize` is not always the unit of its counts.

/** What `fs.statfsSync` gives. Node.js has `frsize` from version 26 on. */
interface BlockCounts {
  readonly type: number;
  readonly bsize: number;
  readonly frsize?: number;
  readonly blocks: number;
  readonly bavail: number;
}

/** On these file systems of Linux, `bsize` is the size of a transfer: FUSE with virtiofs, and the shared folders of Docker Desktop. */
const TRANSFER_SIZE_TYPES: readonly number[] = [0x65735546, 0x6a656a63];
/** Their usual unit. If it is larger, the disk seems too small, and is not filled. */
const UNIT_BYTES = 4096;

/** Null if the file system has no size. */
export function spaceOf({
  type,
  bsize,
  frsize,
  blocks,
  bavail,
}: BlockCounts): { totalBytes: number; freeBytes: number } | null {
  const unitBytes =
    frsize || (TRANSFER_SIZE_TYPES.includes(type) ? Math.min(bsize, UNIT_BYTES) : bsize);
  return blocks > 0 ? { totalBytes: unitBytes * blocks, freeBytes: unitBytes * bavail } : null;
}
