// The first bytes of a file: a magic word and the version.

import {
  isValkeyVersion,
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
] as const;

/** Returns the version. @throws RdbError if the file is no RDB file of a supported version */
export function decodeHeader(cursor: Cursor): number {
  const { bytes, at } = cursor;
  const text = String.fromCharCode(...bytes.subarray(at, at + HEADER_BYTES));
  if (text.startsWith(VALKEY_MAGIC)) {
    const digits = text.slice(VALKEY_MAGIC.length);
    const version = Number(digits);
    if (!/^\d{3}$/.test(digits) || !isValkeyVersion(version)) {
      cursor.fail(
        'UNSUPPORTED_VERSION',
        `version ${digits} of Valkey is not supported, only ${VALKEY_VERSION} to ${VALKEY_VERSION_MAX}`,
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
  if (version < VERSION_MIN || version > VERSION_MAX) {
    cursor.fail(
      'UNSUPPORTED_VERSION',
      `version ${version} is not supported, only ${VERSION_MIN} to ${VERSION_MAX}`,
    );
  }
  return version;
}
