// Payloads of DUMP, RESTORE and MIGRATE: type, value, version (two bytes) and checksum.

import { Crc64, checkBytes } from '@slotmesh/kernels/internal';
import { option } from '@slotmesh/machine/internal';
import { Cursor } from './decoding/cursor.ts';
import { decodeValue } from './decoding/decode-value.ts';
import { CollectionDecoder, isCollection } from './decoding/visit-value.ts';
import { encodeValue, typeOfValue } from './encoding/encode-value.ts';
import { RdbEncoder } from './encoding/encoder.ts';
import { RdbError } from './errors.ts';
import { DEFAULT_VERSION, isValkeyVersion, typeOfByte, VERSION_MAX } from './format.ts';
import { type RdbLimits, rdbLimitsOf } from './limits.ts';
import type { RdbModule, RdbString, RdbValue } from './value.ts';
import type { RdbCollectionVisitor } from './visitor.ts';
import { checkWrittenVersion, type RdbWriterOptions } from './writer.ts';

const VERSION_BYTES = 2;
const CHECKSUM_BYTES = 8;
const FIRST_BYTES = 128;
const SPARE_BYTES_MAX: number = 16 * 1024;
export const FOOTER_BYTES: number = VERSION_BYTES + CHECKSUM_BYTES;

/** The buffer of the last writer, for the next one. A copy of a short payload costs less than a new buffer that has to grow. */
let spare: Uint8Array | null = null;

/** How to write a payload. */
export interface DumpOptions {
  /** The RDB version, as in {@link RdbWriterOptions}. Default 10, which Redis 7.0 writes. */
  readonly version?: number;
  /** Whether to compress strings, like {@link RdbWriter}. Default true. */
  readonly compression?: boolean;
}

/** Writes the payload of one value part by part: {@link begin}, the value, {@link finish}. */
export class DumpWriter {
  readonly #version: number;
  readonly #encoder: RdbEncoder;

  /** @throws RdbUsageError if the version cannot be written */
  constructor(options: DumpOptions = {}) {
    const { version = DEFAULT_VERSION, compression = true } = options;
    checkWrittenVersion(version);
    // This runs per key, so it does without the loop of `readOptions`.
    option.flag(compression, 'compression');
    this.#version = version;
    this.#encoder = new RdbEncoder(compression, FIRST_BYTES);
    if (spare !== null) this.#encoder.adopt(spare);
    spare = null;
  }

  /** Begins a value of a type. Write it with the result, in the format of that type. */
  begin(type: number): RdbEncoder {
    this.#encoder.byte(type);
    return this.#encoder;
  }

  /** The payload, which belongs to the caller. */
  finish(): Uint8Array {
    const encoder = this.#encoder;
    encoder.byte(this.#version);
    encoder.byte(this.#version >> 8);
    const { at } = encoder;
    encoder.reserve(CHECKSUM_BYTES);
    const crc = new Crc64();
    crc.update(encoder.bytes, 0, at);
    crc.writeTo(encoder.bytes, at);
    if (encoder.bytes.length > SPARE_BYTES_MAX)
      return encoder.bytes.subarray(0, at + CHECKSUM_BYTES);
    spare = encoder.bytes;
    encoder.giveAway();
    return spare.slice(0, at + CHECKSUM_BYTES);
  }
}

/** Encodes a value as a payload. @throws RdbUsageError if the version cannot express the value */
export function dumpPayload(value: RdbValue, options: DumpOptions = {}): Uint8Array {
  const writer = new DumpWriter(options);
  const type = typeOfValue(value, options.version ?? DEFAULT_VERSION);
  encodeValue(writer.begin(type), value, type);
  return writer.finish();
}

/** What to accept in a payload. */
export interface ParseDumpOptions {
  /** The newest version to accept, such as 12. Default: every version that files can have. Valkey 9 has 80. */
  readonly versionMax?: number;
  /** Overrides for `DEFAULT_RDB_LIMITS`. */
  readonly limits?: Partial<RdbLimits>;
  /** Accepts a checksum of zeros, which means that the writer has computed none. Default false. */
  readonly isChecksumOptional?: boolean;
}

/** A decoded payload. Bytes in the value are views of the payload. */
export interface DumpedValue {
  readonly version: number;
  readonly value: RdbValue;
}

/**
 * Decodes the payload in `bytes[start, end)`.
 * @throws RdbError with code NO_PAYLOAD, UNSUPPORTED_VERSION or CHECKSUM_MISMATCH if it is not a readable payload, and
 *   with another code if its value is damaged
 */
export function parseDumpPayload(
  bytes: Uint8Array,
  start = 0,
  end: number = bytes?.length,
  options: ParseDumpOptions = {},
): DumpedValue {
  const { cursor, version } = openPayload(bytes, start, end, options);
  const type = typeOfByte(cursor.byte(), version);
  const value = decodeValue(cursor, new CollectionDecoder(cursor), type);
  checkWhole(cursor, value !== null);
  return { version, value: value! };
}

/**
 * Like {@link parseDumpPayload}, but hands a collection to a visitor, and returns null for it. If the payload is damaged, the visitor may
 * have seen some elements.
 */
export function visitDumpPayload(
  bytes: Uint8Array,
  start: number,
  end: number,
  visitor: RdbCollectionVisitor,
  options: ParseDumpOptions = {},
): RdbString | RdbModule | null {
  const { cursor, version } = openPayload(bytes, start, end, options);
  const decoder = new CollectionDecoder(cursor);
  const type = typeOfByte(cursor.byte(), version);
  if (isCollection(type)) {
    checkWhole(cursor, decoder.decode(type, visitor));
    return null;
  }
  const value = decodeValue(cursor, decoder, type);
  checkWhole(cursor, true);
  return value as RdbString | RdbModule;
}

function checkWhole(cursor: Cursor, hasElements: boolean): void {
  if (!hasElements) cursor.fail('EMPTY_VALUE', 'a collection must have elements');
  if (cursor.at !== cursor.end) cursor.fail('TRAILING_BYTES', 'there are bytes behind the value');
}

/** Checks the version and the checksum, and opens a cursor at the first byte of the content. */
export function openPayload(
  bytes: Uint8Array,
  start: number,
  end: number,
  options: ParseDumpOptions,
): { cursor: Cursor; version: number } {
  checkBytes(bytes, 'a payload');
  const { versionMax, isChecksumOptional = false } = options;
  if (versionMax !== undefined) option.amount(versionMax, 'versionMax');
  option.flag(isChecksumOptional, 'isChecksumOptional');
  const footer = end - FOOTER_BYTES;
  if (footer < start) throw new RdbError('NO_PAYLOAD', end - start, 'shorter than its own end');
  const version = bytes[footer] | (bytes[footer + 1] << 8);
  const isKnown = version <= VERSION_MAX || isValkeyVersion(version);
  if (!isKnown || version > (versionMax ?? version)) {
    throw new RdbError('UNSUPPORTED_VERSION', footer - start, `version ${version} is not accepted`);
  }
  if (!isIntact(bytes, start, end, isChecksumOptional)) {
    const reason = 'the checksum does not match the content';
    throw new RdbError('CHECKSUM_MISMATCH', end - CHECKSUM_BYTES - start, reason);
  }
  const cursor = new Cursor(rdbLimitsOf(options.limits));
  cursor.open(bytes, start, footer, -start);
  return { cursor, version };
}

function isIntact(bytes: Uint8Array, start: number, end: number, isOptional: boolean): boolean {
  const at = end - CHECKSUM_BYTES;
  if (isOptional && bytes.subarray(at, end).every((byte) => byte === 0)) return true;
  const crc = new Crc64();
  crc.update(bytes, start, at);
  return crc.equals(bytes, at);
}
