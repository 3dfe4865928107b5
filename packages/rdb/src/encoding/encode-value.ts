// Encodes values in the plain form of their type, which every server can read. Servers repack them as they need. Streams
// have only one form.

import { wrongType } from '@slotmesh/kernels/internal';
import { RdbUsageError } from '../errors.ts';
import { NO_EXPIRY, Type, VALKEY_VERSION } from '../format.ts';
import type { RdbHash, RdbValue } from '../value.ts';
import { encodeStream } from './encode-stream.ts';
import { checkConsistent, type RdbEncoder } from './encoder.ts';

/** The first versions with the second form of streams, with the third form, and with hashes whose fields expire. */
const STREAM_2_SINCE = 10;
const STREAM_3_SINCE = 11;
const EXPIRING_FIELDS_SINCE = 12;

/**
 * The type byte of a value in a version. @throws RdbUsageError if the version has none, or if the value has no elements
 */
export function typeOfValue(value: RdbValue, version: number): number {
  switch (value?.type) {
    case 'string':
      return Type.string;
    case 'list':
      return notEmpty(value.elements, Type.list);
    case 'set':
      return notEmpty(value.members, Type.set);
    case 'zset':
      checkConsistent(value.scores.length === value.members.length, 'each member needs a score');
      return notEmpty(value.members, Type.zset2);
    case 'hash':
      return hashType(value, version);
    case 'stream':
      if (version < STREAM_2_SINCE) return Type.streamListpacks;
      return version < STREAM_3_SINCE ? Type.streamListpacks2 : Type.streamListpacks3;
    case 'module':
      if (value.longStrings !== undefined)
        throw new TypeError('the bytes of the value lack its long strings');
      return Type.module2;
    default:
      value satisfies never;
      throw wrongType('a value', 'an RdbValue', value);
  }
}

function notEmpty(items: readonly Uint8Array[], type: number): number {
  if (!Array.isArray(items)) throw wrongType('the elements of a value', 'an array', items);
  if (items.length === 0) throw new RdbUsageError('EMPTY_VALUE', 'a collection must have elements');
  return type;
}

function hashType({ fields, values, expiresAtMs = null }: RdbHash, version: number): number {
  checkConsistent(values.length === fields.length, 'each field needs a value');
  if (expiresAtMs === null) return notEmpty(fields, Type.hash);
  checkConsistent(expiresAtMs.length === fields.length, 'each field needs an expiry');
  if (expiresAtMs.every((timeMs) => timeMs === NO_EXPIRY)) return notEmpty(fields, Type.hash);
  if (version === VALKEY_VERSION) return Type.valkeyHash;
  if (version >= EXPIRING_FIELDS_SINCE) return Type.hashMetadata;
  throw new RdbUsageError(
    'NEEDS_NEWER_VERSION',
    `fields that expire need version ${EXPIRING_FIELDS_SINCE}, not ${version}`,
  );
}

/** Encodes a value in the form of `type`. */
export function encodeValue(encoder: RdbEncoder, value: RdbValue, type: number): void {
  switch (value.type) {
    case 'string':
      encoder.string(value.bytes, value.start, value.end);
      return;
    case 'list':
      strings(encoder, value.elements);
      return;
    case 'set':
      strings(encoder, value.members);
      return;
    case 'zset':
      encoder.length(value.members.length);
      for (let i = 0; i < value.members.length; i++) {
        encoder.string(value.members[i]);
        encoder.double(value.scores[i]);
      }
      return;
    case 'hash':
      if (type === Type.valkeyHash) valkeyHash(encoder, value);
      else hash(encoder, value, type === Type.hashMetadata);
      return;
    case 'stream':
      encodeStream(
        encoder,
        value,
        type === Type.streamListpacks ? 1 : type === Type.streamListpacks2 ? 2 : 3,
      );
      return;
    case 'module':
      encoder.uint64(value.id);
      encoder.raw(value.bytes, value.start, value.end);
      return;
    default:
      value satisfies never;
  }
}

function strings(encoder: RdbEncoder, items: readonly Uint8Array[]): void {
  encoder.length(items.length);
  for (const item of items) encoder.string(item);
}

function hash(encoder: RdbEncoder, value: RdbHash, expires: boolean): void {
  const { fields, values } = value;
  const expiresAtMs = expires ? (value.expiresAtMs ?? []) : [];
  let soonestMs = Number.POSITIVE_INFINITY;
  for (const timeMs of expiresAtMs) {
    if (timeMs !== NO_EXPIRY) soonestMs = Math.min(soonestMs, timeMs);
  }
  if (expires) encoder.int64(soonestMs);
  encoder.length(fields.length);
  for (let i = 0; i < fields.length; i++) {
    if (expires) {
      const timeMs = expiresAtMs[i];
      encoder.length(timeMs === NO_EXPIRY ? 0 : timeMs - soonestMs + 1);
    }
    encoder.string(fields[i]);
    encoder.string(values[i]);
  }
}

/** Valkey 9 has the expiry behind each value. */
function valkeyHash(encoder: RdbEncoder, { fields, values, expiresAtMs }: RdbHash): void {
  encoder.length(fields.length);
  for (let i = 0; i < fields.length; i++) {
    encoder.string(fields[i]);
    encoder.string(values[i]);
    encoder.int64(expiresAtMs?.[i] ?? NO_EXPIRY);
  }
}
