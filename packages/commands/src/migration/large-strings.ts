// A large string as commands that create it at another node, piece by piece.
//
// A string has no shared blocks, so each piece is read as it is at that moment, and may show later writes. That is harmless for commands
// whose effect does not depend on the bytes: the target repeats them after the last piece, and then has the bytes of the source.

import { keySlot } from '@slotmesh/crc16-slots';
import { type Database, type ExpiryTime, NO_EXPIRY, ValueKind } from '@slotmesh/keyspace';
import type { Arguments } from '@slotmesh/resp';
import { CommandBuffer } from '../bytes/command-buffer.ts';
import { isLargeCollection } from '../dataset/collections/slices.ts';

/** Longer strings are sent in pieces. */
const STRING_BYTES_MAX = 256 * 1024;
/** With its key, a piece fits into the memory that a {@link CommandBuffer} keeps. */
const PIECE_BYTES = 60 * 1024;

/** The commands that may change a string while its pieces are sent, as the replicas get them. */
export const BLIND_WRITES: ReadonlySet<string> = new Set([
  'append',
  'setrange',
  'setbit',
  'pexpireat',
  'persist',
]);

/** Whether the value `bytes[start, end)` is too large for one entry of a batch. */
export function isLargeValue(
  kind: ValueKind,
  bytes: Uint8Array,
  start: number,
  end: number,
): boolean {
  if (kind === ValueKind.string) return end - start > STRING_BYTES_MAX;
  return isLargeCollection(kind, bytes, start);
}

/** Looks up a key without recording an access. At time 0 no key has expired. */
export function findQuietly(database: Database, key: Uint8Array, nowMs: number): boolean {
  const { touchOnFind } = database;
  database.touchOnFind = false;
  const isFound = database.find(keySlot(key), key, 0, key.length, nowMs);
  database.touchOnFind = touchOnFind;
  return isFound;
}

/**
 * The commands that create a string with this length and expiry under a key that does not exist. Each is valid until the next one is asked
 * for. Only {@link BLIND_WRITES} may change the key meanwhile.
 */
export function* stringCommands(
  database: Database,
  key: Uint8Array,
  length: number,
  expireAtMs: ExpiryTime,
): Generator<Arguments> {
  const command = new CommandBuffer();
  const begin = (name: string): CommandBuffer => command.begin(name).bytes(key, 0, key.length);
  // The last piece is first, so that the target and its replicas allocate the string once.
  for (let end = length; end > 0; end -= PIECE_BYTES) {
    const start = Math.max(0, end - PIECE_BYTES);
    if (!findQuietly(database, key, 0)) return;
    const { foundBytes, foundStart } = database;
    yield begin('SETRANGE')
      .integer(start)
      .bytes(foundBytes, foundStart + start, foundStart + end);
  }
  if (expireAtMs !== NO_EXPIRY) yield begin('PEXPIREAT').integer(expireAtMs);
}
