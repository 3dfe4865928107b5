// Hot path while a snapshot is open: which entries it has visited. It visits entries in the order of slots and hashes, except
// that a write makes it visit the entries of one hash early.
//
// The hashes visited early are stored off the heap, in many small hash tables. So no table takes long to grow.

const TABLE_BITS = 8;
const TABLE_COUNT: number = 1 << TABLE_BITS;
const FIRST_CELLS = 8;
const HASHES: number = 2 ** 32;

export class SnapshotProgress {
  /** All slots below `slot` were visited, and in that slot all hashes below `hash`. */
  slot = 0;
  hash = 0;
  /** The memory of the tables. */
  heldBytes = 0;
  /** Hashes visited early, as the numbers of {@link numberOf}. Created with the first of them. */
  #tables: (Float64Array | undefined)[] = [];
  #counts: number[] = [];

  /** Whether the snapshot has come past a hash in its regular order. `hash` is an unsigned integer. */
  isPast(slot: number, hash: number): boolean {
    return this.slot > slot || (this.slot === slot && this.hash > hash);
  }

  /** Whether the entries of a hash were visited early. `hash` is a 32-bit integer, signed or not. */
  wasVisitedEarly(slot: number, hash: number): boolean {
    if (this.#tables.length === 0) return false;
    const table = this.#tables[tableOf(hash)];
    return table !== undefined && table[cellOf(table, numberOf(slot, hash))] !== 0;
  }

  /** Notes that the entries of a hash are visited early. Returns false if they were before. */
  addEarly(slot: number, hash: number): boolean {
    if (this.#tables.length === 0) {
      this.#tables = new Array(TABLE_COUNT).fill(undefined);
      this.#counts = new Array(TABLE_COUNT).fill(0);
    }
    const place = tableOf(hash);
    let table = this.#tables[place];
    if (table === undefined || 4 * this.#counts[place] >= 3 * table.length) {
      table = this.#grow(place);
    }
    const number = numberOf(slot, hash);
    const cell = cellOf(table, number);
    if (table[cell] !== 0) return false;
    table[cell] = number;
    this.#counts[place]++;
    return true;
  }

  #grow(place: number): Float64Array {
    const old = this.#tables[place] ?? new Float64Array(0);
    const table = new Float64Array(Math.max(FIRST_CELLS, 2 * old.length));
    for (const number of old) if (number !== 0) table[cellOf(table, number)] = number;
    this.#tables[place] = table;
    this.heldBytes += table.byteLength - old.byteLength;
    return table;
  }
}

/** The low bits: the high ones are alike in the hashes that a snapshot has not reached. */
function tableOf(hash: number): number {
  return hash & (TABLE_COUNT - 1);
}

/** Never 0, which marks a free cell. The low 32 bits are the hash. */
function numberOf(slot: number, hash: number): number {
  return (slot + 1) * HASHES + (hash >>> 0);
}

/** The cell that has a number, or the free one where it belongs. */
function cellOf(table: Float64Array, number: number): number {
  const mask = table.length - 1;
  let cell = (number >>> TABLE_BITS) & mask;
  while (table[cell] !== 0 && table[cell] !== number) cell = (cell + 1) & mask;
  return cell;
}
