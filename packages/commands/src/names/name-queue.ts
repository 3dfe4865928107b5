// Names in the order in which they were added, each once.

import { type KeyProbe, writeBytes } from '@slotmesh/arena';
import { Lists, NONE } from './columns.ts';
import { NameTable } from './name-table.ts';

/** A name up to this length is returned in memory that is used again: a new buffer would cost more than serving a client. */
const SCRATCH_BYTES = 256;

export class NameQueue {
  readonly #names: NameTable;
  readonly #order = new Lists();
  readonly #scratch = new Uint8Array(SCRATCH_BYTES);
  #first = NONE;

  constructor(probe: KeyProbe) {
    this.#names = new NameTable(probe);
  }

  get size(): number {
    return this.#names.size;
  }

  /** A name that is queued already keeps its place. */
  add(tag: number, bytes: Uint8Array, start: number, end: number): void {
    const { size } = this.#names;
    const id = this.#names.add(tag, bytes, start, end);
    if (this.#names.size > size) this.#first = this.#order.append(this.#first, id);
  }

  /** Removes the oldest name, and returns a copy that is valid until the next call. Null if there is none. */
  take(): { readonly tag: number; readonly bytes: Uint8Array } | null {
    const names = this.#names;
    const id = this.#first;
    if (id === NONE) return null;
    const tag = names.tagOf(id);
    const length = names.lengthOf(id);
    const bytes =
      length > SCRATCH_BYTES ? new Uint8Array(length) : this.#scratch.subarray(0, length);
    writeBytes(bytes, 0, names.buffer, names.startOf(id), names.endOf(id));
    this.#first = this.#order.remove(id, id);
    names.remove(id);
    if (this.#first === NONE) this.#order.clear();
    return { tag, bytes };
  }

  clear(): void {
    this.#names.clear();
    this.#order.clear();
    this.#first = NONE;
  }
}
