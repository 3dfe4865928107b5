// When the fields of a hash expire. A hash has this part only once a field with an expiry was set. Small hashes have the form
//
//   form | time of the next look u64 | listpack of the fields and values | listpack of fields and their times
//
// Large ones have two more trees: times by field, and fields by time and hash. The time of the next look follows the trees. No field expires
// earlier. Times are Unix milliseconds, and 0 means none.

import { copyBytes, type KeyProbe } from '@slotmesh/arena';
import type { Blocks } from '../blocks.ts';
import {
  EMPTY_LISTPACK,
  integerElement,
  isListpackEnd,
  LISTPACK_HEADER_BYTES,
  Listpack,
  listpackBytes,
  nextElement,
} from '../listpack/listpack.ts';
import { spliceListpack } from '../listpack/splice.ts';
import { readUint32, writeSigned } from '../little-endian.ts';
import { NewElement } from '../ordered/new-element.ts';
import { OrderedTree } from '../ordered/ordered-tree.ts';
import { HASH_MIN } from '../ordered/scan-position.ts';
import type { CollectionParts } from '../parts.ts';
import {
  beginTreeChange,
  endTreeChange,
  Form,
  formOf,
  LARGE_ENCODING,
  openTree,
  saveTree,
  setTreesIn,
  treesIn,
  treeValueBytes,
  type ValueCell,
} from '../value.ts';

const NO_BYTES: Uint8Array = new Uint8Array(0);
const TIME_BYTES = 8;
/** Offset of the fields in a small hash. */
export const TIMED_BODY: number = 1 + TIME_BYTES;
const TREES = 3;

/** Whether a hash has this part. */
export function isTimed(bytes: Uint8Array, start: number): boolean {
  const form = formOf(bytes, start);
  return form === Form.timed || (form === Form.trees && treesIn(bytes, start) === TREES);
}

/** No field of the hash expires before this time. 0 if none expires. */
export function nextFieldExpiry(bytes: Uint8Array, start: number): number {
  return isTimed(bytes, start) ? readTime(bytes, nextLookAt(bytes, start)) : 0;
}

function readTime(bytes: Uint8Array, at: number): number {
  return (readUint32(bytes, at + 4) | 0) * 2 ** 32 + readUint32(bytes, at);
}

function nextLookAt(bytes: Uint8Array, start: number): number {
  return start + (formOf(bytes, start) === Form.timed ? 1 : treeValueBytes(TREES));
}

export class FieldTimes {
  readonly #blocks: Blocks;
  readonly #probe: KeyProbe;
  readonly #byField: OrderedTree;
  readonly #byTime: OrderedTree;
  readonly #listpack: Listpack = new Listpack();
  readonly #element: NewElement = new NewElement();
  readonly #timeBytes: Uint8Array = new Uint8Array(TIME_BYTES);
  #cell!: ValueCell;
  #isSmall = true;

  constructor({ blocks, probe }: CollectionParts) {
    this.#blocks = blocks;
    this.#probe = probe;
    this.#byField = new OrderedTree(blocks, { keyWords: 1, valueBytes: TIME_BYTES });
    this.#byTime = new OrderedTree(blocks, { keyWords: 3, valueBytes: 0 });
    this.#element.setValue(this.#timeBytes, 0, TIME_BYTES);
  }

  /** Gives this part to a hash that does not have it, and opens it. */
  create(cell: ValueCell): void {
    const size = cell.end - cell.start;
    if (formOf(cell.bytes, cell.start) === Form.trees) {
      const { ownedBytes } = this.#blocks;
      this.#byField.create();
      this.#byTime.create();
      cell.resize(treeValueBytes(TREES, TIME_BYTES));
      setTreesIn(cell.bytes, cell.start, TREES);
      this.#cell = cell;
      this.#isSmall = false;
      this.#save(ownedBytes);
    } else {
      cell.resize(size + TIME_BYTES + EMPTY_LISTPACK.length);
      const { bytes, start } = cell;
      bytes.copyWithin(start + TIMED_BODY, start + 1, start + size);
      bytes.set(EMPTY_LISTPACK, start + size + TIME_BYTES);
      // Servers that know nothing of expiring fields would take other forms for a plain listpack.
      bytes[start] = Form.timed | LARGE_ENCODING;
      this.open(cell);
    }
    this.setNextLook(0);
  }

  open(cell: ValueCell): void {
    const { bytes, start } = cell;
    this.#cell = cell;
    this.#isSmall = formOf(bytes, start) === Form.timed;
    if (this.#isSmall) return;
    openTree(bytes, start, 1, this.#byField);
    openTree(bytes, start, 2, this.#byTime);
  }

  /** See {@link nextFieldExpiry}. The value must have been resized for this change. */
  setNextLook(timeMs: number): void {
    const { bytes, start } = this.#cell;
    writeSigned(bytes, nextLookAt(bytes, start), TIME_BYTES, timeMs);
  }

  // ---- one field -------------------------------------------------------------------------------------------------

  get(bytes: Uint8Array, start: number, end: number): number {
    if (!this.#isSmall) {
      if (!this.#findField(bytes, start, end)) return 0;
      const { valueBytes, valueStart } = this.#byField.page;
      return readTime(valueBytes, valueStart);
    }
    const at = this.#findInListpack(bytes, start, end);
    return at < 0 ? 0 : this.#readTime(nextElement(this.#cell.bytes, this.#cell.start + at));
  }

  /** The name must not lie in this hash. `foundMs` is the result of {@link get} for it, if that was the last call. */
  set(bytes: Uint8Array, start: number, end: number, timeMs: number, foundMs = -1): void {
    if (this.#isSmall) {
      this.#setInListpack(bytes, start, end, timeMs);
      return;
    }
    const ownedBytes = beginTreeChange(this.#cell, this.#blocks);
    const oldMs = foundMs < 0 ? this.get(bytes, start, end) : foundMs;
    if (oldMs === timeMs) return;
    this.#element.setName(bytes, start, end);
    writeSigned(this.#timeBytes, 0, TIME_BYTES, timeMs);
    if (oldMs === 0) this.#byField.insert(this.#element);
    else {
      this.#byField.replace(this.#element);
      this.#removeTime(oldMs, bytes, start, end);
    }
    this.#setTimeKey(timeMs, this.#byField.key[0]);
    this.#byTime.find(bytes, start, end);
    this.#byTime.insert(this.#element.setValue(NO_BYTES, 0, 0));
    this.#element.setValue(this.#timeBytes, 0, TIME_BYTES);
    this.#save(ownedBytes);
  }

  /** The field does not expire any more. */
  remove(bytes: Uint8Array, start: number, end: number): void {
    const cell = this.#cell;
    if (this.#isSmall) {
      const at = this.#findInListpack(bytes, start, end);
      if (at < 0) return;
      const next = nextElement(cell.bytes, nextElement(cell.bytes, cell.start + at)) - cell.start;
      spliceListpack(cell, this.#timesAt, at, next, NO_BYTES, 0, -2);
      return;
    }
    const timeMs = this.get(bytes, start, end);
    if (timeMs === 0) return;
    const ownedBytes = beginTreeChange(cell, this.#blocks);
    this.#byField.remove();
    this.#removeTime(timeMs, bytes, start, end);
    this.#save(ownedBytes);
  }

  // ---- all fields ------------------------------------------------------------------------------------------------

  get isEmpty(): boolean {
    if (!this.#isSmall) return this.#byTime.count === 0;
    const { bytes, start } = this.#cell;
    return isListpackEnd(bytes, start + this.#timesAt + LISTPACK_HEADER_BYTES);
  }

  /** The earliest time, 0 if no field expires. */
  get earliest(): number {
    if (!this.#isSmall) return this.#byTime.seek(0) ? this.#shownTime : 0;
    let earliest = 0;
    this.#forEachSmall((_at, timeMs) => {
      if (earliest === 0 || timeMs < earliest) earliest = timeMs;
      return true;
    });
    return earliest;
  }

  /** Number of fields that expire before a time. */
  countBefore(timeMs: number): number {
    if (!this.#isSmall) {
      this.#setTimeKey(timeMs, HASH_MIN);
      this.#byTime.find(NO_BYTES, 0, 0);
      return this.#byTime.rank;
    }
    let count = 0;
    this.#forEachSmall((_at, time) => {
      if (time < timeMs) count++;
      return true;
    });
    return count;
  }

  /** A copy of the name of a field that expires before a time, or null. In a large hash it is the first one to expire. */
  firstBefore(timeMs: number): Uint8Array | null {
    if (!this.#isSmall) {
      if (!this.#byTime.seek(0) || this.#shownTime >= timeMs) return null;
      const { page } = this.#byTime;
      return copyBytes(page.nameBytes, page.nameStart, page.nameEnd);
    }
    let name: Uint8Array | null = null;
    this.#forEachSmall((at, time) => {
      if (time >= timeMs) return true;
      name = this.#nameAt(at);
      return false;
    });
    return name;
  }

  /** Copies all times of a small hash. */
  copySmall(): { readonly name: Uint8Array; readonly timeMs: number }[] {
    const all: { readonly name: Uint8Array; readonly timeMs: number }[] = [];
    this.#forEachSmall((at, timeMs) => {
      all.push({ name: this.#nameAt(at), timeMs });
      return true;
    });
    return all;
  }

  // ---- listpacks -------------------------------------------------------------------------------------------------

  /** Offset of the listpack with the times. */
  get #timesAt(): number {
    const { bytes, start } = this.#cell;
    return TIMED_BODY + listpackBytes(bytes, start + TIMED_BODY);
  }

  #findInListpack(bytes: Uint8Array, start: number, end: number): number {
    const cell = this.#cell;
    this.#listpack.encode(bytes, start, end);
    const first = cell.start + this.#timesAt + LISTPACK_HEADER_BYTES;
    const at = this.#listpack.find(cell.bytes, first, 2);
    return at < 0 ? -1 : at - cell.start;
  }

  #setInListpack(bytes: Uint8Array, start: number, end: number, timeMs: number): void {
    const cell = this.#cell;
    const listpack = this.#listpack;
    const times = this.#timesAt;
    let at = this.#findInListpack(bytes, start, end);
    const isNew = at < 0;
    if (isNew) {
      at = times + listpackBytes(cell.bytes, cell.start + times) - 1;
      spliceListpack(cell, times, at, at, listpack.encoded, listpack.encodedLength, 1);
    }
    at += listpack.encodedLength;
    const next = isNew ? at : nextElement(cell.bytes, cell.start + at) - cell.start;
    listpack.encodeInteger(timeMs);
    spliceListpack(cell, times, at, next, listpack.encoded, listpack.encodedLength, isNew ? 1 : 0);
  }

  #readTime(at: number): number {
    return Number(integerElement(this.#cell.bytes, at));
  }

  #nameAt(at: number): Uint8Array {
    const listpack = this.#listpack;
    listpack.read(this.#cell.bytes, at);
    return copyBytes(listpack.bytes, listpack.start, listpack.end);
  }

  /** `visit` gets the place of the field in the cell's bytes and its time, and returns whether it wants more. */
  #forEachSmall(visit: (at: number, timeMs: number) => boolean): void {
    const { bytes, start } = this.#cell;
    let at = start + this.#timesAt + LISTPACK_HEADER_BYTES;
    while (!isListpackEnd(bytes, at)) {
      const timeAt = nextElement(bytes, at);
      if (!visit(at, this.#readTime(timeAt))) return;
      at = nextElement(bytes, timeAt);
    }
  }

  // ---- trees -----------------------------------------------------------------------------------------------------

  #findField(bytes: Uint8Array, start: number, end: number): boolean {
    this.#probe.read(bytes, start, end);
    this.#byField.key[0] = this.#probe.hash;
    return this.#byField.find(bytes, start, end);
  }

  /** The tree by field must have been searched for this field last. */
  #removeTime(timeMs: number, bytes: Uint8Array, start: number, end: number): void {
    this.#setTimeKey(timeMs, this.#byField.key[0]);
    this.#byTime.findExisting(bytes, start, end);
    this.#byTime.remove();
  }

  /**
   * Many fields may share a time, and their hashes are faster to compare than their names. The words of a key are signed, so the low word
   * of a time is shifted.
   */
  #setTimeKey(timeMs: number, hash: number): void {
    this.#byTime.key[0] = Math.floor(timeMs / 2 ** 32);
    this.#byTime.key[1] = (timeMs >>> 0) + HASH_MIN;
    this.#byTime.key[2] = hash;
  }

  get #shownTime(): number {
    return this.#byTime.keyWord(0) * 2 ** 32 + this.#byTime.keyWord(1) - HASH_MIN;
  }

  #save(ownedBytes: number): void {
    const { bytes, start } = this.#cell;
    saveTree(bytes, start, 1, this.#byField);
    saveTree(bytes, start, 2, this.#byTime);
    endTreeChange(this.#cell, this.#blocks, ownedBytes);
  }
}
