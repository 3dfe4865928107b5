// Memory that only snapshots hold: old versions of shared blocks, emptied databases, and what the writers keep.
//
// Eviction cannot free it, so the memory limit leaves it out. It has a bound of its own: the room that keys leave below the
// limit, plus an allowance. Without a memory limit there is no bound but the size of the data when the snapshot began.

/** The allowance is this share of the memory limit, and at least {@link ALLOWANCE_BYTES_MIN}. */
const ALLOWANCE_SHARE = 1 / 4;
const ALLOWANCE_BYTES_MIN: number = 64 * 1024 * 1024;
/** Snapshots hurry from this share of the allowance on, so that they rarely reach the bound. */
const HURRY_SHARE = 1 / 16;

/** What the keyspace knows. All in bytes. */
export interface SnapshotMemorySource {
  /** Blocks and databases that no key refers to any more, and that snapshots still read. */
  retainedBytes(): number;
  /** The memory limit, 0 if there is none, and how much of it is unused. */
  maxMemoryBytes(): number;
  roomBytes(): number;
}

/** The memory that only snapshots hold, and its bound. */
export class SnapshotMemory {
  /** The writer of a snapshot adds itself while it is open, with the bytes that it keeps outside of the keyspace. */
  readonly holders: Set<{ readonly heldBytes: number }> = new Set();
  /** Bytes of the replication stream that wait for replicas. They have limits of their own, but are a reason to hurry. */
  waitingBytes = 0;
  readonly #source: SnapshotMemorySource;

  constructor(source: SnapshotMemorySource) {
    this.#source = source;
  }

  /** Bytes of all {@link holders}. */
  get holderBytes(): number {
    let bytes = 0;
    for (const { heldBytes } of this.holders) bytes += heldBytes;
    return bytes;
  }

  get bytes(): number {
    return this.#source.retainedBytes() + this.holderBytes;
  }

  /** The bound of {@link bytes}. 0 means none. */
  get limitBytes(): number {
    return this.#source.maxMemoryBytes() === 0 ? 0 : this.#source.roomBytes() + this.#allowance;
  }

  /** `high`: snapshots should finish as fast as they can. `over`: the bound is exceeded, and a snapshot has to be cancelled. */
  get pressure(): 'low' | 'high' | 'over' {
    if (this.#source.maxMemoryBytes() === 0) return 'low';
    const excess = this.bytes - this.#source.roomBytes();
    if (excess > this.#allowance) return 'over';
    return excess + this.waitingBytes > this.#allowance * HURRY_SHARE ? 'high' : 'low';
  }

  get #allowance(): number {
    const share = Math.floor(this.#source.maxMemoryBytes() * ALLOWANCE_SHARE);
    return Math.max(ALLOWANCE_BYTES_MIN, share);
  }
}
