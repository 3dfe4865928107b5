// Hot path: small sorted sets; bench in bench/collections.bench.ts.
//
// The value is a listpack as Redis has it: each member with its score behind it, ordered by score, then by member. Offsets count
// from the beginning of the value.

import { compareBytes, writeBytes } from '@slotmesh/arena';
import {
  isListpackEnd,
  LISTPACK_HEADER_BYTES,
  Listpack,
  listpackCount,
  nextElement,
  previousElement,
  writeListpackHeader,
} from '../listpack/listpack.ts';
import { moveBytes } from '../listpack/splice.ts';
import { LARGE_ENCODING, type ValueCell } from '../value.ts';
import type { ShownMember, SortedSetForm } from './form.ts';
import { encodeScore, readScore } from './score-element.ts';

/** The form of the value comes first. */
export const LISTPACK_AT = 1;
const FIRST_AT: number = LISTPACK_AT + LISTPACK_HEADER_BYTES;
const NO_BYTES: Uint8Array = new Uint8Array(0);

export class CompactForm implements SortedSetForm {
  /** See `SortedSets.keepsNegativeZero`. */
  keepsNegativeZero = false;

  readonly #member: ShownMember;
  #cell!: ValueCell;
  /** Offset of the current member. */
  #at = 0;

  /** What {@link find} has searched for. */
  #bytes: Uint8Array = NO_BYTES;
  #start = 0;
  #end = 0;
  readonly #name = new Listpack();
  readonly #score = new Listpack();
  /** Reads members to show them, and others to compare them. */
  readonly #shown = new Listpack();
  readonly #compared = new Listpack();
  /** A member with its score, as it is inserted. */
  #pair: Uint8Array = new Uint8Array(128);
  /** Offsets of all members, and of the end. */
  #offsets: Int32Array = new Int32Array(130);

  constructor(member: ShownMember) {
    this.#member = member;
  }

  open(cell: ValueCell): void {
    this.#cell = cell;
  }

  get count(): number {
    return listpackCount(this.#cell.bytes, this.#cell.start + LISTPACK_AT) >>> 1;
  }

  // ---- searching -------------------------------------------------------------------------------------------------

  find(bytes: Uint8Array, start: number, end: number): boolean {
    this.#bytes = bytes;
    this.#start = start;
    this.#end = end;
    this.#name.encode(bytes, start, end);
    const cell = this.#cell;
    const at = this.#name.find(cell.bytes, cell.start + FIRST_AT, 2);
    this.#at = at - cell.start;
    return at >= 0;
  }

  get score(): number {
    return this.#scoreAt(this.#at);
  }

  #scoreAt(at: number): number {
    const { bytes, start } = this.#cell;
    return readScore(bytes, nextElement(bytes, start + at), this.#compared);
  }

  get rank(): number {
    const { bytes, start } = this.#cell;
    let rank = 0;
    for (let at = start + FIRST_AT; at < start + this.#at; at = nextPair(bytes, at)) rank++;
    return rank;
  }

  countBelow(score: number, isIncluded: boolean): number {
    let low = 0;
    let high = this.#readOffsets();
    while (low < high) {
      const middle = (low + high) >>> 1;
      const other = this.#scoreAt(this.#offsets[middle]);
      if (other < score || (isIncluded && other === score)) low = middle + 1;
      else high = middle;
    }
    return low;
  }

  countBefore(bytes: Uint8Array, start: number, end: number, isIncluded: boolean): number {
    const cell = this.#cell;
    let count = 0;
    for (let at = FIRST_AT; !isListpackEnd(cell.bytes, cell.start + at); count++) {
      const order = this.#compareName(at, bytes, start, end);
      if (order > 0 || (order === 0 && !isIncluded)) break;
      at = nextPair(cell.bytes, cell.start + at) - cell.start;
    }
    return count;
  }

  /** Negative if the member at an offset comes first, 0 if it is equal. */
  #compareName(at: number, bytes: Uint8Array, start: number, end: number): number {
    const other = this.#compared;
    other.read(this.#cell.bytes, this.#cell.start + at);
    return compareBytes(other.bytes, other.start, other.end, bytes, start, end);
  }

  /** Finds all members, and returns their number. */
  #readOffsets(): number {
    const { bytes, start } = this.#cell;
    const { count } = this;
    if (count >= this.#offsets.length) this.#offsets = new Int32Array(2 * count);
    const offsets = this.#offsets;
    let at = start + FIRST_AT;
    for (let i = 0; i < count; i++, at = nextPair(bytes, at)) offsets[i] = at - start;
    offsets[count] = at - start;
    return count;
  }

  // ---- reading in order ------------------------------------------------------------------------------------------

  seek(index: number): boolean {
    const { count } = this;
    if (index < 0 || index >= count) return false;
    const { bytes, start, end } = this.#cell;
    let at = start + FIRST_AT;
    if (index <= count >>> 1) for (let i = 0; i < index; i++) at = nextPair(bytes, at);
    else {
      at = end - 1;
      for (let i = count; i > index; i--) at = previousPair(bytes, at);
    }
    return this.#show(at - start);
  }

  next(): boolean {
    const { bytes, start } = this.#cell;
    const at = nextPair(bytes, start + this.#at);
    return isListpackEnd(bytes, at) ? false : this.#show(at - start);
  }

  previous(): boolean {
    if (this.#at === FIRST_AT) return false;
    const { bytes, start } = this.#cell;
    return this.#show(previousPair(bytes, start + this.#at) - start);
  }

  #show(at: number): true {
    this.#at = at;
    const shown = this.#shown;
    shown.read(this.#cell.bytes, this.#cell.start + at);
    this.#member.set(shown.bytes, shown.start, shown.end);
    return true;
  }

  // ---- changing --------------------------------------------------------------------------------------------------

  add(score: number): void {
    const place = this.#placeOf(score);
    this.#replace(place, place, score, place);
  }

  /** Adds a member that comes behind all others. */
  append(bytes: Uint8Array, start: number, end: number, score: number): void {
    const place = this.#cell.end - this.#cell.start - 1;
    this.#name.encode(bytes, start, end);
    this.#replace(place, place, score, place);
  }

  move(score: number): void {
    const at = this.#at;
    const { bytes, start } = this.#cell;
    this.#replace(at, nextPair(bytes, start + at) - start, score, this.#placeOf(score));
  }

  remove(): void {
    const { bytes, start } = this.#cell;
    const end = nextPair(bytes, start + this.#at) - start;
    this.#splice(this.#at, end, end, 0, -2);
  }

  removeRange(start: number, end: number): void {
    this.#readOffsets();
    const last = this.#offsets[end];
    this.#splice(this.#offsets[start], last, last, 0, 2 * (start - end));
  }

  /** Where the member that was searched for belongs if it has a score. */
  #placeOf(score: number): number {
    const { bytes, start, end } = this.#cell;
    const { count } = this;
    if (count === 0) return FIRST_AT;
    const last = end - 1;
    // Most often scores grow.
    if (readScore(bytes, previousElement(bytes, last), this.#compared) < score) return last - start;
    let low = 0;
    let high = this.#readOffsets();
    while (low < high) {
      const middle = (low + high) >>> 1;
      if (this.#isBefore(this.#offsets[middle], score)) low = middle + 1;
      else high = middle;
    }
    return this.#offsets[low];
  }

  #isBefore(at: number, score: number): boolean {
    const other = this.#scoreAt(at);
    if (other !== score) return other < score;
    return this.#compareName(at, this.#bytes, this.#start, this.#end) < 0;
  }

  /** Removes what is from `from` up to `end`, and inserts the member that was searched for at `place`. */
  #replace(from: number, end: number, score: number, place: number): void {
    const isLarge = this.#cell.bytes[this.#cell.start] >= LARGE_ENCODING;
    encodeScore(this.#score, score, isLarge || this.keepsNegativeZero);
    const nameLength = this.#name.encodedLength;
    const length = nameLength + this.#score.encodedLength;
    if (length > this.#pair.length) this.#pair = new Uint8Array(2 * length);
    writeBytes(this.#pair, 0, this.#name.encoded, 0, nameLength);
    writeBytes(this.#pair, nameLength, this.#score.encoded, 0, length - nameLength);
    this.#splice(from, end, place, length, from === end ? 2 : 0);
  }

  /** Removes what is from `from` up to `end`, and inserts the first `length` bytes of {@link #pair} at `place`, which is outside. */
  #splice(from: number, end: number, place: number, length: number, countDifference: number): void {
    const cell = this.#cell;
    const size = cell.end - cell.start;
    const count = 2 * this.count + countDifference;
    const difference = length - (end - from);
    // Snapshots must see the value before it changes, also if it becomes shorter.
    cell.resize(difference > 0 ? size + difference : size);
    const { bytes, start } = cell;
    // What is between the two places moves to one side, what is behind them to the other.
    const isForward = place >= end;
    const between = isForward ? end : place;
    const betweenEnd = isForward ? place : from;
    const to = isForward ? from : place + length;
    const behind = isForward ? place : end;
    if (difference > 0) {
      moveBytes(bytes, start + behind + difference, start + behind, start + size);
    }
    if (between < betweenEnd) moveBytes(bytes, start + to, start + between, start + betweenEnd);
    if (difference < 0) {
      moveBytes(bytes, start + behind + difference, start + behind, start + size);
    }
    const at = isForward ? from + place - end : place;
    writeBytes(bytes, start + at, this.#pair, 0, length);
    if (difference < 0) cell.resize(size + difference);
    const listpack = size + difference - LISTPACK_AT;
    writeListpackHeader(cell.bytes, cell.start + LISTPACK_AT, listpack, count);
  }
}

function nextPair(bytes: Uint8Array, at: number): number {
  return nextElement(bytes, nextElement(bytes, at));
}

function previousPair(bytes: Uint8Array, at: number): number {
  return previousElement(bytes, previousElement(bytes, at));
}
