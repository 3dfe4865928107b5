// Hot path: per packet. The nodes that a message gossips about: a set of rows in the order in which
// they were added. Its memory is reused for every message. A mark takes one byte, so that all marks
// of a large table fit into a few cache lines.

import type { NodeIndex } from '@slotmesh/topology';

export class GossipTargets {
  #rows = new Int32Array(0);
  /** By row. */
  #isPicked = new Uint8Array(0);
  count = 0;

  /** Removes all targets. Rows below `limit` may be added from now on. */
  begin(limit: number): void {
    for (let i = 0; i < this.count; i++) this.#isPicked[this.#rows[i]] = 0;
    this.count = 0;
    if (limit > this.#rows.length) {
      const length = Math.max(limit, this.#rows.length * 2);
      this.#rows = new Int32Array(length);
      this.#isPicked = new Uint8Array(length);
    }
  }

  add(row: NodeIndex): void {
    if (this.#isPicked[row] !== 0) return;
    this.#isPicked[row] = 1;
    this.#rows[this.count++] = row;
  }

  /** The targets, {@link count} of them. Valid until the next {@link begin}. */
  get rows(): Int32Array {
    return this.#rows;
  }

  at(i: number): NodeIndex {
    return this.#rows[i] as NodeIndex;
  }
}

/** A reusable buffer for rows that are loaded together. */
export class RowBuffer {
  #rows = new Int32Array(0);

  /** A buffer for at least `count` rows, with arbitrary content. */
  begin(count: number): Int32Array {
    if (count > this.#rows.length)
      this.#rows = new Int32Array(Math.max(count, 2 * this.#rows.length));
    return this.#rows;
  }
}
