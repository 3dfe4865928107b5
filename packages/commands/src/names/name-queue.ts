// Names in the order in which they were added, each once.

import { copyBytes, type KeyProbe } from '@slotmesh/arena';
import { Lists, NONE } from './columns.ts';
import { NameTable } from './name-table.ts';

export class NameQueue {
  readonly #names: NameTable;
  readonly #order = new Lists();
  #first = NONE;

  constructor(probe: KeyProbe) {
    this.#names = new NameTable(probe);
  }

  get isEmpty(): boolean {
    return this.#first === NONE;
  }

  /** A name that is queued already keeps its place. */
  add(tag: number, bytes: Uint8Array, start: number, end: number): void {
    const { size } = this.#names;
    const id = this.#names.add(tag, bytes, start, end);
    if (this.#names.size > size) this.#first = this.#order.append(this.#first, id);
  }

  /** Removes the oldest name, and returns a copy. Null if there is none. */
  take(): { readonly tag: number; readonly bytes: Uint8Array } | null {
    const names = this.#names;
    const id = this.#first;
    if (id === NONE) return null;
    const tag = names.tagOf(id);
    const bytes = copyBytes(names.buffer, names.startOf(id), names.endOf(id));
    this.#first = this.#order.remove(id, id);
    names.remove(id);
    if (this.#first === NONE) this.#order.clear();
    return { tag, bytes };
  }
}
