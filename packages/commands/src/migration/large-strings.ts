// A large string as commands that create it at another node, piece by piece.

import { type ExpiryTime, type HeldValue, NO_EXPIRY, ValueKind } from '@slotmesh/keyspace';
import type { Arguments } from '@slotmesh/resp';
import { CommandBuffer } from '../bytes/command-buffer.ts';
import { isLargeCollection } from '../dataset/collections/slices.ts';

/** Longer strings are sent in pieces. More than `HeldValue.BYTES_MIN`. */
const STRING_BYTES_MAX = 256 * 1024;
/** With its key, a piece fits into the memory that a {@link CommandBuffer} keeps. */
const PIECE_BYTES = 60 * 1024;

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

/** The commands that create a string under a key that does not exist. Each is valid until the next one is asked for. */
export function* stringCommands(
  key: Uint8Array,
  value: HeldValue,
  expireAtMs: ExpiryTime,
): Generator<Arguments> {
  const command = new CommandBuffer();
  const begin = (name: string): CommandBuffer => command.begin(name).bytes(key, 0, key.length);
  // The last piece is first, so that the target and its replicas allocate the string once.
  for (let end = value.length; end > 0; end -= PIECE_BYTES) {
    const start = Math.max(0, end - PIECE_BYTES);
    yield begin('SETRANGE')
      .integer(start)
      .bytes(value.part(start, end), 0, end - start);
  }
  if (expireAtMs !== NO_EXPIRY) yield begin('PEXPIREAT').integer(expireAtMs);
}
