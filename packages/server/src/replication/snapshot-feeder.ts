// Passes the chunks of a snapshot to its loader or its check, in slices. A socket can deliver megabytes in one turn, and a compressed
// chunk can unpack to 88 times its size.

import type { DatasetLoader } from '@slotmesh/commands/internal';
import { pieceBytes, SLICE_MS } from '../persistence/file-load.ts';
import type { HostTime } from '../runtime/host.ts';

export interface SnapshotFeederParts {
  readonly time: HostTime;
  readonly target: Pick<DatasetLoader, 'offer' | 'isPaused' | 'resume'>;
  /** False while the work has to continue without a pause. */
  readonly mayPause: () => boolean;
  /** {@link SnapshotFeeder.isBehind} has changed. */
  readonly changed: () => void;
  /** The target has thrown. Nothing else is called afterwards. */
  readonly failed: (error: unknown) => void;
}

export class SnapshotFeeder {
  /** Work is left for a later turn, so no more chunks should be read. */
  isBehind = false;
  readonly #parts: SnapshotFeederParts;
  readonly #chunks: Uint8Array[] = [];
  /** The time of the work since the last pause. */
  #spentMs = 0;
  #fedBytes = 0;
  #whenDone: (() => void) | null = null;
  #isClosed = false;

  constructor(parts: SnapshotFeederParts) {
    this.#parts = parts;
  }

  /** `bytes` must not change any more. */
  add(bytes: Uint8Array): void {
    this.#chunks.push(bytes);
    if (!this.isBehind) this.#work();
  }

  /** Calls `done` when the target has all chunks, possibly at once. */
  whenDone(done: () => void): void {
    if (this.#isClosed) return;
    if (this.isBehind) this.#whenDone = done;
    else done();
  }

  close(): void {
    this.#isClosed = true;
    this.#chunks.length = 0;
  }

  #work(): void {
    const { time, target, mayPause, failed } = this.#parts;
    if (this.#isClosed) return;
    const startedMs = time.monotonicMs() - this.#spentMs;
    while (target.isPaused || this.#chunks.length > 0) {
      if (this.#spentMs >= SLICE_MS && mayPause()) {
        this.#spentMs = 0;
        this.#setBehind(true);
        time.soon(() => this.#work());
        return;
      }
      try {
        if (target.isPaused) target.resume();
        else target.offer(this.#nextPiece());
      } catch (error) {
        this.close();
        failed(error);
        return;
      }
      this.#spentMs = time.monotonicMs() - startedMs;
    }
    this.#setBehind(false);
    const done = this.#whenDone;
    this.#whenDone = null;
    done?.();
  }

  #nextPiece(): Uint8Array {
    const chunk = this.#chunks[0];
    const length = Math.min(chunk.length, pieceBytes(this.#fedBytes));
    if (length < chunk.length) this.#chunks[0] = chunk.subarray(length);
    else this.#chunks.shift();
    this.#fedBytes += length;
    return chunk.subarray(0, length);
  }

  #setBehind(isBehind: boolean): void {
    if (this.isBehind === isBehind) return;
    this.isBehind = isBehind;
    this.#parts.changed();
  }
}
