// Decodes values to objects and arrays, for callers that want whole values.

import { NO_EXPIRY, Type } from '../format.ts';
import type { RdbStreamEntry, RdbStreamId, RdbValue } from '../value.ts';
import type {
  RdbCollectionType,
  RdbCollectionVisitor,
  RdbRange,
  RdbStreamFacts,
} from '../visitor.ts';
import type { Cursor } from './cursor.ts';
import { decodeModule } from './decode-module.ts';
import { findDuplicate } from './find-duplicate.ts';
import { REFUSED } from './item-plans.ts';
import { type CollectionDecoder, isCollection } from './visit-value.ts';

/** Decodes a value at the cursor. Returns null for a collection without elements. Bytes are views of the input. */
export function decodeValue(
  cursor: Cursor,
  collections: CollectionDecoder,
  type: number,
): RdbValue | null {
  if (isCollection(type)) {
    const builder = new ValueBuilder();
    const hasElements = collections.decode(type, builder);
    if (findDuplicate(builder.names) >= 0) {
      cursor.fail('DUPLICATE', 'a duplicate member or field');
    }
    return hasElements ? builder.value() : null;
  }
  if (type === Type.module2) return decodeModule(cursor);
  if (type === Type.string) {
    cursor.readString();
    const { string: bytes, stringStart: start, stringEnd: end } = cursor;
    return { type: 'string', bytes, start, end };
  }
  const reason = REFUSED.get(type);
  if (reason !== undefined) return cursor.fail('UNSUPPORTED_TYPE', reason, cursor.at - 1);
  return cursor.fail('UNKNOWN_OPCODE', `unknown type ${type & 0xff}`, cursor.at - 1);
}

const viewOf = ({ bytes, start, end }: RdbRange): Uint8Array => bytes.subarray(start, end);

/** Collects the elements of one collection. */
class ValueBuilder implements RdbCollectionVisitor {
  readonly takesPacked = false;
  #type: RdbCollectionType = 'list';
  readonly #elements: Uint8Array[] = [];
  readonly #scores: number[] = [];
  readonly #values: Uint8Array[] = [];
  readonly #expiresAtMs: number[] = [];
  readonly #entries: RdbStreamEntry[] = [];
  #facts!: RdbStreamFacts;

  begin(type: RdbCollectionType): void {
    this.#type = type;
  }

  listpack(): void {}
  intset(): void {}
  streamNode(): void {}

  element(element: RdbRange): true {
    this.#elements.push(viewOf(element));
    return true;
  }

  member(member: RdbRange, score: number): true {
    this.#scores.push(score);
    return this.element(member);
  }

  field(field: RdbRange, value: RdbRange, expireAtMs: number): true {
    this.#values.push(viewOf(value));
    this.#expiresAtMs.push(expireAtMs);
    return this.element(field);
  }

  streamEntry(id: RdbStreamId, fields: readonly Uint8Array[]): void {
    this.#entries.push({ id, fields });
  }

  streamFacts(facts: RdbStreamFacts): void {
    this.#facts = facts;
  }

  end(): boolean {
    return this.#type === 'stream' || this.#elements.length > 0;
  }

  /** What has to be different. */
  get names(): readonly Uint8Array[] {
    return this.#type === 'list' ? [] : this.#elements;
  }

  value(): RdbValue {
    const elements = this.#elements;
    switch (this.#type) {
      case 'list':
        return { type: 'list', elements };
      case 'set':
        return { type: 'set', members: elements };
      case 'zset':
        return { type: 'zset', members: elements, scores: this.#scores };
      case 'hash': {
        const expires = this.#expiresAtMs.some((timeMs) => timeMs !== NO_EXPIRY);
        const expiresAtMs = expires ? this.#expiresAtMs : null;
        return { type: 'hash', fields: elements, values: this.#values, expiresAtMs };
      }
      case 'stream':
        return { type: 'stream', entries: this.#entries, ...this.#facts };
    }
  }
}
