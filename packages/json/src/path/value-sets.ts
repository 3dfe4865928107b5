// Finds values in lists, for `in` and its like. A list that is the same for every row gets a hash table.

import { VISIT_WORK } from '../limits.ts';
import { areEqual } from '../storage/compare.ts';
import type { Node } from '../storage/node.ts';
import { hashName } from '../text/names.ts';
import type { List } from './results.ts';

/** The tables are on the JavaScript heap. This is room for the longest list that a path can spell out. Further lists are scanned. */
const ENTRIES_MAX = 2 ** 17;

type Values = Pick<List, 'some'>;
type Table = Map<number, Node[]>;

/** The tables of one search. */
export class ValueSets {
  readonly #tables = new Map<object, Table | null>();
  #room = ENTRIES_MAX;

  /** `identity` stands for a list that never changes, and is null for any other. If `isStrict`, 1 differs from 1.0. */
  has(list: Values, identity: object | null, value: Node, isStrict: boolean): boolean {
    if (identity !== null && !this.#tables.has(identity))
      this.#tables.set(identity, this.#tableOf(list));
    const table = identity && this.#tables.get(identity);
    const candidates: Values = table ? (table.get(hashOf(value)) ?? []) : list;
    return candidates.some((each) => areEqual(value, each, isStrict));
  }

  #tableOf(list: Values): Table | null {
    const table: Table = new Map();
    const isTooLong = list.some((value) => {
      const hash = hashOf(value);
      const bucket = table.get(hash);
      if (bucket === undefined) table.set(hash, [value]);
      else bucket.push(value);
      return --this.#room < 0;
    });
    return isTooLong ? null : table;
  }
}

/** Equal values have equal hashes. */
function hashOf(value: Node): number {
  value.document.charge(VISIT_WORK);
  if (value.kind === 'number') return Number(value.number());
  if (value.kind !== 'string') return Number.NaN;
  const content = value.string();
  return hashName(content, 0, content.length);
}
