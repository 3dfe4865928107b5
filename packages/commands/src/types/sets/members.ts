// Hot path: commands on members of one set; bench in bench/execute.bench.ts.

import type { Sets } from '@slotmesh/collections';
import { ValueKind } from '@slotmesh/keyspace';
import type { Arguments, ReplyWriter } from '@slotmesh/resp';
import { integerOf, isSameArgument } from '../../bytes/bytes.ts';
import {
  elementsRemoved,
  findCollectionForRead,
  findCollectionForWrite,
  storeDraft,
} from '../../data/collection-keys.ts';
import { collectionScanCommand } from '../../data/collection-scan.ts';
import { type DataContext, type DataHandler, KeyEventClass } from '../../data/context.ts';

/** Opens the set of argument `i` to read it. False if the key does not exist, null if the client has got an error. */
export function openSetForRead(
  context: DataContext,
  args: Arguments,
  i: number,
): Sets | false | null {
  const exists = findCollectionForRead(context, args, i, ValueKind.set);
  return exists === true ? openFoundSet(context) : exists;
}

/** Like {@link openSetForRead}, for a command that is about to change the set. */
export function openSetForWrite(
  context: DataContext,
  args: Arguments,
  i: number,
): Sets | false | null {
  const exists = findCollectionForWrite(context, args, i, ValueKind.set);
  return exists === true ? openFoundSet(context) : exists;
}

function openFoundSet(context: DataContext): Sets {
  const { sets } = context.collections;
  sets.open(context.database.foundCell);
  return sets;
}

export function saddCommand(context: DataContext, args: Arguments, reply: ReplyWriter): void {
  const found = openSetForWrite(context, args, 1);
  if (found !== null) reply.integer(addMembers(context, args, 1, found, 2, args.count));
}

/** Adds arguments `from` up to `end` to the set of argument `i`, which is open if it exists. Returns how many are new. */
function addMembers(
  context: DataContext,
  args: Arguments,
  i: number,
  found: Sets | false,
  from: number,
  end: number,
): number {
  const { sets, draft } = context.collections;
  if (found === false) sets.create(draft);
  const { buffer, starts, ends } = args;
  if (end - from > 1) sets.expect(end - from, found !== false || integerOf(args, from) !== null);
  let added = 0;
  for (let j = from; j < end; j++) if (sets.add(buffer, starts[j], ends[j])) added++;
  if (found === false) storeDraft(context, args, i, ValueKind.set);
  if (added > 0) context.changed(args, i, KeyEventClass.set, 'sadd');
  return added;
}

export function sremCommand(context: DataContext, args: Arguments, reply: ReplyWriter): void {
  const sets = openSetForWrite(context, args, 1);
  if (sets === null) return;
  const { buffer, starts, ends } = args;
  let removed = 0;
  for (let i = 2; sets !== false && i < args.count && sets.count > 0; i++) {
    if (sets.remove(buffer, starts[i], ends[i])) removed++;
  }
  if (sets !== false && removed > 0) membersRemoved(context, args, sets, 'srem');
  reply.integer(removed);
}

/** Members of the open set of argument 1 have been removed. */
export function membersRemoved(
  context: DataContext,
  args: Arguments,
  sets: Sets,
  event: string,
): void {
  const isEmpty = sets.count === 0;
  elementsRemoved(context, args, 1, { eventClass: KeyEventClass.set, event, isEmpty });
}

export function sismemberCommand(context: DataContext, args: Arguments, reply: ReplyWriter): void {
  const sets = openSetForRead(context, args, 1);
  if (sets === null) return;
  reply.integer(sets !== false && sets.has(args.buffer, args.starts[2], args.ends[2]) ? 1 : 0);
}

export function smismemberCommand(context: DataContext, args: Arguments, reply: ReplyWriter): void {
  const sets = openSetForRead(context, args, 1);
  if (sets === null) return;
  const { buffer, starts, ends, count } = args;
  reply.array(count - 2);
  for (let i = 2; i < count; i++) {
    reply.integer(sets !== false && sets.has(buffer, starts[i], ends[i]) ? 1 : 0);
  }
}

export function scardCommand(context: DataContext, args: Arguments, reply: ReplyWriter): void {
  const sets = openSetForRead(context, args, 1);
  if (sets !== null) reply.integer(sets === false ? 0 : sets.count);
}

export function smembersCommand(context: DataContext, args: Arguments, reply: ReplyWriter): void {
  const sets = openSetForRead(context, args, 1);
  if (sets === null) return;
  reply.set(sets === false ? 0 : sets.count);
  if (sets !== false) writeMembers(sets, reply);
}

/** Writes all members of the open set. */
export function writeMembers(sets: Sets, reply: ReplyWriter): void {
  for (let more = sets.seek(0); more; more = sets.next()) writeMember(sets, reply);
}

export function writeMember(sets: Sets, reply: ReplyWriter): void {
  reply.bulk(sets.memberBytes, sets.memberStart, sets.memberEnd);
}

export function smoveCommand(context: DataContext, args: Arguments, reply: ReplyWriter): void {
  const { buffer, starts, ends } = args;
  const exists = findCollectionForWrite(context, args, 1, ValueKind.set);
  if (exists === null) return;
  if (exists && findCollectionForWrite(context, args, 2, ValueKind.set) === null) return;
  const source = exists ? openSetForWrite(context, args, 1) : null;
  if (source === null || source === false || !source.has(buffer, starts[3], ends[3])) {
    reply.integer(0);
    return;
  }
  if (!isSameArgument(args, 1, args, 2)) {
    source.remove(buffer, starts[3], ends[3]);
    membersRemoved(context, args, source, 'srem');
    const target = openSetForWrite(context, args, 2);
    if (target !== null) addMembers(context, args, 2, target, 3, 4);
  }
  reply.integer(1);
}

export const sscanCommand: DataHandler = collectionScanCommand({
  open: (context, args) => openSetForRead(context, args, 1),
  withName: (sets: Sets, use) => use(sets.memberBytes, sets.memberStart, sets.memberEnd),
});
