// `table.sort`.
//
// Numbers and strings without a comparison of the program are sorted by JavaScript. Everything else follows the C library step by step,
// because programs can see which values are compared, and what comes of a comparison that contradicts itself.

import { callError } from '../errors.ts';
import { enterHost, leaveHost } from '../runtime/host-calls.ts';
import { requireRoom } from '../runtime/memory.ts';
import { lessThan } from '../runtime/operations.ts';
import { countSteps } from '../runtime/steps.ts';
import type { LuaTable } from '../table.ts';
import { firstOf, type LuaFunction, type LuaValue } from '../values.ts';

/** What JavaScript takes for each item while it sorts. */
const COPY_BYTES = 24;

export function sortTable(table: LuaTable, compare: LuaFunction | undefined): void {
  const { items, length } = table;
  if (compare === undefined && length === items.length && sortPlain(items)) return;
  const isLess =
    compare === undefined
      ? (a: LuaValue, b: LuaValue) => lessThan(a, b)
      : (a: LuaValue, b: LuaValue) => {
          countSteps(1);
          const result = firstOf(compare(a, b));
          return result !== undefined && result !== false;
        };
  const depth = enterHost();
  new Sorting(table, isLess).sort(1, length);
  leaveHost(depth);
}

/** False if the values are not all numbers or all strings. */
function sortPlain(items: LuaValue[]): boolean {
  requireRoom(items.length * COPY_BYTES);
  if (items.every((item) => typeof item === 'number' && !Number.isNaN(item))) {
    (items as number[]).sort((a, b) => a - b);
    return true;
  }
  // Without a comparison, JavaScript compares the characters, which are bytes here.
  if (items.every((item) => typeof item === 'string')) {
    items.sort();
    return true;
  }
  return false;
}

/** Quicksort with the median of three, as in ltablib.c. The comparison may change the table. */
class Sorting {
  readonly #table: LuaTable;
  readonly #isLess: (a: LuaValue, b: LuaValue) => boolean;

  constructor(table: LuaTable, isLess: (a: LuaValue, b: LuaValue) => boolean) {
    this.#table = table;
    this.#isLess = isLess;
  }

  sort(from: number, to: number): void {
    let low = from;
    let high = to;
    while (low < high) {
      this.#order(low, high);
      if (high - low === 1) return;
      const middle = Math.floor((low + high) / 2);
      if (!this.#order(low, middle)) this.#order(middle, high);
      if (high - low === 2) return;
      const pivot = this.#table.get(middle);
      this.#swap(middle, high - 1);
      const border = this.#partition(low, high, pivot);
      // The smaller part first, so that few calls are open at a time.
      if (border - low < high - border) {
        this.sort(low, border - 1);
        low = border + 1;
      } else {
        this.sort(border + 1, high);
        high = border - 1;
      }
    }
  }

  /** Swaps two values if the second one is less. */
  #order(first: number, second: number): boolean {
    const isWrong = this.#isLess(this.#table.get(second), this.#table.get(first));
    if (isWrong) this.#swap(first, second);
    return isWrong;
  }

  #swap(a: number, b: number): void {
    const value = this.#table.get(a);
    this.#table.set(a, this.#table.get(b));
    this.#table.set(b, value);
  }

  /** The pivot lies at `high - 1`. Returns its place between the smaller and the larger values. */
  #partition(low: number, high: number, pivot: LuaValue): number {
    let left = low;
    let right = high - 1;
    for (;;) {
      while (this.#isLess(this.#table.get(++left), pivot)) {
        if (left > high) throw callError('invalid order function for sorting', 2);
      }
      while (this.#isLess(pivot, this.#table.get(--right))) {
        if (right < low) throw callError('invalid order function for sorting', 2);
      }
      if (right < left) break;
      this.#swap(left, right);
    }
    this.#swap(high - 1, left);
    return left;
  }
}
