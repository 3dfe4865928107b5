// Values in a neutral form, independent of how a file encodes them.

/** Unix milliseconds in 64 bits. A number up to 2^53 (the year 287,396), where numbers are exact, and a bigint above. */
export type RdbTime = number | bigint;

/** The value of a key. */
export type RdbValue =
  | RdbString
  | RdbList
  | RdbSet
  | RdbSortedSet
  | RdbHash
  | RdbStream
  | RdbModule;

/** The string is `bytes[start, end)`. */
export interface RdbString {
  readonly type: 'string';
  readonly bytes: Uint8Array;
  readonly start: number;
  readonly end: number;
}

/** A list. The elements are in order. */
export interface RdbList {
  readonly type: 'list';
  readonly elements: readonly Uint8Array[];
}

/** A set. The members have no order. */
export interface RdbSet {
  readonly type: 'set';
  readonly members: readonly Uint8Array[];
}

/** Member i has score i. */
export interface RdbSortedSet {
  readonly type: 'zset';
  readonly members: readonly Uint8Array[];
  readonly scores: readonly number[];
}

/** Field i has value i. */
export interface RdbHash {
  readonly type: 'hash';
  readonly fields: readonly Uint8Array[];
  readonly values: readonly Uint8Array[];
  /** The expiry of field i in Unix milliseconds, or `NO_EXPIRY`. Null if no field expires. */
  readonly expiresAtMs: readonly number[] | null;
}

/** A stream with its consumer groups. */
export interface RdbStream {
  readonly type: 'stream';
  /** Ordered by id. */
  readonly entries: readonly RdbStreamEntry[];
  readonly lastId: RdbStreamId;
  /** Null if the format is older than Redis 7.0, which added it. */
  readonly history: RdbStreamHistory | null;
  readonly groups: readonly RdbStreamGroup[];
}

/** Both parts have 64 bits. */
export interface RdbStreamId {
  readonly ms: bigint;
  readonly sequence: bigint;
}

/** An entry of a stream. */
export interface RdbStreamEntry {
  readonly id: RdbStreamId;
  /** Fields and values in turn. */
  readonly fields: readonly Uint8Array[];
}

/** What a stream remembers of deleted entries. */
export interface RdbStreamHistory {
  readonly firstId: RdbStreamId;
  readonly maxDeletedId: RdbStreamId;
  /** Number of entries that were ever added. */
  readonly entriesAdded: bigint;
}

/** A consumer group. */
export interface RdbStreamGroup {
  readonly name: Uint8Array;
  readonly lastId: RdbStreamId;
  /** Number of entries that the group has read. Null if it is unknown. */
  readonly entriesRead: bigint | null;
  /** Ordered by id. */
  readonly pending: readonly RdbPendingEntry[];
  readonly consumers: readonly RdbStreamConsumer[];
}

/**
 * The name of the consumer that holds the pending entries that were released with XNACK. In the files of Redis 8.8 they have no consumer.
 * With this one, every version of the format can hold them.
 */
export const RELEASED_CONSUMER = 'slotmesh:released';

/** An entry that was delivered but not acknowledged. */
export interface RdbPendingEntry {
  readonly id: RdbStreamId;
  readonly deliveredAtMs: RdbTime;
  /** Rounded above 2^53 - 1. */
  readonly deliveryCount: number;
  /** The same count, only where {@link deliveryCount} is rounded. */
  readonly exactDeliveryCount?: bigint;
  /** Index of the entry's consumer in the group. */
  readonly consumer: number;
}

/** A consumer of a group, with the entries that it has not acknowledged. */
export interface RdbStreamConsumer {
  readonly name: Uint8Array;
  readonly seenAtMs: RdbTime;
  /** When the consumer last read an entry; -1 means never. Null if it is unknown, as before Redis 7.2. */
  readonly activeAtMs: RdbTime | null;
}

/** A value of a module as bytes, which can be written again without the module. */
export interface RdbModule {
  readonly type: 'module';
  /** Name and encoding version of the module as a 64-bit number. */
  readonly id: bigint;
  /** The nine characters of the module's name. */
  readonly name: string;
  readonly encodingVersion: number;
  /** Only from a reader with `slicesModules`: the strings that `bytes` lacks, by the position behind their heads. Such a value cannot be written. */
  readonly longStrings?: ReadonlyMap<number, Uint8Array>;
  /** The parts of the value, including the end mark, are `bytes[start, end)`. */
  readonly bytes: Uint8Array;
  readonly start: number;
  readonly end: number;
}
