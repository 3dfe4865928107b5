// What takes collections element by element, so that a value of any size needs no arrays. All ranges are valid during the call
// only.

import type { RdbStream, RdbStreamId, RdbTime } from './value.ts';

/** `bytes[start, end)`, in an object that is used again. */
export interface RdbRange {
  readonly bytes: Uint8Array;
  readonly start: number;
  readonly end: number;
}

/** The types of values that consist of elements. */
export type RdbCollectionType = 'list' | 'set' | 'zset' | 'hash' | 'stream';

/** What a stream has beside its entries. */
export type RdbStreamFacts = Omit<RdbStream, 'type' | 'entries'>;

/** Takes a collection element by element. */
export interface RdbCollectionVisitor {
  /**
   * Whether {@link listpack}, {@link intset} and {@link streamNode} are called where the input has packed elements. Otherwise they are
   * unpacked. Intsets and listpacks of more than 64 KiB may be unpacked in any case.
   */
  readonly takesPacked: boolean;
  /** A collection begins. */
  begin(type: RdbCollectionType): void;
  /**
   * A listpack in exactly the form that Redis gives it: its integers are stored as such. In a set it has all members, which are
   * different; in a hash all fields with their values, in a sorted set all members with their scores, in order; in a list some of its
   * elements.
   */
  listpack(bytes: Uint8Array, start: number, end: number, elements: number): void;
  /** All members of a set. */
  intset(bytes: Uint8Array, start: number, end: number): void;
  /** The next element of a list, or a member of a set. Returns false if the set has it already. */
  element(element: RdbRange): boolean;
  /** A member of a sorted set. Returns false if the set has it already. */
  member(member: RdbRange, score: number): boolean;
  /** The input says that so many calls of {@link field} follow, at least one. Damaged input may have fewer. @internal */
  expectFields?(count: number): void;
  /** A field of a hash. Returns false if the hash has it already. `expireAtMs` is `NO_EXPIRY` if it does not expire. */
  field(field: RdbRange, value: RdbRange, expireAtMs: number): boolean;
  /**
   * The next entries of a stream, in a listpack as Redis has it. `id` is that of the node: 16 big-endian bytes. All counters in the listpack are
   * right.
   */
  streamNode(id: RdbRange, listpack: RdbRange): void;
  /** The next entry of a stream. Fields and values in turn. */
  streamEntry(id: RdbStreamId, fields: readonly Uint8Array[]): void;
  /** Comes behind the entries of a stream. */
  streamFacts(facts: RdbStreamFacts): void;
  /** Takes the groups of a stream piece by piece, after {@link streamFacts}, which has no groups then. Otherwise they are arrays on the heap. */
  readonly streamGroups?: RdbGroupVisitor;
  /** The collection is complete. Returns false if it has no elements, unless it is a stream. */
  end(): boolean;
}

/** Takes the consumer groups of a stream. Names are valid during the call only. */
export interface RdbGroupVisitor {
  /** A group begins. `entriesRead` is null if it is unknown. Returns false if the stream has the group already. */
  group(name: Uint8Array, lastId: RdbStreamId, entriesRead: bigint | null): boolean;
  /**
   * The next pending entries belong to this consumer. Returns false if the group has it already. That is an error, except for
   * `RELEASED_CONSUMER`, which may come again at the end of a group.
   */
  consumer(name: Uint8Array, seenAtMs: RdbTime, activeAtMs: RdbTime | null): boolean;
  /** A pending entry of the consumer. `index` is its position among all those of the group, in the order of their ids. */
  pending(id: RdbStreamId, deliveredAtMs: RdbTime, deliveryCount: bigint, index: number): void;
}

const ignore = (): void => undefined;
const accept = (): boolean => true;

/** Keeps nothing of a collection, so it finds no duplicate names. Spread it into a visitor that only counts or checks keys. */
export const SKIP_COLLECTIONS: RdbCollectionVisitor = {
  takesPacked: true,
  begin: ignore,
  listpack: ignore,
  intset: ignore,
  element: accept,
  member: accept,
  field: accept,
  streamNode: ignore,
  streamEntry: ignore,
  streamFacts: ignore,
  streamGroups: { group: accept, consumer: accept, pending: ignore },
  end: accept,
};

/** Takes the collections of a file. */
export interface RdbEntryVisitor extends RdbCollectionVisitor {
  /** The next collection belongs to this key. */
  key(head: RdbEntryHead): void;
  /**
   * Takes a key with the string `bytes[start, end)`. If the visitor has this method, there are no events for strings, which is faster.
   * `head` is valid during the call only.
   */
  string?(head: RdbEntryHead, bytes: Uint8Array, start: number, end: number): void;
  /** Called in place of {@link string} for a long string of a reader with `isSliced`. The visitor may keep `bytes`. */
  longString?(head: RdbEntryHead, bytes: Uint8Array): void;
}

/** A key without its value. */
export interface RdbEntryHead {
  readonly database: number;
  /** The key lies in `keyBytes[keyStart, keyEnd)`. */
  readonly keyBytes: Uint8Array;
  readonly keyStart: number;
  readonly keyEnd: number;
  /** `NO_EXPIRY` if the key does not expire. May be in the past. */
  readonly expireAtMs: RdbTime;
  /** Seconds since the last access. Null if the file does not contain it. */
  readonly idleS: number | null;
  /** Logarithmic access counter from 0 to 255. Null if the file does not contain it. */
  readonly frequency: number | null;
}
