import type { StoredValue, Value, WritableStoredValue, WritableValue } from './value.ts';

/**
 * A data type. Files and other nodes get the bytes of its values, so later versions of the extension have to read them.
 */
export interface ValueType {
  /** What TYPE replies. The RDB format requires exactly nine letters, digits, `-` or `_`. */
  readonly name: string;
  /**
   * The version of the layout, from 1 to 31. Raise it when earlier code would misread a value. Each value carries the version that has
   * last changed it, and a node with a lower one never gets it. A type without such a number counts as 0.
   */
  readonly version?: number;
  /**
   * Fills the empty `value` from one that an earlier version has stored. It runs when a handler opens such a value, so handlers see only
   * the present layout. `edit` stores the result. Without this function they get the old bytes. It is not called for a type with `rdb` or without a
   * version, or if it has only one parameter.
   */
  upgrade?(old: StoredValue, value: WritableStoredValue, oldVersion: number): void;
  /**
   * Whether the handlers can work with a value. By default all bytes are valid. The server asks after each write, and when it saves or
   * loads the value. After a small edit of a large value, it gives up on a check that reads more than a few chunks.
   */
  isValid?(value: Value): boolean;
  /** Only to exchange data with a module of Redis: its format in RDB files and DUMP. By default they hold the bytes as one string. */
  readonly rdb?: RdbFormat;
}

/** A part of a module's value in an RDB file: an unsigned integer of 64 bits, a double, or a string. */
export type RdbPart = bigint | number | Uint8Array;

/** A string that is saved while other commands run. */
export interface LongString {
  /** The sum of the lengths of all chunks. */
  readonly length: number;
  /** Each chunk has to stay valid until the next one is asked for. */
  readonly chunks: Iterable<Uint8Array>;
}

/** Converts between a value and the parts that a module of Redis stores. */
export interface RdbFormat {
  /** The version that `save` writes, from 0 to 1022. */
  readonly version: number;
  /**
   * Share no state with handlers: they may run between parts and between chunks, and a handler's first edit may make a snapshot call this.
   * The value does not change meanwhile. Null writes nothing: it lets other commands run during a long computation.
   */
  save(value: Value): Iterable<RdbPart | LongString | null>;
  /**
   * Fills the empty `value`. The parts and the version may come from a client: throw unless they are valid.
   * For large values, make it a generator that shares no state with handlers. The server appends the bytes that it yields to the value, and
   * may serve others meanwhile. Null appends nothing: it allows a pause in a long computation.
   */
  load(
    parts: Iterable<RdbPart>,
    value: WritableValue,
    version: number,
    // biome-ignore lint/suspicious/noConfusingVoidType: a plain function returns void
  ): Iterable<Uint8Array | null> | void;
}
