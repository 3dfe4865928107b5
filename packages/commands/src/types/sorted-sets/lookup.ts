// Hot path: how commands open the sorted sets of their keys; bench in bench/execute.bench.ts.

import type { SortedSets } from '@slotmesh/collections';
import { ValueKind } from '@slotmesh/keyspace';
import type { Arguments } from '@slotmesh/resp';
import {
  elementsRemoved,
  findCollectionForRead,
  findCollectionForWrite,
} from '../../data/collection-keys.ts';
import { type DataContext, KeyEventClass } from '../../data/context.ts';

/** Opens the sorted set of argument `i` to read it. False if the key does not exist, null if the client has got an error. */
export function openForRead(
  context: DataContext,
  args: Arguments,
  i: number,
): SortedSets | false | null {
  const exists = findCollectionForRead(context, args, i, ValueKind.zset);
  return exists === true ? openFound(context) : exists;
}

/** Like {@link openForRead}, for a command that is about to change the sorted set. */
export function openForWrite(
  context: DataContext,
  args: Arguments,
  i: number,
): SortedSets | false | null {
  const exists = findCollectionForWrite(context, args, i, ValueKind.zset);
  return exists === true ? openFound(context) : exists;
}

function openFound(context: DataContext): SortedSets {
  const { sortedSets } = context.collections;
  sortedSets.open(context.database.foundCell);
  return sortedSets;
}

/** Members of the open sorted set have been removed. Deletes the key of argument `i` if none are left. */
export function membersRemoved(
  context: DataContext,
  args: Arguments,
  i: number,
  event: string,
): void {
  const isEmpty = context.collections.sortedSets.count === 0;
  elementsRemoved(context, args, i, { eventClass: KeyEventClass.sortedSet, event, isEmpty });
}
