// Hot path: how handlers look keys up, with the counters, access data and events that go with it; bench in
// bench/execute.bench.ts.

import { ValueKind } from '@slotmesh/keyspace';
import type { Arguments } from '@slotmesh/resp';
import { type DataContext, KeyEventClass } from './context.ts';
import { WRONG_TYPE } from './errors.ts';

/** Looks argument `i` up for a command that answers with what it finds, and counts whether it was there. */
export function findForRead(context: DataContext, args: Arguments, i: number): boolean {
  const { database, nowMs, stats } = context;
  if (database.find(context.slotOf(args, i), args.buffer, args.starts[i], args.ends[i], nowMs)) {
    stats.keyspaceHits++;
    return true;
  }
  stats.keyspaceMisses++;
  context.missed(args, i);
  return false;
}

/** Looks argument `i` up for a command that is about to change it. */
export function findForWrite(context: DataContext, args: Arguments, i: number): boolean {
  const { database, nowMs } = context;
  return database.find(context.slotOf(args, i), args.buffer, args.starts[i], args.ends[i], nowMs);
}

/**
 * As {@link findForRead}, for a command on strings. Null: the key holds something else and the client has been told so;
 * nothing else is answered then.
 */
export function findStringForRead(
  context: DataContext,
  args: Arguments,
  i: number,
): boolean | null {
  return findForRead(context, args, i) ? isString(context) : false;
}

/** As {@link findForWrite}, for a command on strings, with null as in {@link findStringForRead}. */
export function findStringForWrite(
  context: DataContext,
  args: Arguments,
  i: number,
): boolean | null {
  return findForWrite(context, args, i) ? isString(context) : false;
}

function isString(context: DataContext): true | null {
  if (context.database.foundKind === ValueKind.string) return true;
  context.error(WRONG_TYPE);
  return null;
}

/** As {@link findForRead}, for a command that looks at a key without using it: no access is noted. */
export function peekForRead(context: DataContext, args: Arguments, i: number): boolean {
  const { database } = context;
  const { touchOnFind } = database;
  database.touchOnFind = false;
  const found = findForRead(context, args, i);
  database.touchOnFind = touchOnFind;
  return found;
}

/** Deletes argument `i`; true if it was there. */
export function deleteKey(context: DataContext, args: Arguments, i: number): boolean {
  const { database, nowMs } = context;
  return database.delete(context.slotOf(args, i), args.buffer, args.starts[i], args.ends[i], nowMs);
}

/** Deletes argument 1, which was given an expiry that is over already. Not on a replica: its primary says when keys go. */
export function deleteOutdated(context: DataContext, args: Arguments): void {
  deleteKey(context, args, 1);
  context.changed(args, 1, KeyEventClass.expired, 'expired');
  context.stats.outdatedKeys++;
  if (!context.isPropagated) return;
  const { unlinksExpired } = context.settings;
  context.propagateAs(unlinksExpired ? 'UNLINK' : 'DEL').argument(args, 1);
}

/** Replicas get the deletion of argument 1 in place of a command that has deleted it as a side effect. */
export function propagateDeletion(context: DataContext, args: Arguments): void {
  if (!context.isPropagated) return;
  const { unlinksImplicitly } = context.settings;
  context.propagateAs(unlinksImplicitly ? 'UNLINK' : 'DEL').argument(args, 1);
}
