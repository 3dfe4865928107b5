// A large string as commands that create it at another node, piece by piece.

import { type HeldValue, ValueKind } from '@slotmesh/keyspace';
import type { Arguments } from '@slotmesh/resp';
import type { Rebuilder } from '../data/registry/rebuilder.ts';

/** Longer strings are sent in pieces. More than `HeldValue.BYTES_MIN`. */
const STRING_BYTES_MAX = 256 * 1024;
/** Larger collections are sent as commands. */
const COLLECTION_BYTES_MAX = 64 * 1024;
/** With its key, a piece fits into the memory that a `CommandBuffer` keeps. */
const PIECE_BYTES = 60 * 1024;

/** Whether a value of this size is too large for one entry of a batch. */
export function isLargeValue(kind: ValueKind, sizeBytes: number): boolean {
  return sizeBytes > (kind === ValueKind.string ? STRING_BYTES_MAX : COLLECTION_BYTES_MAX);
}

/** The commands that create a string under a key that does not exist. Each is valid until the next one is asked for. */
export function* stringCommands(value: HeldValue, out: Rebuilder): Generator<Arguments> {
  // The last piece is first, so that the target and its replicas allocate the string once.
  for (let end = value.length; end > 0; end -= PIECE_BYTES) {
    const start = Math.max(0, end - PIECE_BYTES);
    const command = out.begin('SETRANGE').integer(start);
    yield command.bytes(value.part(start, end), 0, end - start);
  }
}
