// Decodes streams: nodes of entries in listpacks, counters, and consumer groups with their pending entries (t_stream.c
// and rdb.c in Redis).
//
// The key of a node is its first id, as 16 big-endian bytes. Its listpack begins with a master entry: the number of live
// entries, the number of deleted entries, the number of fields, the fields, and 0. Each other entry consists of flags,
// its id minus the node's id, its fields unless they are those of the master entry, its values, and the number of its
// elements, for reading backwards.
//
// The stored numbers of entries are ignored. Some versions of Redis have written wrong numbers, and all versions load
// them.

import { int64, ListpackReader } from '../packed/listpack.ts';
import { integerAt, type ListpackCheck, nextElement } from '../packed/listpack-check.ts';
import type { RdbStreamHistory, RdbStreamId } from '../value.ts';
import type { RdbCollectionVisitor, RdbRange } from '../visitor.ts';
import type { Cursor } from './cursor.ts';
import { badStream, GroupDecoder, ID_BYTES, readId } from './decode-groups.ts';
import { GroupCollector } from './group-collector.ts';
import { type Plan, type StreamVersion, streamParts } from './item-plans.ts';

const DELETED = 1;
const SAME_FIELDS = 2;
const LISTPACK_HEADER_BYTES = 6;

/** Decodes streams in all three versions of the format. */
export class StreamDecoder {
  readonly #cursor: Cursor;
  readonly #check: ListpackCheck;
  readonly #groups: GroupDecoder;
  #visitor!: RdbCollectionVisitor;
  /** The entry that was read last, also if it is deleted, and the last one that is not. */
  #previousId: EntryId | null = null;
  #lastId: EntryId | null = null;

  constructor(cursor: Cursor, check: ListpackCheck) {
    this.#cursor = cursor;
    this.#check = check;
    this.#groups = new GroupDecoder(cursor);
  }

  begin(visitor: RdbCollectionVisitor): void {
    this.#visitor = visitor;
    this.#previousId = null;
    this.#lastId = null;
  }

  /** Reads the node with an id, whose listpack the cursor has read. */
  node(id: RdbRange): void {
    const cursor = this.#cursor;
    if (id.end - id.start !== ID_BYTES) badStream(cursor, 'a node without an id');
    const first = rawId(id.bytes, id.start);
    const { string, stringStart, stringEnd } = cursor;
    if (this.#visitor.takesPacked && this.#check.run(string, stringStart, stringEnd)) {
      const entries = new PackedEntries(string, stringStart, this.#check.count, first);
      if (entries.areExact(this.#previousId)) {
        const listpack = { bytes: string, start: stringStart, end: stringEnd };
        this.#visitor.streamNode(id, listpack);
        this.#previousId = entries.previous;
        this.#lastId = entries.last;
        return;
      }
    }
    this.#unpack(exactId(first));
  }

  /** Reads what comes behind the nodes. Yields the plan of each part before it reads that part from the cursor. */
  *tail(version: StreamVersion): Generator<Plan> {
    const cursor = this.#cursor;
    const visitor = this.#visitor;
    yield streamParts(version).facts;
    cursor.readUint64(); // the number of entries
    let lastId = readId(cursor);
    // The last id must not be lower than the id of an existing entry, or a later entry could get the same id.
    const last = this.#lastId;
    if (last !== null && isBehind(last, lastId)) lastId = exactId(last);
    const history = version === 1 ? null : readHistory(cursor);
    const groups = visitor.streamGroups ?? new GroupCollector();
    if (!(groups instanceof GroupCollector)) visitor.streamFacts({ lastId, history, groups: [] });
    for (let left = cursor.readCount(); left > 0; left--)
      yield* this.#groups.group(version, groups);
    if (version >= 4) yield* skipProducers(cursor, version);
    if (groups instanceof GroupCollector)
      visitor.streamFacts({ lastId, history, groups: groups.groups });
  }

  /** Reads the entries of a node one by one. */
  #unpack(first: RdbStreamId): void {
    const cursor = this.#cursor;
    const pack = new ListpackReader(cursor);
    pack.nextInteger(); // live entries
    pack.nextInteger(); // deleted ones
    const masterFields: Uint8Array[] = [];
    for (let left = countOf(cursor, pack); left > 0; left--) masterFields.push(pack.nextValue());
    if (pack.nextInteger() !== 0) badStream(cursor, 'a node whose master entry has no end');
    while (pack.next()) {
      const flags = pack.integer;
      if (typeof flags !== 'number' || flags < 0 || flags > (DELETED | SAME_FIELDS)) {
        badStream(cursor, 'an entry without flags');
      }
      const ms = BigInt.asUintN(64, first.ms + BigInt(pack.nextInteger()));
      const sequence = BigInt.asUintN(64, first.sequence + BigInt(pack.nextInteger()));
      const id = { ms, sequence };
      const previous = this.#previousId;
      const isAfter = previous === null || isBehind(id, previous);
      if (!isAfter || isBehind(first, id)) badStream(cursor, 'unsorted ids');
      this.#previousId = id;
      const { fields, elements } = readFields(cursor, pack, flags, masterFields);
      if (pack.nextInteger() !== elements) badStream(cursor, 'an entry with a wrong length');
      if ((flags & DELETED) !== 0) continue;
      this.#visitor.streamEntry(id, fields);
      this.#lastId = id;
    }
  }
}

/** An unsigned number of 64 bits: a bigint only if a number would not be exact. */
type Uint64 = number | bigint;

interface EntryId {
  readonly ms: Uint64;
  readonly sequence: Uint64;
}

/** Checks a node without unpacking it. Its listpack has been checked before. */
class PackedEntries {
  /** The last entry, and the last one that is not deleted. */
  previous: EntryId;
  last: EntryId;
  readonly #bytes: Uint8Array;
  readonly #first: EntryId;
  #at: number;
  /** Elements that were not read yet. */
  #left: number;

  constructor(bytes: Uint8Array, start: number, elements: number, first: EntryId) {
    this.#bytes = bytes;
    this.#first = first;
    this.previous = first;
    this.last = first;
    this.#at = start + LISTPACK_HEADER_BYTES;
    this.#left = elements;
  }

  /** Whether the node can be used as it is: all counters are right, and its ids are in order and behind `before`. */
  areExact(before: EntryId | null): boolean {
    const live = this.#integer();
    const deleted = this.#integer();
    const fields = this.#integer();
    if (!(fields >= 0) || !this.#skip(fields) || this.#integer() !== 0) return false;
    const found = [0, 0];
    while (this.#left > 0) {
      const flags = this.#integer();
      if (!(flags >= 0 && flags <= (DELETED | SAME_FIELDS))) return false;
      const isFirst = found[0] + found[1] === 0;
      if (!this.#id(isFirst) || !this.#fields(flags, fields)) return false;
      if (isFirst && before !== null && !isBehind(this.previous, before)) return false;
      found[flags & DELETED]++;
      if ((flags & DELETED) === 0) this.last = this.previous;
    }
    // Redis deletes a node with its last entry.
    return found[0] === live && found[1] === deleted && live > 0;
  }

  /** Reads an id, which must come behind the previous one. The first may be that of the node. */
  #id(isFirst: boolean): boolean {
    const ms = this.#difference();
    const sequence = this.#difference();
    if (ms === null || sequence === null) return false;
    const { previous } = this;
    const id = { ms: sum(this.#first.ms, ms), sequence: sum(this.#first.sequence, sequence) };
    const isSame = id.ms === previous.ms && id.sequence === previous.sequence;
    const isNext = isFirst && isSame ? true : isBehind(id, previous);
    this.previous = id;
    return isNext;
  }

  #difference(): number | bigint | null {
    const wide = this.#left > 0 && this.#bytes[this.#at] === 0xf4;
    if (wide) {
      const value = int64(this.#bytes, this.#at + 1);
      this.#skip(1);
      return value;
    }
    const value = this.#integer();
    return Number.isNaN(value) ? null : value;
  }

  /** Skips the fields of an entry, and reads the number of its elements. */
  #fields(flags: number, nodeFields: number): boolean {
    const hasNodeFields = (flags & SAME_FIELDS) !== 0;
    const count = hasNodeFields ? nodeFields : this.#integer();
    const skipped = hasNodeFields ? count : 2 * count;
    const elements = skipped + (hasNodeFields ? 3 : 4);
    return count >= 0 && this.#skip(skipped) && this.#integer() === elements;
  }

  /** NaN if the next element is no integer, or there is none. */
  #integer(): number {
    if (this.#left <= 0) return Number.NaN;
    const value = integerAt(this.#bytes, this.#at);
    this.#skip(1);
    return value;
  }

  #skip(elements: number): boolean {
    if (elements > this.#left) return false;
    this.#left -= elements;
    for (let i = elements; i > 0; i--) this.#at = nextElement(this.#bytes, this.#at);
    return true;
  }
}

/** The sum wraps around at 64 bits. */
function sum(a: Uint64, b: number | bigint): Uint64 {
  const simple = typeof a === 'number' && typeof b === 'number' ? a + b : -1;
  if (simple >= 0 && simple <= Number.MAX_SAFE_INTEGER) return simple;
  const wide = BigInt.asUintN(64, BigInt(a) + BigInt(b));
  return wide <= Number.MAX_SAFE_INTEGER ? Number(wide) : wide;
}

function isBehind(id: EntryId, before: EntryId): boolean {
  return id.ms > before.ms || (!(id.ms < before.ms) && id.sequence > before.sequence);
}

function exactId({ ms, sequence }: EntryId): RdbStreamId {
  return { ms: BigInt(ms), sequence: BigInt(sequence) };
}

function readHistory(cursor: Cursor): RdbStreamHistory {
  return {
    firstId: readId(cursor),
    maxDeletedId: readId(cursor),
    entriesAdded: cursor.readUint64(),
  };
}

/** Reads an id of 16 bytes. */
function rawId(bytes: Uint8Array, at: number): EntryId {
  return { ms: uint64At(bytes, at), sequence: uint64At(bytes, at + ID_BYTES / 2) };
}

function uint64At(bytes: Uint8Array, at: number): Uint64 {
  let number = 0;
  for (let i = 0; i < 8; i++) number = number * 256 + bytes[at + i];
  if (number <= Number.MAX_SAFE_INTEGER) return number;
  return new DataView(bytes.buffer, bytes.byteOffset + at, 8).getBigUint64(0);
}

/** Reads fields and values in turn. Also returns how many listpack elements the entry has before its element count. */
function readFields(
  cursor: Cursor,
  pack: ListpackReader,
  flags: number,
  masterFields: readonly Uint8Array[],
): { fields: Uint8Array[]; elements: number } {
  const fields: Uint8Array[] = [];
  if ((flags & SAME_FIELDS) !== 0) {
    // The fields of the master entry are not repeated in the listpack, so they are counted here.
    cursor.countElements(masterFields.length);
    for (const field of masterFields) fields.push(field, pack.nextValue());
    return { fields, elements: masterFields.length + 3 };
  }
  const count = countOf(cursor, pack);
  for (let left = count; left > 0; left--) fields.push(pack.nextValue(), pack.nextValue());
  return { fields, elements: 2 * count + 4 };
}

function countOf(cursor: Cursor, pack: ListpackReader): number {
  const count = pack.nextInteger();
  if (typeof count !== 'number' || count < 0) badStream(cursor, 'an invalid number of fields');
  return count;
}

/** Producers whose messages are stored once, with the ids of their latest messages. They are not kept. */
function* skipProducers(cursor: Cursor, version: StreamVersion): Generator<Plan> {
  const plans = streamParts(version);
  yield plans.producers;
  cursor.readLength(); // for how long ids are remembered
  cursor.readLength(); // and how many
  for (let left = cursor.readCount(); left > 0; left--) {
    yield plans.producer;
    cursor.readString();
    for (let ids = cursor.readCount(); ids > 0; ids--) {
      yield plans.message;
      cursor.readString();
      readId(cursor);
    }
  }
  yield plans.totals;
  cursor.readUint64(); // ids that were ever added
  cursor.readUint64(); // messages that came twice
}
