// Collections as values of an RDB file or of DUMP, in the forms that Redis 7.0 writes, or 7.4 for hashes with fields that expire. A small collection is stored as it is written. A large
// one is written in slices, element by element: nothing is ever copied as a whole.

import {
  type Collections,
  Form,
  formOf,
  Hashes,
  isLarge,
  Sets,
  SortedSets,
  type ValueCell,
} from '@slotmesh/collections';
import { ValueKind } from '@slotmesh/keyspace';
import { NO_EXPIRY, RdbType } from '@slotmesh/rdb';
import type { DataFormat } from '../data-format.ts';
import { ListParts } from './list-parts.ts';
import { type BeginValue, Slicer } from './slices.ts';
import { StreamParts } from './stream-parts.ts';

/** The types of collections that the file has as one string, by kind. */
const PACKED_TYPES: ReadonlyMap<ValueKind, number> = new Map([
  [ValueKind.hash, RdbType.hashListpack],
  [ValueKind.zset, RdbType.zsetListpack],
]);

/** The types of the other collections, if no field expires. */
const TYPES: ReadonlyMap<ValueKind, number> = new Map([
  [ValueKind.hash, RdbType.hash],
  [ValueKind.set, RdbType.set],
  [ValueKind.zset, RdbType.zset2],
  [ValueKind.list, RdbType.listQuicklist2],
  [ValueKind.stream, RdbType.streamListpacks2],
]);

/** The type of a value that is written as one string: all its bytes but the first. -1 if it has other parts. */
export function packedTypeOf(kind: ValueKind, bytes: Uint8Array, start: number): number {
  if (formOf(bytes, start) === Form.intset) return RdbType.setIntset;
  return isLarge(bytes, start) ? -1 : (PACKED_TYPES.get(kind) ?? -1);
}

/** Has readers of its own, because values are also written while a command works with others. */
export class CollectionWriter {
  readonly #hashes: Hashes;
  /** The same hash, to look up when its fields expire. */
  readonly #times: Hashes;
  readonly #sets: Sets;
  readonly #sortedSets: SortedSets;
  readonly #lists: ListParts;
  readonly #streams: StreamParts;
  /** The type of a hash with fields that expire. */
  readonly #expiringType: number;

  constructor(collections: Collections, format: DataFormat = 'redis') {
    this.#expiringType = format === 'valkey9' ? RdbType.valkeyHash : RdbType.hashMetadata;
    this.#hashes = new Hashes(collections);
    this.#times = new Hashes(collections);
    this.#sets = new Sets(collections);
    this.#sortedSets = new SortedSets(collections);
    this.#lists = new ListParts(collections);
    this.#streams = new StreamParts(collections);
  }

  /** The `RdbType` in which a value is written. */
  typeOf(kind: ValueKind, cell: ValueCell): number {
    const packedType = packedTypeOf(kind, cell.bytes, cell.start);
    if (packedType >= 0) return packedType;
    const type = TYPES.get(kind);
    if (type === undefined) throw new Error(`values of kind ${kind} are no collections`);
    if (kind !== ValueKind.hash) return type;
    this.#hashes.open(cell);
    return this.#hashes.nextExpiryMs === 0 ? type : this.#expiringType;
  }

  /** Writes a value in one go. */
  write(kind: ValueKind, cell: ValueCell, begin: BeginValue): void {
    const slices = this.#slices(kind, cell, begin, true);
    while (!slices.next().done);
  }

  /** Writes a value slice by slice. It must not change meanwhile, and no other value may be written with this object. */
  slices(kind: ValueKind, cell: ValueCell, begin: BeginValue): Generator<void> {
    return this.#slices(kind, cell, begin, false);
  }

  #slices(kind: ValueKind, cell: ValueCell, begin: BeginValue, isWhole: boolean): Generator<void> {
    const type = this.typeOf(kind, cell);
    const out = new Slicer(begin(type), isWhole);
    switch (type) {
      case RdbType.hash:
      case this.#expiringType:
        return this.#hash(cell, out, type);
      case RdbType.set:
        return this.#set(cell, out);
      case RdbType.zset2:
        return this.#sortedSet(cell, out);
      case RdbType.listQuicklist2:
        return this.#lists.write(cell, out);
      case RdbType.streamListpacks2:
        return this.#streams.write(cell, out);
      default:
        return this.#packed(cell, out);
    }
  }

  *#packed({ bytes, start, end }: ValueCell, out: Slicer): Generator<void> {
    yield* out.string(bytes, start + 1, end) ?? [];
  }

  *#hash(cell: ValueCell, out: Slicer, type: number): Generator<void> {
    const hashes = this.#hashes;
    hashes.open(cell);
    const { count, nextExpiryMs } = hashes;
    const { encoder } = out;
    if (type !== RdbType.hash) this.#times.open(cell);
    if (type === RdbType.hashMetadata) encoder.int64(nextExpiryMs);
    encoder.length(count);
    for (let done = 0; done < count; yield) {
      hashes.seek(done);
      do {
        const expireAtMs = type === RdbType.hash ? 0 : this.#fieldExpiry();
        // Milliseconds from the first expiry, and one more. 0: the field does not expire.
        if (type === RdbType.hashMetadata)
          encoder.length(expireAtMs && expireAtMs - nextExpiryMs + 1);
        const field = out.string(hashes.fieldBytes, hashes.fieldStart, hashes.fieldEnd);
        if (field !== null) {
          yield* field;
          hashes.seek(done);
        }
        const value = out.string(hashes.valueBytes, hashes.valueStart, hashes.valueEnd);
        if (value !== null) yield* value;
        if (type === RdbType.valkeyHash) encoder.int64(expireAtMs || NO_EXPIRY);
      } while (++done < count && !out.endsSlice() && hashes.next());
    }
  }

  /** When the current field expires; 0: never. */
  #fieldExpiry(): number {
    const { fieldBytes, fieldStart, fieldEnd } = this.#hashes;
    return this.#times.find(fieldBytes, fieldStart, fieldEnd) ? this.#times.expireAtMs : 0;
  }

  *#set(cell: ValueCell, out: Slicer): Generator<void> {
    const sets = this.#sets;
    sets.open(cell);
    const { count } = sets;
    out.encoder.length(count);
    for (let done = 0; done < count; yield) {
      sets.seek(done);
      do {
        const member = out.string(sets.memberBytes, sets.memberStart, sets.memberEnd);
        if (member !== null) yield* member;
      } while (++done < count && !out.endsSlice() && sets.next());
    }
  }

  /** The member with the greatest score comes first, as in Redis, which loads that faster. */
  *#sortedSet(cell: ValueCell, out: Slicer): Generator<void> {
    const sortedSets = this.#sortedSets;
    sortedSets.open(cell);
    out.encoder.length(sortedSets.count);
    for (let left = sortedSets.count; left > 0; yield) {
      sortedSets.seek(left - 1);
      do {
        const { memberBytes, memberStart, memberEnd, score } = sortedSets;
        const member = out.string(memberBytes, memberStart, memberEnd);
        if (member !== null) yield* member;
        out.encoder.double(score);
      } while (--left > 0 && !out.endsSlice() && sortedSets.previous());
    }
  }
}
