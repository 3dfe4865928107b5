/** Why the input is refused. The codes are stable, for use by programs. */
export type RdbErrorCode =
  /** The file does not begin with `REDIS` and four digits. */
  | 'BAD_MAGIC'
  /** The version of the file is unknown. */
  | 'UNSUPPORTED_VERSION'
  /** A byte is neither an opcode nor a type. The rest cannot be read, because the length of the item is unknown. */
  | 'UNKNOWN_OPCODE'
  /**
   * A type or opcode that is known and cannot be read: those of release candidates, values of modules in version 1, arrays and other
   * newer types, metadata of keys.
   */
  | 'UNSUPPORTED_TYPE'
  /** A length has an invalid encoding, or is invalid in its place. */
  | 'BAD_LENGTH'
  /** A compressed string does not unpack to its announced length. */
  | 'BAD_STRING'
  /** The inner structure of a value is damaged. */
  | 'BAD_VALUE'
  /** A value contains a member, field or id twice. */
  | 'DUPLICATE'
  /** A collection has no elements. The reader skips those in files, but payloads with them are refused. */
  | 'EMPTY_VALUE'
  /** The limits for bytes or elements are exceeded. */
  | 'TOO_LARGE'
  /** The checksum does not match the content. */
  | 'CHECKSUM_MISMATCH'
  /** The input ends too early. */
  | 'TRUNCATED'
  /** The input is too short to be a payload. */
  | 'NO_PAYLOAD'
  /** There are bytes behind the value of a payload. */
  | 'TRAILING_BYTES';

/** The input is not a valid RDB file or DUMP payload. */
export class RdbError extends Error {
  override readonly name = 'RdbError';
  readonly code: RdbErrorCode;
  /**
   * Position in the whole input, in bytes. For data inside a compressed string, the position where that string begins.
   */
  readonly offset: number;
  /** The key whose value is damaged. Null if it is unknown. */
  readonly key: Uint8Array | null;
  /** What is wrong, without the position. */
  readonly reason: string;

  constructor(code: RdbErrorCode, offset: number, reason: string, key: Uint8Array | null = null) {
    super(`${reason} (at byte ${offset}${key === null ? '' : `, key ${quote(key)}`})`);
    this.code = code;
    this.offset = offset;
    this.reason = reason;
    this.key = key;
  }
}

/** Why a call of the writer is refused. The codes are stable, for use by programs. */
export type RdbUsageErrorCode =
  /** The version does not exist or cannot be written. */
  | 'UNSUPPORTED_VERSION'
  /** The chosen version cannot express this. */
  | 'NEEDS_NEWER_VERSION'
  /** A collection must have elements. */
  | 'EMPTY_VALUE'
  /** The value contradicts itself: lists have different lengths, or a consumer does not exist. */
  | 'INCONSISTENT_VALUE'
  /** The file is already finished. */
  | 'FINISHED';

/** A call of the writer is invalid. It has written nothing. */
export class RdbUsageError extends Error {
  override readonly name = 'RdbUsageError';
  readonly code: RdbUsageErrorCode;

  constructor(code: RdbUsageErrorCode, message: string) {
    super(message);
    this.code = code;
  }
}

const KEY_BYTES_QUOTED_MAX = 64;

/** A key for messages: short, and without control characters that could affect a terminal or a log. */
export function quote(key: Uint8Array): string {
  let text = '';
  for (const byte of key.subarray(0, KEY_BYTES_QUOTED_MAX)) {
    const isPlain = byte >= 0x20 && byte < 0x7f && byte !== 0x22 && byte !== 0x5c;
    text += isPlain ? String.fromCharCode(byte) : `\\x${byte.toString(16).padStart(2, '0')}`;
  }
  return `"${text}"${key.length > KEY_BYTES_QUOTED_MAX ? '...' : ''}`;
}
