// Random choices for commands. `random()` returns a uint32.

const UINT32_COUNT = 2 ** 32;
/** If less than one position in this many is chosen, a `Set` of them costs less than a bit for each. */
const SPARSE_FACTOR = 1024;

/** A whole number from 0 to `limit - 1`, each with exactly the same probability. */
export function randomBelow(random: () => number, limit: number): number {
  // The last numbers would make the small results more likely.
  const end = UINT32_COUNT - (UINT32_COUNT % limit);
  let drawn = random();
  while (drawn >= end) drawn = random();
  return drawn % limit;
}

/** Visits `count` different positions below `limit`, each choice with the same probability (Floyd's algorithm). */
export function forEachRandomPosition(
  random: () => number,
  { limit, count }: { readonly limit: number; readonly count: number },
  visit: (position: number) => void,
): void {
  const taken = count * SPARSE_FACTOR < limit ? new Set<number>() : new PositionBits(limit);
  for (let last = limit - count; last < limit; last++) {
    const drawn = randomBelow(random, last + 1);
    const position = taken.has(drawn) ? last : drawn;
    taken.add(position);
    visit(position);
  }
}

/** A set of positions with one bit for each, outside of the JavaScript heap. */
class PositionBits {
  readonly #bits: Uint8Array;

  constructor(limit: number) {
    this.#bits = new Uint8Array(Math.ceil(limit / 8));
  }

  has(position: number): boolean {
    return (this.#bits[position >>> 3] & (1 << (position & 7))) !== 0;
  }

  add(position: number): void {
    this.#bits[position >>> 3] |= 1 << (position & 7);
  }
}
