// The names of the keys that a rewind concerns, each with a mark and a size. They are stored off the heap, whatever their number.

import type { KeyName } from '../backup/key-scan.ts';
import { refuse } from '../import/errors.ts';

const PAGE_BYTES: number = 256 * 1024;
const ROWS_MIN = 256;
/** Sizes are stored in this unit, so that 32 bits hold any value. */
const UNIT_BYTES = 16;
/** The numbers of a row. */
const [PAGE, OFFSET, LENGTH, DATABASE, HASH, MARK, UNITS, ROW] = [0, 1, 2, 3, 4, 5, 6, 7];

/** Rows are numbered from 0 in the order of their addition. A new one has the mark 0 and the size 0. */
export class KeyTable {
  size = 0;
  #rows: Uint32Array = new Uint32Array(ROWS_MIN * ROW);
  /** Open addressing, at most half full. A cell is 0, or a row plus 1. */
  #cells: Uint32Array = new Uint32Array(2 * ROWS_MIN);
  readonly #pages: Uint8Array[] = [];
  #pageEnd = 0;

  /** The row of a key, or -1. */
  find(database: number, key: Uint8Array): number {
    return this.#cells[this.#cellOf(database, key, hashOf(database, key))] - 1;
  }

  /** The row of a key, which is added if needed. @throws ImportError */
  add(database: number, key: Uint8Array): number {
    if (this.size * ROW === this.#rows.length) this.#grow();
    const hash = hashOf(database, key);
    const cell = this.#cellOf(database, key, hash);
    if (this.#cells[cell] !== 0) return this.#cells[cell] - 1;
    const pages = this.#pages;
    if (this.#pageEnd + key.length > (pages.at(-1)?.length ?? -1)) {
      pages.push(allocate(() => new Uint8Array(Math.max(PAGE_BYTES, key.length))));
      this.#pageEnd = 0;
    }
    pages[pages.length - 1].set(key, this.#pageEnd);
    this.#rows.set([pages.length - 1, this.#pageEnd, key.length, database, hash], this.size * ROW);
    this.#pageEnd += key.length;
    this.#cells[cell] = ++this.size;
    return this.size - 1;
  }

  /** The bytes stay valid. */
  nameOf(row: number): KeyName {
    const [rows, at] = [this.#rows, row * ROW];
    const start = rows[at + OFFSET];
    const key = this.#pages[rows[at + PAGE]].subarray(start, start + rows[at + LENGTH]);
    return { database: rows[at + DATABASE], key };
  }

  markOf(row: number): number {
    return this.#rows[row * ROW + MARK];
  }

  setMark(row: number, mark: number): void {
    this.#rows[row * ROW + MARK] = mark;
  }

  bytesOf(row: number): number {
    return this.#rows[row * ROW + UNITS] * UNIT_BYTES;
  }

  setBytes(row: number, bytes: number): void {
    this.#rows[row * ROW + UNITS] = Math.ceil(bytes / UNIT_BYTES);
  }

  /** The cell that has the key, or the empty one where it belongs. */
  #cellOf(database: number, key: Uint8Array, hash: number): number {
    const mask = this.#cells.length - 1;
    for (let cell = hash & mask; ; cell = (cell + 1) & mask) {
      const row = this.#cells[cell] - 1;
      if (row < 0) return cell;
      if (this.#rows[row * ROW + HASH] !== hash) continue;
      const other = this.nameOf(row);
      const isAlike = other.database === database && other.key.length === key.length;
      if (isAlike && key.every((byte, i) => byte === other.key[i])) return cell;
    }
  }

  #grow(): void {
    const rows = allocate(() => new Uint32Array(2 * this.#rows.length));
    const cells = allocate(() => new Uint32Array(2 * this.#cells.length));
    rows.set(this.#rows);
    const mask = cells.length - 1;
    for (let row = 0; row < this.size; row++) {
      let cell = rows[row * ROW + HASH] & mask;
      while (cells[cell] !== 0) cell = (cell + 1) & mask;
      cells[cell] = row + 1;
    }
    [this.#rows, this.#cells] = [rows, cells];
  }
}

/** FNV-1a. The last steps spread its high bits over the low ones, which choose the cell. */
function hashOf(database: number, key: Uint8Array): number {
  let hash = Math.imul(0x811c_9dc5 ^ database, 0x0100_0193);
  for (let i = 0; i < key.length; i++) hash = Math.imul(hash ^ key[i], 0x0100_0193);
  hash = Math.imul(hash ^ (hash >>> 16), 0x85eb_ca6b);
  return (hash ^ (hash >>> 13)) >>> 0;
}

function allocate<T>(create: () => T): T {
  try {
    return create();
  } catch (error) {
    if (!(error instanceof RangeError)) throw error;
    refuse(
      "the names of these keys do not fit into the tool's memory. Rewind them in parts with --match, or rewind the whole cluster",
    );
  }
}
