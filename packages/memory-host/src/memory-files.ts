// The files of one machine, in memory. They outlive the processes that write them. Everything that would wait for a disk is done in a later
// turn.

import { type OptionRules, option, readOptions } from '@slotmesh/machine/internal';
import { concatBytes } from '@slotmesh/resp/internal';
import type {
  ByteSource,
  FileFailure,
  FileLock,
  FileReader,
  HostFiles,
  HostFolders,
  HostTime,
  ReplaceOptions,
  TakePiece,
  TemporaryFile,
} from '@slotmesh/server';
import { type MemoryDisk, operate, store } from './memory-disk.ts';
import { MemoryFolders } from './memory-folders.ts';

const RULES: OptionRules<ReplaceOptions> = {
  previousPath: option.text,
  isUrgent: option.flag,
};

const READ_BYTES = 64 * 1024;

/** The files of one machine, in memory. They outlive the processes that write them. */
export class MemoryFiles implements HostFiles {
  readonly folders: HostFolders;
  readonly #disk: MemoryDisk;
  readonly #time: HostTime;

  /** `time` is the process that uses the files. */
  constructor(disk: MemoryDisk, time: HostTime) {
    this.#disk = disk;
    this.#time = time;
    this.folders = new MemoryFolders(disk, time);
  }

  resolve(directory: string, path: string): string {
    return path.startsWith('/') ? path : `${directory.replace(/\/$/, '')}/${path}`;
  }

  read(path: string): Uint8Array | null {
    return this.#disk.files.get(path) ?? null;
  }

  open(path: string): FileReader | null {
    const bytes = this.read(path);
    return bytes === null ? null : new MemoryReader(bytes, this.#time);
  }

  replace(
    path: string,
    content: Uint8Array | ByteSource,
    done: (failure: FileFailure | null) => void,
    options: ReplaceOptions = {},
  ): void {
    const { previousPath } = readOptions(RULES, options);
    const finish = (bytes: Uint8Array): void => {
      const previous = this.read(path);
      if (previousPath !== undefined && previous !== null) {
        this.#disk.files.set(previousPath, previous);
      }
      store(this.#disk, this.#time, path, bytes);
      done(null);
    };
    const finishLater = (bytes: Uint8Array): void =>
      operate(this.#disk, this.#time, { step: 'replace', path }, (failure) => {
        if (failure === null) finish(bytes);
        else done(failure);
      });
    if (ArrayBuffer.isView(content)) finishLater(content);
    else this.#collect(content, [], this.#disk.intercept ? finishLater : finish, done);
  }

  #collect(
    source: ByteSource,
    pieces: Uint8Array[],
    finish: (bytes: Uint8Array) => void,
    failed: (failure: FileFailure) => void,
  ): void {
    const collect = (): void => {
      let piece: Uint8Array | null;
      try {
        piece = source.next();
      } catch (error) {
        source.close();
        failed(error as FileFailure);
        return;
      }
      if (piece === null) {
        source.close();
        finish(concatBytes(pieces));
        return;
      }
      if (piece.length > 0) pieces.push(piece.slice());
      this.#collect(source, pieces, finish, failed);
    };
    if (source.pauseMs) this.#time.after(source.pauseMs, collect);
    else this.#time.soon(collect);
  }

  replaceNow(path: string, content: Uint8Array): void {
    store(this.#disk, this.#time, path, content);
  }

  temporary(): TemporaryFile {
    return new MemoryTemporary(this.#time);
  }

  removeLeftovers(): readonly string[] {
    return [];
  }

  lock(path: string): FileLock {
    const { locks } = this.#disk;
    if (locks.has(path)) {
      const failure: FileFailure = { code: 'LOCKED', step: 'lock', holderPid: 1 };
      throw failure;
    }
    locks.set(path, this.#time);
    return { release: () => locks.delete(path) };
  }

  /** The process has ended: its locks are free. */
  processEnded(): void {
    for (const [path, holder] of this.#disk.locks) {
      if (holder === this.#time) this.#disk.locks.delete(path);
    }
  }
}

/** Reads bytes as a file. */
export class MemoryReader implements FileReader {
  readonly sizeBytes: number;
  readonly #bytes: Uint8Array;
  readonly #time: HostTime;
  #at = 0;
  #isClosed = false;

  constructor(bytes: Uint8Array, time: HostTime) {
    this.#bytes = bytes;
    this.#time = time;
    this.sizeBytes = bytes.length;
  }

  next(take: TakePiece): void {
    this.#time.soon(() => {
      if (this.#isClosed) return;
      const piece = this.#bytes.slice(this.#at, this.#at + READ_BYTES);
      this.#at += piece.length;
      take(piece.length === 0 ? null : piece, null);
    });
  }

  close(): void {
    this.#isClosed = true;
  }
}

/** A temporary file in memory. */
export class MemoryTemporary implements TemporaryFile {
  readonly unwrittenBytes = 0;
  readonly #time: HostTime;
  readonly #pieces: Uint8Array[] = [];
  #isClosed = false;

  constructor(time: HostTime) {
    this.#time = time;
  }

  write(bytes: Uint8Array): void {
    this.#pieces.push(bytes);
  }

  whenWritten(ready: (failure: FileFailure | null) => void): void {
    this.#time.soon(() => {
      if (!this.#isClosed) ready(null);
    });
  }

  read(): FileReader {
    return new MemoryReader(this.bytes(), this.#time);
  }

  readInto(bytes: Uint8Array, done: (failure: FileFailure | null) => void): void {
    bytes.set(this.bytes().subarray(0, bytes.length));
    this.whenWritten(done);
  }

  /** Everything that was written. */
  bytes(): Uint8Array {
    return concatBytes(this.#pieces);
  }

  close(): void {
    this.#isClosed = true;
  }
}
