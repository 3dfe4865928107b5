// Folders and growing files on a disk in memory. An operation changes the disk and calls back in one later turn.

import type {
  AppendFile,
  FileDone,
  FileFailure,
  FolderEntry,
  HostFolders,
  HostTime,
} from '@slotmesh/server';
import { type DiskOperation, type MemoryDisk, operate, store } from './memory-disk.ts';

export class MemoryFolders implements HostFolders {
  readonly #disk: MemoryDisk;
  readonly #time: HostTime;

  constructor(disk: MemoryDisk, time: HostTime) {
    this.#disk = disk;
    this.#time = time;
  }

  list(folder: string): readonly FolderEntry[] | null {
    const { files, folders, modifiedMs } = this.#disk;
    const prefix = folder.endsWith('/') ? folder : `${folder}/`;
    const inside = [...files].filter(([path]) => path.startsWith(prefix));
    if (inside.length === 0 && prefix !== '/' && !folders?.has(folder)) return null;
    return inside
      .map(([path, bytes]) => ({
        name: path.slice(prefix.length),
        sizeBytes: bytes.length,
        modifiedMs: modifiedMs?.get(path) ?? 0,
      }))
      .filter(({ name }) => !name.includes('/'));
  }

  create(folder: string, done: FileDone): void {
    this.#change({ step: 'create', path: folder }, done, (disk) => {
      disk.folders ??= new Set();
      disk.folders.add(folder);
      return null;
    });
  }

  move(from: string, to: string, done: FileDone): void {
    this.#change({ step: 'move', path: from }, done, ({ files, modifiedMs }) => {
      const bytes = files.get(from);
      if (bytes === undefined) return { code: 'ENOENT', step: 'rename' };
      files.delete(from);
      files.set(to, bytes);
      modifiedMs?.set(to, modifiedMs.get(from) ?? 0);
      return null;
    });
  }

  remove(path: string, done: FileDone): void {
    this.#change({ step: 'remove', path }, done, ({ files, modifiedMs }) => {
      files.delete(path);
      modifiedMs?.delete(path);
      return null;
    });
  }

  openAppend(
    path: string,
    keepBytes: number,
    done: (file: AppendFile | null, failure: FileFailure | null) => void,
  ): void {
    const opened: FileDone = (failure) =>
      done(failure === null ? new MemoryAppendFile(this.#disk, this.#time, path) : null, failure);
    this.#change({ step: 'openAppend', path }, opened, (disk) => {
      store(
        disk,
        this.#time,
        path,
        (disk.files.get(path) ?? new Uint8Array(0)).slice(0, keepBytes),
      );
      return null;
    });
  }

  #change(
    operation: DiskOperation,
    done: FileDone,
    change: (disk: MemoryDisk) => FileFailure | null,
  ): void {
    operate(this.#disk, this.#time, operation, (failure) => done(failure ?? change(this.#disk)));
  }
}

class MemoryAppendFile implements AppendFile {
  readonly #disk: MemoryDisk;
  readonly #time: HostTime;
  readonly #path: string;
  /** Has room to grow. The content on the disk is a view of its beginning, unless a test has replaced that. */
  #buffer = new Uint8Array(0);
  #view: Uint8Array | null = null;
  #isClosed = false;

  constructor(disk: MemoryDisk, time: HostTime, path: string) {
    this.#disk = disk;
    this.#time = time;
    this.#path = path;
  }

  write(position: number, bytes: Uint8Array, done: FileDone): void {
    this.#operate('write', done, () => this.#put(position, bytes));
  }

  /** Never changes bytes of an earlier content, so a test can keep one as a snapshot. */
  #put(position: number, bytes: Uint8Array): void {
    const before = this.#disk.files.get(this.#path);
    if (before === undefined) return;
    const sizeBytes = Math.max(before.length, position + bytes.length);
    if (before !== this.#view || position < before.length || sizeBytes > this.#buffer.length) {
      this.#buffer = new Uint8Array(sizeBytes * 2);
      this.#buffer.set(before);
    }
    this.#buffer.set(bytes, position);
    this.#view = this.#buffer.subarray(0, sizeBytes);
    store(this.#disk, this.#time, this.#path, this.#view);
  }

  sync(done: FileDone): void {
    this.#operate('sync', done, () => undefined);
  }

  #operate(step: 'write' | 'sync', done: FileDone, change: () => void): void {
    if (this.#isClosed) return;
    operate(this.#disk, this.#time, { step, path: this.#path }, (failure) => {
      if (failure === null) change();
      if (!this.#isClosed) done(failure);
    });
  }

  close(): void {
    this.#isClosed = true;
  }
}
