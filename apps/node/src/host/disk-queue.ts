// Shares libuv's thread pool. It has four threads, and its size is fixed before our code runs, because the module loader uses it.
// A disk that hangs keeps every thread that touches it, so the threads are budgeted:
//
// - two for the append-only file: one write and one fsync;
// - one for this queue: snapshots, the manifest, renames and removals, one system call at a time;
// - one for nodes.conf and DNS, which therefore never wait for the data files.

import { type FileSystem, type Maybe, nodeFileSystem, type OpenFile } from '@slotmesh/io';

/** A large file is flushed in steps of this size. One huge fsync at its end would delay every other fsync of the file system. */
export const UNSYNCED_BYTES_MAX: number = 16 * 1024 * 1024;

/** The pool belongs to the process, so all servers in it share the queue. */
let last: Promise<unknown> = Promise.resolve();

/** Starts an operation when all that were queued before it have ended. */
export function queued<T>(operation: () => Maybe<T>): Promise<T> {
  const result = last.then(operation);
  last = result.catch(() => undefined);
  return result;
}

/** `fileSystem` with every operation queued, and with large files flushed while they are written. */
export function throughQueue(fileSystem: FileSystem): FileSystem {
  return {
    create: async (path, mode) => queuedFile(await queued(() => fileSystem.create(path, mode))),
    rename: (from, to) => queued(() => fileSystem.rename(from, to)),
    link: (from, to) => queued(() => fileSystem.link(from, to)),
    unlink: (path) => queued(() => fileSystem.unlink(path)),
    syncDirectory: (path) => queued(() => fileSystem.syncDirectory(path)),
  };
}

function queuedFile(file: OpenFile): OpenFile {
  let unsyncedBytes = 0;
  const sync = (): Promise<void> => {
    unsyncedBytes = 0;
    return queued(() => file.sync());
  };
  return {
    async write(bytes, offset) {
      if (unsyncedBytes === UNSYNCED_BYTES_MAX) await sync();
      const part = bytes.subarray(0, offset + UNSYNCED_BYTES_MAX - unsyncedBytes);
      const count = await queued(() => file.write(part, offset));
      unsyncedBytes += count;
      return count;
    },
    sync,
    close: () => queued(() => file.close()),
  };
}

export const queuedFileSystem: FileSystem = throughQueue(nodeFileSystem);
