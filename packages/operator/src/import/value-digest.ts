// A digest of 64 bits of a decoded value. It is equal on all servers, whatever their encodings and the order of their hash tables.
//
// Of a stream it leaves out what replication does not carry exactly: when consumers were seen, consumers without pending entries, the
// times and counts of deliveries, and the counters from which the lag of a group is estimated.
// An exact digest is for two values of one slotmesh cluster. It leaves out only when consumers were seen, which no log has.

import {
  NO_EXPIRY,
  type RdbCollectionType,
  type RdbCollectionVisitor,
  type RdbGroupVisitor,
  type RdbModule,
  type RdbRange,
  type RdbStreamFacts,
  type RdbStreamId,
  type RdbString,
  visitDumpPayload,
} from '@slotmesh/rdb';
import { moduleParts } from '@slotmesh/rdb/internal';
import { latin1Bytes } from '@slotmesh/resp/internal';
import { registersOf } from './hyperloglog.ts';

const NO_LIMIT = Number.POSITIVE_INFINITY;
/** The visitor keeps no elements, so a value may be as large as its server allows. */
export const DIGEST_LIMITS: Readonly<
  Record<'stringBytesMax' | 'valueBytesMax' | 'elementsMax', number>
> = { stringBytesMax: 2 ** 31 - 1, valueBytesMax: NO_LIMIT, elementsMax: NO_LIMIT };

/** Asks for an exact digest. Fields that have expired by `nowMs` are left out. */
export interface Exactness {
  readonly nowMs: number;
}

/** A value is a sum of items, so their order does not count. An item of a list or a stream includes its position. */
export class ValueDigest implements RdbCollectionVisitor {
  readonly takesPacked = false;
  readonly streamGroups: RdbGroupVisitor = {
    group: (name, lastId, entriesRead) => {
      this.#group = new Uint8Array(name);
      if (this.#exact) this.#text(String(entriesRead));
      return this.#text('group').#bytes(name).#id(lastId).#add();
    },
    consumer: (name) => {
      this.#consumer = new Uint8Array(name);
      return !this.#exact || this.#text('consumer').#bytes(this.#group).#bytes(name).#add();
    },
    pending: (id, deliveredAtMs, deliveryCount) => {
      if (this.#exact) this.#text(`${deliveredAtMs} ${deliveryCount}`);
      this.#bytes(this.#group).#bytes(this.#consumer).#id(id).#add();
    },
  };
  readonly #exact: Exactness | undefined;
  #expiredFields = 0;
  #type = '';
  #count = 0;
  #sumLow = 0;
  #sumHigh = 0;
  /** The state of the present item. */
  #low = 0;
  #high = 0;
  #group: Uint8Array = new Uint8Array(0);
  #consumer: Uint8Array = new Uint8Array(0);

  constructor(exact?: Exactness) {
    this.#exact = exact;
  }

  /** Whether the value that was visited last is a hash whose fields have all expired. */
  get hasExpired(): boolean {
    return this.#count === 0 && this.#expiredFields > 0;
  }

  /** Of the value that was visited last. It begins with the type. */
  get result(): string {
    return `${this.#type} ${this.#count} ${this.#sumLow} ${this.#sumHigh}`;
  }

  /** @throws RdbError */
  ofPayload(payload: Uint8Array): string {
    const whole = visitDumpPayload(payload, 0, payload.length, this, { limits: DIGEST_LIMITS });
    return whole === null ? this.result : this.ofWhole(whole);
  }

  ofWhole(value: RdbString | RdbModule): string {
    if (value.type === 'module') {
      this.#begin(value.name);
      for (const part of moduleParts(value)) {
        if (typeof part === 'object') this.#bytes(part);
        else this.#text(String(part));
      }
    } else {
      const bytes = value.bytes.subarray(value.start, value.end);
      const registers = this.#exact ? null : registersOf(bytes);
      this.#begin(registers === null ? 'string' : 'hyperloglog');
      this.#bytes(registers ?? bytes);
    }
    this.#add();
    return this.result;
  }

  begin(type: RdbCollectionType): void {
    this.#begin(type);
  }

  element({ bytes, start, end }: RdbRange): boolean {
    if (this.#type === 'list') this.#word(this.#count);
    return this.#bytes(bytes, start, end).#add();
  }

  /** The text of -0 is 0. Servers lose that sign in some encodings. */
  member({ bytes, start, end }: RdbRange, score: number): boolean {
    if (this.#exact && Object.is(score, -0)) this.#text('-');
    return this.#bytes(bytes, start, end).#text(String(score)).#add();
  }

  field(field: RdbRange, value: RdbRange, expireAtMs: number): boolean {
    if (this.#exact && expireAtMs !== NO_EXPIRY && expireAtMs <= this.#exact.nowMs) {
      this.#expiredFields++;
      return true;
    }
    this.#bytes(field.bytes, field.start, field.end).#bytes(value.bytes, value.start, value.end);
    return this.#text(String(expireAtMs)).#add();
  }

  streamEntry(id: RdbStreamId, fields: readonly Uint8Array[]): void {
    this.#id(id);
    for (const field of fields) this.#bytes(field);
    this.#add();
  }

  streamFacts({ lastId, history }: RdbStreamFacts): void {
    if (this.#exact && history) this.#text(String(history.entriesAdded)).#id(history.maxDeletedId);
    this.#text('last').#id(lastId).#add();
  }

  end(): boolean {
    return this.#count + this.#expiredFields > 0;
  }

  // Not called, because `takesPacked` is false.
  listpack(): void {}
  intset(): void {}
  streamNode(): void {}

  #begin(type: string): void {
    this.#type = type;
    this.#count = this.#expiredFields = this.#sumLow = this.#sumHigh = this.#low = this.#high = 0;
  }

  /** Each step is a permutation of the 64 bits of state. */
  #word(word: number): void {
    const low = Math.imul(this.#low ^ word, 0x9e37_79b1) + 0x7f4a_7c15;
    const high = Math.imul(this.#high ^ low, 0x85eb_ca6b);
    this.#high = high ^ (high >>> 15);
    this.#low = ((low << 13) | (low >>> 19)) ^ this.#high;
  }

  #bytes(bytes: Uint8Array, start = 0, end = bytes.length): this {
    this.#word(end - start);
    for (let i = start; i < end; i++) this.#word(bytes[i]);
    return this;
  }

  #text(text: string): this {
    return this.#bytes(latin1Bytes(text));
  }

  #id({ ms, sequence }: RdbStreamId): this {
    return this.#text(`${ms}-${sequence}`);
  }

  /** Ends an item. */
  #add(): true {
    for (let i = 0; i < 3; i++) this.#word(i);
    this.#sumLow = (this.#sumLow + this.#low) | 0;
    this.#sumHigh = (this.#sumHigh + this.#high) | 0;
    this.#low = this.#high = 0;
    this.#count++;
    return true;
  }
}
