// Reads files for clients. A host reads a file only from front to back, so the file stays open for the next request.

import type { FileReader, Host, Timer } from '../../runtime/host.ts';
import { nextChunk, type Steps } from './steps.ts';

/** A request that finds its file closed reads it from the start again. */
const OPEN_FILES_MAX = 8;
const IDLE_MS_MAX = 60_000;

interface OpenFile {
  readonly path: string;
  readonly reader: FileReader;
  readonly offset: number;
  readonly timer: Timer;
}

export class Downloads {
  readonly #host: Host;
  readonly #idle = new Set<OpenFile>();
  #isClosed = false;

  constructor(host: Host) {
    this.#host = host;
  }

  /** Some bytes from `offset` on; none at the end. Null if there is no such file. */
  *read(path: string, offset: number): Steps<Uint8Array | null> {
    const open = [...this.#idle].find((one) => one.path === path && one.offset === offset);
    const reader = open === undefined ? this.#host.files.open(path) : this.#take(open);
    if (reader === null) return null;
    let staysOpen = false;
    try {
      for (let end = open?.offset ?? 0; offset < reader.sizeBytes && !this.#isClosed; ) {
        const chunk = yield* nextChunk(reader);
        if (chunk === null) break;
        end += chunk.length;
        if (end <= offset) continue;
        staysOpen = end < reader.sizeBytes && !this.#isClosed;
        if (staysOpen) this.#keepOpen(path, reader, end);
        return chunk.subarray(chunk.length - (end - offset));
      }
      return new Uint8Array(0);
    } finally {
      if (!staysOpen) reader.close();
    }
  }

  /** An open file would keep its space on the disk. */
  forget(path: string): void {
    for (const open of this.#idle) if (open.path === path) this.#take(open).close();
  }

  close(): void {
    this.#isClosed = true;
    for (const open of this.#idle) this.#take(open).close();
  }

  #keepOpen(path: string, reader: FileReader, offset: number): void {
    if (this.#idle.size === OPEN_FILES_MAX) this.#take([...this.#idle][0]).close();
    const timer = this.#host.time.after(IDLE_MS_MAX, () => this.#take(open).close());
    const open: OpenFile = { path, reader, offset, timer };
    this.#idle.add(open);
  }

  #take(open: OpenFile): FileReader {
    this.#idle.delete(open);
    open.timer.cancel();
    return open.reader;
  }
}
