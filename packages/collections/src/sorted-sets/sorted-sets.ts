// Hot path: sorted sets, small and large; bench in bench/collections.bench.ts.

import type { ByteRanges } from '../byte-ranges.ts';
import { EMPTY_LISTPACK } from '../listpack/listpack.ts';
import type { MemberSource } from '../member-source.ts';
import type { CollectionParts } from '../parts.ts';
import { Form, formOf, isLarge, LARGE_ENCODING, type ValueCell } from '../value.ts';
import { CompactForm, LISTPACK_AT } from './compact-form.ts';
import { ShownMember, type SortedSetForm } from './form.ts';
import type { MemberTable } from './member-table.ts';
import { TreeForm } from './tree-form.ts';

/**
 * A sorted set with longer members than Redis allows in a listpack stays in one up to this size, because two trees need more
 * memory.
 */
const LARGE_LISTPACK_BYTES_MAX = 8192;
/** To remove more than this share of the members, a walk through both trees is faster than a search for each. */
const WALKED_SHARE_MIN = 1 / 2;
const NO_BYTES: Uint8Array = new Uint8Array(0);

/**
 * Reads and changes sorted sets, one at a time: {@link create} and {@link open} select it. Members are ordered by score, then byte by
 * byte. Positions count from 0.
 */
export class SortedSets {
  readonly #parts: CollectionParts;
  readonly #member: ShownMember = new ShownMember();
  readonly #compact: CompactForm = new CompactForm(this.#member);
  readonly #trees: TreeForm;
  #form: SortedSetForm = this.#compact;
  #cell!: ValueCell;
  /** Whether {@link find} has found what it searched for. */
  #isFound = false;
  #bytes: Uint8Array = NO_BYTES;
  #start = 0;
  #end = 0;

  constructor(parts: CollectionParts) {
    this.#parts = parts;
    this.#trees = new TreeForm(parts, this.#member);
  }

  /** Makes an empty sorted set of a cell, whose bytes are lost, and opens it. */
  create(cell: ValueCell): void {
    cell.resize(LISTPACK_AT + EMPTY_LISTPACK.length);
    cell.bytes[cell.start] = Form.listpack;
    cell.bytes.set(EMPTY_LISTPACK, cell.start + LISTPACK_AT);
    this.open(cell);
  }

  /** As {@link create}, with the members of a table. @internal */
  createOf(cell: ValueCell, table: MemberTable): void {
    if (table.count > this.#parts.limits.zsetMaxListpackEntries) {
      this.#trees.createOf(cell, table);
      this.open(cell);
      return;
    }
    this.create(cell);
    const areShort = table.longestBytes <= this.#parts.limits.zsetMaxListpackValue;
    for (const i of table.orderBy(table.scores)) {
      table.show(i);
      const { memberBytes, memberStart, memberEnd } = table;
      if (areShort) this.#compact.append(memberBytes, memberStart, memberEnd, table.scores[i]);
      else {
        this.find(memberBytes, memberStart, memberEnd);
        this.set(table.scores[i]);
      }
    }
  }

  open(cell: ValueCell): void {
    this.#cell = cell;
    this.#form = formOf(cell.bytes, cell.start) === Form.trees ? this.#trees : this.#compact;
    this.#form.open(cell);
  }

  /** The open cell. */
  get cell(): ValueCell {
    return this.#cell;
  }

  /**
   * Whether small sorted sets may have the score -0. Redis stores 0 in its place, but has -0 in results that are not stored. False by
   * default.
   */
  set keepsNegativeZero(value: boolean) {
    this.#compact.keepsNegativeZero = value;
  }

  /** Number of members. */
  get count(): number {
    return this.#form.count;
  }

  // ---- one member ------------------------------------------------------------------------------------------------

  /**
   * Searches for the member `bytes[start, end)`. Then {@link score} and {@link rank} belong to it, and {@link set} and {@link remove}
   * change it: until then the range must not change.
   */
  find(bytes: Uint8Array, start: number, end: number): boolean {
    this.#bytes = bytes;
    this.#start = start;
    this.#end = end;
    this.#isFound = this.#form.find(bytes, start, end);
    return this.#isFound;
  }

  /** As {@link find}, but only to read {@link score}. Faster for the members of a large set in the order of a scan. @internal */
  hasMemberOf(source: MemberSource): boolean {
    if (this.#form === this.#trees) return this.#trees.hasMemberOf(source);
    return this.#compact.find(source.memberBytes, source.memberStart, source.memberEnd);
  }

  /** The score of the member that was found or shown last. */
  get score(): number {
    return this.#form.score;
  }

  /** The position of the member that was found or shown last. */
  get rank(): number {
    return this.#form.rank;
  }

  /** Gives a score to the member for which {@link find} has searched, and adds it if it was missing. Search again afterwards. */
  set(score: number): void {
    if (this.#isFound) {
      this.#form.move(score);
      return;
    }
    if (this.#form === this.#trees) {
      this.#form.add(score);
      return;
    }
    const { zsetMaxListpackEntries, zsetMaxListpackValue } = this.#parts.limits;
    const cell = this.#cell;
    const length = this.#end - this.#start;
    const isLong = length > zsetMaxListpackValue || isLarge(cell.bytes, cell.start);
    const isTooLong = isLong && cell.end - cell.start + length > LARGE_LISTPACK_BYTES_MAX;
    if (isTooLong || this.count >= zsetMaxListpackEntries) {
      this.#trees.take(this.#compact, cell);
      this.#form = this.#trees;
      this.#form.find(this.#bytes, this.#start, this.#end);
    }
    if (isLong && this.#form === this.#compact) cell.bytes[cell.start] |= LARGE_ENCODING;
    this.#form.add(score);
  }

  /** Removes the member that {@link find} has found. */
  remove(): void {
    this.#form.remove();
  }

  /** Removes the members that are the ranges from `from` up to `to`. Returns how many there were. Overwrites `table`. @internal */
  removeAll(
    { buffer, starts, ends }: ByteRanges,
    from: number,
    to: number,
    table: MemberTable,
  ): number {
    const { count } = this;
    let i = from;
    // The first removal goes the usual way, so that a set without any of the members is not changed.
    const isWalked = this.#form === this.#trees && to - from > count * WALKED_SHARE_MIN;
    for (; i < to && !(isWalked && this.count < count); i++) {
      if (this.find(buffer, starts[i], ends[i])) this.remove();
    }
    if (i < to) {
      table.clear();
      for (; i < to; i++) table.addNew(buffer, starts[i], ends[i], 0);
      this.#trees.removeAllOf(table);
      table.clear();
    }
    return count - this.count;
  }

  // ---- ranges ----------------------------------------------------------------------------------------------------

  /** Number of members with a lower score, or with the same one if `isIncluded`. */
  countBelow(score: number, isIncluded: boolean): number {
    return this.#form.countBelow(score, isIncluded);
  }

  /**
   * Number of members that come before `bytes[start, end)`, or are equal if `isIncluded`. All members must have the same score,
   * otherwise the result is any number.
   */
  countBefore(bytes: Uint8Array, start: number, end: number, isIncluded: boolean): number {
    return this.#form.countBefore(bytes, start, end, isIncluded);
  }

  /** Removes the members from position `start` up to `end`. */
  removeRange(start: number, end: number): void {
    if (start < end) this.#form.removeRange(start, end);
  }

  // ---- reading in order ------------------------------------------------------------------------------------------

  /** The member that was shown last is `memberBytes[memberStart, memberEnd)`, until the next call. */
  get memberBytes(): Uint8Array {
    return this.#member.bytes;
  }

  get memberStart(): number {
    return this.#member.start;
  }

  get memberEnd(): number {
    return this.#member.end;
  }

  /** See `MemberSource`. @internal */
  get memberHash(): number | null {
    return this.#form === this.#trees ? this.#trees.memberHash : null;
  }

  /** Shows the member at a position. Returns false if there are not so many. */
  seek(index: number): boolean {
    return this.#form.seek(index);
  }

  /** Shows the next member. Returns false if there is none. */
  next(): boolean {
    return this.#form.next();
  }

  /** Shows the previous member. Returns false if there is none. */
  previous(): boolean {
    return this.#form.previous();
  }

  /**
   * Shows the first member whose {@link scanPosition} is at least `position`. {@link next} shows the others in that order. Whatever is
   * added and removed meanwhile, their positions stay the same.
   */
  seekScanPosition(position: number): boolean {
    return this.#form === this.#trees ? this.#trees.seekScanPosition(position) : this.seek(0);
  }

  /** A number of 32 bits. Several members may have the same; in a small sorted set all have 0. */
  get scanPosition(): number {
    return this.#form === this.#trees ? this.#trees.scanPosition : 0;
  }
}
