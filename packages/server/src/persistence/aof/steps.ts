// Work that waits for the disk, written as generators for `runTask`.

import { runTask } from '@slotmesh/machine/internal';
import type { FileReader } from '../../runtime/host.ts';

/** Starts something, and calls `done` once: with null, or with why it has failed. */
type Wait = (done: (failure: unknown) => void) => void;

/** Work with a result of type `T`. A failure of the disk is thrown. */
export type Steps<T = void> = Generator<Wait, T, unknown>;

/** Waits for an operation with a callback. */
export function* waitFor(wait: Wait): Steps {
  const failure = yield wait;
  if (failure !== null) throw failure;
}

/** Null at the end of the file. */
export function* nextChunk(file: FileReader): Steps<Uint8Array | null> {
  let chunk: Uint8Array | null = null;
  yield* waitFor((done) =>
    file.next((piece, failure) => {
      chunk = piece;
      done(failure);
    }),
  );
  return chunk;
}

/** Runs one piece of work at a time. */
export class Runner {
  #abort: ((reason: unknown) => void) | null = null;

  get isRunning(): boolean {
    return this.#abort !== null;
  }

  /** `done` gets null, or what the steps have thrown. */
  run(steps: Steps, done: (error: unknown) => void): void {
    let abortion: unknown = null;
    let endWait: ((failure: unknown) => void) | undefined;
    this.#abort = (reason) => {
      abortion = reason;
      endWait?.(reason);
    };
    const begin = (wait: Wait, resume: (failure: unknown) => void): void => {
      endWait = resume;
      if (abortion !== null) resume(abortion);
      else wait((failure) => abortion === null && resume(failure));
    };
    const end = (error: unknown): void => {
      this.#abort = null;
      done(error);
    };
    runTask(steps, begin, () => end(null), end);
  }

  /** Fails the present wait and all later ones at once. Operations that have started are not awaited. */
  abort(reason: unknown): void {
    this.#abort?.(reason);
  }
}
