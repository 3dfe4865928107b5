// Hot path: reads and changes sets; bench in bench/collections.bench.ts.
//
// A set of integers is an intset, and another small set is a listpack in the order of insertion, as in Valkey. Above the limits the
// members are in a tree, ordered by their hash. A few long members stay in a listpack, because that takes less memory; commands treat
// it as a hash table.
//
// `create` or `open` selects the set that all other methods read and change.

import { type KeyProbe, parseInteger, writeBytes } from '@slotmesh/arena';
import type { Blocks } from '../blocks.ts';
import { type CollectionLimits, DEFAULT_COLLECTION_LIMITS } from '../limits.ts';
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
import { hashOf, type MemberSource } from '../member-source.ts';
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
import {
  INTSET_HEADER_BYTES,
  insertInteger,
  intsetCount,
  intsetValue,
  removeInteger,
  searchIntset,
  writeEmptyIntset,
} from './intset.ts';

const NO_BYTES: Uint8Array = new Uint8Array(0);
/** The elements begin behind the form. */
const BODY = 1;
/** Limits of a listpack in place of a hash table. To find a member in a larger one would take longer than in a tree. */
const LARGE_LISTPACK_MEMBERS_MAX = 32;
const LARGE_LISTPACK_BYTES_MAX = 2048;

/** Reads and changes sets: one object serves all sets of a server, and one set is current at a time. */
export class Sets {
  /** The current member is `memberBytes[memberStart, memberEnd)`. It is valid until the next call, and must not be written to. */
  memberBytes: Uint8Array = NO_BYTES;
  memberStart = 0;
  memberEnd = 0;

  readonly #blocks: Blocks;
  readonly #limits: CollectionLimits;
  readonly #probe: KeyProbe;
  readonly #tree: OrderedTree;
  readonly #listpack: Listpack = new Listpack();
  readonly #element: NewElement = new NewElement();
  #cell!: ValueCell;
  #form: Form = Form.intset;
  /** The current member: its position in an intset, or its offset in a listpack. */
  #current = 0;

  constructor({ blocks, limits, probe }: CollectionParts) {
    this.#blocks = blocks;
    this.#limits = limits;
    this.#probe = probe;
    this.#tree = new OrderedTree(blocks, { keyWords: 1, valueBytes: 0 });
  }

  // ---- which set -------------------------------------------------------------------------------------------------

  /** Creates and opens an empty set. */
  create(cell: ValueCell): void {
    cell.resize(BODY + INTSET_HEADER_BYTES);
    cell.bytes[cell.start] = Form.intset;
    writeEmptyIntset(cell.bytes, cell.start + BODY);
    this.open(cell);
  }

  open(cell: ValueCell): void {
    const { bytes, start } = cell;
    this.#cell = cell;
    this.#form = formOf(bytes, start);
    if (this.#form === Form.trees) openTree(bytes, start, 0, this.#tree);
  }

  /** Number of members. */
  get count(): number {
    const { bytes, start } = this.#cell;
    if (this.#form === Form.trees) return this.#tree.count;
    if (this.#form === Form.listpack) return listpackCount(bytes, start + BODY);
    return intsetCount(bytes, start + BODY);
  }

  // ---- one member ------------------------------------------------------------------------------------------------

  has(bytes: Uint8Array, start: number, end: number): boolean {
    if (this.#form === Form.trees) return this.#findInTree(bytes, start, end);
    if (this.#form === Form.listpack) return this.#findInListpack(bytes, start, end) >= 0;
    const cell = this.#cell;
    const value = parseInteger(bytes, start, end);
    return value !== null && searchIntset(cell.bytes, cell.start + BODY, value) >= 0;
  }

  /** Adds a copy of `bytes[start, end)`, which must not lie in this set. Returns false if it is a member already. */
  add(bytes: Uint8Array, start: number, end: number): boolean {
    if (this.#form === Form.intset) {
      const value = parseInteger(bytes, start, end);
      if (value !== null) return this.#addInteger(value);
      this.#leaveIntset(this.count >= this.#listpackMembersMax);
    }
    if (this.#form === Form.listpack) {
      if (this.#findInListpack(bytes, start, end) >= 0) return false;
      if (this.#addToListpack(end - start)) return true;
      this.#moveToTree();
    }
    return !this.#findInTree(bytes, start, end) && this.#insert(bytes, start, end);
  }

  /** As {@link has}. Faster for the members of a large set in their order. @internal */
  hasMemberOf(source: MemberSource): boolean {
    const { memberBytes, memberStart, memberEnd } = source;
    if (this.#form !== Form.trees) return this.has(memberBytes, memberStart, memberEnd);
    this.#tree.key[0] = hashOf(source, this.#probe);
    return this.#tree.findNext(memberBytes, memberStart, memberEnd);
  }

  /** As {@link add}. Faster for the members of a large set in their order. @internal */
  addMemberOf(source: MemberSource): boolean {
    const { memberBytes, memberStart, memberEnd } = source;
    if (this.#form !== Form.trees) return this.add(memberBytes, memberStart, memberEnd);
    return !this.hasMemberOf(source) && this.#insert(memberBytes, memberStart, memberEnd);
  }

  /** Inserts the member that the tree has not found. */
  #insert(bytes: Uint8Array, start: number, end: number): true {
    const ownedBytes = beginTreeChange(this.#cell, this.#blocks);
    this.#tree.insert(this.#element.setName(bytes, start, end));
    this.#afterTreeChange(ownedBytes);
    return true;
  }

  /** Chooses the encoding for `count` members that are about to be added. `areIntegers`: whether they may be integers. */
  expect(count: number, areIntegers: boolean): void {
    const isLarge = count > this.#listpackMembersMax;
    if (this.#form === Form.intset) {
      if (areIntegers && count <= this.#limits.setMaxIntsetEntries) return;
      this.#leaveIntset(isLarge || this.count > 0);
    } else if (this.#form === Form.listpack && isLarge) {
      const cell = this.#cell;
      cell.resize(cell.end - cell.start);
      cell.bytes[cell.start] |= LARGE_ENCODING;
    }
  }

  /** Returns false if it is no member. */
  remove(bytes: Uint8Array, start: number, end: number): boolean {
    const cell = this.#cell;
    if (this.#form === Form.trees) {
      if (!this.#findInTree(bytes, start, end)) return false;
    } else if (this.#form === Form.listpack) {
      this.#current = this.#findInListpack(bytes, start, end);
      if (this.#current < 0) return false;
    } else {
      const value = parseInteger(bytes, start, end);
      this.#current = value === null ? -1 : searchIntset(cell.bytes, cell.start + BODY, value);
      if (this.#current < 0) return false;
    }
    this.removeCurrent();
    return true;
  }

  // ---- all members -----------------------------------------------------------------------------------------------

  /** Goes to the member at a position from 0 on. Returns false if there are not so many. */
  seek(index: number): boolean {
    if (this.#form === Form.trees) return this.#tree.seek(index) && this.#showInTree();
    if (this.#form === Form.intset) {
      this.#current = index;
      return this.#showCompact();
    }
    const { bytes, start } = this.#cell;
    let at = start + BODY + LISTPACK_HEADER_BYTES;
    for (let i = index; i > 0 && !isListpackEnd(bytes, at); i--) at = nextElement(bytes, at);
    this.#current = at - start;
    return this.#showCompact();
  }

  /** Goes to the next member. Returns false if there is none. */
  next(): boolean {
    if (this.#form === Form.trees) return this.#tree.next() && this.#showInTree();
    const { bytes, start } = this.#cell;
    if (this.#form === Form.intset) this.#current++;
    else this.#current = nextElement(bytes, start + this.#current) - start;
    return this.#showCompact();
  }

  /** Removes the current member. Afterwards there is none. */
  removeCurrent(): void {
    const cell = this.#cell;
    if (this.#form === Form.trees) {
      const ownedBytes = beginTreeChange(this.#cell, this.#blocks);
      this.#tree.remove();
      this.#afterTreeChange(ownedBytes);
    } else if (this.#form === Form.listpack) {
      const next = nextElement(cell.bytes, cell.start + this.#current) - cell.start;
      spliceListpack(cell, BODY, this.#current, next, NO_BYTES, 0, -1);
    } else removeInteger(cell, BODY, this.#current);
  }

  /**
   * Goes to the first member whose {@link scanPosition} is at least `position`. Whatever is added and removed meanwhile, the
   * positions of the other members stay the same.
   */
  seekScanPosition(position: number): boolean {
    if (this.#form !== Form.trees) return this.seek(0);
    this.#tree.key[0] = position + HASH_MIN;
    this.#tree.find(NO_BYTES, 0, 0);
    return this.#tree.show() && this.#showInTree();
  }

  /** A number of 32 bits by which large sets are ordered. Several members may have the same; in a small set all have 0. */
  get scanPosition(): number {
    return this.#form === Form.trees ? this.#tree.keyWord(0) - HASH_MIN : 0;
  }

  /** See `MemberSource`. @internal */
  get memberHash(): number | null {
    return this.#form === Form.trees ? this.#tree.keyWord(0) : null;
  }

  // ---- intsets and listpacks -------------------------------------------------------------------------------------

  #showCompact(): boolean {
    const { bytes, start } = this.#cell;
    const listpack = this.#listpack;
    if (this.#form === Form.listpack) {
      if (isListpackEnd(bytes, start + this.#current)) return false;
      listpack.read(bytes, start + this.#current);
    } else {
      if (this.#current >= intsetCount(bytes, start + BODY)) return false;
      listpack.showInteger(intsetValue(bytes, start + BODY, this.#current));
    }
    this.memberBytes = listpack.bytes;
    this.memberStart = listpack.start;
    this.memberEnd = listpack.end;
    return true;
  }

  #addInteger(value: number | bigint): boolean {
    const cell = this.#cell;
    const place = searchIntset(cell.bytes, cell.start + BODY, value);
    if (place >= 0) return false;
    insertInteger(cell, BODY, -1 - place, value);
    if (this.count > this.#limits.setMaxIntsetEntries) this.#leaveIntset(true);
    return true;
  }

  /** Encodes a member and returns its offset in the value, or -1. */
  #findInListpack(bytes: Uint8Array, start: number, end: number): number {
    const listpack = this.#listpack;
    const cell = this.#cell;
    listpack.encode(bytes, start, end);
    const at = listpack.find(cell.bytes, cell.start + BODY + LISTPACK_HEADER_BYTES, 1);
    return at < 0 ? -1 : at - cell.start;
  }

  get #listpackMembersMax(): number {
    return this.#limits.setMaxListpackEntries ?? DEFAULT_COLLECTION_LIMITS.setMaxListpackEntries;
  }

  get #memberBytesMax(): number {
    return this.#limits.setMaxListpackValue ?? DEFAULT_COLLECTION_LIMITS.setMaxListpackValue;
  }

  /** Appends the encoded member, whose text has `length` bytes. Returns false if the listpack is full. */
  #addToListpack(length: number): boolean {
    const cell = this.#cell;
    const { count } = this;
    const { encoded, encodedLength } = this.#listpack;
    const size = listpackBytes(cell.bytes, cell.start + BODY);
    const isLarge =
      cell.bytes[cell.start] >= LARGE_ENCODING ||
      count >= this.#listpackMembersMax ||
      length > this.#memberBytesMax;
    const isLong =
      count >= LARGE_LISTPACK_MEMBERS_MAX || size + encodedLength > LARGE_LISTPACK_BYTES_MAX;
    if (isLarge && isLong) return false;
    const end = BODY + size - 1;
    spliceListpack(cell, BODY, end, end, encoded, encodedLength, 1);
    if (isLarge) cell.bytes[cell.start] |= LARGE_ENCODING;
    return true;
  }

  /** Moves the integers of an intset to a listpack or a tree. `isLarge`: the set is called a hash table from now on. */
  #leaveIntset(isLarge: boolean): void {
    const { count } = this;
    if (isLarge && count >= LARGE_LISTPACK_MEMBERS_MAX) {
      this.#moveToTree();
      return;
    }
    const cell = this.#cell;
    const listpack = this.#listpack;
    const elements = new Uint8Array(
      count * 2 * cell.bytes[cell.start + BODY] + EMPTY_LISTPACK.length,
    );
    let length = LISTPACK_HEADER_BYTES;
    for (let i = 0; i < count; i++) {
      listpack.encodeInteger(intsetValue(cell.bytes, cell.start + BODY, i));
      writeBytes(elements, length, listpack.encoded, 0, listpack.encodedLength);
      length += listpack.encodedLength;
    }
    elements[length++] = LISTPACK_END;
    writeListpackHeader(elements, 0, length, count);
    cell.resize(BODY + length);
    cell.bytes[cell.start] = isLarge ? Form.listpack | LARGE_ENCODING : Form.listpack;
    writeBytes(cell.bytes, cell.start + BODY, elements, 0, length);
    this.#form = Form.listpack;
  }

  // ---- trees -----------------------------------------------------------------------------------------------------

  #moveToTree(): void {
    const tree = this.#tree;
    const { ownedBytes } = this.#blocks;
    tree.create();
    for (let more = this.seek(0); more; more = this.next()) {
      const { memberBytes, memberStart, memberEnd } = this;
      this.#findInTree(memberBytes, memberStart, memberEnd);
      tree.insert(this.#element.setName(memberBytes, memberStart, memberEnd));
    }
    const cell = this.#cell;
    cell.resize(treeValueBytes(1));
    writeTreeHead(cell.bytes, cell.start, 1);
    this.#form = Form.trees;
    this.#afterTreeChange(ownedBytes);
  }

  #findInTree(bytes: Uint8Array, start: number, end: number): boolean {
    this.#probe.read(bytes, start, end);
    this.#tree.key[0] = this.#probe.hash;
    return this.#tree.find(bytes, start, end);
  }

  #showInTree(): boolean {
    const { page } = this.#tree;
    this.memberBytes = page.nameBytes;
    this.memberStart = page.nameStart;
    this.memberEnd = page.nameEnd;
    return true;
  }

  /** `ownedBytes` is what {@link beginTreeChange} has returned. */
  #afterTreeChange(ownedBytes: number): void {
    const { bytes, start } = this.#cell;
    saveTree(bytes, start, 0, this.#tree);
    endTreeChange(this.#cell, this.#blocks, ownedBytes);
  }
}
