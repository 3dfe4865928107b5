// The disk of the append-only file: folders, and files that are written in place. Each method is one system call. Readers see a
// change at once; contents are durable after a sync of the file, and names after a sync of their folder.
//
// `VirtualDisk` serves files that are replaced as a whole. It is small enough for a test to try every outcome of a crash.

import { SectorFile, type SyncPoint } from './sector-file.ts';
import {
  type Choices,
  DiskFailure,
  type DiskFaults,
  type DiskImage,
  type DiskOperation,
} from './virtual-disk.ts';

const FOLDER = 'folder';
type Entry = SectorFile | typeof FOLDER;

/** An entry loses a name, or gets one; a rename is both. */
interface NameChange {
  readonly entry: Entry;
  readonly from: string | null;
  readonly to: string | null;
}

/** The folder of a path. The root is ''. */
export function folderOf(path: string): string {
  return path.slice(0, Math.max(0, path.lastIndexOf('/')));
}

/** It outlives the processes of its node. Its operations throw a {@link DiskFailure}. */
export class SectorDisk {
  faults: DiskFaults;
  /** Bytes that all files together can have. */
  capacityBytes: number = Number.POSITIVE_INFINITY;
  /** Writes that have failed for lack of room. */
  fullCount = 0;
  readonly #choices: Choices;
  #names = new Map<string, Entry>();
  #durableNames = new Map<string, Entry>();
  /** Oldest first. */
  #unsynced: NameChange[] = [];
  /** The content of the file that was deleted or cut last. Its blocks may reappear in another file. */
  #garbage: Uint8Array = Uint8Array.of(0xa5, 0x2a, 0x0d, 0x0a, 0x23);

  /** `choices` decides what a failed sync, a short write and a loss of power leave. */
  constructor(choices: Choices, faults: DiskFaults) {
    this.#choices = choices;
    this.faults = faults;
  }

  // ---- operations --------------------------------------------------------------------------------------------------

  read(path: string): Uint8Array | null {
    return this.#fileAt(path)?.content() ?? null;
  }

  /** The files of a folder by their paths; null if there is no such folder. */
  list(folder: string): [path: string, file: SectorFile][] | null {
    if (!this.#isFolder(folder)) return null;
    return this.#files().filter(([path]) => folderOf(path) === folder);
  }

  createFolder(path: string): void {
    if (!this.#isFolder(path)) this.#create(path, FOLDER);
  }

  /** Creates the file if there is none. */
  open(path: string): SectorFile {
    return this.#fileAt(path) ?? this.#create(path, new SectorFile());
  }

  /** Returns how many bytes were written. */
  write(file: SectorFile, position: number, bytes: Uint8Array): number {
    const isShort = this.#attempt('write') === 'short';
    const room = file.sizeBytes - position + Math.max(0, this.capacityBytes - this.usedBytes);
    let count = Math.min(bytes.length, room);
    if (count <= 0) {
      this.fullCount++;
      throw new DiskFailure('ENOSPC', 'write', '');
    }
    if (isShort && count > 1) count = 1 + this.#choices.below(count - 1);
    file.write(position, bytes.subarray(0, count));
    return count;
  }

  cut(file: SectorFile, sizeBytes: number): void {
    if (sizeBytes === file.sizeBytes) return;
    this.#attempt('write');
    this.#garbage = file.content();
    file.cut(sizeBytes);
  }

  /** Ends a sync that began at `point`. */
  sync(file: SectorFile, point: SyncPoint): void {
    try {
      if (this.#attempt('sync') !== 'lost') file.synced(point);
    } catch (error) {
      file.syncFailed(point, this.#choices);
      throw error;
    }
  }

  rename(from: string, to: string): void {
    const entry = this.#fileAt(from);
    if (entry === null || !this.#isFolder(folderOf(to))) {
      throw new DiskFailure('ENOENT', 'rename', from);
    }
    this.#attempt('rename', from);
    this.#changeName({ entry, from, to });
  }

  /** The file may be missing. */
  unlink(path: string): void {
    const entry = this.#fileAt(path);
    if (entry === null) return;
    this.#attempt('unlink', path);
    this.#garbage = entry.content();
    this.#changeName({ entry, from: path, to: null });
  }

  syncFolder(folder: string): void {
    if (this.#attempt('syncDirectory', folder) === 'lost') return;
    const isMeant = ({ from, to }: NameChange): boolean =>
      [from, to].some((path) => path !== null && folderOf(path) === folder);
    for (const change of this.#unsynced.filter(isMeant)) applyName(this.#durableNames, change);
    this.#unsynced = this.#unsynced.filter((change) => !isMeant(change));
  }

  #attempt(operation: DiskOperation, path = ''): 'ok' | 'lost' | 'short' {
    const outcome = this.faults.outcome(operation);
    if (outcome === 'ok' || outcome === 'lost' || outcome === 'short') return outcome;
    throw new DiskFailure(outcome, operation, path);
  }

  #create<T extends Entry>(path: string, entry: T): T {
    if (!this.#isFolder(folderOf(path))) throw new DiskFailure('ENOENT', 'create', path);
    this.#attempt('create', path);
    this.#changeName({ entry, from: null, to: path });
    return entry;
  }

  #changeName(change: NameChange): void {
    applyName(this.#names, change);
    this.#unsynced.push(change);
  }

  #isFolder(path: string): boolean {
    return path === '' || this.#names.get(path) === FOLDER;
  }

  #fileAt(path: string): SectorFile | null {
    const entry = this.#names.get(path);
    return entry instanceof SectorFile ? entry : null;
  }

  #files(): [path: string, file: SectorFile][] {
    return [...this.#names].filter((named): named is [string, SectorFile] => named[1] !== FOLDER);
  }

  // ---- the whole disk ----------------------------------------------------------------------------------------------

  get usedBytes(): number {
    let sum = 0;
    for (const entry of this.#names.values()) if (entry !== FOLDER) sum += entry.sizeBytes;
    return sum;
  }

  /** What a reader sees. */
  image(): DiskImage {
    return new Map(this.#files().map(([path, file]) => [path, file.content()]));
  }

  /** Replaces one file, or removes it (null), durably and without asking the faults. */
  put(path: string, content: Uint8Array | null): void {
    this.#unsynced = this.#unsynced.filter(({ from, to }) => from !== path && to !== path);
    const entry = new SectorFile(content ?? undefined);
    const change = { entry, from: path, to: content === null ? null : path };
    for (const names of [this.#names, this.#durableNames]) applyName(names, change);
  }

  /** Keeps any subset of the unsynced changes of names, and what {@link SectorFile.afterPowerLoss} leaves of each file. */
  powerLost(): void {
    const names = this.#durableNames;
    for (const change of this.#unsynced) if (this.#choices.below(2) === 1) applyName(names, change);
    for (const [path, entry] of names) {
      if (folderOf(path) !== '' && !names.has(folderOf(path))) names.delete(path);
      else if (entry !== FOLDER) {
        const file = new SectorFile(entry.afterPowerLoss(this.#choices, this.#garbage));
        file.modifiedMs = entry.modifiedMs;
        names.set(path, file);
      }
    }
    this.#unsynced = [];
    this.#names = new Map(names);
  }
}

function applyName(names: Map<string, Entry>, { entry, from, to }: NameChange): void {
  if (from !== null) names.delete(from);
  if (to !== null) names.set(to, entry);
}
