// Hot path: how commands open the hash of their key; bench in bench/execute.bench.ts.

import type { Hashes } from '@slotmesh/collections';
import { ValueKind } from '@slotmesh/keyspace';
import type { Arguments } from '@slotmesh/resp';
import { copyOf } from '../../bytes/bytes.ts';
import {
  elementsRemoved,
  findCollectionForRead,
  findCollectionForWrite,
  storeDraft,
} from '../../data/collection-keys.ts';
import { type DataContext, KeyEventClass } from '../../data/context.ts';
import { deleteExpiredFields } from './expired-fields.ts';

/** Expired fields that a command deletes when it opens a hash. It helps the timer, which deletes the others; they are hidden until then. */
const DELETED_PER_COMMAND = 100;

/** Opens the hash of argument 1 to read it. False if the key does not exist, null if the client has got an error. */
export function openHashForRead(context: DataContext, args: Arguments): Hashes | false | null {
  const exists = findCollectionForRead(context, args, 1, ValueKind.hash);
  return exists === true ? openFoundHash(context, args) : exists;
}

/** Like {@link openHashForRead}, for a command that is about to change the hash. */
export function openHashForWrite(context: DataContext, args: Arguments): Hashes | false | null {
  const exists = findCollectionForWrite(context, args, 1, ValueKind.hash);
  return exists === true ? openFoundHash(context, args) : exists;
}

function openFoundHash(context: DataContext, args: Arguments): Hashes | false {
  const { database, nowMs } = context;
  const { hashes } = context.collections;
  // Commands of the primary find what the primary has found.
  const visibleFromMs = context.isReplayed ? 0 : nowMs;
  hashes.open(database.foundCell, visibleFromMs);
  if (!hashes.hidesFields) return hashes;
  if (context.expiry.deletesElements) {
    const key = copyOf(args, 1);
    const { slot, expiry } = context;
    deleteExpiredFields(expiry, database, { slot, key, nowMs, limit: DELETED_PER_COMMAND });
    if (!database.find(slot, key, 0, key.length, nowMs)) return false;
    hashes.open(database.foundCell, visibleFromMs);
  }
  return hashes;
}

/** To be called after {@link Hashes.expire}. `beforeMs` is what `nextExpiryMs` was before. */
export function scheduleFields(
  context: DataContext,
  args: Arguments,
  hashes: Hashes,
  beforeMs: number,
): void {
  const { database, slot } = context;
  const { buffer, starts, ends } = args;
  database.scheduleFields(slot, buffer, starts[1], ends[1], beforeMs, hashes.nextExpiryMs);
}

/** A command has written fields: of the open hash, or of a new one in `Collections.draft` if none was `found`. */
export function fieldsWritten(
  context: DataContext,
  args: Arguments,
  found: Hashes | false,
  event: string,
): void {
  if (found === false) storeDraft(context, args, 1, ValueKind.hash);
  else cancelUnusedTimer(context, args, found);
  if (found !== false && found.overwrittenCount > 0) {
    context.stats.expiredFields += found.overwrittenCount;
    context.noted(args, 1, KeyEventClass.hash, 'hexpired');
  }
  context.changed(args, 1, KeyEventClass.hash, event);
}

/** A command has removed fields. Deletes the key if none are left; expired ones keep it until they are deleted. */
export function fieldsRemoved(
  context: DataContext,
  args: Arguments,
  hashes: Hashes,
  event: string,
): void {
  const isEmpty = hashes.storedCount === 0;
  if (!isEmpty) cancelUnusedTimer(context, args, hashes);
  elementsRemoved(context, args, 1, { eventClass: KeyEventClass.hash, event, isEmpty });
}

function cancelUnusedTimer(context: DataContext, args: Arguments, hashes: Hashes): void {
  const beforeMs = hashes.clearUnusedExpiry();
  if (beforeMs !== 0) scheduleFields(context, args, hashes, beforeMs);
}
