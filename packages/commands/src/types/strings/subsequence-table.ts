// The table of LCS, with one bit per cell. Each step computes 30 cells: the bit-vector algorithm of Crochemore, Iliopoulos, Pinzon and Reid.
//
// Cell (i, j) stands for the longest common subsequence of `first[0, i]` and `second[0, j]`. Its bit is 0 if that is longer than without
// `second[j]`.

/** Cells per word. Two words and a carry add up to a positive integer of 32 bits. */
const WORD_BITS = 30;
const ALL_CELLS: number = (1 << WORD_BITS) - 1;

/** For each byte: the cells of the current words where the second string has it. */
const MATCHES = new Int32Array(256);
/** Serves short strings, for which an allocation takes longer than the table. */
const SMALL_TABLE = new Int32Array(1024);

/** Valid until the next one is made. */
export class SubsequenceTable {
  /** The length of the longest common subsequence. */
  readonly length: number = 0;
  readonly #rows: number;
  /** For each 30 bytes of the second string, a word per row. Above its cells is the carry into the next 30. */
  readonly #words: Int32Array;

  constructor(first: Uint8Array, second: Uint8Array) {
    this.#rows = first.length;
    const size = first.length * Math.ceil(second.length / WORD_BITS);
    this.#words = size <= SMALL_TABLE.length ? SMALL_TABLE : new Int32Array(size);
    for (let at = 0, from = 0; at < size; at += first.length, from += WORD_BITS) {
      const to = Math.min(from + WORD_BITS, second.length);
      for (let j = from; j < to; j++) MATCHES[second[j]] |= 1 << (j - from);
      const last = this.#fillColumn(first, at);
      for (let j = from; j < to; j++) MATCHES[second[j]] = 0;
      for (let zeros = last ^ ALL_CELLS; zeros !== 0; zeros &= zeros - 1) this.length++;
    }
  }

  /** Whether `first[0, i]` has more in common with `second[0, j]` than with `second[0, j)`. */
  growsAt(i: number, j: number): boolean {
    const word = this.#words[Math.floor(j / WORD_BITS) * this.#rows + i];
    return (word & (1 << (j % WORD_BITS))) === 0;
  }

  /** Returns the cells of the last row. */
  #fillColumn(first: Uint8Array, at: number): number {
    const words = this.#words;
    const rows = this.#rows;
    let cells = ALL_CELLS;
    for (let i = 0; i < rows; i++) {
      const matched = cells & MATCHES[first[i]];
      const carry = at === 0 ? 0 : words[at - rows + i] >> WORD_BITS;
      const word = (cells + matched + carry) | (cells ^ matched);
      words[at + i] = word;
      cells = word & ALL_CELLS;
    }
    return cells;
  }
}
