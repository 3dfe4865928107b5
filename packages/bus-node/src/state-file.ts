import { mkdirSync, readFileSync } from 'node:fs';
import { resolve } from 'node:path';
import { errorCode, FileLock, replaceFile, replaceFileSync } from '@slotmesh/io';
import { removeLeftovers } from '@slotmesh/io/internal';

/** The file with a node's id and votes, locked until `close`. There is no backup copy, because an older state would take votes back. */
export class StateFile {
  readonly path: string;
  readonly #lock: FileLock;

  constructor(dir: string, name: string) {
    mkdirSync(dir, { recursive: true });
    this.path = resolve(dir, name);
    this.#lock = FileLock.acquire(this.path);
    try {
      removeLeftovers(this.path);
    } catch (error) {
      this.close();
      throw error;
    }
  }

  /** Null before the first save. */
  read(): Uint8Array | null {
    try {
      return readFileSync(this.path);
    } catch (error) {
      if (errorCode(error) === 'ENOENT') return null;
      throw error;
    }
  }

  async save(bytes: Uint8Array): Promise<void> {
    this.#checkLock();
    await replaceFile(this.path, bytes);
  }

  saveSync(bytes: Uint8Array): void {
    this.#checkLock();
    replaceFileSync(this.path, bytes);
  }

  close(): void {
    this.#lock.release();
  }

  /** A vote must not replace that of another process. */
  #checkLock(): void {
    if (this.#lock.isTaken)
      throw Object.assign(new Error(`another process has locked ${this.path}`), { code: 'LOCKED' });
  }
}
