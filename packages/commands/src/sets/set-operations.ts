// SINTER, SUNION, SDIFF, and the commands that store or count what they find.

import { BufferCell, releaseTrees, type Sets } from '@slotmesh/collections';
import { ValueKind } from '@slotmesh/keyspace';
import { type Arguments, ReplyWriter } from '@slotmesh/resp';
import { integerOf, isWord, parseInteger } from '../bytes/bytes.ts';
import { findCollectionForRead, storeDraft } from '../engine/collection-keys.ts';
import { appendReplies } from '../engine/collection-scan.ts';
import type { CommandHandler } from '../engine/command-handler.ts';
import type { CommandContext } from '../engine/context.ts';
import { SYNTAX_ERROR } from '../engine/errors.ts';
import { deleteKey } from '../engine/lookup.ts';
import { KeyEventClass } from '../notifications/key-events.ts';
import { writeMember, writeMembers } from './members.ts';

/** Gets the members of a result one after the other, as the current one of a set. Returns whether it wants more. */
type MemberVisitor = (from: Sets) => boolean;
/** Finds the members of a result. `sources` holds the values of the keys, null for those that do not exist. */
type Operation = (
  context: CommandContext,
  sources: readonly Source[],
  visit: MemberVisitor,
) => void;
type Source = BufferCell | null;

/** The values of arguments `from` up to `end`. Null: one of them is no set, and the client has got the error. */
function sourcesOf(
  context: CommandContext,
  args: Arguments,
  from: number,
  end: number,
): Source[] | null {
  const { database } = context;
  const sources: Source[] = [];
  for (let i = from; i < end; i++) {
    const exists = findCollectionForRead(context, args, i, ValueKind.set);
    if (exists === null) return null;
    const source = exists ? new BufferCell() : null;
    // Nothing is written before the last member has been read, so the values stay where they are.
    source?.show(database.foundBytes, database.foundStart, database.foundEnd);
    sources.push(source);
  }
  return sources;
}

/** Looks the members of the smallest set up in all others. */
const intersect: Operation = (context, sources, visit) => {
  const { sets, otherSets } = context.server.keyspace.collections;
  const bySize: { readonly cell: BufferCell; readonly count: number }[] = [];
  for (const cell of sources) {
    if (cell === null) return;
    sets.open(cell);
    bySize.push({ cell, count: sets.count });
  }
  const [smallest, ...others] = bySize.sort((a, b) => a.count - b.count);
  sets.open(smallest.cell);
  const isInAll = (): boolean =>
    others.every(({ cell }) => {
      otherSets.open(cell);
      return otherSets.has(sets.memberBytes, sets.memberStart, sets.memberEnd);
    });
  for (let more = sets.seek(0); more; more = sets.next()) if (isInAll() && !visit(sets)) return;
};

const subtract: Operation = (context, [first, ...others], visit) => {
  if (first === null) return;
  const { sets, otherSets } = context.server.keyspace.collections;
  sets.open(first);
  const isInAny = (): boolean =>
    others.some((cell) => {
      if (cell === null) return false;
      otherSets.open(cell);
      return otherSets.has(sets.memberBytes, sets.memberStart, sets.memberEnd);
    });
  for (let more = sets.seek(0); more; more = sets.next()) if (!isInAny() && !visit(sets)) return;
};

/** Visits members of several sets several times. */
const unite: Operation = (context, sources, visit) => {
  const { sets } = context.server.keyspace.collections;
  for (const cell of sources) {
    if (cell === null) continue;
    sets.open(cell);
    for (let more = sets.seek(0); more; more = sets.next()) if (!visit(sets)) return;
  }
};

function findsIntegersOnly(context: CommandContext, sources: readonly Source[]): boolean {
  let isInteger = true;
  intersect(context, sources, ({ memberBytes, memberStart, memberEnd }) => {
    isInteger = parseInteger(memberBytes, memberStart, memberEnd) !== null;
    return isInteger;
  });
  return isInteger;
}

/** Adds what an operation finds to a new set in `Collections.draft`. */
function buildResult(
  context: CommandContext,
  operation: Operation,
  sources: readonly Source[],
): Sets {
  const { setResult, draft } = context.server.keyspace.collections;
  setResult.create(draft);
  // An intersection keeps the order of its smallest set, unless it has integers only.
  if (operation === intersect && !findsIntegersOnly(context, sources)) setResult.expect(0, false);
  operation(context, sources, ({ memberBytes, memberStart, memberEnd }) => {
    setResult.add(memberBytes, memberStart, memberEnd);
    return true;
  });
  return setResult;
}

function replyCommand(operation: Operation): CommandHandler {
  return (context, args, reply) => {
    const sources = sourcesOf(context, args, 1, args.count);
    if (sources === null) return;
    const members = new ReplyWriter(reply.protocol);
    let count = 0;
    operation(context, sources, (sets) => {
      writeMember(sets, members);
      count++;
      return true;
    });
    reply.set(count);
    appendReplies(members, reply);
  };
}

export const sinterCommand: CommandHandler = replyCommand(intersect);
export const sdiffCommand: CommandHandler = replyCommand(subtract);

export function sunionCommand(context: CommandContext, args: Arguments, reply: ReplyWriter): void {
  const sources = sourcesOf(context, args, 1, args.count);
  if (sources === null) return;
  const result = buildResult(context, unite, sources);
  reply.set(result.count);
  writeMembers(result, reply);
  const { blocks, draft } = context.server.keyspace.collections;
  releaseTrees(blocks, draft.bytes, draft.start);
  draft.clear();
}

function storeCommand(operation: Operation, event: string): CommandHandler {
  return (context, args, reply) => {
    const sources = sourcesOf(context, args, 2, args.count);
    if (sources === null) return;
    const { count } = buildResult(context, operation, sources);
    if (count > 0) {
      storeDraft(context, args, 1, ValueKind.set);
      context.changed(args, 1, KeyEventClass.set, event);
    } else if (deleteKey(context, args, 1)) {
      context.changed(args, 1, KeyEventClass.generic, 'del');
    }
    reply.integer(count);
  };
}

export const sinterstoreCommand: CommandHandler = storeCommand(intersect, 'sinterstore');
export const sunionstoreCommand: CommandHandler = storeCommand(unite, 'sunionstore');
export const sdiffstoreCommand: CommandHandler = storeCommand(subtract, 'sdiffstore');

export function sintercardCommand(
  context: CommandContext,
  args: Arguments,
  reply: ReplyWriter,
): void {
  const keyCount = integerOf(args, 1);
  if (keyCount === null || keyCount < 1) {
    context.error('ERR numkeys should be greater than 0');
    return;
  }
  if (keyCount > args.count - 2) {
    context.error("ERR Number of keys can't be greater than number of args");
    return;
  }
  const end = 2 + Number(keyCount);
  let limit: number | bigint = 0;
  for (let i = end; i < args.count; i += 2) {
    if (!isWord(args, i, 'LIMIT') || i + 1 === args.count) {
      context.error(SYNTAX_ERROR);
      return;
    }
    const given = integerOf(args, i + 1);
    if (given === null || given < 0) {
      context.error("ERR LIMIT can't be negative");
      return;
    }
    limit = given;
  }
  const sources = sourcesOf(context, args, 2, end);
  if (sources === null) return;
  let count = 0;
  intersect(context, sources, () => ++count !== limit);
  reply.integer(count);
}
