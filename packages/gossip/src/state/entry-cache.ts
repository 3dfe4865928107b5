// Hot path: per gossip entry. Caches the last gossip entry about each row, and reuses it while it
// is true.
//
// A node that opens a hundred links names each of its thousand members ten times in one tick. In a
// simulation of a thousand nodes the copies were most of the heap.
//
// The numbers that decide whether an entry is still true lie side by side, apart from the entries.
// The table of a large cluster is rarely in the processor's cache, so each object that is not read
// saves time.

import type { GossipEntry } from '@slotmesh/cluster-bus';
import type { NodeIndex } from '@slotmesh/topology';
import type { ShareEntry } from './contract.ts';

/** The numbers of a row. */
const Field = { pingSentS: 0, pongReceivedS: 1, flags: 2 } as const;
const FIELDS = 4;
/** Not equal to any time or flags. */
const NOTHING = Number.NaN;

export class EntryCache {
  readonly #entries: (GossipEntry | undefined)[] = [];
  /** The numbers of all rows; see {@link Field}. */
  #numbers = new Float64Array(0);
  #nameRevision = 0;
  readonly #share: ShareEntry;
  /** Keeps the loop in {@link prefetch} from being optimized away. */
  touched = 0;

  constructor(share: ShareEntry = (entry) => entry) {
    this.#share = share;
  }

  /**
   * To be called before a gossip section is built. `nameRevision` changes when the id or the
   * address of a row may have changed.
   */
  begin(nameRevision: number): void {
    if (nameRevision === this.#nameRevision) return;
    this.#nameRevision = nameRevision;
    this.#numbers.fill(NOTHING);
    this.#entries.fill(undefined);
  }

  /** The cached entry of a row, if it has these values. It must not be modified. */
  find(
    row: NodeIndex,
    pingSentS: number,
    pongReceivedS: number,
    flags: number,
  ): GossipEntry | undefined {
    const numbers = this.#numbers;
    const at = row * FIELDS;
    if (at >= numbers.length) return undefined;
    const isSame =
      numbers[at + Field.pingSentS] === pingSentS &&
      numbers[at + Field.pongReceivedS] === pongReceivedS &&
      numbers[at + Field.flags] === flags;
    return isSame ? this.#entries[row] : undefined;
  }

  /**
   * Caches an entry and returns the object to use for it, which may be an equal one from elsewhere.
   */
  set(row: NodeIndex, made: GossipEntry): GossipEntry {
    const entry = this.#share(made);
    const at = row * FIELDS;
    if (at >= this.#numbers.length) this.#grow(row + 1);
    // V8 handles arrays with holes more slowly.
    while (this.#entries.length <= row) this.#entries.push(undefined);
    this.#numbers[at + Field.pingSentS] = entry.pingSentS;
    this.#numbers[at + Field.pongReceivedS] = entry.pongReceivedS;
    this.#numbers[at + Field.flags] = entry.flags;
    this.#entries[row] = entry;
    return entry;
  }

  /**
   * Loads the numbers of these rows into the processor's cache, in a loop of its own: see
   * `Topology.prefetch`.
   */
  prefetch(rows: Int32Array, count: number): void {
    const numbers = this.#numbers;
    let sum = 0;
    for (let i = 0; i < count; i++) {
      const at = rows[i] * FIELDS;
      if (at < numbers.length) sum += numbers[at];
    }
    this.touched = sum;
  }

  #grow(rows: number): void {
    const former = this.#numbers;
    this.#numbers = new Float64Array(Math.max(rows * FIELDS, former.length * 2)).fill(NOTHING);
    this.#numbers.set(former);
  }
}
