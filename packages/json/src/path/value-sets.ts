// Finds values in lists, for `in` and its like. A list that is the same for every row gets a hash table.
//
// The tables are off the JavaScript heap, so only the command's work limits their size.

import { IntList, Output } from '../buffers.ts';
import { VISIT_WORK } from '../limits.ts';
import { areEqual } from '../storage/compare.ts';
import { Document } from '../storage/document.ts';
import { Node } from '../storage/node.ts';
import { hashName } from '../text/names.ts';
import { isInt64 } from '../text/numbers.ts';
import { isStored, type List, someItem } from './results.ts';

/** For the time and the memory of an entry. */
const ENTRY_WORK = 4 * VISIT_WORK;
/** The fields of an entry. `NEXT` is the following entry of its bucket, or -1. A copied value has its `END` negated. */
const [HASH, START, END, NEXT, FIELDS] = [0, 1, 2, 3, 4];
const NUMBER = new DataView(new ArrayBuffer(8));
const NUMBER_BYTES = new Uint8Array(NUMBER.buffer);

type Values = Pick<List, 'some'>;

/** The tables of one search. */
export class ValueSets {
  readonly #ofScalars = new Map<object, Table>();
  /** Apart, because a search for scalars need not read the contents of containers. */
  readonly #ofContainers = new Map<object, Table>();

  /** `identity` stands for a list that never changes, and is null for any other. If `isStrict`, 1 differs from 1.0; containers need that. */
  has(list: Values, identity: object | null, value: Node, isStrict: boolean): boolean {
    if (identity === null) return list.some((each) => areEqual(value, each, isStrict));
    const tables = value.isContainer ? this.#ofContainers : this.#ofScalars;
    let table = tables.get(identity);
    if (table === undefined) {
      table = new Table(list, value);
      tables.set(identity, table);
    }
    return table.has(value, isStrict);
  }
}

class Table {
  readonly #entries = new IntList();
  readonly #buckets: Int32Array;
  #stored: Document | null = null;
  /** Literals and computed values, each of which had a document of its own. */
  readonly #copies: Document;

  /** Takes the containers of the list if `sample` is one, and otherwise its scalars. */
  constructor(list: Values, sample: Node) {
    const copies = new Output();
    list.some((value) => {
      if (value.isContainer === sample.isContainer) this.#add(value, copies);
      return false;
    });
    const { budget } = sample.document;
    this.#copies = new Document(copies.view(), budget);
    budget.countComputed(copies.length);
    const { items, length } = this.#entries;
    this.#buckets = new Int32Array(length / FIELDS).fill(-1);
    for (let at = 0; at < length; at += FIELDS) {
      const bucket = items[at + HASH] % this.#buckets.length;
      items[at + NEXT] = this.#buckets[bucket];
      this.#buckets[bucket] = at;
    }
  }

  #add(value: Node, copies: Output): void {
    let { document, start, end } = value;
    if (isStored(value)) this.#stored ??= document;
    if (document !== this.#stored) {
      document.charge(value.bytes);
      document.copyTo(copies, start, end);
      start = copies.length - value.bytes;
      end = -copies.length;
    }
    for (const hash of hashesOf(value, false)) {
      document.charge(ENTRY_WORK);
      for (const field of [hash, start, end, -1]) this.#entries.push(field);
    }
  }

  has(value: Node, isStrict: boolean): boolean {
    const buckets = this.#buckets;
    const { items } = this.#entries;
    if (buckets.length === 0) return false;
    for (const hash of hashesOf(value, true)) {
      for (let at = buckets[hash % buckets.length]; at >= 0; at = items[at + NEXT]) {
        value.document.charge(1);
        if (items[at + HASH] !== hash) continue;
        const end = items[at + END];
        const document = end < 0 ? this.#copies : this.#stored!;
        if (areEqual(value, new Node(document, items[at + START], Math.abs(end)), isStrict))
          return true;
      }
    }
    return false;
  }
}

/**
 * The hashes under which a value is entered or sought. Up to 1,024 long integers equal one double, but not each other. So they have a
 * second entry, which only doubles seek.
 */
function hashesOf(value: Node, isSought: boolean): number[] {
  if (value.kind !== 'number') return [strictHash(value)];
  value.document.charge(VISIT_WORK);
  const number = value.number();
  const rounded = hashNumber(Number(number));
  if (Math.abs(Number(number)) <= Number.MAX_SAFE_INTEGER) return [rounded];
  if (isInt64(number)) return [hashNumber(number), isSought ? rounded : rounded + 1];
  return isSought ? [rounded, rounded + 1] : [rounded];
}

/** Strictly equal values have equal hashes, whatever the order of their members. */
function strictHash(value: Node): number {
  const { kind } = value;
  value.document.charge(VISIT_WORK);
  if (kind === 'number') return hashNumber(value.number());
  if (kind === 'string') return hashBytes(value.string());
  if (!value.isContainer) return kind === 'null' ? 0 : value.bytes;
  let sum = kind === 'array' ? 1 : 2;
  someItem(value, (item) => {
    const place = kind === 'array' ? item.index : hashBytes(item.name().bytes);
    sum = (sum + hashNumber(strictHash(item) * 2 ** 20 + place)) % 2 ** 30;
    return false;
  });
  return sum;
}

function hashNumber(number: number | bigint): number {
  if (isInt64(number)) NUMBER.setBigInt64(0, number);
  // Adding 0 turns -0 into 0.
  else NUMBER.setFloat64(0, Number(number) + 0);
  return hashBytes(NUMBER_BYTES);
}

function hashBytes(bytes: Uint8Array): number {
  return hashName(bytes, 0, bytes.length);
}
