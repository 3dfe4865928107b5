// Decodes the consumer groups of a stream, one pending entry or consumer at a time.
//
// A group lists its pending entries first. Then each consumer lists the ids of those that it owns. So the entries wait, as bytes off the
// heap, until their consumer is known.

import { asciiBytes } from '../number-text.ts';
import { type RdbStreamId, type RdbTime, RELEASED_CONSUMER } from '../value.ts';
import type { RdbGroupVisitor } from '../visitor.ts';
import type { Cursor } from './cursor.ts';
import { type Plan, type StreamVersion, streamParts } from './item-plans.ts';

export const ID_BYTES = 16;
/** Redis writes this if the number of entries that a group has read is unknown. */
const UNKNOWN_READ = 2n ** 64n - 1n;

// A pending entry that waits: its id, then these fields.
const TIME_AT = 16;
const COUNT_AT = 24;
const IS_OWNED_AT = 32;
const ENTRY_BYTES = 33;
/** Entries per page. Pages are never copied, however many entries follow. */
const PAGE_ENTRIES = 1024;

/** The pending entries of one group, in the order of their ids. */
class PendingEntries {
  count = 0;
  unownedCount = 0;
  readonly #pages: DataView[] = [];
  /** The entry behind the one found last. Consumers often own a run of entries. */
  #next = 0;

  clear(): void {
    this.count = 0;
    this.unownedCount = 0;
    this.#pages.length = Math.min(this.#pages.length, 1);
  }

  /** Adds the entry whose id is at `bytes[at]`. Returns false unless that is above all others. */
  add(bytes: Uint8Array, at: number, deliveredAtMs: RdbTime, deliveryCount: bigint): boolean {
    if (this.count > 0 && this.#compare(this.count - 1, bytes, at) >= 0) return false;
    if (this.count === this.#pages.length * PAGE_ENTRIES) {
      this.#pages.push(new DataView(new ArrayBuffer(PAGE_ENTRIES * ENTRY_BYTES)));
    }
    const page = this.#pageOf(this.count);
    const start = startOf(this.count++);
    for (let i = 0; i < ID_BYTES; i++) page.setUint8(start + i, bytes[at + i]);
    page.setBigInt64(start + TIME_AT, BigInt(deliveredAtMs));
    page.setBigUint64(start + COUNT_AT, deliveryCount);
    page.setUint8(start + IS_OWNED_AT, 0);
    this.unownedCount++;
    return true;
  }

  /** Hands the entry whose id is at `bytes[at]` to the visitor. Returns false if there is none, or if it has an owner. */
  handOver(bytes: Uint8Array, at: number, visitor: RdbGroupVisitor): boolean {
    const index = this.#find(bytes, at);
    if (index < 0) return false;
    const page = this.#pageOf(index);
    const start = startOf(index);
    if (page.getUint8(start + IS_OWNED_AT) !== 0) return false;
    page.setUint8(start + IS_OWNED_AT, 1);
    this.unownedCount--;
    this.#next = index + 1;
    const id = { ms: page.getBigUint64(start), sequence: page.getBigUint64(start + 8) };
    const timeMs = page.getBigInt64(start + TIME_AT);
    const deliveredAtMs = Number.isSafeInteger(Number(timeMs)) ? Number(timeMs) : timeMs;
    visitor.pending(id, deliveredAtMs, page.getBigUint64(start + COUNT_AT), index);
    return true;
  }

  #find(bytes: Uint8Array, at: number): number {
    if (this.#next < this.count && this.#compare(this.#next, bytes, at) === 0) return this.#next;
    let [low, high] = [0, this.count];
    while (low < high) {
      const middle = Math.floor((low + high) / 2);
      const order = this.#compare(middle, bytes, at);
      if (order === 0) return middle;
      if (order < 0) low = middle + 1;
      else high = middle;
    }
    return -1;
  }

  #compare(index: number, bytes: Uint8Array, at: number): number {
    const page = this.#pageOf(index);
    const start = startOf(index);
    for (let i = 0; i < ID_BYTES; i++) {
      const order = page.getUint8(start + i) - bytes[at + i];
      if (order !== 0) return order;
    }
    return 0;
  }

  #pageOf(index: number): DataView {
    return this.#pages[Math.floor(index / PAGE_ENTRIES)];
  }
}

function startOf(index: number): number {
  return (index % PAGE_ENTRIES) * ENTRY_BYTES;
}

export class GroupDecoder {
  readonly #cursor: Cursor;
  readonly #pending = new PendingEntries();

  constructor(cursor: Cursor) {
    this.#cursor = cursor;
  }

  /** Reads one group. Yields the plan of each part before it reads that part from the cursor. */
  *group(version: StreamVersion, visitor: RdbGroupVisitor): Generator<Plan> {
    const cursor = this.#cursor;
    const pending = this.#pending;
    const plans = streamParts(version);
    pending.clear();
    yield plans.group;
    const name = cursor.readBytes();
    const lastId = readId(cursor);
    const read = version === 1 ? UNKNOWN_READ : cursor.readUint64();
    if (!visitor.group(name, lastId, read === UNKNOWN_READ ? null : read)) {
      cursor.fail('DUPLICATE', 'a duplicate consumer group');
    }
    for (let left = cursor.readCount(); left > 0; left--) {
      yield plans.pending;
      const at = cursor.skip(ID_BYTES);
      if (!pending.add(cursor.bytes, at, cursor.readInt64(), cursor.readUint64())) {
        badStream(cursor, 'unsorted pending entries');
      }
    }
    yield plans.count;
    for (let left = cursor.readCount(); left > 0; left--) {
      yield plans.consumer;
      const consumer = cursor.readBytes();
      const seenAtMs = cursor.readInt64();
      if (!visitor.consumer(consumer, seenAtMs, version >= 3 ? cursor.readInt64() : null)) {
        cursor.fail('DUPLICATE', 'a duplicate consumer');
      }
      yield* this.#owned(cursor.readCount(), plans.id, visitor);
    }
    if (version >= 5) {
      yield plans.count;
      const released = cursor.readCount();
      if (released > 0) visitor.consumer(asciiBytes(RELEASED_CONSUMER), 0, -1);
      yield* this.#owned(released, plans.id, visitor);
    }
    if (pending.unownedCount > 0) badStream(cursor, 'pending entries without a consumer');
    pending.clear();
  }

  /** Reads the ids of the pending entries of one consumer. */
  *#owned(count: number, plan: Plan, visitor: RdbGroupVisitor): Generator<Plan> {
    const cursor = this.#cursor;
    for (let left = count; left > 0; left--) {
      yield plan;
      // If two consumers shared an entry, Redis would free it twice. So this is refused.
      if (!this.#pending.handOver(cursor.bytes, cursor.skip(ID_BYTES), visitor)) {
        badStream(cursor, 'a pending entry that its group lacks, or that has two consumers');
      }
    }
  }
}

export function badStream(cursor: Cursor, what: string): never {
  return cursor.fail('BAD_VALUE', `a stream with ${what}`);
}

export function readId(cursor: Cursor): RdbStreamId {
  return { ms: cursor.readUint64(), sequence: cursor.readUint64() };
}
