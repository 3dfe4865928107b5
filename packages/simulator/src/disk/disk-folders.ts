// The disk of the append-only file as one process uses it. Each operation of the host is the same series of system calls as in
// apps/node. Each call is an event of its own: it takes its time, may fail, and may be the last one before a crash.

import type {
  AppendFile,
  ByteSource,
  FileDone,
  FileFailure,
  FolderEntry,
  HostFolders,
  HostTime,
} from '@slotmesh/server';
import type { SectorFile, SyncPoint } from './sector-file.ts';
import {
  perform,
  removeLeftovers,
  removing,
  replacing,
  type Steps,
  syncingName,
  unlessFailing,
  writing,
} from './steps.ts';
import { type DiskOperation, folderOf, type VirtualDisk } from './virtual-disk.ts';

/** Any system call may take this long on a sound disk. An inline write counts it as part of its turn. */
const MOMENT_MS = 1;

/** The thread that makes inline writes. */
export interface MainThread {
  work(forMs: number): void;
  /** It runs nothing after this turn, until the returned function is called. */
  block(): () => void;
}

export class DiskFolders implements HostFolders {
  readonly #disk: VirtualDisk;
  readonly #time: HostTime;
  readonly #thread: MainThread | null;
  #temporaries = 0;

  /** `time` is the process: when it ends, its operations stay half done. Without `thread`, nothing is written inline. */
  constructor(disk: VirtualDisk, time: HostTime, thread: MainThread | null = null) {
    this.#thread = thread;
    this.#disk = disk;
    this.#time = time;
    disk.wallMs = () => time.wallMs();
  }

  list(folder: string): readonly FolderEntry[] | null {
    const entries = this.#disk.list(folder)?.map(([path, { sizeBytes, modifiedMs }]) => {
      return { name: nameOf(path), sizeBytes, modifiedMs };
    });
    return entries ?? null;
  }

  create(folder: string, done: FileDone): void {
    this.#run(this.#creating(folder), done);
  }

  *#creating(folder: string): Steps {
    yield 'create';
    this.#disk.createFolder(folder);
    yield* syncingName(this.#disk, folder);
  }

  move(from: string, to: string, done: FileDone): void {
    this.#run(this.#moving(from, to), done);
  }

  *#moving(from: string, to: string): Steps {
    yield 'rename';
    this.#disk.rename(from, to);
    yield* syncingName(this.#disk, to);
    if (folderOf(from) !== folderOf(to)) yield* syncingName(this.#disk, from);
  }

  remove(path: string, done: FileDone): void {
    this.#run(removing(this.#disk, path), done);
  }

  openAppend(
    path: string,
    keepBytes: number,
    done: (file: AppendFile | null, failure: FileFailure | null) => void,
  ): void {
    this.#run(this.#opening(path, keepBytes), (failure) =>
      done(failure === null ? this.#appendFile(this.#disk.open(path)) : null, failure),
    );
  }

  *#opening(path: string, keepBytes: number): Steps {
    yield 'create';
    const file = this.#disk.open(path);
    file.modifiedMs = this.#time.wallMs();
    yield 'write';
    this.#disk.cut(file, keepBytes);
    yield* syncingName(this.#disk, path);
  }

  #appendFile(file: SectorFile): AppendFile {
    const inFlight = new Set<'write' | 'sync'>();
    let isClosed = false;
    const run = (kind: 'write' | 'sync', steps: Steps, done: FileDone): void => {
      if (isClosed) return;
      if (inFlight.has(kind)) throw new Error(`a second ${kind} of an append-only file in flight`);
      inFlight.add(kind);
      this.#run(steps, (failure) => {
        inFlight.delete(kind);
        if (!isClosed) done(failure);
      });
    };
    const thread = this.#thread;
    return {
      ...(thread !== null && {
        writeInline: (position: number, bytes: Uint8Array): boolean => {
          if (inFlight.size > 0) throw new Error('an inline write beside an operation in flight');
          return !isClosed && !this.#stalls(thread) && this.#writeOnce(file, position, bytes);
        },
      }),
      write: (position, bytes, done) =>
        run('write', writing(this.#disk, file, bytes, position), done),
      sync: (done) => run('sync', this.#syncing(file, file.syncPoint()), done),
      close: () => {
        isClosed = true;
      },
    };
  }

  /** A turn cannot be suspended. So the thread stalls after it, and the write counts as not done, which holds its replies back. */
  #stalls(thread: MainThread): boolean {
    const { faults } = this.#disk;
    let unblock = (): void => undefined;
    if (faults.hangs?.('write', () => unblock())) {
      unblock = thread.block();
      return true;
    }
    const delayMs = faults.delayMs('write');
    if (delayMs <= MOMENT_MS) return false;
    thread.work(delayMs);
    return true;
  }

  #writeOnce(file: SectorFile, position: number, bytes: Uint8Array): boolean {
    let count = 0;
    unlessFailing(() => {
      count = this.#disk.write(file, bytes, position);
    });
    return count === bytes.length;
  }

  /** As `HostFiles.replace`. */
  replace(path: string, content: Uint8Array | ByteSource, done: FileDone): void {
    const temporary = `${path}.tmp-${Math.floor(this.#time.wallMs())}-${this.#temporaries++}`;
    const pauseMs = (): number => (content instanceof Uint8Array ? 0 : (content.pauseMs ?? 0));
    this.#run(replacing(this.#disk, { path, bytes: content, temporary }), done, pauseMs);
  }

  /** As `HostFiles.removeLeftovers`. */
  removeLeftovers(path: string): readonly string[] {
    return removeLeftovers(this.#disk, path).map(nameOf);
  }

  *#syncing(file: SectorFile, point: SyncPoint): Steps {
    yield 'sync';
    this.#disk.sync(file, point);
  }

  /** The callback is an event of its own too. `pauseMs`: the time until the next turn. */
  #run(steps: Steps, done: FileDone, pauseMs = (): number => 0): void {
    const wait = (operation: DiskOperation | null, next: () => void): void => {
      if (operation !== null && this.#disk.faults.hangs?.(operation, () => this.#time.soon(next)))
        return;
      const delayMs = operation === null ? pauseMs() : this.#disk.faults.delayMs(operation);
      if (delayMs > 0) this.#time.after(delayMs, next);
      else this.#time.soon(next);
    };
    perform(steps, wait, (failure) => this.#time.soon(() => done(failure)));
  }
}

function nameOf(path: string): string {
  return path.slice(path.lastIndexOf('/') + 1);
}
