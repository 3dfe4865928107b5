// A small file that is replaced as a whole whenever its state changes.
//
// Saves are numbered. A position stands for the state at the time of a `save`, and is on the disk when `savedPosition` has reached
// it. The content is formatted when a write starts, so ten saves in a row are one write, or two. A save that fails is tried again
// and again. One that hangs can be made to count as failed until it ends.

import type { Random } from '@slotmesh/machine';
import { Backoff } from './backoff.ts';
import type { FileDone, FileFailure, Host, ReplaceOptions, Timer } from './host.ts';
import { ProgressWatch } from './progress-watch.ts';

const RETRY = { baseMs: 250, maxMs: 10_000 };
const HANGING = { code: 'ETIME', step: 'write', message: 'The disk does not answer' };

/** The owner of the state. */
export interface FileOwner {
  /** The state as it is now. */
  content(): Uint8Array;
  /** Appends what has changed since the last write, and calls `done`. Returns false instead if the file has to be replaced. */
  append?(done: FileDone): boolean;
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
    if (owner.append?.(written)) return;
    this.#host.files.replace(this.path, owner.content(), written, this.#options);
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
      this.#closed();
    } else if (this.failure !== null) {
      this.#retry = this.#host.time.after(this.#backoff.failed(), () => this.#write());
    }
  }
}
