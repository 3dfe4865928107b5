// Builds collections from an RDB file or from a payload of DUMP, outside of the keyspace. What is packed as this server stores it is copied as it
// is; everything else is added element by element.

import { writeBytes } from '@slotmesh/arena';
import {
  BufferCell,
  type Collections,
  Form,
  Hashes,
  List,
  releaseTrees,
  Sets,
  SortedSets,
  type ValueCell,
} from '@slotmesh/collections';
import { ValueKind } from '@slotmesh/keyspace';
import {
  NO_EXPIRY,
  type RdbCollectionType,
  type RdbCollectionVisitor,
  type RdbGroupVisitor,
  type RdbRange,
  type RdbStreamFacts,
  type RdbStreamId,
} from '@slotmesh/rdb';
import { StreamLoader } from './stream-loader.ts';

const KINDS: Readonly<Record<RdbCollectionType, ValueKind>> = {
  list: ValueKind.list,
  set: ValueKind.set,
  zset: ValueKind.zset,
  hash: ValueKind.hash,
  stream: ValueKind.stream,
};
/** A list begins as one listpack up to this size; up to half of it if `list-max-listpack-size` is -1. */
const LISTPACK_BYTES_MAX = 8192;
const INTSET_COUNT_AT = 4;

export class CollectionLoader implements RdbCollectionVisitor {
  readonly takesPacked = true;
  kind: ValueKind = ValueKind.list;

  readonly #collections: Collections;
  readonly #cell: BufferCell = new BufferCell();
  /** Packed elements that are read one by one. */
  readonly #packed: BufferCell = new BufferCell();
  /** The value has been created, and is open in the object of its type. */
  #isOpen = false;

  readonly #list: List;
  readonly #lists: List;
  readonly #hashes: Hashes;
  readonly #packedHashes: Hashes;
  readonly #sets: Sets;
  readonly #packedSets: Sets;
  readonly #sortedSets: SortedSets;
  readonly #packedSortedSets: SortedSets;
  readonly #stream: StreamLoader;
  readonly streamGroups: RdbGroupVisitor;
  readonly #text: { buffer: Uint8Array; starts: number[]; ends: number[] };

  constructor(collections: Collections) {
    const { blocks, limits } = collections;
    this.#collections = collections;
    this.#list = new List(blocks, limits);
    this.#lists = new List(blocks, limits);
    this.#hashes = new Hashes(collections);
    this.#packedHashes = new Hashes(collections);
    this.#sets = new Sets(collections);
    this.#packedSets = new Sets(collections);
    this.#sortedSets = new SortedSets(collections);
    this.#packedSortedSets = new SortedSets(collections);
    this.#stream = new StreamLoader(collections);
    this.streamGroups = this.#stream;
    this.#text = { buffer: this.#cell.bytes, starts: [0], ends: [0] };
  }

  /** The collection that was loaded last, for `setCollection`. Then the key owns its blocks. */
  get value(): ValueCell {
    return this.#cell;
  }

  /** The blocks of the collection belong to a key now. */
  release(): void {
    this.#cell.clear();
  }

  /** Gives up the collection that was begun last. */
  discard(): void {
    // A stream that was given up in the middle has blocks to which its value does not refer yet.
    this.#stream.end();
    const { bytes, start, end } = this.#cell;
    if (end > start) releaseTrees(this.#collections.blocks, bytes, start);
    this.#cell.clear();
  }

  begin(type: RdbCollectionType): void {
    this.kind = KINDS[type];
    this.#cell.clear();
    this.#isOpen = false;
    if (type === 'stream') this.#stream.begin(this.#cell);
  }

  end(): boolean {
    if (this.kind === ValueKind.stream) this.#stream.end();
    return this.#cell.end > this.#cell.start;
  }

  // ---- packed elements -------------------------------------------------------------------------------------------

  listpack(bytes: Uint8Array, start: number, end: number, elements: number): void {
    if (elements === 0) return;
    if (this.#isKept(end - start, elements)) {
      copyPacked(this.#cell, Form.listpack, bytes, start, end);
      return;
    }
    const packed = this.#packed;
    copyPacked(packed, Form.listpack, bytes, start, end);
    if (this.kind === ValueKind.list) this.#addList(packed);
    else if (this.kind === ValueKind.set) this.#addSet(packed);
    else if (this.kind === ValueKind.zset) this.#addSortedSet(packed);
    else this.#addHash(packed);
    packed.clear();
  }

  /** Whether a listpack is a whole value in the form that this server would give it. */
  #isKept(bytes: number, elements: number): boolean {
    const { limits } = this.#collections;
    if (this.kind === ValueKind.list) {
      const size = limits.listMaxListpackSize;
      const fits = size >= 0 ? elements <= size : size < -1 || bytes <= LISTPACK_BYTES_MAX / 2;
      return this.#cell.end === this.#cell.start && bytes <= LISTPACK_BYTES_MAX && fits;
    }
    if (this.kind === ValueKind.set) return elements <= limits.setMaxListpackEntries;
    if (this.kind === ValueKind.zset) return elements / 2 <= limits.zsetMaxListpackEntries;
    return this.kind === ValueKind.hash && elements / 2 <= limits.hashMaxListpackEntries;
  }

  intset(bytes: Uint8Array, start: number, end: number): void {
    const at = start + INTSET_COUNT_AT;
    const count = bytes[at] | (bytes[at + 1] << 8) | (bytes[at + 2] << 16) | (bytes[at + 3] << 24);
    if (count === 0) return;
    if (count >>> 0 <= this.#collections.limits.setMaxIntsetEntries) {
      copyPacked(this.#cell, Form.intset, bytes, start, end);
      return;
    }
    copyPacked(this.#packed, Form.intset, bytes, start, end);
    this.#addSet(this.#packed);
    this.#packed.clear();
  }

  #addList(packed: BufferCell): void {
    const source = this.#lists;
    source.open(packed);
    source.seek(0);
    while (source.next()) this.element(source.element);
  }

  #addHash(packed: BufferCell): void {
    const source = this.#packedHashes;
    source.open(packed);
    for (let more = source.seek(0); more; more = source.next()) {
      const { fieldBytes, fieldStart, fieldEnd, valueBytes, valueStart, valueEnd } = source;
      this.#addField(fieldBytes, fieldStart, fieldEnd, valueBytes, valueStart, valueEnd);
    }
  }

  #addSet(packed: BufferCell): void {
    const source = this.#packedSets;
    source.open(packed);
    for (let more = source.seek(0); more; more = source.next()) {
      this.#addMember(source.memberBytes, source.memberStart, source.memberEnd);
    }
  }

  #addSortedSet(packed: BufferCell): void {
    const source = this.#packedSortedSets;
    source.open(packed);
    for (let more = source.seek(0); more; more = source.next()) {
      const { memberBytes, memberStart, memberEnd, score } = source;
      this.#addScored(memberBytes, memberStart, memberEnd, score);
    }
  }

  // ---- single elements -------------------------------------------------------------------------------------------

  element({ bytes, start, end }: RdbRange): boolean {
    if (this.kind === ValueKind.set) return this.#addMember(bytes, start, end);
    this.#open(this.#list);
    const text = this.#text;
    text.buffer = bytes;
    text.starts[0] = start;
    text.ends[0] = end;
    this.#list.push(false, text, 0, 1);
    text.buffer = this.#cell.bytes;
    return true;
  }

  #addMember(bytes: Uint8Array, start: number, end: number): boolean {
    this.#open(this.#sets);
    return this.#sets.add(bytes, start, end);
  }

  member({ bytes, start, end }: RdbRange, score: number): boolean {
    return this.#addScored(bytes, start, end, score);
  }

  #addScored(bytes: Uint8Array, start: number, end: number, score: number): boolean {
    this.#open(this.#sortedSets);
    if (this.#sortedSets.find(bytes, start, end)) return false;
    this.#sortedSets.set(score);
    return true;
  }

  field(field: RdbRange, value: RdbRange, expireAtMs: number): boolean {
    const { bytes, start, end } = field;
    if (!this.#addField(bytes, start, end, value.bytes, value.start, value.end)) return false;
    if (expireAtMs !== NO_EXPIRY) this.#hashes.expire(expireAtMs);
    return true;
  }

  #addField(
    fieldBytes: Uint8Array,
    fieldStart: number,
    fieldEnd: number,
    valueBytes: Uint8Array,
    valueStart: number,
    valueEnd: number,
  ): boolean {
    this.#open(this.#hashes);
    if (this.#hashes.find(fieldBytes, fieldStart, fieldEnd)) return false;
    this.#hashes.put(valueBytes, valueStart, valueEnd);
    return true;
  }

  /** Opens the value, which may be empty, or packed elements that came first. */
  #open(type: { create(cell: ValueCell): void; open(cell: ValueCell): void }): void {
    if (this.#isOpen) return;
    this.#isOpen = true;
    if (this.#cell.end === this.#cell.start) type.create(this.#cell);
    else type.open(this.#cell);
  }

  // ---- streams ---------------------------------------------------------------------------------------------------

  streamNode(id: RdbRange, listpack: RdbRange): void {
    this.#stream.node(id, listpack);
  }

  streamEntry(id: RdbStreamId, fields: readonly Uint8Array[]): void {
    this.#stream.entry(id, fields);
  }

  streamFacts(facts: RdbStreamFacts): void {
    this.#stream.facts(facts);
  }
}

function copyPacked(
  cell: BufferCell,
  form: Form,
  bytes: Uint8Array,
  start: number,
  end: number,
): void {
  cell.reset(1 + end - start);
  cell.bytes[0] = form;
  writeBytes(cell.bytes, 1, bytes, start, end);
}
