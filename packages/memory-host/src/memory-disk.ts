// A disk in memory, and how an operation reaches it.

import type { FileDone, FileFailure, HostTime } from '@slotmesh/server';

/** What is on a disk: contents by absolute paths. */
export interface MemoryDisk {
  readonly files: Map<string, Uint8Array>;
  /** Locked paths, with the process that holds the lock. */
  readonly locks: Map<string, HostTime>;
  /** Folders that were created. A folder also exists if a path of {@link files} is in it. */
  folders?: Set<string>;
  /** Unix times of the last changes, by paths. A file without an entry has the time 0. */
  modifiedMs?: Map<string, number>;
  /**
   * For tests: called when an operation that takes a callback starts. The operation happens in the turn after `proceed()`, so a late
   * call makes the disk slow, and no call makes it hang. `proceed(failure)` fails the operation, which then changes nothing.
   */
  intercept?: ((operation: DiskOperation, proceed: (failure?: FileFailure) => void) => void) | null;
}

/** An empty disk. */
export function newDisk(): MemoryDisk {
  return { files: new Map(), locks: new Map() };
}

/** An operation that {@link MemoryDisk.intercept} is asked about. The steps are named after the host's methods. */
export interface DiskOperation {
  readonly step: 'replace' | 'create' | 'move' | 'remove' | 'openAppend' | 'write' | 'sync';
  /** For `move`, the old path. */
  readonly path: string;
}

/** Calls `act` in a later turn, when the disk lets the operation proceed or fail. */
export function operate(
  disk: MemoryDisk,
  time: HostTime,
  operation: DiskOperation,
  act: FileDone,
): void {
  const proceed = (failure?: FileFailure): void => time.soon(() => act(failure ?? null));
  if (disk.intercept) disk.intercept(operation, proceed);
  else proceed();
}

/** Sets the content of a file, and its time. */
export function store(disk: MemoryDisk, time: HostTime, path: string, bytes: Uint8Array): void {
  disk.files.set(path, bytes);
  disk.modifiedMs ??= new Map();
  disk.modifiedMs.set(path, time.wallMs());
}
