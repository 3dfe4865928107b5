// One save of the data file: its bytes, and the callers that wait for its end.

import type { DatasetWriter } from '@slotmesh/commands/internal';
import type { ByteSource, Host } from '../runtime/host.ts';
import type { SliceBudget } from './slice-budget.ts';
import { SnapshotSource } from './snapshot-source.ts';

/** A save that is under way. */
export class Save implements ByteSource {
  isCancelled = false;
  /** No client and no shutdown waits for it. */
  isInBackground = false;
  /** What the writer has thrown. */
  failure: unknown = null;
  /** How many pieces the disk has asked for. */
  pieceCount = 0;
  readonly writer: DatasetWriter;
  readonly startedMs: number;
  /** Called when nothing of the save is left to do. */
  readonly whenOver: ((isSaved: boolean) => void)[];
  readonly #source: SnapshotSource;

  constructor(
    writer: DatasetWriter,
    host: Host,
    delayMs: () => number,
    done: (isSaved: boolean) => void,
    budget?: SliceBudget,
  ) {
    this.writer = writer;
    this.startedMs = host.time.monotonicMs();
    this.whenOver = [done];
    this.#source = new SnapshotSource(writer, host.time, delayMs, budget);
  }

  get pauseMs(): number {
    return this.#source.pauseMs;
  }

  next(): Uint8Array | null {
    if (this.isCancelled) throw new Error('the save was cancelled');
    this.pieceCount++;
    try {
      return this.#source.next();
    } catch (error) {
      this.failure = error;
      throw error;
    }
  }

  close(): void {
    this.#source.close();
  }
}
