// Hot path: reads the entries of one node (node-layout.ts) at a time; bench in apps/node/bench/all-commands.

import type { Blocks } from '../blocks.ts';
import {
  integerElement,
  LISTPACK_HEADER_BYTES,
  Listpack,
  listpackBytes,
  nextElement,
  previousElement,
} from '../listpack/listpack.ts';
import type { Int64 } from './int64.ts';
import { BOOKMARK_WORD, EntryFlag, NODE_ID_WORD, NODE_LISTPACK_BYTE } from './node-layout.ts';
import { StreamId } from './stream-id.ts';

const NO_BYTES: Uint8Array = new Uint8Array(0);

/** The end mark of a listpack. */
const END_BYTES = 1;

/** The last {@link NodeReader.openNumber}. */
let openNumber = 0;

/** Reads the entries of one node of a stream, in either direction. */
export class NodeReader {
  /** The id of the node: entries store their difference to it. */
  readonly nodeId: StreamId = new StreamId();
  /** Number of entries that were not deleted, and of those that were. */
  liveCount = 0;
  deletedCount = 0;

  /** The current entry. */
  readonly id: StreamId = new StreamId();
  isDeleted = false;
  fieldCount = 0;
  /** Whether the entry has the fields of the node. */
  hasNodeFields = false;
  /** What {@link nextField} has read. */
  readonly field: Listpack = new Listpack();
  readonly value: Listpack = new Listpack();

  /** The bytes in which the node lies, and where its listpack begins and ends. */
  bytes: Uint8Array = NO_BYTES;
  start = 0;
  end = 0;
  /** The fields that the entries have in common: how many, and where they begin and end. */
  nodeFieldCount = 0;
  nodeFields = 0;
  nodeFieldsEnd = 0;
  /** Another number after each {@link open} of any reader. So a caller notices that the node may be another one. */
  openNumber = 0;
  /** Where the current entry begins. */
  entryStart = 0;

  readonly #blocks: Blocks;
  #ref = 0;
  #firstEntry = 0;
  /** What {@link seek} searches for, as entries have it: the differences to the id of the node. And the least difference of a sequence. */
  #wantedMs = 0;
  #wantedSeq = 0;
  #leastSeq = 0;
  /** The next field of the node, and the next element of the entry. */
  #fieldAt = 0;
  #at = 0;
  /** Elements of the entry that were not read yet. */
  #left = 0;

  constructor(blocks: Blocks) {
    this.#blocks = blocks;
  }

  open(ref: number): void {
    const blocks = this.#blocks;
    const bytes = blocks.bytes(ref);
    const start = blocks.byteOffset(ref) + NODE_LISTPACK_BYTE;
    this.#ref = ref;
    openNumber = (openNumber + 1) | 0;
    this.openNumber = openNumber;
    this.bytes = bytes;
    this.start = start;
    this.end = start + listpackBytes(bytes, start);
    this.nodeId.readWords(blocks.words(ref), blocks.first(ref) + NODE_ID_WORD);
    if (this.end === start) {
      this.#firstEntry = start;
      this.end = start + END_BYTES;
      this.liveCount = 0;
      this.deletedCount = 0;
      return;
    }
    let at = start + LISTPACK_HEADER_BYTES;
    this.liveCount = Number(integerElement(bytes, at));
    at = nextElement(bytes, at);
    this.deletedCount = Number(integerElement(bytes, at));
    at = nextElement(bytes, at);
    this.nodeFieldCount = Number(integerElement(bytes, at));
    this.nodeFields = nextElement(bytes, at);
    this.nodeFieldsEnd = skip(bytes, this.nodeFields, this.nodeFieldCount);
    this.#firstEntry = skip(bytes, this.nodeFieldsEnd, 1);
  }

  // ---- entries, deleted ones too -----------------------------------------------------------------------------------

  /** Reads the first entry. Returns false if there is none. */
  first(): boolean {
    return this.#read(this.#firstEntry);
  }

  /** Reads the first entry that does not come before an id. Returns false if there is none in this node. */
  seek(id: StreamId): boolean {
    const { nodeId } = this;
    if (id.msHigh !== nodeId.msHigh || !id.hasShortSeq || !nodeId.hasShortSeq) {
      let more = this.first();
      while (more && this.id.compare(id) < 0) more = this.next();
      return more;
    }
    this.#wantedMs = id.msLow - nodeId.msLow;
    this.#wantedSeq = id.seqLow - nodeId.seqLow;
    this.#leastSeq = -Number(nodeId.seq);
    const words = this.#blocks.words(this.#ref);
    const bookmark = this.#blocks.first(this.#ref) + BOOKMARK_WORD;
    const marked = this.start + words[bookmark];
    let at = this.#firstEntry;
    if (marked > this.start && this.#entryAfter(marked) !== marked) at = marked;
    let before = at;
    for (;;) {
      const next = this.#entryAfter(at);
      if (next === at) break;
      before = at;
      at = next;
    }
    words[bookmark] = before - this.start;
    return this.#read(at);
  }

  /** Where the next entry begins; `at` if this one does not come before the wanted id, or if it is the end. */
  #entryAfter(at: number): number {
    if (at === this.end - END_BYTES) return at;
    const { bytes } = this;
    let next = at + 2;
    const ms = this.#integer(next);
    next = nextElement(bytes, next);
    const seq = this.#integer(next);
    next = nextElement(bytes, next);
    // Differences of 2^63 and more are stored as negative ones.
    const isBefore =
      ms === this.#wantedMs
        ? seq < this.#wantedSeq && seq >= this.#leastSeq
        : ms < this.#wantedMs && ms >= 0;
    if (!isBefore) return at;
    if ((bytes[at] & EntryFlag.sameFields) !== 0) return skip(bytes, next, this.nodeFieldCount + 1);
    return skip(bytes, nextElement(bytes, next), 2 * Number(this.#integer(next)) + 1);
  }

  next(): boolean {
    return this.#read(skip(this.bytes, this.#at, this.#left + 1));
  }

  last(): boolean {
    return this.#readBefore(this.end - END_BYTES);
  }

  previous(): boolean {
    return this.#readBefore(this.entryStart);
  }

  #readBefore(end: number): boolean {
    if (end === this.#firstEntry) return false;
    const { bytes } = this;
    let at = previousElement(bytes, end);
    for (let left = Number(integerElement(bytes, at)); left > 0; left--) {
      at = previousElement(bytes, at);
    }
    return this.#read(at);
  }

  #read(start: number): boolean {
    if (start === this.end - END_BYTES) return false;
    const { bytes, id } = this;
    const flags = bytes[start];
    this.entryStart = start;
    this.isDeleted = (flags & EntryFlag.deleted) !== 0;
    let at = start + 2;
    const ms = this.#integer(at);
    at = nextElement(bytes, at);
    const seq = this.#integer(at);
    at = nextElement(bytes, at);
    id.copy(this.nodeId);
    id.add(ms, seq);
    this.hasNodeFields = (flags & EntryFlag.sameFields) !== 0;
    if (this.hasNodeFields) {
      this.fieldCount = this.nodeFieldCount;
      this.#fieldAt = this.nodeFields;
      this.#left = this.fieldCount;
    } else {
      this.fieldCount = Number(this.#integer(at));
      at = nextElement(bytes, at);
      this.#left = 2 * this.fieldCount;
    }
    this.#at = at;
    return true;
  }

  #integer(at: number): Int64 {
    const first = this.bytes[at];
    return first < 0x80 ? first : (integerElement(this.bytes, at) ?? 0);
  }

  /** Reads the next field of the entry, and its value. To be called {@link fieldCount} times at most. */
  nextField(): void {
    const { bytes } = this;
    if (this.hasNodeFields) {
      this.#fieldAt = this.field.read(bytes, this.#fieldAt);
      this.#left--;
    } else {
      this.#at = this.field.read(bytes, this.#at);
      this.#left -= 2;
    }
    this.#at = this.value.read(bytes, this.#at);
  }

  /** As {@link nextField}, without the field. Only for entries with the fields of the node. */
  nextValue(): void {
    this.#left--;
    this.#at = this.value.read(this.bytes, this.#at);
  }
}

function skip(bytes: Uint8Array, from: number, elements: number): number {
  let at = from;
  for (let i = elements; i > 0; i--) {
    const first = bytes[at];
    // Tiny integers and short strings.
    if (first < 0x80) at += 2;
    else if (first < 0xc0) at += (first & 0x3f) + 2;
    else at = nextElement(bytes, at);
  }
  return at;
}
