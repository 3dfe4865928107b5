// Size costs time. A simulated shard has kilobytes, so the bytes of its loads, snapshots and rewrites pass slowly, in small pieces.
// As with gigabytes, the work makes steady progress, and the process handles other events between the pieces.

import type { ByteSource, FileReader, HostTime } from '@slotmesh/server';
import type { SimulationOptions } from '../options.ts';
import { stream } from '../random.ts';

/** Work on this many bytes takes its full time. Less takes less, so an empty node is quick. */
export const FULL_SIZE_BYTES: number = 32 * 1024;
/** A load recognizes an RDB file by its first piece. */
const PIECE_BYTES_MIN = 12;
const STEP_MS = 100;
const NOTHING = new Uint8Array(0);

/** Cuts the bytes of one piece of work into steps. */
class Trickle {
  rest: Uint8Array = NOTHING;
  /** What the last piece has cost. */
  pauseMs = 0;
  readonly #byteMs: number;
  #slowBytes = FULL_SIZE_BYTES;

  constructor(fullMs: number) {
    this.#byteMs = fullMs / FULL_SIZE_BYTES;
  }

  take(): Uint8Array {
    const stepBytes = Math.max(PIECE_BYTES_MIN, Math.floor(STEP_MS / this.#byteMs));
    const piece = this.#slowBytes > 0 ? this.rest.subarray(0, stepBytes) : this.rest;
    const paidBytes = Math.min(piece.length, this.#slowBytes);
    this.#slowBytes -= paidBytes;
    this.pauseMs = Math.floor(paidBytes * this.#byteMs);
    this.rest = this.rest.subarray(piece.length);
    return piece;
  }
}

/** The slow work of one process. */
export class SlowWork {
  readonly snapshotTime: HostTime & { slowDown(source: ByteSource): ByteSource };
  readonly #time: HostTime;
  readonly #loadMs: number;

  constructor({ seed, workMs = 0 }: SimulationOptions, index: number, time: HostTime) {
    const dice = stream(seed, `slow work/${index}`);
    const snapshotMs = workMs * dice.logarithmic(0.4, 1);
    this.#loadMs = workMs * dice.logarithmic(0.4, 1);
    this.#time = time;
    this.snapshotTime = {
      wallMs: () => time.wallMs(),
      monotonicMs: () => time.monotonicMs(),
      cpuMs: () => time.monotonicMs(),
      soon: (task) => time.soon(task),
      after: (delayMs, task) => time.after(delayMs, task),
      slowDown: (source) => slowSource(source, new Trickle(snapshotMs)),
    };
  }

  /** For a file that the process reads at its start. An incremental file is read twice. */
  reading(file: FileReader, path: string): FileReader {
    const trickle = new Trickle(this.#loadMs / (path.endsWith('.incr.aof') ? 2 : 1));
    return slowReader(file, trickle, this.#time);
  }

  /** For the snapshot that a replica has received. */
  loading(file: FileReader): FileReader {
    return slowReader(file, new Trickle(this.#loadMs), this.#time);
  }
}

function slowSource(source: ByteSource, trickle: Trickle): ByteSource {
  return {
    get pauseMs() {
      return trickle.pauseMs || (source.pauseMs ?? 0);
    },
    next() {
      const bytes = trickle.rest.length > 0 ? trickle.rest : source.next();
      if (bytes === null) return null;
      if (bytes !== trickle.rest) trickle.rest = new Uint8Array(bytes);
      return trickle.take();
    },
    close: () => source.close(),
  };
}

function slowReader(file: FileReader, trickle: Trickle, time: HostTime): FileReader {
  let isClosed = false;
  return {
    sizeBytes: file.sizeBytes,
    next(take) {
      const pass = (bytes: Uint8Array): void => {
        trickle.rest = bytes;
        const piece = trickle.take();
        time.after(trickle.pauseMs, () => isClosed || take(piece, null));
      };
      if (trickle.rest.length > 0) pass(trickle.rest);
      else file.next((bytes, failure) => (bytes === null ? take(null, failure) : pass(bytes)));
    },
    close() {
      isClosed = true;
      file.close();
    },
  };
}
