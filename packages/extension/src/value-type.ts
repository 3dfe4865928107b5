import type { Value, WritableValue } from './value.ts';

/**
 * A data type. Files and other nodes get the bytes of its values, so later versions of the extension have to read them. If their layout may
 * change, begin it with a version.
 */
export interface ValueType {
  /** What TYPE replies. The RDB format requires exactly nine letters, digits, `-` or `_`. */
  readonly name: string;
  /** Whether the handlers can work with a value from an RDB file, or from a client's RESTORE. By default all bytes are valid. */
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
