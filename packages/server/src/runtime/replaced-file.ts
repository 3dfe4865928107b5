// A file that is replaced as a whole whenever its state changes, unless its owner has bytes to append instead.
//
// Saves are numbered. A position stands for the state at the time of a `save`, and is on the disk when `savedPosition` has reached
// it. The content is formatted when a write starts, so ten saves in a row are one write, or two. A save that fails is tried again
// and again. One that hangs can be made to count as failed until it ends.

import type { Random } from '@slotmesh/machine';
import { Backoff } from './backoff.ts';
import type {
  AppendFile,
  FileDone,
  FileFailure,
  Host,
  HostFolders,
  ReplaceOptions,
  Timer,
} from './host.ts';
import { ProgressWatch } from './progress-watch.ts';

const RETRY = { baseMs: 250, maxMs: 10_000 };
/** Opening a file syncs its folder, so a file stays open this long for the next append. */
const OPEN_MS = 1000;
const HANGING = { code: 'ETIME', step: 'write', message: 'The disk does not answer' };

/** Bytes for the end of a file, which is at `offset`. */
export interface Appendix {
  readonly offset: number;
  readonly bytes: Uint8Array;
}

/** The owner of the state. */
export interface FileOwner {
  /** The state as it is now. */
  content(): Uint8Array;
  /** What has changed since the last write. Null if the file has to be replaced. */
  appendix?(): Appendix | null;
  /** Everything up to this position is on the disk. */
  saved(position: number): void;
  /** Nothing beyond the saved position can be saved for now. Called after each attempt. */
  failed(failure: FileFailure): void;
}

export class ReplacedFile {
  readonly path: string;
  /** The last position that was asked for, and the last one that is on the disk. */
  position = 0;
  savedPosition = 0;
  /** Why the state cannot be saved now; null = it can. */
  failure: FileFailure | null = null;
  readonly #host: Host;
  readonly #options: ReplaceOptions;
  readonly #backoff: Backoff;
  readonly #watch = new ProgressWatch();
  #owner: FileOwner | null = null;
  #retry: Timer | null = null;
  #open: AppendFile | null = null;
  #openTimer: Timer | null = null;
  #isWriting = false;
  #closed: (() => void) | null = null;

  constructor(host: Host, path: string, random: Random, options: ReplaceOptions = {}) {
    this.#host = host;
    this.path = path;
    this.#options = options;
    this.#backoff = new Backoff(random, RETRY);
  }

  /** From now on {@link save} writes the state of this owner. */
  attach(owner: FileOwner): void {
    this.#owner = owner;
  }

  /** Has the state saved as it is now, or later; gives the position that stands for it. */
  save(): number {
    this.position++;
    if (!this.#isWriting && this.failure === null) this.#write();
    return this.position;
  }

  /** To be called at each beat. Reports a failure if a write has taken `limitMs`. */
  watch(limitMs: number): void {
    const isPending = this.#isWriting && this.failure === null;
    this.#watch.look(this.#host.time.monotonicMs(), isPending ? this.savedPosition : null);
    if (this.#watch.stalledMs < limitMs) return;
    this.failure = HANGING;
    this.#owner?.failed(HANGING);
  }

  /** Calls `done` when no write is under way. With `saves`, the state is written once more before. */
  close(saves: boolean, done: () => void): void {
    this.#retry?.cancel();
    this.#closed = done;
    if (saves) this.position++;
    if (this.#isWriting) return;
    // The cause of an earlier failure may be over, as when the folder has been created again.
    if (saves) this.#write();
    else this.#continue();
  }

  #write(): void {
    this.#isWriting = true;
    const { position } = this;
    const owner = this.#owner as FileOwner;
    const written = (failure: FileFailure | null): void => this.#written(position, failure);
    const { files } = this.#host;
    const appendix = files.folders && owner.appendix?.();
    if (appendix) {
      this.#append(files.folders as HostFolders, appendix, written);
      return;
    }
    this.#closeFile();
    files.replace(this.path, owner.content(), written, this.#options);
  }

  #append(folders: HostFolders, { offset, bytes }: Appendix, done: FileDone): void {
    this.#openTimer?.cancel();
    const write = (file: AppendFile | null, openFailure: FileFailure | null): void => {
      this.#open = file;
      if (file === null) done(openFailure);
      else file.write(offset, bytes, (failure) => (failure ? done(failure) : file.sync(done)));
    };
    if (this.#open === null) folders.openAppend(this.path, offset, write);
    else write(this.#open, null);
  }

  #closeFile(): void {
    this.#openTimer?.cancel();
    this.#open?.close();
    this.#open = null;
  }

  #written(position: number, failure: FileFailure | null): void {
    this.#isWriting = false;
    this.failure = failure;
    if (failure === null) {
      this.savedPosition = position;
      this.#backoff.succeeded();
      this.#owner?.saved(position);
    } else {
      this.#owner?.failed(failure);
    }
    this.#continue();
  }

  #continue(): void {
    if (this.#isWriting) return;
    if (this.failure === null && this.position > this.savedPosition) {
      this.#write();
    } else if (this.#closed !== null) {
      this.#closeFile();
      this.#closed();
    } else if (this.failure !== null) {
      this.#retry = this.#host.time.after(this.#backoff.failed(), () => this.#write());
    } else if (this.#open !== null) {
      this.#openTimer = this.#host.time.after(OPEN_MS, () => this.#closeFile());
    }
  }
}
