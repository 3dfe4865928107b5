// Hot path: what all commands on lists do with keys; bench in apps/node/bench/all-commands.

import type { List } from '@slotmesh/collections';
import { ValueKind } from '@slotmesh/keyspace';
import type { Arguments } from '@slotmesh/resp';
import {
  elementsRemoved,
  findCollectionForRead,
  findCollectionForWrite,
} from '../../data/collection-keys.ts';
import { type DataContext, KeyEventClass } from '../../data/context.ts';

/** The object that reads and changes the list that was opened last. */
export function listOf(context: DataContext): List {
  return context.collections.list;
}

/**
 * Opens the list of argument `i` to answer with its elements. Returns false if the key does not exist, and null if it holds
 * something else: the client has got the error then.
 */
export function openForRead(context: DataContext, args: Arguments, i: number): boolean | null {
  return openFound(context, findCollectionForRead(context, args, i, ValueKind.list));
}

/** As {@link openForRead}, for a command that is about to change the list. */
export function openForWrite(context: DataContext, args: Arguments, i: number): boolean | null {
  return openFound(context, findCollectionForWrite(context, args, i, ValueKind.list));
}

function openFound(context: DataContext, exists: boolean | null): boolean | null {
  if (exists) listOf(context).open(context.database.foundCell);
  return exists;
}

/** Creates a list without elements under the key of argument `i`, which does not exist. */
export function createList(context: DataContext, args: Arguments, i: number): void {
  const { database } = context;
  const slot = context.slotOf(args, i);
  context.creating(args, i);
  database.createCollection(slot, args.buffer, args.starts[i], args.ends[i], ValueKind.list, 1);
  listOf(context).create(database.foundCell);
}

/**
 * Removes elements at one end of the open list, which is that of argument `i`, and the key if none is left. `count` may exceed
 * the length.
 */
export function removeEnd(
  context: DataContext,
  args: Arguments,
  i: number,
  atFront: boolean,
  count: number,
): void {
  const list = listOf(context);
  const isAll = count >= list.length;
  if (!isAll) list.removeEnd(atFront, count);
  finishPop(context, args, i, atFront, isAll);
}

/** As {@link removeEnd}, for the first or the last element, after it has been passed. */
export function removePassed(
  context: DataContext,
  args: Arguments,
  i: number,
  atFront: boolean,
): void {
  const list = listOf(context);
  const isAll = list.length === 1;
  if (!isAll) list.removePassedEnd(atFront);
  finishPop(context, args, i, atFront, isAll);
}

/** Deletes the key if `isAll`, and reports the change. */
function finishPop(
  context: DataContext,
  args: Arguments,
  i: number,
  atFront: boolean,
  isAll: boolean,
): void {
  const event = atFront ? 'lpop' : 'rpop';
  elementsRemoved(context, args, i, { eventClass: KeyEventClass.list, event, isEmpty: isAll });
}
