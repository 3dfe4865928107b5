// Loads a data file into the keyspace. A small file is loaded in one go, so that no client gets a LOADING error. A large one is
// loaded in slices, and clients are told meanwhile that the server is loading.

import type { DatasetLoader } from '@slotmesh/commands/internal';
import type { HostTime, PieceReader } from '../runtime/host.ts';
import type { KeyPace } from './key-pace.ts';

/**
 * Data sets up to this size are loaded in one go, which takes some ten milliseconds. redis-server looks at its clients after each
 * 2 MB that it has loaded.
 */
export const LOADED_AT_ONCE_BYTES: number = 1024 * 1024;
export const SLICE_MS = 2;
/** Bytes between two looks at the clock. 8 KiB can unpack to thousands of elements, which is slow until the code is compiled. */
export function pieceBytes(loadedBytes: number): number {
  return loadedBytes < 256 * 1024 ? 1024 : 8 * 1024;
}

export interface FileLoadParts {
  readonly time: HostTime;
  readonly loader: DatasetLoader;
  readonly file: PieceReader;
  readonly pace: KeyPace;
  readonly onProgress: (loadedBytes: number) => void;
  /** Called once: with null when everything is in the keyspace, else with what is wrong. The keyspace is empty then. */
  readonly done: (error: unknown) => void;
}

export class FileLoad {
  readonly #parts: FileLoadParts;
  #loadedBytes = 0;
  #untilMs = 0;
  #isOver = false;

  constructor(parts: FileLoadParts) {
    this.#parts = parts;
  }

  start(): void {
    this.#parts.file.next((piece, failure) => {
      if (this.#isOver) return;
      if (failure !== null) this.cancel(failure);
      else if (piece === null) this.#finish();
      else this.#load(piece, 0);
    });
  }

  /** Ends the load. `done` is told why. */
  cancel(reason: unknown): void {
    if (this.#isOver) return;
    this.#parts.loader.abort();
    this.#end(reason);
  }

  #load(bytes: Uint8Array, from: number): void {
    const { time, loader, onProgress, pace } = this.#parts;
    if (this.#isOver) return;
    this.#untilMs = time.monotonicMs() + SLICE_MS;
    for (let at = from; at < bytes.length || loader.isPaused; ) {
      const piece = bytes.subarray(at, loader.isPaused ? at : at + pieceBytes(this.#loadedBytes));
      try {
        if (loader.isPaused) loader.resume();
        else loader.offer(piece);
      } catch (error) {
        this.cancel(error);
        return;
      }
      at += piece.length;
      this.#loadedBytes += piece.length;
      if (pace.pauseMs(loader.loadedCount) > 0) {
        onProgress(this.#loadedBytes);
        this.#pause(() => this.#load(bytes, at));
        return;
      }
      if ((at < bytes.length || loader.isPaused) && time.monotonicMs() >= this.#untilMs) {
        onProgress(this.#loadedBytes);
        time.soon(() => this.#load(bytes, at));
        return;
      }
    }
    onProgress(this.#loadedBytes);
    this.start();
  }

  #pause(then: () => void): void {
    const { time, loader, pace } = this.#parts;
    const pauseMs = this.#isOver ? 0 : pace.pauseMs(loader.loadedCount);
    if (pauseMs > 0) time.after(pauseMs, () => this.#pause(then));
    else then();
  }

  #finish(): void {
    try {
      this.#parts.loader.end();
    } catch (error) {
      this.cancel(error);
      return;
    }
    this.#end(null);
  }

  #end(error: unknown): void {
    this.#isOver = true;
    this.#parts.file.close();
    this.#parts.done(error);
  }
}
