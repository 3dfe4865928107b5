// Operations of the host as series of system calls. Each call takes its time, may fail, and may be the last one before a crash.

import { runTask } from '@slotmesh/machine/internal';
import type { ByteSource } from '@slotmesh/server';
import type { SectorFile } from './sector-file.ts';
import {
  type DiskErrorCode,
  DiskFailure,
  type DiskOperation,
  folderOf,
  type VirtualDisk,
} from './virtual-disk.ts';

/** Yields each system call before it is made, or null to wait for the next turn. Throws a {@link DiskFailure}. */
export type Steps = Generator<DiskOperation | null, void>;

/** Wraps what a {@link ByteSource} threw. That ends its replacement, whereas a bug of the simulator ends the run. */
class SourceFailure extends Error {}

/** Makes the system calls. `wait` decides when each one is made. */
export function perform(
  steps: Steps,
  wait: (operation: DiskOperation | null, next: () => void) => void,
  done: (failure: DiskFailure | null) => void,
): void {
  const failed = (error: unknown): void => {
    if (error instanceof SourceFailure) done(error.cause as DiskFailure);
    else if (error instanceof DiskFailure) done(error);
    else throw error;
  };
  runTask<DiskOperation | null, void, void>(steps, wait, () => done(null), failed);
}

interface Replacement {
  readonly path: string;
  readonly bytes: Uint8Array | ByteSource;
  readonly temporary: string;
  /** Where the old file is kept. */
  readonly previous?: string;
}

/** The steps of `replaceFile` of @slotmesh/io, which cannot be stopped at any moment. A test compares the two. */
export function* replacing(
  disk: VirtualDisk,
  { path, bytes, temporary, previous }: Replacement,
): Steps {
  yield 'create';
  disk.create(temporary);
  try {
    yield* filling(disk, temporary, bytes);
    yield 'close';
    disk.close(temporary);
    if (previous !== undefined) {
      yield* removing(disk, previous);
      yield 'link';
      unlessFailing(() => disk.link(path, previous), 'ENOENT');
    }
    yield 'rename';
    disk.rename(temporary, path);
  } catch (error) {
    yield 'unlink';
    unlessFailing(() => disk.unlink(temporary));
    throw error;
  }
  yield* syncingName(disk, path);
}

function* filling(disk: VirtualDisk, name: string, bytes: Replacement['bytes']): Steps {
  try {
    yield* bytes instanceof Uint8Array ? writing(disk, name, bytes, 0) : copying(disk, name, bytes);
    yield 'sync';
    disk.sync(name);
  } catch (error) {
    yield 'close';
    unlessFailing(() => disk.close(name));
    throw error;
  }
}

function* copying(disk: VirtualDisk, name: string, source: ByteSource): Steps {
  try {
    for (let position = 0; ; ) {
      yield null;
      const piece = nextPiece(source);
      if (piece === null) return;
      yield* writing(disk, name, piece, position);
      position += piece.length;
    }
  } finally {
    source.close();
  }
}

function nextPiece(source: ByteSource): Uint8Array | null {
  try {
    return source.next();
  } catch (cause) {
    throw new SourceFailure('the source of a file failed', { cause });
  }
}

export function* writing(
  disk: VirtualDisk,
  file: string | SectorFile,
  bytes: Uint8Array,
  position: number,
): Steps {
  for (let at = 0; at < bytes.length; ) {
    yield 'write';
    at += disk.write(file, bytes.subarray(at), position + at);
  }
}

/** The file may be missing. */
export function* removing(disk: VirtualDisk, path: string): Steps {
  yield 'unlink';
  unlessFailing(() => disk.unlink(path), 'ENOENT');
}

export function* syncingName(disk: VirtualDisk, path: string): Steps {
  yield 'syncDirectory';
  disk.syncDirectory(folderOf(path));
}

/** Deletes what crashes have left of replacements of a file. Returns their paths. */
export function removeLeftovers(disk: VirtualDisk, path: string): string[] {
  const paths = (disk.list(folderOf(path)) ?? []).map(([other]) => other);
  const leftovers = paths.filter((other) => other.startsWith(`${path}.tmp-`));
  for (const leftover of leftovers) disk.unlink(leftover);
  return leftovers;
}

/** Ignores the failure of an operation that is not needed: with this code, or with any. */
export function unlessFailing(operation: () => void, code?: DiskErrorCode): void {
  try {
    operation();
  } catch (error) {
    if (!(error instanceof DiskFailure) || (code ?? error.code) !== error.code) throw error;
  }
}
