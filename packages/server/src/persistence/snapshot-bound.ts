// A slow snapshot holds the old version of everything that has changed. The keyspace has a bound for that memory. Near the bound the
// writers hurry by themselves. Above it the oldest snapshot is given up, because it holds the most.

import type { SnapshotMemory } from '@slotmesh/keyspace';
import type { HostTime, Log } from '../runtime/host.ts';

/** The memory of a snapshot is freed in the background. The next one is not given up before that. */
const FREEING_MS = 1000;

interface Writer {
  readonly heldBytes: number;
  abandon(reason: Error): void;
}

/** Why a snapshot was given up. The disk is not at fault. */
export class SnapshotBoundError extends Error {}

export class SnapshotBound {
  readonly #memory: SnapshotMemory | undefined;
  readonly #time: HostTime;
  readonly #log: Log;
  /** What each writer is for. `SnapshotMemory.holders` has those that are open, the oldest first. */
  readonly #purposes = new WeakMap<object, string>();
  #endedMs = Number.NEGATIVE_INFINITY;

  constructor(memory: SnapshotMemory | undefined, time: HostTime, log: Log) {
    this.#memory = memory;
    this.#time = time;
    this.#log = log;
  }

  /** Returns the writer, which may be given up from now on. */
  watch<T extends Writer>(purpose: string, writer: T): T {
    this.#purposes.set(writer, purpose);
    return writer;
  }

  /** To be called at each beat. */
  tick(): void {
    const memory = this.#memory;
    if (memory === undefined || memory.holders.size === 0 || memory.pressure !== 'over') return;
    const nowMs = this.#time.monotonicMs();
    const oldest = [...memory.holders].find((holder) => this.#purposes.has(holder));
    if (oldest === undefined || nowMs - this.#endedMs < FREEING_MS) return;
    this.#endedMs = nowMs;
    const reason = `snapshots hold ${memory.bytes} bytes of changed data, above their limit of ${memory.limitBytes}`;
    this.#log.warning(
      `Giving up ${this.#purposes.get(oldest)}: ${reason}. Writes are faster than its disk or network.`,
    );
    this.#purposes.delete(oldest);
    (oldest as Writer).abandon(new SnapshotBoundError(reason));
  }
}
