// RESTORE in a form that a replica of any make can apply. Redis and Valkey skip a command whose payload they cannot read, and
// acknowledge it nevertheless.
//
// All makes read the formats of Redis 7.0. They have no format in common for fields that expire, so HPEXPIREAT sets those times.

import { type Collections, Hashes, type ValueCell } from '@slotmesh/collections';
import { ValueKind } from '@slotmesh/keyspace';
import { DEFAULT_RDB_VERSION, DumpWriter, type RdbRange, RdbType } from '@slotmesh/rdb';
import type { Arguments } from '@slotmesh/resp';
import { CommandBuffer } from '../bytes/command-buffer.ts';
import type { CollectionLoader } from './collections/collection-loader.ts';
import type { CollectionWriter } from './collections/collection-writer.ts';
import { SLICE_ELEMENTS } from './collections/slices.ts';

/** A payload ends with its version, in two bytes, and its checksum. */
const FOOTER_BYTES = 10;
const CHECKSUM_BYTES = 8;
/** The last type of Redis 7.0. */
const COMMON_TYPE_MAX = RdbType.streamListpacks2;

/** The server's parts that convert a value. */
export interface ConvertingServer {
  readonly keyspace: { readonly collections: Collections };
  readonly collectionLoader: CollectionLoader;
  readonly collectionWriter: CollectionWriter;
}

/** Whether every make accepts the version and the checksum of the valid payload that ends at `end`. */
export function hasPortableFooter(bytes: Uint8Array, end: number): boolean {
  const at = end - FOOTER_BYTES;
  if ((bytes[at] | (bytes[at + 1] << 8)) > DEFAULT_RDB_VERSION) return false;
  for (let i = end - CHECKSUM_BYTES; i < end; i++) if (bytes[i] !== 0) return true;
  return false;
}

/** Whether every make reads the valid payload in `bytes[start, end)`. */
export function isPortable(bytes: Uint8Array, start: number, end: number): boolean {
  return bytes[start] <= COMMON_TYPE_MAX && hasPortableFooter(bytes, end);
}

/** The payload of a string, or with null of the collection that the loader has. It lacks the times of fields. */
export function portablePayload(server: ConvertingServer, text: RdbRange | null): Uint8Array {
  // Compression would cost more time than the replicas' link saves.
  const writer = new DumpWriter({ compression: false });
  const { kind, value } = server.collectionLoader;
  const hashes = text === null ? openExpiring(server, kind, value) : null;
  if (text !== null) writer.begin(RdbType.string).string(text.bytes, text.start, text.end);
  else if (hashes === null)
    server.collectionWriter.write(kind, value, (type) => writer.begin(type));
  else {
    const encoder = writer.begin(RdbType.hash);
    encoder.length(hashes.count);
    for (let more = hashes.seek(0); more; more = hashes.next()) {
      encoder.string(hashes.fieldBytes, hashes.fieldStart, hashes.fieldEnd);
      encoder.string(hashes.valueBytes, hashes.valueStart, hashes.valueEnd);
    }
  }
  return writer.finish();
}

/** The commands that set the times of fields in the collection that the loader has. Each is valid until the next one is asked for. */
export function* fieldTimeCommands(server: ConvertingServer, key: RdbRange): Generator<Arguments> {
  const { kind, value } = server.collectionLoader;
  const hashes = openExpiring(server, kind, value);
  if (hashes === null) return;
  const times = new Hashes(server.keyspace.collections);
  times.open(value);
  const command = new CommandBuffer();
  // Consecutive fields with the same time share a command.
  const fields = new CommandBuffer();
  let timeMs = 0;
  const take = (): Arguments => {
    command.begin('HPEXPIREAT').bytes(key.bytes, key.start, key.end).integer(timeMs);
    command.word('FIELDS').integer(fields.count).argumentsFrom(fields, 0);
    fields.clear();
    return command;
  };
  for (let more = hashes.seek(0); more; more = hashes.next()) {
    const { fieldBytes, fieldStart, fieldEnd } = hashes;
    times.find(fieldBytes, fieldStart, fieldEnd);
    const { expireAtMs } = times;
    if (expireAtMs === 0) continue;
    if (fields.count === SLICE_ELEMENTS || (fields.count > 0 && expireAtMs !== timeMs))
      yield take();
    timeMs = expireAtMs;
    fields.bytes(fieldBytes, fieldStart, fieldEnd);
  }
  if (fields.count > 0) yield take();
}

/** Null unless the value is a hash with fields that expire. */
function openExpiring(server: ConvertingServer, kind: ValueKind, value: ValueCell): Hashes | null {
  if (kind !== ValueKind.hash) return null;
  const hashes = new Hashes(server.keyspace.collections);
  hashes.open(value);
  return hashes.nextExpiryMs === 0 ? null : hashes;
}
