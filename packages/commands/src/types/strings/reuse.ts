// Replaces a string in the memory that it has. For a large value, new pages from the OS cost several times as much as the copy.

import { type ExpiryTime, HeldValue, ValueKind } from '@slotmesh/keyspace';
import type { Arguments } from '@slotmesh/resp';
import type { DataContext } from '../../data/context.ts';
import { findForWrite } from '../../data/lookup.ts';

/** A snapshot that holds the old value copies it first. For a longer value that would take many milliseconds. */
const REUSED_BYTES_MAX: number = 8 * 1024 * 1024;
/** The new value must fill this share of the memory. */
const FILLED_SHARE_MIN = 0.8;

/**
 * If the key of argument `i` has a string with suitable memory, gives it the length and the expiry of its next value, and returns true.
 * The caller then writes that value to `database.foundBytes`, which still has the old one.
 */
export function reuseString(
  context: DataContext,
  args: Arguments,
  i: number,
  length: number,
  expireAtMs: ExpiryTime,
): boolean {
  if (length > REUSED_BYTES_MAX) return false;
  const { database, nowMs } = context;
  const slot = context.slotOf(args, i);
  const { touchOnFind } = database;
  database.touchOnFind = false;
  const isString = findForWrite(context, args, i) && database.foundKind === ValueKind.string;
  database.touchOnFind = touchOnFind;
  if (!isString || !fitsFound(context, length, expireAtMs)) return false;
  database.reshapeFound(length);
  database.setFoundAccess(0, null, nowMs);
  if (database.foundExpireAtMs !== expireAtMs) {
    database.setExpiry(slot, args.buffer, args.starts[i], args.ends[i], expireAtMs, nowMs);
  }
  return true;
}

/** Only a value with a buffer of its own stays where it is when its length or its expiry changes. */
function fitsFound({ database }: DataContext, length: number, expireAtMs: ExpiryTime): boolean {
  const { foundBytes, foundStart, foundEnd, foundView, foundExpireAtMs } = database;
  if (foundView !== null || length <= HeldValue.BYTES_MIN) {
    return foundEnd - foundStart === length && foundExpireAtMs === expireAtMs;
  }
  return length <= foundBytes.length && length >= FILLED_SHARE_MIN * foundBytes.length;
}
