// A file system of a simulated machine. Each operation is one system call. Readers see a change at once. As in POSIX, contents are
// durable after a sync of the file, and names after a sync of their folder, so a file that was synced may have no name after a crash.

import { type Choices, SectorFile, type SyncPoint } from './sector-file.ts';

/** EINTR is missing, because the runtime repeats an interrupted call. */
export type DiskErrorCode = 'EEXIST' | 'EIO' | 'ENOENT' | 'ENOSPC' | 'EROFS';

export type DiskOperation = 'create' | 'write' | 'close' | 'link' | 'rename' | 'unlink' | Sync;
type Sync = 'sync' | 'syncDirectory';

/** An operation of a disk has failed. */
export class DiskFailure extends Error {
  override readonly name = 'DiskFailure';
  readonly code: DiskErrorCode;
  readonly step: DiskOperation;

  constructor(code: DiskErrorCode, step: DiskOperation, file: string) {
    super(`${step} ${file}: ${code}`);
    this.code = code;
    this.step = step;
  }
}

/** `lost`: a sync reports success and has written nothing. `short`: a write takes only a part of the bytes. */
export type DiskOutcome = 'ok' | 'lost' | 'short' | DiskErrorCode;

export interface DiskFaults {
  /** Called once for each operation. */
  outcome(operation: DiskOperation): DiskOutcome;
  /** How long the operation takes, ms. */
  delayMs(operation: DiskOperation): number;
  /** Whether the operation hangs. If so, `resume` is called when the disk works again, which may be never. */
  hangs?(operation: DiskOperation, resume: () => void): boolean;
}

/** The contents of files by their paths. */
export type DiskImage = ReadonlyMap<string, Uint8Array>;

const FOLDER = 'folder';
type Entry = SectorFile | typeof FOLDER;
type Names = Map<string, Entry>;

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

export class VirtualDisk {
  faults: DiskFaults;
  /** Bytes that all files together can have. */
  capacityBytes: number = Number.POSITIVE_INFINITY;
  /** Operations that have failed by a fault, or for lack of room. */
  failureCount = 0;
  /** False: as with `data=writeback`, a file may have blocks of deleted files after a loss of power. */
  isOrdered = true;
  /** The clock for the modification times of files. */
  wallMs: () => number = () => 0;
  readonly #choices: Choices;
  #names: Names = new Map();
  #durableNames: Names = new Map();
  /** Oldest first. */
  #unsynced: NameChange[] = [];
  /** The content of the file that was deleted or cut last. Its blocks may reappear in another file. */
  #garbage: Uint8Array = Uint8Array.of(0xa5, 0x2a, 0x0d, 0x0a, 0x23);

  /** `choices` decides what is left after a failed sync, and how short a short write is. */
  constructor(choices: Choices, faults: DiskFaults, image: DiskImage = new Map()) {
    this.#choices = choices;
    this.faults = faults;
    this.restore(image);
  }

  // ---- operations; they throw a DiskFailure if the disk fails ------------------------------------------------------

  read(path: string): Uint8Array | null {
    return this.fileAt(path)?.content() ?? null;
  }

  /** The files of a folder by their paths; null if there is no such folder. */
  list(folder: string): [path: string, file: SectorFile][] | null {
    if (!this.#isFolder(folder)) return null;
    return filesIn(this.#names).filter(([path]) => folderOf(path) === folder);
  }

  create(path: string): SectorFile {
    const entry = new SectorFile();
    this.#changeName('create', { entry, from: null, to: path });
    return entry;
  }

  createFolder(path: string): void {
    if (!this.#isFolder(path)) this.#changeName('create', { entry: FOLDER, from: null, to: path });
  }

  /** Creates the file if there is none. */
  open(path: string): SectorFile {
    return this.fileAt(path) ?? this.create(path);
  }

  /** Appends, unless it gets a position. Returns how many bytes were written. */
  write(target: string | SectorFile, bytes: Uint8Array, position?: number): number {
    const file = this.#find('write', target);
    const at = position ?? file.sizeBytes;
    const isShort = this.#attempt('write', target) === 'short';
    const room = file.sizeBytes - at + Math.max(0, this.capacityBytes - this.usedBytes);
    let count = Math.min(bytes.length, room);
    if (count <= 0 && bytes.length > 0) this.#fail('ENOSPC', 'write', target);
    if (isShort && count > 1) count = 1 + this.#choices.below(count - 1);
    file.write(at, bytes.subarray(0, count));
    file.modifiedMs = this.wallMs();
    return count;
  }

  cut(file: SectorFile, sizeBytes: number): void {
    if (sizeBytes === file.sizeBytes) return;
    this.#attempt('write', file);
    this.#garbage = file.content();
    file.cut(sizeBytes);
  }

  /** Makes the content durable, but not the name. `began`: the sync has taken time, and covers no later write. */
  sync(target: string | SectorFile, began?: SyncPoint): void {
    const file = this.#find('sync', target);
    const point = began ?? file.syncPoint();
    try {
      if (this.#attempt('sync', target) !== 'lost') file.synced(point);
    } catch (error) {
      file.syncFailed(point, this.#choices);
      throw error;
    }
  }

  close(path: string): void {
    this.#attempt('close', path);
  }

  /** Gives a file a second name, which must be free. */
  link(from: string, to: string): void {
    this.#changeName('link', { entry: this.#find('link', from), from: null, to });
  }

  /** Replaces the file that has the new name. */
  rename(from: string, to: string): void {
    this.#changeName('rename', { entry: this.#find('rename', from), from, to });
  }

  unlink(path: string): void {
    const entry = this.#find('unlink', path);
    this.#changeName('unlink', { entry, from: path, to: null });
    this.#garbage = entry.content();
  }

  /** Makes the names in a folder durable, but not the contents. */
  syncDirectory(folder = ''): void {
    if (this.#attempt('syncDirectory', folder || '.') === 'lost') return;
    const isMeant = ({ from, to }: NameChange): boolean =>
      [from, to].some((path) => path !== null && folderOf(path) === folder);
    for (const change of this.#unsynced.filter(isMeant)) applyName(this.#durableNames, change);
    this.#unsynced = this.#unsynced.filter((change) => !isMeant(change));
  }

  #attempt(operation: DiskOperation, target: string | SectorFile): 'ok' | 'lost' | 'short' {
    const outcome = this.faults.outcome(operation);
    if (outcome === 'ok' || outcome === 'lost' || outcome === 'short') return outcome;
    this.#fail(outcome, operation, target);
  }

  #fail(code: DiskErrorCode, operation: DiskOperation, target: string | SectorFile): never {
    this.failureCount++;
    throw new DiskFailure(code, operation, typeof target === 'string' ? target : 'an open file');
  }

  #find(operation: DiskOperation, target: string | SectorFile): SectorFile {
    const file = typeof target === 'string' ? this.fileAt(target) : target;
    if (file === null) throw new DiskFailure('ENOENT', operation, `${target}`);
    return file;
  }

  #changeName(operation: DiskOperation, change: NameChange): void {
    const path = (change.from ?? change.to) as string;
    if (!this.#isFolder(folderOf(change.to ?? '')))
      throw new DiskFailure('ENOENT', operation, path);
    if (!change.from && this.#names.has(path)) throw new DiskFailure('EEXIST', operation, path);
    this.#attempt(operation, path);
    applyName(this.#names, change);
    this.#unsynced.push(change);
  }

  #isFolder(path: string): boolean {
    return path === '' || this.#names.get(path) === FOLDER;
  }

  fileAt(path: string): SectorFile | null {
    const entry = this.#names.get(path);
    return entry instanceof SectorFile ? entry : null;
  }

  // ---- the whole disk ----------------------------------------------------------------------------------------------

  /** Bytes in all files that have a name. */
  get usedBytes(): number {
    let sum = 0;
    for (const entry of new Set(this.#names.values())) if (entry !== FOLDER) sum += entry.sizeBytes;
    return sum;
  }

  /** What a reader sees. */
  image(): DiskImage {
    return new Map(filesIn(this.#names).map(([path, file]) => [path, file.content()]));
  }

  /** Replaces all files, durably. Folders stay if they are synced or have a file. */
  restore(image: DiskImage): void {
    const names: Names = new Map([...this.#durableNames].filter(([, entry]) => entry === FOLDER));
    for (const [path, content] of image) {
      const file = new SectorFile(content);
      file.modifiedMs = this.fileAt(path)?.modifiedMs ?? 0;
      names.set(folderOf(path), FOLDER).set(path, file);
    }
    this.#unsynced = [];
    this.#names = names;
    this.#durableNames = new Map(names);
  }

  /** Replaces one file, or removes it (null), durably and without asking the faults. */
  put(path: string, content: Uint8Array | null): void {
    this.#unsynced = this.#unsynced.filter(({ from, to }) => from !== path && to !== path);
    const entry = new SectorFile(content ?? undefined);
    const change = { entry, from: path, to: content === null ? null : path };
    for (const names of [this.#names, this.#durableNames]) applyName(names, change);
  }

  /**
   * One of the states in which a power failure may leave the disk: any subset of the unsynced changes of names, and what
   * {@link SectorFile.afterPowerLoss} leaves of each file. With `losesNames`, renames may be half done, as without a journal.
   */
  crashImage(choices: Choices, losesNames: boolean): DiskImage {
    const names = new Map(this.#durableNames);
    for (const change of this.#unsynced.filter(() => choices.below(2) === 1)) {
      if (losesNames && change.from !== null && change.to !== null) {
        if (choices.below(2) === 1) names.delete(change.from);
        const target = choices.below(3);
        if (target >= 1) names.delete(change.to);
        if (target === 2) names.set(change.to, change.entry);
      } else applyName(names, change);
    }
    const left = filesIn(names).filter(([path]) => !folderOf(path) || names.has(folderOf(path)));
    const garbage = this.isOrdered ? null : this.#garbage;
    return new Map(left.map(([path, file]) => [path, file.afterPowerLoss(choices, garbage)]));
  }
}

function filesIn(names: Names): [path: string, file: SectorFile][] {
  return [...names].filter((named): named is [string, SectorFile] => named[1] !== FOLDER);
}

function applyName(names: Names, { entry, from, to }: NameChange): void {
  if (from !== null) names.delete(from);
  if (to !== null) names.set(to, entry);
}
