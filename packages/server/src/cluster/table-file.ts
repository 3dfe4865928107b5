// nodes.conf of a running server: locked for as long as the server runs, read once at the start, then replaced whole.
//
// Saves are numbered. A position stands for the state of the table at the time of a `save`, and is on the disk when `savedPosition`
// has reached it. The file is formatted when a write starts, so ten saves in a row are one write, or two.
//
// While saving fails it is tried again and again. A server whose disk is full goes on with what is saved: it serves its clients and
// answers PINGs, but gives no votes and accepts no changes of the cluster. This is safe for any length of time, because a crash
// brings back exactly what the other nodes were told.

import type { Random } from '@slotmesh/machine';
import { formatNodesConf, fromTopology } from '@slotmesh/nodes-conf';
import type { Topology } from '@slotmesh/topology';
import { Backoff } from '../backoff.ts';
import type { FileFailure, FileLock, Host, Timer } from '../host.ts';

const RETRY = { baseMs: 250, maxMs: 10_000 };

/** What the file reports. */
export interface TableFileListener {
  /** The table is being formatted as it is now. */
  saving(): void;
  /** Everything up to this position is on the disk. */
  saved(position: number): void;
  /** Nothing beyond the saved position can be saved for now. Called after each attempt. */
  failed(failure: FileFailure): void;
}

export class TableFile {
  readonly path: string;
  /** Has the content before the last save. */
  readonly previousPath: string;
  /** The last position that was asked for, and the last one that is on the disk. */
  position = 0;
  savedPosition = 0;
  /** Why the table cannot be saved now; null = it can. */
  failure: FileFailure | null = null;
  readonly #host: Host;
  readonly #lock: FileLock;
  readonly #backoff: Backoff;
  #topology: Topology | null = null;
  #listener: TableFileListener | null = null;
  #retry: Timer | null = null;
  #isWriting = false;
  #closed: (() => void) | null = null;

  /** Locks the file, and deletes what a crash has left beside it. Throws a FileFailure. */
  constructor(host: Host, path: string, random: Random) {
    this.#host = host;
    this.path = path;
    this.previousPath = `${path}.bak`;
    this.#backoff = new Backoff(random, RETRY);
    this.#lock = host.files.lock(path);
    try {
      host.files.removeLeftovers(path);
    } catch (error) {
      this.#lock.release();
      throw error;
    }
  }

  /** From now on {@link save} writes this table. */
  follow(topology: Topology, listener: TableFileListener): void {
    this.#topology = topology;
    this.#listener = listener;
  }

  /** Has the table saved as it is now, or later; gives the position that stands for it. */
  save(): number {
    this.position++;
    if (!this.#isWriting && this.failure === null) this.#write();
    return this.position;
  }

  /** Gives the lock up when no write is under way. With `saves`, the table is written once more before. */
  close(saves: boolean, done: () => void): void {
    this.#retry?.cancel();
    this.#closed = done;
    if (saves) this.position++;
    if (!this.#isWriting) this.#continue();
  }

  #write(): void {
    this.#isWriting = true;
    const { position } = this;
    this.#listener?.saving();
    const text = formatNodesConf(fromTopology(this.#topology as Topology));
    this.#host.files.replace(
      this.path,
      new TextEncoder().encode(text),
      (failure) => this.#written(position, failure),
      { previousPath: this.previousPath, isUrgent: true },
    );
  }

  #written(position: number, failure: FileFailure | null): void {
    this.#isWriting = false;
    this.failure = failure;
    if (failure === null) {
      this.savedPosition = position;
      this.#backoff.succeeded();
      this.#listener?.saved(position);
    } else {
      this.#listener?.failed(failure);
    }
    this.#continue();
  }

  #continue(): void {
    if (this.#isWriting) return;
    if (this.failure === null && this.position > this.savedPosition) {
      this.#write();
    } else if (this.#closed !== null) {
      this.#lock.release();
      this.#closed();
    } else if (this.failure !== null) {
      this.#retry = this.#host.time.after(this.#backoff.failed(), () => this.#write());
    }
  }
}
