// Hot path (per turn with writes). Stops a server that is no longer the only writer of its files, before it damages one.
//
// That happens where no lock works: beside an earlier release in another container, on a network file system without locks, or after
// the lock file was deleted. The other writer leaves one of two traces: its lock has replaced ours, or it has appended to
// our append-only file. From then on every change of a file fails, so the server refuses writes as it does on a broken disk.

import { closeSync, openSync, readSync } from 'node:fs';
import { FileError, type FileSystem } from '@slotmesh/io';
import { HeldLock } from '@slotmesh/io/internal';
import type { AppendFile, FileDone, FileLock, HostFolders } from '@slotmesh/server';

/** Appends within this time share one check. Another writer needs longer from taking the lock to reading the files. */
const CHECK_INTERVAL_MS = 1;
/** The lock files are read this often. In between, it is enough that they look untouched. */
const READ_INTERVAL_MS = 100;
const ONE_BYTE = new Uint8Array(1);

/** An append-only file that is open, and the size that our own writes can have given it. */
interface OpenFile {
  readonly path: string;
  /** Still shows the size after the other writer's rewrite has deleted the file. */
  readonly descriptor: number;
  sizeBytesMax: number;
}

export class WriterFence {
  readonly #locks = new Map<HeldLock, string>();
  readonly #files = new Set<OpenFile>();
  #failure: FileError | null = null;
  #checkedMs = Number.NEGATIVE_INFINITY;
  #readMs = Number.NEGATIVE_INFINITY;

  lock(paths: readonly string[]): FileLock {
    const lock = HeldLock.acquire(paths);
    this.#locks.set(lock, paths[0]);
    return {
      release: () => {
        this.#locks.delete(lock);
        try {
          lock.release();
        } catch {
          // A folder that cannot be reached must not stop the server's end. The next server takes over a lock whose holder is dead.
        }
      },
    };
  }

  /** A file is replaced by its rename, which may come long after its first byte. */
  guardRenames(fileSystem: FileSystem): FileSystem {
    return {
      ...fileSystem,
      rename: (from, to) => {
        if (this.#check() !== null) throw this.#failure;
        return fileSystem.rename(from, to);
      },
    };
  }

  guard(folders: HostFolders): HostFolders {
    return {
      list: (folder) => folders.list(folder),
      space: (folder) => folders.space?.(folder) ?? null,
      remake: (folder) => folders.remake?.(folder) ?? false,
      create: (folder, done) => folders.create(folder, done),
      move: (from, to, done) => this.#passes(done) && folders.move(from, to, done),
      remove: (path, done) => this.#passes(done) && folders.remove(path, done),
      openAppend: (path, keepBytes, done) => {
        if (!this.#passes((failure) => done(null, failure))) return;
        folders.openAppend(path, keepBytes, (file, failure) => {
          if (file === null) return done(null, failure);
          let descriptor: number;
          try {
            descriptor = openSync(path, 'r');
          } catch (error) {
            file.close();
            return done(null, new FileError('open', path, error));
          }
          done(this.#guardFile(file, { path, descriptor, sizeBytesMax: keepBytes }), null);
        });
      },
    };
  }

  #guardFile(file: AppendFile, open: OpenFile): AppendFile {
    this.#files.add(open);
    return {
      write: (position, bytes, done) => {
        const failure = this.#checkForAppend();
        if (failure !== null) {
          setImmediate(() => this.#files.has(open) && done(failure));
          return;
        }
        open.sizeBytesMax = Math.max(open.sizeBytesMax, position + bytes.length);
        file.write(position, bytes, done);
      },
      writeInline: (position, bytes) => {
        if (this.#checkForAppend() !== null) return false;
        open.sizeBytesMax = Math.max(open.sizeBytesMax, position + bytes.length);
        return file.writeInline?.(position, bytes) ?? false;
      },
      sync: (done) => file.sync(done),
      close: () => {
        if (this.#files.delete(open)) closeSync(open.descriptor);
        file.close();
      },
    };
  }

  /** Otherwise `done` gets the failure. */
  #passes(done: FileDone): boolean {
    const failure = this.#check();
    if (failure !== null) setImmediate(() => done(failure));
    return failure === null;
  }

  #checkForAppend(): FileError | null {
    const nowMs = performance.now();
    if (nowMs - this.#checkedMs < CHECK_INTERVAL_MS) return this.#failure;
    this.#checkedMs = nowMs;
    const isQuick = nowMs - this.#readMs < READ_INTERVAL_MS;
    if (!isQuick) this.#readMs = nowMs;
    return this.#check(isQuick);
  }

  #check(isQuick = false): FileError | null {
    if (this.#failure !== null) return this.#failure;
    const path = this.#findTrace(isQuick);
    if (path !== null) this.#failure = new FileError('write', path, { code: 'ANOTHER_WRITER' });
    return this.#failure;
  }

  #findTrace(isQuick: boolean): string | null {
    try {
      for (const { path, descriptor, sizeBytesMax } of this.#files) {
        // Cheaper than fstat, whose result is five objects.
        if (readSync(descriptor, ONE_BYTE, 0, 1, sizeBytesMax) > 0) return path;
      }
      for (const [lock, path] of this.#locks) {
        if (!(isQuick && lock.isUntouched) && lock.isTaken) return path;
      }
    } catch {
      // A file that cannot be looked at, as without a free descriptor, is no sign of a writer.
    }
    return null;
  }
}
