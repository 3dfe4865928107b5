// Hot path: how commands find streams and groups; bench in apps/node/bench/all-commands.

import type { Streams } from '@slotmesh/collections';
import { ValueKind } from '@slotmesh/keyspace';
import type { Arguments } from '@slotmesh/resp';
import { printedOf } from '../../bytes/bytes.ts';
import { findCollectionForRead, findCollectionForWrite } from '../../data/collection-keys.ts';
import type { DataContext } from '../../data/context.ts';

/** The object that reads and changes streams, one at a time. */
export function streamsOf(context: DataContext): Streams {
  return context.collections.streams;
}

/**
 * Opens the stream at argument `i`, and counts whether it was there. False: the key does not exist. Null: it holds something else, and the
 * client has got the error.
 */
export function openForRead(context: DataContext, args: Arguments, i: number): boolean | null {
  return openFound(context, findCollectionForRead(context, args, i, ValueKind.stream));
}

/** As {@link openForRead}, for a command that is about to change the stream. */
export function openForWrite(context: DataContext, args: Arguments, i: number): boolean | null {
  return openFound(context, findCollectionForWrite(context, args, i, ValueKind.stream));
}

function openFound(context: DataContext, exists: boolean | null): boolean | null {
  if (exists) streamsOf(context).open(context.database.foundCell);
  return exists;
}

/**
 * Stores the changes of the open stream, which is at argument `i`. Changes of its groups do not count as changes of the key for clients, but
 * a slot migration that has copied the key must send it again.
 */
export function saveStream(context: DataContext, args: Arguments, i: number): void {
  const streams = streamsOf(context);
  if (!streams.hasChanges) return;
  streams.save();
  context.touchedQuietly(args, i);
}

/** Selects the group that argument `i` names, in the open stream. */
export function findGroup(context: DataContext, args: Arguments, i: number): boolean {
  return streamsOf(context).groups.find(args.buffer, args.starts[i], args.ends[i]);
}

/**
 * Opens the stream at argument `key` and selects the group that the next argument names. If one of them does not exist, the client has got
 * the error. `open` is {@link openForWrite} where the look-up has been counted already.
 */
export function openGroup(
  context: DataContext,
  args: Arguments,
  key: number,
  open: typeof openForRead = openForRead,
): boolean {
  const isOpen = open(context, args, key);
  if (isOpen === null) return false;
  if (isOpen && findGroup(context, args, key + 1)) return true;
  const [name, group] = [printedOf(args, key), printedOf(args, key + 1)];
  context.error(`NOGROUP No such key '${name}' or consumer group '${group}'`);
  return false;
}
