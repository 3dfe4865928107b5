// The prefixes of one client with CLIENT TRACKING BCAST. None of them begins another, so in sorted order only the neighbours of a
// text can overlap it. The empty prefix is the exception: a client gets it without a check, by naming no prefix.

/** A prefix here and in the count of all prefixes, beside the two copies of its bytes. */
const PREFIX_BYTES = 64;
/** A longer run is split, so an insertion moves few elements. */
const RUN_LENGTH_MAX = 512;

/** The memory of a prefix of this length. */
export function prefixBytes(length: number): number {
  return PREFIX_BYTES + 2 * length;
}

/** Texts have a character per byte. */
export class Prefixes {
  size = 0;
  heldBytes = 0;
  /** The client has the prefix of every key. */
  hasEmpty = false;
  /** The other prefixes in ascending order, in runs that are not empty. */
  readonly #runs: string[][] = [];

  /** False if the client has the prefix already. */
  add(prefix: string): boolean {
    if (prefix === '' ? this.hasEmpty : this.of(prefix) === prefix) return false;
    this.size++;
    this.heldBytes += prefixBytes(prefix.length);
    if (prefix === '') this.hasEmpty = true;
    else if (this.#runs.length === 0) this.#runs.push([prefix]);
    else {
      const at = this.#runOf(prefix);
      const run = this.#runs[at];
      run.splice(countUpTo(run, prefix), 0, prefix);
      if (run.length > RUN_LENGTH_MAX) this.#runs.splice(at + 1, 0, run.splice(RUN_LENGTH_MAX / 2));
    }
    return true;
  }

  /** The prefix that a key begins with, other than the empty one. */
  of(key: string): string | undefined {
    const run = this.#runs[this.#runOf(key)] ?? [];
    const count = countUpTo(run, key);
    return count > 0 && key.startsWith(run[count - 1]) ? run[count - 1] : undefined;
  }

  /** The first prefix that begins `text`, or begins with it. */
  overlapping(text: string): string | undefined {
    if (this.hasEmpty) return '';
    const at = this.#runOf(text);
    const run = this.#runs[at] ?? [];
    const after: string | undefined = run[countUpTo(run, text)] ?? this.#runs[at + 1]?.[0];
    return this.of(text) ?? (after?.startsWith(text) ? after : undefined);
  }

  *[Symbol.iterator](): Generator<string> {
    if (this.hasEmpty) yield '';
    for (const run of this.#runs) yield* run;
  }

  /** The last run that does not begin after `text`, or the first run. */
  #runOf(text: string): number {
    const runs = this.#runs;
    return Math.max(0, countWhile(runs.length, (i) => runs[i][0] <= text) - 1);
  }
}

function countUpTo(run: readonly string[], text: string): number {
  return countWhile(run.length, (i) => run[i] <= text);
}

/** A binary search: `holds` is true for the first indexes, and false for the rest. */
function countWhile(length: number, holds: (index: number) => boolean): number {
  let low = 0;
  let high = length;
  while (low < high) {
    const middle = (low + high) >>> 1;
    if (holds(middle)) low = middle + 1;
    else high = middle;
  }
  return low;
}
