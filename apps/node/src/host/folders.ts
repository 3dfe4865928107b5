// Hot path (per turn with writes): the write and the sync of the append-only file. Its other operations are here too.

import * as fs from 'node:fs';
import { mkdir } from 'node:fs/promises';
import { dirname, join } from 'node:path';
import { promisify } from 'node:util';
import { errorCode, FileError, type FileStep, type Maybe } from '@slotmesh/io';
import { inheritOwner } from '@slotmesh/io/internal';
import type { AppendFile, FileDone, FileFailure, FolderEntry, HostFolders } from '@slotmesh/server';
import { queued, queuedFileSystem } from './disk-queue.ts';
import { spaceOf } from './disk-space.ts';

/** Node.js refuses to write 2 GiB or more in one call. */
const WRITE_BYTES_MAX = 2 ** 30;
/** Without O_APPEND, with which Linux ignores the position of a write. */
const OPEN_FLAGS = fs.constants.O_WRONLY | fs.constants.O_CREAT;

const open = promisify(fs.open);
const truncate = promisify(fs.ftruncate);
const close = promisify(fs.close);

export class NodeFolders implements HostFolders {
  /** Whether a shutdown may create a deleted folder again. @internal */
  remakes = true;

  list(folder: string): readonly FolderEntry[] | null {
    try {
      return fs.readdirSync(folder).flatMap((name) => {
        // A removal may be in flight.
        const stats = fs.statSync(join(folder, name), { throwIfNoEntry: false });
        return stats?.isFile() ? [{ name, sizeBytes: stats.size, modifiedMs: stats.mtimeMs }] : [];
      });
    } catch (error) {
      if (errorCode(error) === 'ENOENT') return null;
      throw new FileError('read', folder, error);
    }
  }

  /** @internal */
  space(folder: string): { readonly totalBytes: number; readonly freeBytes: number } | null {
    try {
      return spaceOf(fs.statfsSync(folder));
    } catch {
      return null;
    }
  }

  /** @internal */
  remake(folder: string): boolean {
    if (!this.remakes || fs.existsSync(folder)) return false;
    try {
      fs.mkdirSync(dirname(folder), { recursive: true });
      // The former rights are unknown, and the data may be secret.
      fs.mkdirSync(folder, { recursive: true, mode: 0o700 });
      inheritOwner(folder);
      return true;
    } catch (error) {
      throw new FileError('open', folder, error);
    }
  }

  create(folder: string, done: FileDone): void {
    // An existing folder is synced too: the process that created it may have been killed before its sync.
    attempt(
      'open',
      folder,
      () => queued(() => mkdir(folder).then(() => inheritOwner(folder))),
      'EEXIST',
    )
      .then(() => syncName(folder))
      .then(() => done(null), done);
  }

  move(from: string, to: string, done: FileDone): void {
    attempt('rename', from, () => queuedFileSystem.rename(from, to))
      .then(() => syncName(to))
      .then(() => (dirname(from) === dirname(to) ? undefined : syncName(from)))
      .then(() => done(null), done);
  }

  remove(path: string, done: FileDone): void {
    const removed = attempt('clean up', path, () => queuedFileSystem.unlink(path), 'ENOENT');
    removed.then(() => done(null), done);
  }

  openAppend(
    path: string,
    keepBytes: number,
    done: (file: AppendFile | null, failure: FileFailure | null) => void,
  ): void {
    openAppendFile(path, keepBytes).then(
      (file) => done(file, null),
      (failure: FileFailure) => done(null, failure),
    );
  }
}

/** Rejects with a {@link FileError}, unless the operation succeeds or fails with the code `harmless`. */
async function attempt(
  step: FileStep,
  path: string,
  operation: () => Maybe<unknown>,
  harmless?: string,
): Promise<void> {
  try {
    await operation();
  } catch (error) {
    if (errorCode(error) !== harmless) throw new FileError(step, path, error);
  }
}

function syncName(path: string): Promise<void> {
  return attempt('fsync directory', path, () => queuedFileSystem.syncDirectory(dirname(path)));
}

async function openAppendFile(path: string, keepBytes: number): Promise<AppendFile> {
  const descriptor = await queued(() => open(path, OPEN_FLAGS, 0o644)).catch((error: unknown) => {
    throw new FileError('open', path, error);
  });
  inheritOwner(path);
  const file = new NodeAppendFile(path, descriptor);
  try {
    await attempt('write', path, () => queued(() => truncate(descriptor, keepBytes)));
    await syncName(path);
  } catch (error) {
    file.close();
    throw error;
  }
  return file;
}

class NodeAppendFile implements AppendFile {
  readonly #path: string;
  readonly #descriptor: number;
  #inFlight = 0;
  #isClosed = false;

  constructor(path: string, descriptor: number) {
    this.#path = path;
    this.#descriptor = descriptor;
  }

  write(position: number, bytes: Uint8Array, done: FileDone): void {
    if (this.#isClosed) return;
    this.#inFlight++;
    this.#writeFrom(0, position, bytes, done);
  }

  writeInline(position: number, bytes: Uint8Array): boolean {
    if (this.#isClosed) return false;
    try {
      return fs.writeSync(this.#descriptor, bytes, 0, bytes.length, position) === bytes.length;
    } catch {
      return false;
    }
  }

  #writeFrom(offset: number, position: number, bytes: Uint8Array, done: FileDone): void {
    const length = Math.min(bytes.length - offset, WRITE_BYTES_MAX);
    fs.write(this.#descriptor, bytes, offset, length, position + offset, (error, count) => {
      if (error !== null || offset + count === bytes.length) this.#ended('write', error, done);
      // A write that takes nothing and reports nothing would be repeated for ever.
      else if (count === 0) this.#ended('write', { code: 'ENOSPC' }, done);
      else this.#writeFrom(offset + count, position, bytes, done);
    });
  }

  sync(done: FileDone): void {
    if (this.#isClosed) return;
    this.#inFlight++;
    fs.fdatasync(this.#descriptor, (error) => this.#ended('fsync', error, done));
  }

  #ended(step: FileStep, error: unknown, done: FileDone): void {
    this.#inFlight--;
    if (this.#isClosed) this.#closeIfIdle();
    else done(error === null ? null : new FileError(step, this.#path, error));
  }

  close(): void {
    if (this.#isClosed) return;
    this.#isClosed = true;
    this.#closeIfIdle();
  }

  /** Off the event loop: closing a deleted file frees its blocks, which takes long. Only a sync vouches for the content, so errors are ignored. */
  #closeIfIdle(): void {
    if (this.#inFlight === 0) queued(() => close(this.#descriptor)).catch(() => undefined);
  }
}
