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
import { folderOf, type SectorDisk } from './sector-disk.ts';
import type { SectorFile, SyncPoint } from './sector-file.ts';
import { DiskFailure, type DiskOperation } from './virtual-disk.ts';

/** Yields each system call before it is made, or null to wait for the next turn. */
type Steps = Generator<DiskOperation | null, void>;

export class DiskFolders implements HostFolders {
  readonly #disk: SectorDisk;
  readonly #time: HostTime;
  #temporaries = 0;

  /** `time` is the process: when it ends, its operations stay half done. */
  constructor(disk: SectorDisk, time: HostTime) {
    this.#disk = disk;
    this.#time = time;
  }

  list(folder: string): readonly FolderEntry[] | null {
    const entries = this.#disk.list(folder)?.map(([path, { sizeBytes, modifiedMs }]) => {
      return { name: path.slice(path.lastIndexOf('/') + 1), sizeBytes, modifiedMs };
    });
    return entries ?? null;
  }

  create(folder: string, done: FileDone): void {
    this.#run(this.#creating(folder), done);
  }

  *#creating(folder: string): Steps {
    yield 'create';
    this.#disk.createFolder(folder);
    yield* this.#syncingName(folder);
  }

  move(from: string, to: string, done: FileDone): void {
    this.#run(this.#moving(from, to), done);
  }

  *#moving(from: string, to: string): Steps {
    yield 'rename';
    this.#disk.rename(from, to);
    yield* this.#syncingName(to);
    if (folderOf(from) !== folderOf(to)) yield* this.#syncingName(from);
  }

  remove(path: string, done: FileDone): void {
    this.#run(this.#removing(path), done);
  }

  *#removing(path: string): Steps {
    yield 'unlink';
    this.#disk.unlink(path);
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
    yield* this.#syncingName(path);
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
    return {
      write: (position, bytes, done) => run('write', this.#writing(file, position, bytes), done),
      sync: (done) => run('sync', this.#syncing(file, file.syncPoint()), done),
      close: () => {
        isClosed = true;
      },
    };
  }

  /** As `HostFiles.replace`. */
  replace(path: string, content: Uint8Array | ByteSource, done: FileDone): void {
    this.#run(this.#replacing(path, content), done);
  }

  *#replacing(path: string, content: Uint8Array | ByteSource): Steps {
    const temporary = `${path}.tmp-${Math.floor(this.#time.wallMs())}-${this.#temporaries++}`;
    yield 'create';
    const file = this.#disk.open(temporary);
    try {
      if (content instanceof Uint8Array) yield* this.#writing(file, 0, content);
      else yield* this.#writingPieces(file, content);
      yield* this.#syncing(file, file.syncPoint());
      yield 'rename';
      this.#disk.rename(temporary, path);
    } catch (error) {
      try {
        yield* this.#removing(temporary);
      } catch {
        // The next start finds the file.
      }
      throw error;
    }
    yield* this.#syncingName(path);
  }

  /** As `HostFiles.removeLeftovers`. */
  removeLeftovers(path: string): readonly string[] {
    const paths = (this.#disk.list(folderOf(path)) ?? []).map(([other]) => other);
    const leftovers = paths.filter((other) => other.startsWith(`${path}.tmp-`));
    for (const leftover of leftovers) this.#disk.unlink(leftover);
    return leftovers.map((leftover) => leftover.slice(leftover.lastIndexOf('/') + 1));
  }

  *#writingPieces(file: SectorFile, source: ByteSource): Steps {
    try {
      for (;;) {
        yield null;
        const piece = nextPiece(source);
        if (piece === null) return;
        yield* this.#writing(file, file.sizeBytes, piece);
      }
    } finally {
      source.close();
    }
  }

  *#writing(file: SectorFile, position: number, bytes: Uint8Array): Steps {
    for (let at = 0; at < bytes.length; ) {
      yield 'write';
      at += this.#disk.write(file, position + at, bytes.subarray(at));
      file.modifiedMs = this.#time.wallMs();
    }
  }

  *#syncing(file: SectorFile, point: SyncPoint): Steps {
    yield 'sync';
    this.#disk.sync(file, point);
  }

  *#syncingName(path: string): Steps {
    yield 'syncDirectory';
    this.#disk.syncFolder(folderOf(path));
  }

  /** Makes the next system call, and schedules the one after it. The callback is an event of its own too. */
  #run(steps: Steps, done: FileDone): void {
    let failure: FileFailure | null = null;
    try {
      const step = steps.next();
      if (!step.done) {
        const delayMs = step.value === null ? 0 : this.#disk.faults.delayMs(step.value);
        const resume = (): void => this.#run(steps, done);
        if (delayMs > 0) this.#time.after(delayMs, resume);
        else this.#time.soon(resume);
        return;
      }
    } catch (error) {
      if (error instanceof SourceFailure) failure = error.cause as FileFailure;
      else if (error instanceof DiskFailure) failure = error;
      else throw error;
    }
    this.#time.soon(() => done(failure));
  }
}

/** Wraps what a {@link ByteSource} threw. That ends its replacement, whereas a bug of the simulator ends the run. */
class SourceFailure extends Error {}

function nextPiece(source: ByteSource): Uint8Array | null {
  try {
    return source.next();
  } catch (cause) {
    throw new SourceFailure('the source of a file failed', { cause });
  }
}
