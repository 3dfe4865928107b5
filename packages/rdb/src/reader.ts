// Hot path: per entry. Reads an RDB file from a stream in chunks of any size. The caller pushes chunks and takes events.
//
// An item is an opcode with its data, or a key with its value. A scanner finds the end of an item while its bytes arrive.
// When the item is complete, it is decoded in one go, in the chunk or in the carry. So memory grows with the bytes that
// have arrived, not with announced lengths, and nothing is read twice.
//
// For a visitor, each part of a collection is an item. A reader that works in slices also takes long strings out of their items.

import { Crc64 } from '@slotmesh/kernels/internal';
import { type OptionRules, option, readOptions } from '@slotmesh/machine/internal';
import { ArrivingString, LONG_STRING_BYTES, type StringHead } from './decoding/arriving-string.ts';
import { ChunkedInput } from './decoding/chunked-input.ts';
import { Cursor } from './decoding/cursor.ts';
import { decodeHeader, HEADER_BYTES } from './decoding/decode-header.ts';
import { decodeModuleAux } from './decoding/decode-module.ts';
import { decodeValue } from './decoding/decode-value.ts';
import {
  ITEM_PLANS,
  KEY_PLAN,
  PART_PLANS,
  type PartPlans,
  type Plan,
  REFUSED,
} from './decoding/item-plans.ts';
import { ItemScanner } from './decoding/item-scanner.ts';
import { PlainEntry } from './decoding/plain-entry.ts';
import { CollectionDecoder, isCollection } from './decoding/visit-value.ts';
import { RdbError, type RdbErrorCode } from './errors.ts';
import type { RdbEntry, RdbEvent } from './events.ts';
import { CHECKSUM_SINCE, isTemplateHash, NO_EXPIRY, Opcode, Type, typeOfByte } from './format.ts';
import { type RdbLimits, rdbLimitsOf } from './limits.ts';
import type { RdbTime } from './value.ts';
import type { RdbEntryHead, RdbEntryVisitor } from './visitor.ts';

const HEADER_PLAN: Plan = [HEADER_BYTES];
const NO_PLAN: Plan = [];
/** For a collection that is one packed string. */
const NO_PARTS: PartPlans = { head: NO_PLAN, part: NO_PLAN, tail: NO_PLAN };
const NO_CHECKSUM = new Uint8Array(8);
/** Number of hash slots of a cluster. */
const SLOT_COUNT = 16384;
/** Lower bytes are types of values. */
const FIRST_OPCODE = 128;
/** Size of the scratch buffer for unpacked strings. Larger items get buffers of their own. */
const SCRATCH_BYTES: number = 64 * 1024;
/** Redis stores the number of a database in an int. */
const DATABASE_MAX = 0x7fff_ffff;

/** What to accept in a file, and how to read collections. */
export interface RdbReaderOptions {
  /** Overrides for `DEFAULT_RDB_LIMITS`. */
  readonly limits?: Partial<RdbLimits>;
  /**
   * Takes the collections of the file while their bytes arrive: then there are no events for them, and the limits for values apply to
   * each part of a collection.
   */
  readonly collections?: RdbEntryVisitor;
  /**
   * Limits the work of one call to about that of its chunk, also inside a large value. A string of more than 64 KiB gets a buffer as soon as
   * its length is known, and is unpacked while it arrives. Its packed elements are visited in slices: see {@link RdbReader.isPaused}.
   */
  readonly isSliced?: boolean;
  /** With `isSliced`: does the same for the strings in a value of a module, which then has `longStrings`. */
  readonly slicesModules?: boolean;
  /** Also takes versions above 15 of Redis and 81 of Valkey, and refuses only the types and opcodes that it lacks. Default false. */
  readonly readsNewer?: boolean;
}

const RULES: OptionRules<RdbReaderOptions> = {
  limits: (limits) => limits,
  collections: option.object,
  isSliced: option.flag,
  slicesModules: option.flag,
  readsNewer: option.flag,
};

/**
 * Reads an RDB file. Push chunks, and take events until `next()` returns null. After the event `end` the reader ignores
 * its input; {@link RdbReader.rest} returns what follows the file.
 *
 * After it has thrown an {@link RdbError}, every further call throws the same error.
 */
export class RdbReader {
  /** How many templates, hashes with a template, and marks of BLESS have been read. @internal */
  newerItems = 0;
  readonly #readsNewer: boolean;
  readonly #input: ChunkedInput = new ChunkedInput();
  readonly #scanner: ItemScanner;
  readonly #cursor: Cursor;
  readonly #decoder: CollectionDecoder;
  readonly #plainEntry: PlainEntry;
  readonly #visitor: RdbEntryVisitor | null;
  /** The collection whose parts are being read, the number of parts that are missing, and its key. */
  #parts: PartPlans | null = null;
  #partsLeft = 0;
  #partsKey: Uint8Array | null = null;
  /** The next item behind the parts. */
  #tailPlan: Plan = NO_PLAN;
  readonly #isSliced: boolean;
  readonly #slicesModules: boolean;
  /** The long string whose bytes come next. */
  #arriving: ArrivingString | null = null;
  #longStringBytes = 0;
  readonly #crc: Crc64 = new Crc64();
  /** The checksum includes the input up to this offset. */
  #summedBytes = 0;
  /** Whether the scanner has started with the current item. */
  #isBegun = false;
  /** The offset behind the item that was decoded last. */
  #itemEnd = 0;
  #version = 0;
  #database = 0;
  #expireAtMs: RdbTime = NO_EXPIRY;
  #idleS: number | null = null;
  #frequency: number | null = null;
  #emptySkipped = 0;
  #isDone = false;
  #failure: RdbError | null = null;

  constructor(given: RdbReaderOptions = {}) {
    const options = readOptions(RULES, given);
    const limits = rdbLimitsOf(options.limits);
    this.#isSliced = options.isSliced ?? false;
    this.#slicesModules = options.slicesModules ?? false;
    this.#readsNewer = options.readsNewer ?? false;
    this.#cursor = new Cursor(limits, new Uint8Array(SCRATCH_BYTES));
    this.#decoder = new CollectionDecoder(this.#cursor);
    this.#scanner = new ItemScanner(limits, this.#isSliced, this.#decoder.templates);
    this.#plainEntry = new PlainEntry(limits);
    this.#visitor = options.collections ?? null;
  }

  /** The file's version. 0 before the header was read. */
  get version(): number {
    return this.#version;
  }

  /** Whether the whole file was read. */
  get isDone(): boolean {
    return this.#isDone;
  }

  /** Number of bytes that belong to the events so far. At the end, the length of the file. */
  get consumedBytes(): number {
    return this.#input.base + this.#input.at;
  }

  /** The offset behind the entry that the visitor is completing, or that the last event was. @internal */
  get entryEnd(): number {
    return Math.max(this.#itemEnd, this.consumedBytes);
  }

  /**
   * Number of skipped keys whose collection had no elements. Old servers wrote them by mistake, and Redis skips them too.
   */
  get emptyKeysSkipped(): number {
    return this.#emptySkipped;
  }

  /** About how many bytes the reader has unpacked from compressed strings. */
  get unpackedBytes(): number {
    return this.#cursor.totalUnpackedBytes + this.#longStringBytes;
  }

  /** With `isSliced`: the length of the long string that is arriving for a collection, and how much of it is there. Otherwise null. */
  get arrivingElement(): { readonly length: number; readonly arrivedBytes: number } | null {
    if (this.#arriving === null || this.#parts === null) return null;
    return { length: this.#arriving.bytes.length, arrivedBytes: this.#arriving.end };
  }

  /** With `isSliced`: {@link next} has returned null to end a slice. Call it again before you push or change a chunk. */
  get isPaused(): boolean {
    return this.#isSliced && this.#decoder.isUnpacking;
  }

  /**
   * Adds a chunk. It must not change until {@link next} has returned null. If you push another chunk before that, the
   * unread rest is copied.
   */
  push(chunk: Uint8Array): void {
    this.#input.push(chunk);
  }

  /**
   * Returns the next event. Returns null if more bytes are needed, and at the end.
   * @throws RdbError if the input is not a valid RDB file
   */
  next(): RdbEvent | null {
    if (this.#failure !== null) throw this.#failure;
    try {
      while (!this.#isDone) {
        if (this.#decoder.isUnpacking) {
          this.#showPartsKey();
          this.#decoder.unpackSlice();
          this.#afterPart();
          if (this.isPaused) break;
          continue;
        }
        this.#visitPlainEntries();
        if (!this.#isItemComplete()) break;
        const event = this.#item();
        if (event !== null) return event;
      }
      return null;
    } catch (error) {
      if (!(error instanceof RdbError)) throw error;
      this.#failure = this.#withKey(error);
      throw this.#failure;
    }
  }

  /** Hands the plain entries that come next in the chunk to the visitor. */
  #visitPlainEntries(): void {
    const input = this.#input;
    const visitor = this.#visitor;
    const isBetweenEntries = this.#version > 0 && !this.#isBegun && this.#parts === null;
    if (visitor?.string === undefined || !isBetweenEntries || input.isCarried) return;
    if (this.#expireAtMs !== NO_EXPIRY || this.#idleS !== null || this.#frequency !== null) return;
    const entry = this.#plainEntry;
    const { bytes, end } = input;
    entry.database = this.#database;
    entry.keyBytes = bytes;
    while (entry.read(input.at, end)) {
      input.at = entry.valueEnd;
      visitor.string(entry, bytes, entry.valueStart, entry.valueEnd);
    }
  }

  /** Adds the key to an error that the scanner found in an incomplete value, if the key is complete. */
  #withKey(error: RdbError): RdbError {
    const { bytes, at, end, base } = this.#input;
    if (this.#parts !== null) {
      const key = error.key ?? this.#partsKey;
      return new RdbError(error.code, error.offset, error.reason, key);
    }
    const isValue = this.#version > 0 && this.#isBegun && bytes[at] < FIRST_OPCODE;
    if (error.key !== null || !isValue) return error;
    const cursor = this.#cursor;
    try {
      cursor.open(bytes, at + 1, end, base);
      const key = cursor.readBytes().slice();
      return new RdbError(error.code, error.offset, error.reason, key);
    } catch {
      return error; // the key itself is what is damaged
    }
  }

  /** Call this at the end of the input. @throws RdbError if the file is incomplete */
  end(): void {
    if (this.#failure !== null) throw this.#failure;
    if (this.#isDone) return;
    const offset = this.#input.base + this.#input.at + this.#input.left;
    this.#failure = new RdbError('TRUNCATED', offset, 'the file is incomplete');
    throw this.#failure;
  }

  /** A copy of the bytes that belong to no event yet. At the end, the bytes behind the file. */
  rest(): Uint8Array {
    return this.#input.rest();
  }

  /** Whether the current item is complete. Then it ends at the scanner's `at`. */
  #isItemComplete(): boolean {
    const input = this.#input;
    const scanner = this.#scanner;
    for (;;) {
      if (this.#arriving !== null && !this.#readLongString(this.#arriving)) return false;
      if (!this.#isBegun && input.at < input.end) this.#begin();
      if (this.#isBegun && scanner.run(input.bytes, input.end)) {
        this.#isBegun = false;
        return true;
      }
      if (scanner.longString !== null) {
        this.#beginLongString(scanner.longString);
        continue;
      }
      // Whole items are summed together: short pieces take longer.
      if (!input.isCarried) this.#sumTo(input.at);
      const before = input.at;
      const hasMore = input.more(scanner.at);
      if (this.#isBegun) scanner.moveDown(before - input.at);
      if (hasMore) continue;
      if (this.#isBegun && !this.#isAtEnd) this.#sumTo(Math.min(input.end, scanner.at));
      return false;
    }
  }

  /** The scanner has stopped behind the head of a long string. */
  #beginLongString(head: StringHead): void {
    const input = this.#input;
    const scanner = this.#scanner;
    scanner.longString = null;
    this.#sumTo(scanner.at);
    const before = input.at;
    input.cutAt(scanner.at);
    scanner.moveDown(before - input.at);
    try {
      this.#arriving = new ArrivingString(head);
    } catch {
      this.#fail('TOO_LARGE', `no memory for a string of ${head.length} bytes`);
    }
  }

  /** Returns true if the string is complete. */
  #readLongString(string: ArrivingString): boolean {
    const piece = this.#input.divert(string.missingBytes);
    this.#scanner.base += piece.length;
    this.#crc.update(piece);
    this.#summedBytes += piece.length;
    const before = string.end;
    if (!string.add(piece)) this.#fail('BAD_STRING', 'a compressed string is damaged');
    this.#longStringBytes += Math.max(0, string.end - before - piece.length);
    if (string.missingBytes > 0) return false;
    this.#cursor.longStrings.set(this.#scanner.at, string.bytes);
    this.#arriving = null;
    return true;
  }

  /** Whether the current item is the last one. It contains the checksum, so the checksum does not include it. */
  get #isAtEnd(): boolean {
    const { bytes, at } = this.#input;
    return this.#version > 0 && this.#parts === null && bytes[at] === Opcode.end;
  }

  /** Adds the bytes before `stop` to the checksum. Large values are added as they arrive, to avoid a long pause. */
  #sumTo(stop: number): void {
    const { bytes, base } = this.#input;
    this.#crc.update(bytes, this.#summedBytes - base, stop);
    this.#summedBytes = base + stop;
  }

  /** Starts an item by its first byte. */
  #begin(): void {
    const input = this.#input;
    const scanner = this.#scanner;
    scanner.base = input.base;
    this.#isBegun = true;
    if (this.#version === 0) {
      scanner.start(HEADER_PLAN, input.at, 0);
      return;
    }
    if (this.#parts !== null) {
      scanner.start(this.#partsLeft > 0 ? this.#parts.part : this.#tailPlan, input.at, 0);
      return;
    }
    const first = input.bytes[input.at];
    const hasNoChecksum = first === Opcode.end && this.#version < CHECKSUM_SINCE;
    const type = typeOfByte(first, this.#version);
    const parts = this.#visitor === null ? undefined : PART_PLANS[type];
    const plan = hasNoChecksum ? NO_PLAN : (parts?.head ?? ITEM_PLANS[type]);
    if (plan === undefined && !(first < FIRST_OPCODE && REFUSED.has(type))) this.#refuse(first);
    scanner.start(plan ?? KEY_PLAN, input.at, 1);
    scanner.slicesModule = this.#slicesModules && type === Type.module2;
  }

  #refuse(first: number, key: Uint8Array | null = null): never {
    const refused = REFUSED.get(typeOfByte(first, this.#version));
    if (refused === undefined) this.#fail('UNKNOWN_OPCODE', `unknown opcode or type ${first}`);
    throw new RdbError('UNSUPPORTED_TYPE', this.consumedBytes, `${refused} (byte ${first})`, key);
  }

  /** Decodes a complete item. Returns null if it belongs to the next event. */
  #item(): RdbEvent | null {
    const input = this.#input;
    const { bytes, at } = input;
    const end = this.#scanner.at;
    if (this.#isAtEnd) return this.#end(bytes, at, end);
    this.#itemEnd = input.base + end;
    this.#cursor.open(bytes, at, end, input.base);
    let event: RdbEvent | null = null;
    if (this.#parts !== null) this.#part();
    else event = this.#version === 0 ? this.#header(this.#cursor) : this.#decode(this.#cursor);
    if (input.isCarried) this.#sumTo(end);
    input.settle(end);
    if (this.#cursor.longStrings.size > 0) this.#cursor.longStrings.clear();
    return event;
  }

  /** Decodes the next part of a collection, or what follows its parts. */
  #part(): void {
    this.#showPartsKey();
    if (this.#partsLeft > 0) {
      this.#partsLeft--;
      this.#decoder.part();
      this.#afterPart();
    } else if (this.#visitor?.streamGroups === undefined) this.#endCollection(this.#decoder.end());
    else this.#expectTail(this.#decoder.tailPiece());
  }

  #showPartsKey(): void {
    const cursor = this.#cursor;
    cursor.keyBytes = this.#partsKey;
    cursor.keyStart = 0;
    cursor.keyEnd = this.#partsKey?.length ?? 0;
  }

  /** After the last part: what follows it is one item, unless the visitor takes it in pieces. */
  #afterPart(): void {
    if (this.#partsLeft > 0 || this.#decoder.isUnpacking) return;
    const { tail } = this.#parts!;
    if (this.#visitor?.streamGroups !== undefined) this.#expectTail(this.#decoder.tailPiece());
    else this.#expectTail(tail.length > 0 ? tail : null);
  }

  #expectTail(plan: Plan | null): void {
    if (plan === null) this.#endCollection(this.#decoder.end());
    else this.#tailPlan = plan;
  }

  #endCollection(hasElements: boolean): void {
    if (!hasElements) this.#emptySkipped++;
    this.#parts = null;
    this.#partsKey = null;
  }

  #header(cursor: Cursor): RdbEvent {
    this.#version = decodeHeader(cursor, this.#readsNewer);
    return { kind: 'header', version: this.#version };
  }

  #decode(cursor: Cursor): RdbEvent | null {
    const first = cursor.byte();
    switch (typeOfByte(first, this.#version)) {
      case Opcode.aux: {
        const name = cursor.readBytes();
        return { kind: 'aux', name, value: cursor.readBytes() };
      }
      case Opcode.selectDatabase:
        this.#database = cursor.readLength();
        if (this.#database > DATABASE_MAX) {
          cursor.fail('BAD_LENGTH', `invalid database ${this.#database}`);
        }
        return { kind: 'database', database: this.#database };
      case Opcode.resizeDatabase:
        return {
          kind: 'sizes',
          keyCount: cursor.readLength(),
          expiringCount: cursor.readLength(),
        };
      case Opcode.slotInfo: {
        const slot = cursor.readLength();
        if (slot >= SLOT_COUNT) cursor.fail('BAD_LENGTH', `invalid slot ${slot}`);
        const keyCount = cursor.readLength();
        return { kind: 'slotInfo', slot, keyCount, expiringCount: cursor.readLength() };
      }
      case Opcode.slotImport:
        return this.#slotImport(cursor);
      case Opcode.expireTimeMs:
        this.#expireAtMs = cursor.readInt64();
        return null;
      case Opcode.expireTimeS:
        this.#expireAtMs = cursor.readInt32() * 1000;
        return null;
      case Opcode.idle:
        this.#idleS = cursor.readLength();
        return null;
      case Opcode.frequency:
        this.#frequency = cursor.byte();
        return null;
      case Opcode.hashTemplate:
        this.#decoder.templates.define();
        this.newerItems++;
        return null;
      case Opcode.bless:
        this.newerItems++;
        return null;
      case Opcode.function2:
        return { kind: 'functionLibrary', code: cursor.readBytes() };
      case Opcode.moduleAux:
        return decodeModuleAux(cursor);
      default:
        return this.#entry(cursor, first);
    }
  }

  #entry(cursor: Cursor, first: number): RdbEntry | null {
    const type = typeOfByte(first, this.#version);
    cursor.readString();
    const { string: keyBytes, stringStart: keyStart, stringEnd: keyEnd } = cursor;
    if (ITEM_PLANS[type] === undefined) this.#refuse(first, keyBytes.slice(keyStart, keyEnd));
    if (isTemplateHash(type)) this.newerItems++;
    cursor.keyBytes = keyBytes;
    cursor.keyStart = keyStart;
    cursor.keyEnd = keyEnd;
    const head: RdbEntryHead = {
      database: this.#database,
      keyBytes,
      keyStart,
      keyEnd,
      expireAtMs: this.#expireAtMs,
      idleS: this.#idleS,
      frequency: this.#frequency,
    };
    this.#expireAtMs = NO_EXPIRY;
    this.#idleS = null;
    this.#frequency = null;
    if (this.#visitor !== null && isCollection(type)) {
      this.#visitor.key(head);
      this.#beginCollection(type, this.#visitor);
      return null;
    }
    if (type === Type.string && this.#visitor?.string !== undefined) {
      cursor.readString();
      const { string, stringStart, stringEnd } = cursor;
      const isLong = this.#isSliced && stringEnd - stringStart > LONG_STRING_BYTES;
      if (isLong && this.#visitor.longString !== undefined) this.#visitor.longString(head, string);
      else this.#visitor.string(head, string, stringStart, stringEnd);
      return null;
    }
    const value = decodeValue(cursor, this.#decoder, type);
    if (value === null) {
      this.#emptySkipped++;
      return null;
    }
    // A spread would take a tenth of the time of a load.
    const { database, expireAtMs, idleS, frequency } = head;
    return {
      kind: 'entry',
      database,
      keyBytes,
      keyStart,
      keyEnd,
      expireAtMs,
      idleS,
      frequency,
      value,
    };
  }

  /** Hands a collection to the visitor. Its parts may still be missing. */
  #beginCollection(type: number, visitor: RdbEntryVisitor): void {
    const parts = PART_PLANS[type];
    const decoder = this.#decoder;
    const count = decoder.begin(type, visitor);
    if (parts === undefined) {
      decoder.part();
      if (!decoder.isUnpacking) {
        this.#endCollection(decoder.end());
        return;
      }
    }
    const { keyBytes, keyStart, keyEnd } = this.#cursor;
    this.#partsKey = keyBytes?.slice(keyStart, keyEnd) ?? null;
    this.#parts = parts ?? NO_PARTS;
    this.#partsLeft = parts === undefined ? 0 : count;
    this.#afterPart();
  }

  #slotImport(cursor: Cursor): RdbEvent {
    const name = cursor.readBytes();
    const ranges = [];
    for (let left = cursor.readCount(); left > 0; left--) {
      const [start, end] = [cursor.readLength(), cursor.readLength()];
      if (start > end || end >= SLOT_COUNT)
        cursor.fail('BAD_LENGTH', `invalid slots ${start}-${end}`);
      ranges.push({ start, end });
    }
    return { kind: 'slotImport', name, ranges };
  }

  #end(bytes: Uint8Array, at: number, end: number): RdbEvent {
    this.#sumTo(at + 1);
    const hasChecksum = end > at + 1;
    const isDisabled = hasChecksum && NO_CHECKSUM.every((zero, i) => bytes[at + 1 + i] === zero);
    if (hasChecksum && !isDisabled && !this.#crc.equals(bytes, at + 1)) {
      this.#fail('CHECKSUM_MISMATCH', 'CRC error: the checksum does not match the content');
    }
    this.#crc.release();
    this.#input.settle(end);
    this.#isDone = true;
    return {
      kind: 'end',
      checksum: isDisabled ? 'disabled' : hasChecksum ? 'verified' : 'absent',
    };
  }

  #fail(code: RdbErrorCode, reason: string): never {
    throw new RdbError(code, this.#input.base + this.#input.at, reason);
  }
}
