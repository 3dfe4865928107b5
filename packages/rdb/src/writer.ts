// Hot path: per entry. Writes an RDB file into a buffer that the caller can empty at any time, so a file can be streamed
// in slices between other work. String values are written directly from the caller's buffer.

import { Crc64 } from '@slotmesh/kernels/internal';
import { type OptionRules, option, readOptions } from '@slotmesh/machine/internal';
import { encodeValue, typeOfValue } from './encoding/encode-value.ts';
import { RdbEncoder } from './encoding/encoder.ts';
import { RdbUsageError } from './errors.ts';
import {
  DEFAULT_VERSION,
  ModulePart,
  NO_EXPIRY,
  Opcode,
  Type,
  VALKEY_VERSION,
  WRITTEN_VERSION_MAX,
  WRITTEN_VERSION_MIN,
} from './format.ts';
import { asciiBytes } from './number-text.ts';
import type { RdbTime, RdbValue } from './value.ts';

/** The first version with libraries of functions. */
const FUNCTIONS_SINCE = 10;
const FREQUENCY_MAX = 255;
const SLOT_INFO_SINCE = 12;
const FIRST_BYTES = 64 * 1024;
/** A larger buffer is dropped when it is taken, so that one large value does not occupy memory for ever. */
const KEPT_BYTES = 1024 * 1024;
/** Opcode and time of an expiry, and the type. */
const ENTRY_HEAD_BYTES = 10;
/** REDISMODULE_AUX_BEFORE_RDB */
const BEFORE_KEYS = 1;
const NO_CHECKSUM = new Uint8Array(8);

/** How to write a file. */
export interface RdbWriterOptions {
  /**
   * The RDB version: from 9 to 12, or 80 for Valkey 9. Default 10, which Redis 7.0 writes. A server can read all versions up to its own,
   * but Redis cannot read 80, and Valkey neither 12 nor later versions of Redis.
   */
  readonly version?: number;
  /** Whether to compress strings of more than 20 bytes if that makes them shorter. Default true. */
  readonly compression?: boolean;
  /** Whether to end the file with a checksum. Default true. */
  readonly checksum?: boolean;
}

const RULES: OptionRules<RdbWriterOptions> = {
  // `checkWrittenVersion` has its own error.
  version: (version) => version,
  compression: option.flag,
  checksum: option.flag,
};

/** @throws RdbUsageError if the version cannot be written */
export function checkWrittenVersion(version: number): void {
  const isOfRedis = version >= WRITTEN_VERSION_MIN && version <= WRITTEN_VERSION_MAX;
  if ((isOfRedis && Number.isInteger(version)) || version === VALKEY_VERSION) return;
  throw new RdbUsageError(
    'UNSUPPORTED_VERSION',
    `only versions ${WRITTEN_VERSION_MIN} to ${WRITTEN_VERSION_MAX} and ${VALKEY_VERSION} can be written, not ${version}`,
  );
}

/**
 * Writes an RDB file. Use the order of Redis: information about the server; for each database its number, its sizes and
 * its entries; then the end. The writer does not check the order.
 */
export class RdbWriter {
  readonly version: number;
  readonly #encoder: RdbEncoder;
  readonly #crc: Crc64 | null;
  /** The checksum includes the buffer up to here. */
  #summedTo = 0;
  #takenBytes = 0;
  #isFinished = false;
  /** The buffer that was taken last, and one that was recycled while the writer was using another. */
  #lent: Uint8Array | null = null;
  #spare: Uint8Array | null = null;

  /** @throws RdbUsageError if the version cannot be written */
  constructor(given: RdbWriterOptions = {}) {
    const options = readOptions(RULES, given);
    const { version = DEFAULT_VERSION, compression = true, checksum = true } = options;
    checkWrittenVersion(version);
    this.version = version;
    this.#encoder = new RdbEncoder(compression, FIRST_BYTES);
    this.#crc = checksum ? new Crc64() : null;
    const head = version === VALKEY_VERSION ? 'VALKEY0' : 'REDIS00';
    this.#encoder.raw(asciiBytes(`${head}${String(version).padStart(2, '0')}`));
  }

  /** Number of bytes written and not taken yet. */
  get length(): number {
    return this.#encoder.at;
  }

  /** Number of bytes written in all. */
  get writtenBytes(): number {
    return this.#takenBytes + this.#encoder.at;
  }

  /**
   * Returns the bytes written since the last call. They belong to the caller until {@link recycle} is called. The writer
   * continues in another buffer.
   */
  take(): Uint8Array {
    const encoder = this.#encoder;
    this.#sum();
    const taken = encoder.bytes.subarray(0, encoder.at);
    this.#takenBytes += taken.length;
    this.#lent = encoder.bytes.length <= KEPT_BYTES ? encoder.bytes : null;
    encoder.giveAway();
    if (this.#spare !== null) encoder.adopt(this.#spare);
    this.#spare = null;
    this.#summedTo = 0;
    return taken;
  }

  /**
   * Returns a buffer to the writer, by default the one taken last, so that it can be reused. Without this, a large file
   * leaves much garbage.
   */
  recycle(taken: Uint8Array | null = this.#lent): void {
    const encoder = this.#encoder;
    if (taken === null || taken.length === 0) return;
    if (taken.buffer === this.#lent?.buffer) this.#lent = null;
    const memory = new Uint8Array(taken.buffer);
    if (memory.length > KEPT_BYTES || memory.buffer === encoder.bytes.buffer) return;
    if (encoder.bytes.length === 0) encoder.adopt(memory);
    else this.#spare = memory;
  }

  /** While this is on, little time goes into compression that does not pay: after such a string, the next ones are written as they are. */
  hurry(isOn: boolean): void {
    this.#encoder.isHurried = isOn;
  }

  /** Writes information about the server, such as `redis-ver`. Text must be ASCII. */
  aux(name: string | Uint8Array, value: string | Uint8Array): void {
    this.#part(Opcode.aux, (encoder) => {
      encoder.string(typeof name === 'string' ? asciiBytes(name) : name);
      encoder.string(typeof value === 'string' ? asciiBytes(value) : value);
    });
  }

  /** Like {@link aux}. Write the value as a string with the result. */
  beginAux(name: string): RdbEncoder {
    this.#part(Opcode.aux, (encoder) => encoder.string(asciiBytes(name)));
    return this.#encoder;
  }

  /** Writes data of a module that precede the keys. `parts` includes their end mark. @internal */
  moduleAux(id: bigint, parts: Uint8Array): void {
    this.#part(Opcode.moduleAux, (encoder) => {
      encoder.uint64(id);
      encoder.length(ModulePart.uint);
      encoder.length(BEFORE_KEYS);
      encoder.raw(parts);
    });
  }

  /** The following entries belong to this database. */
  selectDatabase(database: number): void {
    this.#part(Opcode.selectDatabase, (encoder) => encoder.length(database));
  }

  /** Writes the number of keys in the database, and of those with an expiry, so that a reader can allocate memory. */
  sizes(keyCount: number, expiringCount: number): void {
    this.#part(Opcode.resizeDatabase, (encoder) => {
      encoder.length(keyCount);
      encoder.length(expiringCount);
    });
  }

  /** Like {@link sizes}, for a slot whose keys follow. @throws RdbUsageError before version 12 */
  slotInfo(slot: number, keyCount: number, expiringCount: number): void {
    this.#needs(SLOT_INFO_SINCE, 'slots that are announced');
    this.#part(Opcode.slotInfo, (encoder) => {
      encoder.length(slot);
      encoder.length(keyCount);
      encoder.length(expiringCount);
    });
  }

  /** Writes the source code of a library of functions. @throws RdbUsageError before version 10 */
  functionLibrary(code: Uint8Array): void {
    this.#needs(FUNCTIONS_SINCE, 'functions');
    this.#part(Opcode.function2, (encoder) => encoder.string(code));
  }

  /** Like {@link functionLibrary}. Write the code as a string with the result. */
  beginFunctionLibrary(): RdbEncoder {
    this.#needs(FUNCTIONS_SINCE, 'functions');
    this.#open(Opcode.function2);
    return this.#encoder;
  }

  /** Sets the idle time of the next entry. */
  idle(seconds: number): void {
    this.#part(Opcode.idle, (encoder) => encoder.length(seconds));
  }

  /** Sets the logarithmic access counter of the next entry, from 0 to 255. */
  frequency(counter: number): void {
    if (!(Number.isInteger(counter) && counter >= 0 && counter <= FREQUENCY_MAX)) {
      throw new RangeError(`the access counter must be from 0 to ${FREQUENCY_MAX}, not ${counter}`);
    }
    this.#open(Opcode.frequency);
    this.#encoder.byte(counter);
  }

  /** Writes the key `keyBytes[keyStart, keyEnd)` with the string `valueBytes[valueStart, valueEnd)`. */
  stringEntry(
    keyBytes: Uint8Array,
    keyStart: number,
    keyEnd: number,
    valueBytes: Uint8Array,
    valueStart: number,
    valueEnd: number,
    expireAtMs: RdbTime = NO_EXPIRY,
  ): void {
    const from = this.#encoder.at;
    try {
      this.#head(Type.string, expireAtMs);
      this.#encoder.string(keyBytes, keyStart, keyEnd);
      this.#encoder.string(valueBytes, valueStart, valueEnd);
    } catch (error) {
      this.#encoder.at = from;
      throw error;
    }
  }

  /**
   * Begins the entry of the key `keyBytes[keyStart, keyEnd)` with a value of a type. Write the value with the result, in the format of
   * that type. Its bytes can be taken before it is complete. Nothing else may be written meanwhile.
   */
  begin(
    type: number,
    keyBytes: Uint8Array,
    keyStart: number,
    keyEnd: number,
    expireAtMs: RdbTime = NO_EXPIRY,
  ): RdbEncoder {
    this.#head(type, expireAtMs);
    this.#encoder.string(keyBytes, keyStart, keyEnd);
    return this.#encoder;
  }

  /** Like {@link begin}, but the caller also writes the key, as a string before the value. */
  beginEntry(type: number, expireAtMs: RdbTime = NO_EXPIRY): RdbEncoder {
    this.#head(type, expireAtMs);
    return this.#encoder;
  }

  /**
   * Writes the key `keyBytes[keyStart, keyEnd)` with any value.
   * @throws RdbUsageError if this version cannot express the value
   */
  entry(
    keyBytes: Uint8Array,
    keyStart: number,
    keyEnd: number,
    value: RdbValue,
    expireAtMs: RdbTime = NO_EXPIRY,
  ): void {
    const type = typeOfValue(value, this.version);
    const from = this.#encoder.at;
    try {
      this.#head(type, expireAtMs);
      this.#encoder.string(keyBytes, keyStart, keyEnd);
      encodeValue(this.#encoder, value, type);
    } catch (error) {
      this.#encoder.at = from;
      throw error;
    }
  }

  /** Ends the file. */
  finish(): void {
    this.#open(Opcode.end);
    this.#isFinished = true;
    this.#sum();
    const encoder = this.#encoder;
    encoder.raw(NO_CHECKSUM);
    this.#crc?.writeTo(encoder.bytes, encoder.at - NO_CHECKSUM.length);
    this.#summedTo = encoder.at;
  }

  /** Writes an opcode and its data. Writes nothing if the data are invalid. */
  #part(opcode: number, write: (encoder: RdbEncoder) => void): void {
    const encoder = this.#encoder;
    const from = encoder.at;
    this.#open(opcode);
    try {
      write(encoder);
    } catch (error) {
      encoder.at = from;
      throw error;
    }
  }

  #open(opcode: number): void {
    if (this.#isFinished) throw new RdbUsageError('FINISHED', 'the file is already finished');
    this.#encoder.byte(opcode);
  }

  #head(type: number, expireAtMs: RdbTime): void {
    if (this.#isFinished) throw new RdbUsageError('FINISHED', 'the file is already finished');
    const encoder = this.#encoder;
    encoder.reserve(ENTRY_HEAD_BYTES);
    if (expireAtMs !== NO_EXPIRY) {
      encoder.bytes[encoder.at++] = Opcode.expireTimeMs;
      encoder.int64(expireAtMs);
    }
    encoder.bytes[encoder.at++] = type;
  }

  #needs(version: number, what: string): void {
    if (this.version >= version) return;
    throw new RdbUsageError(
      'NEEDS_NEWER_VERSION',
      `${what} need version ${version}, not ${this.version}`,
    );
  }

  /** Adds the bytes written since the last call to the checksum. */
  #sum(): void {
    const { bytes, at } = this.#encoder;
    this.#crc?.update(bytes, this.#summedTo, at);
    this.#summedTo = at;
  }
}
