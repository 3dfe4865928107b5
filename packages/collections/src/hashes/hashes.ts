// Hot path: reads and changes hashes; bench in bench/collections.bench.ts.
//
// A small hash is a listpack, as in Redis: each field is followed by its value. Redis turns a hash into a hash table as soon as one
// value is long. Here such a hash stays a listpack while that takes less memory, but commands treat it as a hash table.
// Above the limits the fields are in a tree, ordered by their hash.
//
// Fields can expire (field-times.ts). Expired fields are hidden until `removeExpired` deletes them. A hash without expiring fields does
// not pay for that.
//
// `create` or `open` selects the hash that all other methods read and change.

import { type KeyProbe, writeBytes } from '@slotmesh/arena';
import type { Blocks } from '../blocks.ts';
import type { ByteRanges } from '../byte-ranges.ts';
import type { CollectionLimits } from '../limits.ts';
import {
  EMPTY_LISTPACK,
  isListpackEnd,
  LISTPACK_END,
  LISTPACK_HEADER_BYTES,
  Listpack,
  listpackBytes,
  listpackCount,
  nextElement,
  writeListpackHeader,
} from '../listpack/listpack.ts';
import { spliceListpack } from '../listpack/splice.ts';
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
  treeValueBytes,
  type ValueCell,
  writeTreeHead,
} from '../value.ts';
import { FieldTimes, isTimed, nextFieldExpiry, TIMED_BODY } from './field-times.ts';
import { writeNewHash } from './new-hash.ts';

const NO_BYTES: Uint8Array = new Uint8Array(0);
/** Offset of the fields in a listpack without expiring fields: they begin behind the form. */
const PLAIN_BODY = 1;
/** Limit for a listpack in place of a hash table. */
const LARGE_LISTPACK_BYTES_MAX = 8192;

/** Reads and changes hashes: one object serves all hashes of a server, and one hash is current at a time. */
export class Hashes {
  /** The current field is `fieldBytes[fieldStart, fieldEnd)`. It is valid until the next call, and must not be written to. */
  fieldBytes: Uint8Array = NO_BYTES;
  fieldStart = 0;
  fieldEnd = 0;
  /** Its value, in the same way. {@link find} shows only the value. */
  valueBytes: Uint8Array = NO_BYTES;
  valueStart = 0;
  valueEnd = 0;

  readonly #blocks: Blocks;
  readonly #limits: CollectionLimits;
  readonly #probe: KeyProbe;
  readonly #tree: OrderedTree;
  readonly #field: Listpack = new Listpack();
  readonly #value: Listpack = new Listpack();
  /** The field that was searched for last. */
  readonly #element: NewElement = new NewElement();
  #cell!: ValueCell;
  #form: Form = Form.listpack;
  /** Offset of the fields in a listpack. */
  #body = PLAIN_BODY;
  /** Offset of the current field in a listpack, or -1. */
  #current = 0;
  readonly #times: FieldTimes;
  #isTimed = false;
  /** Fields that expire before this time are hidden. 0: none has expired. */
  #hiddenBeforeMs = 0;
  /** While fields are hidden: where the others are stored. Null until {@link seek} needs it, and after a change. */
  #shownPositions: Int32Array | null = null;
  /** Whether {@link find} has not found a field because it has expired. */
  hasExpired = false;
  /** Expired fields that {@link put} has replaced since the hash was opened. */
  overwrittenCount = 0;

  constructor({ blocks, limits, probe }: CollectionParts) {
    this.#blocks = blocks;
    this.#limits = limits;
    this.#probe = probe;
    this.#tree = new OrderedTree(blocks, { keyWords: 1, valueBytes: null });
    this.#times = new FieldTimes({ blocks, limits, probe });
  }

  // ---- which hash ------------------------------------------------------------------------------------------------

  /** Creates and opens an empty hash. */
  create(cell: ValueCell): void {
    cell.resize(PLAIN_BODY + EMPTY_LISTPACK.length);
    cell.bytes[cell.start] = Form.listpack;
    writeBytes(cell.bytes, cell.start + PLAIN_BODY, EMPTY_LISTPACK, 0, EMPTY_LISTPACK.length);
    this.open(cell);
  }

  /**
   * Creates and opens a hash of fields and their values, which are the ranges from `from` up to `to`, in turn. Returns how many fields it has:
   * of those that come twice, the last one counts.
   */
  createOf(cell: ValueCell, ranges: ByteRanges, from: number, to: number): number {
    const { starts, ends } = ranges;
    const { hashMaxListpackEntries, hashMaxListpackValue } = this.#limits;
    const count = (to - from) / 2;
    let longest = 0;
    for (let i = from; i < to; i++) longest = Math.max(longest, ends[i] - starts[i]);
    const isLarge = longest > hashMaxListpackValue;
    const bytesMax = isLarge ? LARGE_LISTPACK_BYTES_MAX : Number.POSITIVE_INFINITY;
    if (
      count <= hashMaxListpackEntries &&
      writeNewHash(cell, PLAIN_BODY, ranges, from, to, bytesMax, this.#field)
    ) {
      cell.bytes[cell.start] = isLarge ? Form.listpack | LARGE_ENCODING : Form.listpack;
      this.open(cell);
      return count;
    }
    this.create(cell);
    return this.putAll(ranges, from, to);
  }

  /** Opens a hash. Fields that have expired at `nowMs` are hidden. */
  open(cell: ValueCell, nowMs = 0): void {
    const { bytes, start } = cell;
    this.#cell = cell;
    this.#form = formOf(bytes, start);
    if (this.#form === Form.trees) openTree(bytes, start, 0, this.#tree);
    this.#body = PLAIN_BODY;
    this.#hiddenBeforeMs = 0;
    this.overwrittenCount = 0;
    this.#isTimed = this.#form !== Form.listpack && isTimed(bytes, start);
    if (this.#isTimed) this.#openTimes(nowMs);
  }

  #openTimes(nowMs: number): void {
    this.#shownPositions = null;
    this.#times.open(this.#cell);
    if (this.#form === Form.timed) this.#body = TIMED_BODY;
    const { nextExpiryMs } = this;
    if (nextExpiryMs !== 0 && nextExpiryMs < nowMs) this.#hiddenBeforeMs = nowMs;
  }

  /** Number of fields that are not hidden. */
  get count(): number {
    const hidden = this.#hiddenBeforeMs === 0 ? 0 : this.#times.countBefore(this.#hiddenBeforeMs);
    return this.storedCount - hidden;
  }

  /** Number of fields, with the hidden ones. */
  get storedCount(): number {
    if (this.#form === Form.trees) return this.#tree.count;
    const { bytes, start } = this.#cell;
    return listpackCount(bytes, start + this.#body) / 2;
  }

  // ---- one field -------------------------------------------------------------------------------------------------

  /** Searches for a field and shows its value. */
  find(bytes: Uint8Array, start: number, end: number): boolean {
    this.#element.setName(bytes, start, end);
    const isStored = this.#findStored(bytes, start, end);
    this.hasExpired = isStored && this.#hiddenBeforeMs !== 0 && this.#isHidden(bytes, start, end);
    return isStored && !this.hasExpired;
  }

  #isHidden(bytes: Uint8Array, start: number, end: number): boolean {
    const timeMs = this.#times.get(bytes, start, end);
    return timeMs !== 0 && timeMs < this.#hiddenBeforeMs;
  }

  #findStored(bytes: Uint8Array, start: number, end: number): boolean {
    if (this.#form === Form.trees) return this.#findInTree();
    const cell = this.#cell;
    const field = this.#field;
    field.encode(bytes, start, end);
    const at = field.find(cell.bytes, cell.start + this.#body + LISTPACK_HEADER_BYTES, 2);
    this.#current = at < 0 ? -1 : at - cell.start;
    if (at < 0) return false;
    this.#readValue(nextElement(cell.bytes, at));
    return true;
  }

  /**
   * Stores a copy of a value for the field that {@link find} has searched for, in place of the old value if there is one. The bytes
   * must not lie in this hash. The field does not expire afterwards, unless it `keepsExpiry`.
   */
  put(bytes: Uint8Array, start: number, end: number, keepsExpiry = false): void {
    this.#store(bytes, start, end);
    if (!this.#isTimed) return;
    this.#shownPositions = null;
    if (keepsExpiry && !this.hasExpired) return;
    if (this.hasExpired) this.overwrittenCount++;
    const { nameBytes, nameStart, nameEnd } = this.#element;
    this.#times.remove(nameBytes, nameStart, nameEnd);
  }

  #store(bytes: Uint8Array, start: number, end: number): void {
    if (this.#form !== Form.trees) {
      if (this.#putInListpack(bytes, start, end)) return;
      this.#moveToTreeAndFind();
    }
    const tree = this.#tree;
    const ownedBytes = beginTreeChange(this.#cell, this.#blocks);
    this.#element.setValue(bytes, start, end);
    if (tree.page.isFound) tree.replace(this.#element);
    else tree.insert(this.#element);
    this.#afterTreeChange(ownedBytes);
  }

  /** Chooses the encoding for `count` fields that are about to be stored. To fill a listpack first would take quadratic time. @internal */
  expect(count: number): void {
    if (this.#form !== Form.trees && count > this.#limits.hashMaxListpackEntries)
      this.#moveToTree();
  }

  /** Stores fields and their values, which are the ranges from `from` up to `to`, in turn. Returns how many fields are new. */
  putAll({ buffer, starts, ends }: ByteRanges, from: number, to: number): number {
    let added = 0;
    this.expect((to - from) / 2);
    for (let i = from; i < to; i += 2) {
      if (!this.find(buffer, starts[i], ends[i])) added++;
      this.put(buffer, starts[i + 1], ends[i + 1]);
    }
    return added;
  }

  /** Removes the field that {@link find} has found. */
  remove(): void {
    this.#removeStored();
    if (!this.#isTimed) return;
    this.#shownPositions = null;
    const { nameBytes, nameStart, nameEnd } = this.#element;
    this.#times.remove(nameBytes, nameStart, nameEnd);
  }

  #removeStored(): void {
    if (this.#form === Form.trees) {
      const ownedBytes = beginTreeChange(this.#cell, this.#blocks);
      this.#tree.remove();
      this.#afterTreeChange(ownedBytes);
      return;
    }
    const cell = this.#cell;
    const { bytes, start } = cell;
    const end = nextElement(bytes, nextElement(bytes, start + this.#current)) - start;
    spliceListpack(cell, this.#body, this.#current, end, NO_BYTES, 0, -2);
  }

  // ---- fields that expire ----------------------------------------------------------------------------------------

  /** Some fields may have expired, and are hidden. */
  get hidesFields(): boolean {
    return this.#hiddenBeforeMs !== 0;
  }

  /** No field expires before this time. 0 if none expires. */
  get nextExpiryMs(): number {
    return nextFieldExpiry(this.#cell.bytes, this.#cell.start);
  }

  /** When the field that {@link find} has found expires, in Unix milliseconds. 0: never. */
  get expireAtMs(): number {
    const { nameBytes, nameStart, nameEnd } = this.#element;
    return this.#isTimed ? this.#times.get(nameBytes, nameStart, nameEnd) : 0;
  }

  /** {@link find} and {@link expireAtMs} in one search, or -1 without the field. Only {@link expire} may follow. @internal */
  findExpiry(bytes: Uint8Array, start: number, end: number): number {
    const timeMs = this.#isTimed ? this.#times.get(bytes, start, end) : 0;
    if (timeMs === 0) return this.find(bytes, start, end) ? 0 : -1;
    this.#element.setName(bytes, start, end);
    return timeMs < this.#hiddenBeforeMs ? -1 : timeMs;
  }

  /** Sets when the field that {@link find} has found expires. 0: never. `foundMs` saves a search right after `findExpiry`: its result. */
  expire(timeMs: number, foundMs = -1): void {
    const { nameBytes, nameStart, nameEnd } = this.#element;
    const times = this.#times;
    this.#shownPositions = null;
    if (timeMs === 0) {
      if (this.#isTimed) times.remove(nameBytes, nameStart, nameEnd);
      return;
    }
    const knownMs = this.#isTimed ? foundMs : -1;
    if (!this.#isTimed) {
      // A hash with times counts as a hash table, so the limit for a listpack in place of one applies.
      const { start, end } = this.#cell;
      if (this.#form !== Form.trees && end - start > LARGE_LISTPACK_BYTES_MAX)
        this.#moveToTreeAndFind();
      times.create(this.#cell);
      this.#isTimed = true;
      if (this.#form !== Form.trees) {
        this.#form = Form.timed;
        this.#body = TIMED_BODY;
        this.#current += TIMED_BODY - PLAIN_BODY;
      }
    }
    times.set(nameBytes, nameStart, nameEnd, timeMs, knownMs);
    const { nextExpiryMs } = this;
    if (nextExpiryMs === 0 || timeMs < nextExpiryMs) times.setNextLook(timeMs);
  }

  /** To be called after a change. Resets {@link nextExpiryMs} if no field expires any more, and returns what it was then. Otherwise 0. */
  clearUnusedExpiry(): number {
    if (!this.#isTimed || !this.#times.isEmpty) return 0;
    const { nextExpiryMs } = this;
    this.#times.setNextLook(0);
    return nextExpiryMs;
  }

  /** Deletes at most `limit` fields that have expired at a time. `visit` gets their names. Returns how many. */
  removeExpired(nowMs: number, limit: number, visit: (name: Uint8Array) => void): number {
    if (!this.#isTimed) return 0;
    this.#hiddenBeforeMs = 0;
    let count = 0;
    while (count < limit) {
      const name = this.#times.firstBefore(nowMs);
      if (name === null) break;
      if (this.find(name, 0, name.length)) this.remove();
      else this.#times.remove(name, 0, name.length);
      visit(name);
      count++;
    }
    const cell = this.#cell;
    cell.resize(cell.end - cell.start);
    this.#times.setNextLook(this.#times.earliest);
    return count;
  }

  // ---- all fields ------------------------------------------------------------------------------------------------

  /** Shows the field at a position from 0 on. Returns false if there are not so many. */
  seek(index: number): boolean {
    if (this.#hiddenBeforeMs === 0) return this.#seekStored(index);
    if (index === 0) return this.#skipHidden(this.#seekStored(0));
    this.#shownPositions ??= this.#findShown();
    return index < this.#shownPositions.length && this.#seekStored(this.#shownPositions[index]);
  }

  #findShown(): Int32Array {
    const positions = new Int32Array(this.storedCount);
    let count = 0;
    for (let at = 0, more = this.#seekStored(0); more; at++, more = this.#nextStored()) {
      if (!this.#isHidden(this.fieldBytes, this.fieldStart, this.fieldEnd)) positions[count++] = at;
    }
    return positions.subarray(0, count);
  }

  /** Shows the next field. Returns false if there is none. */
  next(): boolean {
    const more = this.#nextStored();
    return this.#hiddenBeforeMs === 0 ? more : this.#skipHidden(more);
  }

  /** Goes on while the current field is hidden. */
  #skipHidden(isShown: boolean): boolean {
    let more = isShown;
    while (more && this.#isHidden(this.fieldBytes, this.fieldStart, this.fieldEnd)) {
      more = this.#nextStored();
    }
    return more;
  }

  #seekStored(index: number): boolean {
    if (this.#form === Form.trees) return this.#tree.seek(index) && this.#showInTree();
    const { bytes, start } = this.#cell;
    let at = start + this.#body + LISTPACK_HEADER_BYTES;
    for (let i = 2 * index; i > 0 && !isListpackEnd(bytes, at); i--) at = nextElement(bytes, at);
    return this.#showInListpack(at);
  }

  #nextStored(): boolean {
    if (this.#form === Form.trees) return this.#tree.next() && this.#showInTree();
    const { bytes, start } = this.#cell;
    return this.#showInListpack(nextElement(bytes, nextElement(bytes, start + this.#current)));
  }

  /**
   * Shows the first field whose {@link scanPosition} is at least `position`. Whatever is added and removed meanwhile, the positions
   * of the other fields stay the same.
   */
  seekScanPosition(position: number): boolean {
    if (this.#form !== Form.trees) return this.seek(0);
    this.#tree.key[0] = position + HASH_MIN;
    this.#tree.find(NO_BYTES, 0, 0);
    const isShown = this.#tree.show() && this.#showInTree();
    return this.#hiddenBeforeMs === 0 ? isShown : this.#skipHidden(isShown);
  }

  /** A number of 32 bits by which large hashes are ordered. Several fields may have the same; in a small hash all have 0. */
  get scanPosition(): number {
    return this.#form === Form.trees ? this.#tree.keyWord(0) - HASH_MIN : 0;
  }

  // ---- listpacks -------------------------------------------------------------------------------------------------

  #readValue(at: number): void {
    const value = this.#value;
    value.read(this.#cell.bytes, at);
    this.valueBytes = value.bytes;
    this.valueStart = value.start;
    this.valueEnd = value.end;
  }

  #showInListpack(at: number): boolean {
    const { bytes, start } = this.#cell;
    this.#current = at - start;
    if (isListpackEnd(bytes, at)) return false;
    const field = this.#field;
    this.#readValue(field.read(bytes, at));
    this.fieldBytes = field.bytes;
    this.fieldStart = field.start;
    this.fieldEnd = field.end;
    return true;
  }

  /** Returns false, without a change, if the listpack would exceed a limit. */
  #putInListpack(bytes: Uint8Array, start: number, end: number): boolean {
    const cell = this.#cell;
    const field = this.#field;
    const value = this.#value;
    const { nameStart, nameEnd } = this.#element;
    const { hashMaxListpackEntries, hashMaxListpackValue } = this.#limits;
    const isNew = this.#current < 0;
    if (isNew && this.storedCount >= hashMaxListpackEntries) return false;
    const size = listpackBytes(cell.bytes, cell.start + this.#body);
    const longest = Math.max(nameEnd - nameStart, end - start);
    const isLarge = longest > hashMaxListpackValue || cell.bytes[cell.start] >= LARGE_ENCODING;
    if (isLarge && size + nameEnd - nameStart + end - start > LARGE_LISTPACK_BYTES_MAX) {
      return false;
    }
    value.encode(bytes, start, end);
    if (isNew) {
      const at = this.#body + size - 1;
      const valueAt = at + field.encodedLength;
      const after = valueAt + value.encodedLength;
      const end = cell.end - cell.start;
      cell.resize(end + after - at);
      const { bytes: target, start: base } = cell;
      // The end of the listpack moves. Times may follow it.
      if (end === at + 1) target[base + after] = LISTPACK_END;
      else target.copyWithin(base + after, base + at, base + end);
      writeBytes(target, base + at, field.encoded, 0, field.encodedLength);
      writeBytes(target, base + valueAt, value.encoded, 0, value.encodedLength);
      const count = listpackCount(target, base + this.#body);
      writeListpackHeader(target, base + this.#body, after + 1 - this.#body, count + 2);
      this.#current = at;
    } else {
      const at = nextElement(cell.bytes, cell.start + this.#current) - cell.start;
      const next = nextElement(cell.bytes, cell.start + at) - cell.start;
      spliceListpack(cell, this.#body, at, next, value.encoded, value.encodedLength, 0);
    }
    if (isLarge) cell.bytes[cell.start] |= LARGE_ENCODING;
    return true;
  }

  // ---- trees -----------------------------------------------------------------------------------------------------

  /** Afterwards the field that was searched for last is the current one of the tree. */
  #moveToTreeAndFind(): void {
    const { nameBytes, nameStart, nameEnd } = this.#element;
    this.#moveToTree();
    this.#element.setName(nameBytes, nameStart, nameEnd);
    this.#findInTree();
  }

  #moveToTree(): void {
    const tree = this.#tree;
    const element = this.#element;
    const { ownedBytes } = this.#blocks;
    const times = this.#isTimed ? this.#times.copySmall() : [];
    const { nextExpiryMs } = this;
    tree.create();
    for (let more = this.#seekStored(0); more; more = this.#nextStored()) {
      element.setName(this.fieldBytes, this.fieldStart, this.fieldEnd);
      element.setValue(this.valueBytes, this.valueStart, this.valueEnd);
      this.#findInTree();
      tree.insert(element);
    }
    const cell = this.#cell;
    cell.resize(treeValueBytes(1));
    writeTreeHead(cell.bytes, cell.start, 1);
    this.#form = Form.trees;
    this.#afterTreeChange(ownedBytes);
    if (!this.#isTimed) return;
    this.#times.create(cell);
    for (const { name, timeMs } of times) this.#times.set(name, 0, name.length, timeMs);
    this.#times.setNextLook(nextExpiryMs);
  }

  /** Searches for the name in {@link #element}. */
  #findInTree(): boolean {
    const tree = this.#tree;
    const { nameBytes, nameStart, nameEnd } = this.#element;
    this.#probe.read(nameBytes, nameStart, nameEnd);
    tree.key[0] = this.#probe.hash;
    if (!tree.find(nameBytes, nameStart, nameEnd)) return false;
    const { page } = tree;
    this.valueBytes = page.valueBytes;
    this.valueStart = page.valueStart;
    this.valueEnd = page.valueEnd;
    return true;
  }

  #showInTree(): boolean {
    const { page } = this.#tree;
    this.fieldBytes = page.nameBytes;
    this.fieldStart = page.nameStart;
    this.fieldEnd = page.nameEnd;
    this.valueBytes = page.valueBytes;
    this.valueStart = page.valueStart;
    this.valueEnd = page.valueEnd;
    return true;
  }

  /** `ownedBytes` is what {@link beginTreeChange} has returned. */
  #afterTreeChange(ownedBytes: number): void {
    const { bytes, start } = this.#cell;
    saveTree(bytes, start, 0, this.#tree);
    endTreeChange(this.#cell, this.#blocks, ownedBytes);
  }
}
