// Hot path: per value. Decodes collections in all forms in which servers store them, and hands their elements to a visitor.
//
// A collection consists of a count and so many parts: elements, or packed nodes of several elements. A reader of files decodes each part
// when it has arrived. Small collections are one packed string.
//
// Always checks everything. A checksum only proves that the bytes did not change by accident, not that their author can
// be trusted. Redis does some of these checks only with `sanitize-dump-payload`.

import { NO_EXPIRY, QuicklistNode, Type } from '../format.ts';
import { parseScore } from '../number-text.ts';
import { checkIntset, readIntset } from '../packed/intset.ts';
import { readListpack } from '../packed/listpack.ts';
import {
  compareElements,
  integerAt,
  ListpackCheck,
  nextElement,
} from '../packed/listpack-check.ts';
import { readZiplist } from '../packed/ziplist.ts';
import { readZipmap } from '../packed/zipmap.ts';
import type { RdbCollectionType, RdbCollectionVisitor, RdbRange } from '../visitor.ts';
import { LONG_STRING_BYTES } from './arriving-string.ts';
import type { Cursor } from './cursor.ts';
import { StreamDecoder } from './decode-stream.ts';
import { HashTemplates } from './hash-templates.ts';
import { byType, type Plan, type StreamVersion } from './item-plans.ts';

const NO_BYTES: Uint8Array = new Uint8Array(0);
const LISTPACK_HEADER_BYTES = 6;
const NO_VALUE = 'a field has no value';
const LISTPACK_COUNT_AT = 4;
/** A long packed string is unpacked in slices of this many elements. A long listpack with more is never handed over as it is. */
const SLICE_ELEMENTS = 1024;

class Range implements RdbRange {
  bytes: Uint8Array = NO_BYTES;
  start = 0;
  end = 0;

  set(bytes: Uint8Array, start: number, end: number): this {
    this.bytes = bytes;
    this.start = start;
    this.end = end;
    return this;
  }

  whole(bytes: Uint8Array): this {
    return this.set(bytes, 0, bytes.length);
  }
}

/** What a type of values is, and whether it is one packed string. */
const COLLECTIONS = byType<readonly [type: RdbCollectionType, isPacked: boolean]>([
  [Type.list, ['list', false]],
  [Type.listZiplist, ['list', true]],
  [Type.listQuicklist, ['list', false]],
  [Type.listQuicklist2, ['list', false]],
  [Type.set, ['set', false]],
  [Type.setIntset, ['set', true]],
  [Type.setListpack, ['set', true]],
  [Type.zset, ['zset', false]],
  [Type.zset2, ['zset', false]],
  [Type.zsetZiplist, ['zset', true]],
  [Type.zsetListpack, ['zset', true]],
  [Type.hash, ['hash', false]],
  [Type.hashZipmap, ['hash', true]],
  [Type.hashZiplist, ['hash', true]],
  [Type.hashListpack, ['hash', true]],
  [Type.hashListpackEx, ['hash', true]],
  [Type.hashMetadata, ['hash', false]],
  [Type.valkeyHash, ['hash', false]],
  [Type.hashTemplateListpack, ['hash', true]],
  [Type.hashTemplateListpackRef, ['hash', true]],
  [Type.hashTemplateArray, ['hash', false]],
  [Type.hashTemplateArrayRef, ['hash', false]],
  [Type.streamListpacks, ['stream', false]],
  [Type.streamListpacks2, ['stream', false]],
  [Type.streamListpacks3, ['stream', false]],
  [Type.streamListpacks4, ['stream', false]],
  [Type.streamListpacks5, ['stream', false]],
]);

const STREAM_VERSIONS = byType<StreamVersion>([
  [Type.streamListpacks, 1],
  [Type.streamListpacks2, 2],
  [Type.streamListpacks3, 3],
  [Type.streamListpacks4, 4],
  [Type.streamListpacks5, 5],
]);

export function isCollection(type: number): boolean {
  return COLLECTIONS[type] !== undefined;
}

/** Decodes one collection at a time from the cursor. */
export class CollectionDecoder {
  readonly #cursor: Cursor;
  readonly #check: ListpackCheck = new ListpackCheck();
  readonly #stream: StreamDecoder;
  readonly #first: Range = new Range();
  readonly #second: Range = new Range();
  #visitor!: RdbCollectionVisitor;
  #type = 0;
  #templates: HashTemplates | null = null;
  /** The earliest expiry of the fields of a hash: others are stored as the difference. */
  #soonestMs = 0;
  /** The rest of a long packed string, and the rest of what follows the nodes of a stream. */
  #unpacking: Generator<void> | null = null;
  #tail: Generator<Plan> | null = null;

  constructor(cursor: Cursor) {
    this.#cursor = cursor;
    this.#stream = new StreamDecoder(cursor, this.#check);
  }

  get templates(): HashTemplates {
    this.#templates ??= new HashTemplates(this.#cursor);
    return this.#templates;
  }

  /** Decodes a whole collection. Returns false if it has no elements. */
  decode(type: number, visitor: RdbCollectionVisitor): boolean {
    const parts = this.begin(type, visitor);
    this.#cursor.countElements(parts);
    for (let left = parts; left > 0; left--) {
      this.part();
      while (this.isUnpacking) this.unpackSlice();
    }
    return this.end();
  }

  /** Reads what comes before the parts, and returns their number. */
  begin(type: number, visitor: RdbCollectionVisitor): number {
    const cursor = this.#cursor;
    const [collection, isPacked] = COLLECTIONS[type]!;
    this.#type = type;
    this.#visitor = visitor;
    this.#tail = null;
    // The other expiries of a packed hash are not stored as differences.
    if (type === Type.hashMetadata || type === Type.hashListpackEx) {
      this.#soonestMs = Number(cursor.readInt64());
    }
    if (collection === 'stream') this.#stream.begin(visitor);
    visitor.begin(collection);
    if (isPacked) return 1;
    let count = type === Type.hashTemplateArray ? this.templates.openInline() : cursor.readLength();
    if (type === Type.hashTemplateArrayRef) count = this.templates.open(count);
    if (collection === 'hash' && count > 0) visitor.expectFields?.(count);
    return count;
  }

  /** Reads the next piece of what comes behind the parts, except at the first call. Returns the plan of the next piece; null at the end. */
  tailPiece(): Plan | null {
    const version = STREAM_VERSIONS[this.#type];
    if (version === undefined) return null;
    this.#tail ??= this.#stream.tail(version);
    return this.#tail.next().value ?? null;
  }

  /** Reads the rest of what comes behind the parts. Returns false if the collection has no elements. */
  end(): boolean {
    while (this.tailPiece() !== null);
    return this.#visitor.end();
  }

  /** The last part is a long packed string with elements left. The string must not change until {@link unpackSlice} has taken them. */
  get isUnpacking(): boolean {
    return this.#unpacking !== null;
  }

  unpackSlice(): void {
    if (this.#unpacking?.next().done) this.#unpacking = null;
  }

  /** Reads the next part. */
  part(): void {
    const cursor = this.#cursor;
    switch (this.#type) {
      case Type.list:
      case Type.set:
        this.#element(this.#readTo(this.#first));
        return;
      case Type.zset:
      case Type.zset2:
        this.#scored();
        return;
      case Type.hash:
        this.#readTo(this.#first);
        this.#field(this.#first, this.#readTo(this.#second), NO_EXPIRY);
        return;
      case Type.hashMetadata:
      case Type.valkeyHash:
        this.#expiringField();
        return;
      case Type.hashTemplateArray:
      case Type.hashTemplateArrayRef:
        this.#first.whole(this.templates.nextName());
        this.#field(this.#first, this.#readTo(this.#second), NO_EXPIRY);
        return;
      case Type.hashTemplateListpack:
      case Type.hashTemplateListpackRef: {
        const count = this.#type === Type.hashTemplateListpack ? this.templates.openInline() : null;
        cursor.readString();
        this.#unpack(this.#withNames(readListpack(cursor), count));
        return;
      }
      case Type.listQuicklist2:
        this.#quicklistNode();
        return;
      case Type.streamListpacks:
      case Type.streamListpacks2:
      case Type.streamListpacks3:
      case Type.streamListpacks4:
      case Type.streamListpacks5:
        this.#readTo(this.#first);
        cursor.readString();
        this.#stream.node(this.#first);
        return;
      default:
        cursor.readString();
        this.#packed();
    }
  }

  #readTo(range: Range): Range {
    const cursor = this.#cursor;
    cursor.readString();
    return range.set(cursor.string, cursor.stringStart, cursor.stringEnd);
  }

  // ---- single elements -------------------------------------------------------------------------------------------

  #element(element: RdbRange): void {
    if (!this.#visitor.element(element)) this.#duplicate('member');
  }

  #field(field: RdbRange, value: RdbRange, expireAtMs: number): void {
    if (!this.#visitor.field(field, value, expireAtMs)) this.#duplicate('field');
  }

  #duplicate(what: string): never {
    return this.#cursor.fail('DUPLICATE', `a duplicate ${what}`);
  }

  #scored(): void {
    const cursor = this.#cursor;
    const member = this.#readTo(this.#first);
    const { at } = cursor;
    const score = this.#type === Type.zset2 ? cursor.readDouble() : cursor.readTextDouble();
    if (Number.isNaN(score)) cursor.fail('BAD_VALUE', 'a score is not a number', at);
    if (!this.#visitor.member(member, score)) this.#duplicate('member');
  }

  /** Redis stores the difference to the earliest expiry plus one, and 0 for never. Valkey stores the time behind the value. */
  #expiringField(): void {
    const cursor = this.#cursor;
    const isValkey = this.#type === Type.valkeyHash;
    const { at } = cursor;
    const later = isValkey ? 0 : cursor.readLength();
    this.#readTo(this.#first);
    this.#readTo(this.#second);
    const storedMs = later === 0 ? NO_EXPIRY : this.#soonestMs + later - 1;
    const timeMs = isValkey ? Number(cursor.readInt64()) : storedMs;
    if (!Number.isSafeInteger(timeMs) || timeMs < NO_EXPIRY) {
      cursor.fail('BAD_VALUE', 'an expiry is out of range', at);
    }
    this.#field(this.#first, this.#second, timeMs);
  }

  // ---- packed elements -------------------------------------------------------------------------------------------

  #quicklistNode(): void {
    const cursor = this.#cursor;
    const { at } = cursor;
    const node = cursor.readLength();
    this.#readTo(this.#first);
    if (node === QuicklistNode.plain) this.#element(this.#first);
    else if (node === QuicklistNode.packed) this.#listpack(1, false);
    else cursor.fail('BAD_VALUE', `unknown kind ${node} of a quicklist node`, at);
  }

  /** Hands the packed string that the cursor has read to the visitor. */
  #packed(): void {
    const cursor = this.#cursor;
    switch (this.#type) {
      case Type.setIntset: {
        const { string, stringStart, stringEnd } = cursor;
        checkIntset(cursor);
        if (this.#visitor.takesPacked && !this.#isLong) {
          this.#visitor.intset(string, stringStart, stringEnd);
        } else this.#unpack(readIntset(cursor));
        return;
      }
      case Type.setListpack:
      case Type.hashListpack:
        this.#listpack(this.#type === Type.hashListpack ? 2 : 1, false);
        return;
      case Type.zsetListpack:
        this.#listpack(2, true);
        return;
      case Type.hashListpackEx:
        this.#unpack(readListpack(cursor));
        return;
      case Type.hashZipmap:
        this.#unpack(readZipmap(cursor));
        return;
      default:
        this.#unpack(readZiplist(cursor));
    }
  }

  /** Puts its name in front of each value. The first element is the template's id, which means nothing if the names were inline. */
  *#withNames(values: Generator<Uint8Array>, inlineCount: number | null): Generator<Uint8Array> {
    const id: Uint8Array = values.next().value ?? this.#bad('a hash names no template');
    const count = inlineCount ?? this.templates.open(parseScore(id, 0, id.length));
    for (let left = count; left > 0; left--) {
      yield this.templates.nextName();
      yield values.next().value ?? this.#bad(NO_VALUE);
    }
    if (!values.next().done) this.#bad('a value has no field');
  }

  get #isLong(): boolean {
    return this.#cursor.stringEnd - this.#cursor.stringStart > LONG_STRING_BYTES;
  }

  /** A listpack in which each member or field has `step` elements. */
  #listpack(step: number, hasScores: boolean): void {
    const { string, stringStart, stringEnd } = this.#cursor;
    const at = stringStart + LISTPACK_COUNT_AT;
    const isHuge =
      this.#isLong &&
      (this.#type === Type.listQuicklist2 || (string[at] | (string[at + 1] << 8)) > SLICE_ELEMENTS);
    if (
      this.#visitor.takesPacked &&
      !isHuge &&
      this.#isExact(string, stringStart, stringEnd, step, hasScores)
    ) {
      this.#visitor.listpack(string, stringStart, stringEnd, this.#check.count);
    } else this.#unpack(readListpack(this.#cursor));
  }

  /** Whether a listpack can be used as it is. */
  #isExact(
    bytes: Uint8Array,
    start: number,
    end: number,
    step: number,
    hasScores: boolean,
  ): boolean {
    const check = this.#check;
    if (!check.run(bytes, start, end) || check.count % step !== 0) return false;
    if (this.#type === Type.listQuicklist2) return true;
    return (
      check.hasDistinctNames(bytes, start, step) && (!hasScores || this.#isInOrder(bytes, start))
    );
  }

  /** Whether the members of a checked listpack are ordered by score, then byte by byte. */
  #isInOrder(bytes: Uint8Array, start: number): boolean {
    let at = start + LISTPACK_HEADER_BYTES;
    let previous = at;
    let scoreBefore = Number.NEGATIVE_INFINITY;
    for (let i = 0; i < this.#check.count; i += 2) {
      const scoreAt = nextElement(bytes, at);
      const score = scoreOf(bytes, scoreAt);
      const isNext = score === scoreBefore && i > 0 && compareElements(bytes, previous, at) < 0;
      if (!isNext && !(score > scoreBefore || (i === 0 && score === scoreBefore))) return false;
      previous = at;
      scoreBefore = score;
      at = nextElement(bytes, scoreAt);
    }
    return true;
  }

  /** Hands unpacked elements to the visitor: at once, unless their string is long. */
  #unpack(elements: Generator<Uint8Array>): void {
    const slices = this.#elements(elements);
    if (this.#isLong) this.#unpacking = slices;
    else while (!slices.next().done);
  }

  *#elements(elements: Generator<Uint8Array>): Generator<void> {
    const [collection] = COLLECTIONS[this.#type]!;
    const next = (missing: string): Uint8Array => elements.next().value ?? this.#bad(missing);
    let count = 0;
    for (const element of elements) {
      const first = this.#first.whole(element);
      if (collection === 'hash') {
        const value = this.#second.whole(next(NO_VALUE));
        const hasExpiry = this.#type === Type.hashListpackEx;
        this.#field(first, value, hasExpiry ? this.#timeOf(next(NO_VALUE)) : NO_EXPIRY);
      } else if (collection === 'zset') {
        const text = next('a member has no score');
        const score = parseScore(text, 0, text.length);
        if (Number.isNaN(score)) this.#bad('a score is not a number');
        if (!this.#visitor.member(first, score)) this.#duplicate('member');
      } else this.#element(first);
      if (++count % SLICE_ELEMENTS === 0) yield;
    }
  }

  /** An expiry in a packed hash; 0 means never. */
  #timeOf(text: Uint8Array): number {
    const timeMs = parseScore(text, 0, text.length);
    if (!Number.isSafeInteger(timeMs) || timeMs < 0) this.#bad('an expiry is out of range');
    return timeMs === 0 ? NO_EXPIRY : timeMs;
  }

  #bad(what: string): never {
    return this.#cursor.fail('BAD_VALUE', what, this.#cursor.stringAt);
  }
}

/** The score at an offset of a checked listpack. NaN if it is none. */
function scoreOf(bytes: Uint8Array, at: number): number {
  const integer = integerAt(bytes, at);
  if (!Number.isNaN(integer)) return integer;
  // Texts of scores are short. Anything else is left to the caller.
  const first = bytes[at];
  return first >= 0x80 && first < 0xc0
    ? parseScore(bytes, at + 1, at + 1 + (first & 0x3f))
    : Number.NaN;
}
