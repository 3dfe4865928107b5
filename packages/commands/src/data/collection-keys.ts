// Hot path: how commands find the collections of their keys, and what follows from changes; bench in bench/execute.bench.ts.

import { NO_EXPIRY, type ValueKind } from '@slotmesh/keyspace';
import type { Arguments } from '@slotmesh/resp';
import { sameBytes } from '../bytes/bytes.ts';
import { type DataContext, KeyEventClass } from './context.ts';
import { WRONG_TYPE } from './errors.ts';
import { deleteKey, findForRead, findForWrite } from './lookup.ts';

/**
 * Looks up the collection of argument `i` for a command that answers with what it finds. `database.foundCell` is its value. False if the
 * key does not exist. Null if it holds another type: the client has got the error.
 */
export function findCollectionForRead(
  context: DataContext,
  args: Arguments,
  i: number,
  kind: ValueKind,
): boolean | null {
  return findForRead(context, args, i) ? isOfKind(context, kind) : false;
}

/** Like {@link findCollectionForRead}, for a command that is about to change the collection. */
export function findCollectionForWrite(
  context: DataContext,
  args: Arguments,
  i: number,
  kind: ValueKind,
): boolean | null {
  return findForWrite(context, args, i) ? isOfKind(context, kind) : false;
}

function isOfKind(context: DataContext, kind: ValueKind): true | null {
  if (context.database.foundKind === kind) return true;
  context.error(WRONG_TYPE);
  return null;
}

/** Stores the collection that the command has built in `Collections.draft` under the key of argument `i`. */
export function storeDraft(
  context: DataContext,
  args: Arguments,
  i: number,
  kind: ValueKind,
): void {
  const { draft } = context.collections;
  const { buffer, starts, ends } = args;
  const { bytes, start, end } = draft;
  context.creating(args, i);
  const { database } = context;
  const slot = context.slotOf(args, i);
  database.setCollection(slot, buffer, starts[i], ends[i], kind, bytes, start, end, NO_EXPIRY);
  draft.clear();
}

/** Elements of the collection of argument `i` have been removed. Deletes the key if none are left. */
export function elementsRemoved(
  context: DataContext,
  args: Arguments,
  i: number,
  { eventClass, event, isEmpty }: { eventClass: number; event: string; isEmpty: boolean },
): void {
  if (isEmpty) deleteKey(context, args, i);
  context.changed(args, i, eventClass, event);
  if (isEmpty) context.noted(args, i, KeyEventClass.generic, 'del');
}

/** Whether the source and the destination, arguments 1 and 2, are equal. */
export function movesToSameKey({ buffer, starts, ends }: Arguments): boolean {
  return (
    ends[1] - starts[1] === ends[2] - starts[2] &&
    sameBytes(buffer, starts[1], buffer, starts[2], ends[2])
  );
}
