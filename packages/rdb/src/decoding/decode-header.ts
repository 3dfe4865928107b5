// The first bytes of a file: a magic word and the version.

import {
  DEFAULT_VALKEY_VERSION_MAX,
  DEFAULT_VERSION_MAX,
  VALKEY_VERSION,
  VALKEY_VERSION_MAX,
  VERSION_MAX,
  VERSION_MIN,
} from '../format.ts';
import type { Cursor } from './cursor.ts';

export const HEADER_BYTES = 9;
const MAGIC = 'REDIS';
/** The first bytes of files of Valkey 9, whose versions are unknown to Redis. */
const VALKEY_MAGIC = 'VALKEY';
/** The first bytes of files that were compressed as a whole. */
const COMPRESSED = [
  ['\x04\x22\x4d\x18', 'LZ4'],
  ['\x28\xb5\x2f\xfd', 'Zstandard'],
  ['\x1f\x8b', 'gzip'],
  ['VCS', "Valkey's rdbcompression lz4 or zstd"],
] as const;

/** Returns the version. @throws RdbError if the file is no RDB file of a supported version */
export function decodeHeader(cursor: Cursor, readsNewer: boolean): number {
  const { bytes, at } = cursor;
  const text = String.fromCharCode(...bytes.subarray(at, at + HEADER_BYTES));
  if (text.startsWith(VALKEY_MAGIC)) {
    const digits = text.slice(VALKEY_MAGIC.length);
    const version = Number(digits);
    const max = readsNewer ? VALKEY_VERSION_MAX : DEFAULT_VALKEY_VERSION_MAX;
    if (!/^\d{3}$/.test(digits) || version < VALKEY_VERSION || version > max) {
      cursor.fail(
        'UNSUPPORTED_VERSION',
        `version ${digits} of Valkey is not supported, only ${VALKEY_VERSION} to ${max}`,
      );
    }
    return version;
  }
  const compression = COMPRESSED.find(([magic]) => text.startsWith(magic));
  if (compression !== undefined) {
    cursor.fail(
      'BAD_MAGIC',
      `the file is compressed with ${compression[1]}, which is not supported`,
    );
  }
  const digits = text.slice(MAGIC.length);
  if (!text.startsWith(MAGIC) || !/^\d{4}$/.test(digits)) {
    cursor.fail('BAD_MAGIC', 'the file does not begin with REDIS and four digits');
  }
  const version = Number(digits);
  const max = readsNewer ? VERSION_MAX : DEFAULT_VERSION_MAX;
  if (version < VERSION_MIN || version > max) {
    cursor.fail(
      'UNSUPPORTED_VERSION',
      `version ${version} is not supported, only ${VERSION_MIN} to ${max}`,
    );
  }
  return version;
}

/** A valid header, with its version lowered to one that every reader takes. */
export function lowerHeader(header: Uint8Array): Uint8Array {
  const text = String.fromCharCode(...header);
  const max = text.startsWith(MAGIC)
    ? `${MAGIC}00${DEFAULT_VERSION_MAX}`
    : `${VALKEY_MAGIC}0${DEFAULT_VALKEY_VERSION_MAX}`;
  return text > max ? Uint8Array.from(max, (letter) => letter.charCodeAt(0)) : header;
}
