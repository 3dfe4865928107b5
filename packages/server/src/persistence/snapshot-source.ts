// A snapshot of the data set as bytes, made in slices between the commands of clients. No slice takes longer than about half a
// millisecond, however large the data set or a value is. While snapshots hold much memory, a call does the work of several slices.

import type { DatasetWriter } from '@slotmesh/commands/internal';
import type { ByteSource, HostTime, PieceReader, TakePiece } from '../runtime/host.ts';
import { KeyPace } from './key-pace.ts';
import type { SliceBudget } from './slice-budget.ts';

const SLICE_MS = 0.5;
/** Entries between two looks at the clock: half a millisecond of work while the code is not compiled yet, a tenth of it later. */
const ENTRIES = 32;
/** A slice ends early when it has made this much. */
const PART_BYTES = 64 * 1024;
/** The most that a call makes while memory is short. */
const HURRIED_MS = 5;
const HURRIED_BYTES = 1024 * 1024;
const NOTHING = new Uint8Array(0);

/** Turns a snapshot into bytes, step by step. */
export type SlicedWriter = Pick<
  DatasetWriter,
  'length' | 'writtenKeys' | 'isHurried' | 'step' | 'take' | 'recycle' | 'close'
>;

/** The clock by which snapshots are made. A simulation can make a small snapshot as slow as a large one. */
interface SnapshotTime extends HostTime {
  slowDown?(source: ByteSource): ByteSource;
}

export function atPaceOf(time: SnapshotTime, source: ByteSource): ByteSource {
  return time.slowDown?.(source) ?? source;
}

export class SnapshotSource implements ByteSource {
  pauseMs = 0;
  readonly #writer: SlicedWriter;
  readonly #pace: KeyPace;
  readonly #time: HostTime;
  readonly #budget: SliceBudget | undefined;
  #hasMore = true;
  /** For the parts of a hurried call. */
  #joined: Uint8Array = NOTHING;

  /** Takes an open snapshot over, and closes it at the end. Without a budget it runs in every turn. */
  constructor(
    writer: SlicedWriter,
    time: HostTime,
    keyDelayMs: () => number,
    budget?: SliceBudget,
  ) {
    this.#budget = budget;
    this.#writer = writer;
    this.#pace = new KeyPace(time, keyDelayMs);
    this.#time = time;
  }

  next(): Uint8Array | null {
    const writer = this.#writer;
    this.pauseMs = this.#pace.pauseMs(writer.writtenKeys);
    if (this.pauseMs > 0) return NOTHING;
    if (writer.isHurried && !this.#pace.isSlowed) return this.#hurry();
    this.#budget?.begin();
    const part = this.#nextPart();
    this.pauseMs = this.#budget?.end() ?? 0;
    return part;
  }

  /** Joins several parts, because the caller takes one piece per turn. */
  #hurry(): Uint8Array | null {
    const untilMs = this.#time.monotonicMs() + HURRIED_MS;
    let length = 0;
    do {
      const part = this.#nextPart();
      if (part === null) return length === 0 ? null : this.#joined.subarray(0, length);
      if (length + part.length > this.#joined.length) {
        const larger = new Uint8Array(HURRIED_BYTES + length + part.length);
        larger.set(this.#joined.subarray(0, length));
        this.#joined = larger;
      }
      this.#joined.set(part, length);
      length += part.length;
    } while (length < HURRIED_BYTES && this.#time.monotonicMs() < untilMs);
    return this.#joined.subarray(0, length);
  }

  #nextPart(): Uint8Array | null {
    const writer = this.#writer;
    writer.recycle();
    if (writer.length < PART_BYTES && this.#hasMore) this.#slice();
    if (writer.length >= PART_BYTES || (!this.#hasMore && writer.length > 0)) return writer.take();
    return this.#hasMore ? NOTHING : null;
  }

  #slice(): void {
    const writer = this.#writer;
    const untilMs = this.#pace.isSlowed ? 0 : this.#time.monotonicMs() + SLICE_MS;
    do {
      this.#hasMore = writer.step(ENTRIES);
    } while (this.#hasMore && writer.length < PART_BYTES && this.#time.monotonicMs() < untilMs);
  }

  close(): void {
    this.#writer.close();
  }
}

/** The same for a reader that keeps the pieces. */
export class SnapshotReader implements PieceReader {
  readonly #source: ByteSource;
  readonly #time: HostTime;
  #isClosed = false;

  constructor(source: ByteSource, time: HostTime) {
    this.#source = source;
    this.#time = time;
  }

  next(take: TakePiece): void {
    const read = (): void => {
      if (this.#isClosed) return;
      let piece: Uint8Array | null;
      try {
        piece = this.#source.next();
      } catch (error) {
        take(null, error);
        return;
      }
      if (piece?.length === 0) this.next(take);
      else take(piece === null ? null : new Uint8Array(piece), null);
    };
    if (this.#source.pauseMs) this.#time.after(this.#source.pauseMs, read);
    else this.#time.soon(read);
  }

  close(): void {
    if (this.#isClosed) return;
    this.#isClosed = true;
    this.#source.close();
  }
}
