// SINTER, SUNION, SDIFF, and the commands that store or count what they find.

import { BufferCell, releaseTrees, type Sets } from '@slotmesh/collections';
import { ValueKind } from '@slotmesh/keyspace';
import type { Arguments, ReplyWriter } from '@slotmesh/resp';
import { integerOf, isWord, parseInteger } from '../../bytes/bytes.ts';
import { findCollectionForRead, storeDraft } from '../../data/collection-keys.ts';
import { type DataContext, type DataHandler, KeyEventClass } from '../../data/context.ts';
import { SYNTAX_ERROR } from '../../data/errors.ts';
import { deleteKey } from '../../data/lookup.ts';
import { CollectedReplies } from '../../data/results/collected-replies.ts';
import { subtractsByRemoval } from '../../data/results/difference.ts';
import { requireWorkingMemory } from '../../data/results/working-memory.ts';
import { writeMember, writeMembers } from './members.ts';

/** Gets the members of a result one after the other, as the current one of a set. Returns whether it wants more. */
type MemberVisitor = (from: Sets) => boolean;
/** Finds the members of a result. `sources` holds the values of the keys, null for those that do not exist. */
type Operation = (context: DataContext, sources: readonly Source[], visit: MemberVisitor) => void;
type Source = SourceCell | null;

class SourceCell extends BufferCell {
  /** Number of members. */
  count = 0;
}

/** What a source takes on the JavaScript heap, with its places in arrays. */
const SOURCE_BYTES = 104;

/** The values of arguments `from` up to `end`. Null: one of them is no set, and the client has got the error. */
function sourcesOf(
  context: DataContext,
  args: Arguments,
  from: number,
  end: number,
): Source[] | null {
  const { database } = context;
  const { sets } = context.collections;
  requireWorkingMemory(context, (end - from) * SOURCE_BYTES);
  const sources: Source[] = [];
  for (let i = from; i < end; i++) {
    const exists = findCollectionForRead(context, args, i, ValueKind.set);
    if (exists === null) return null;
    const source = exists ? new SourceCell() : null;
    sources.push(source);
    if (source === null) continue;
    // Nothing is written before the last member has been read, so the values stay where they are.
    source.show(database.foundBytes, database.foundStart, database.foundEnd);
    sets.open(source);
    source.count = sets.count;
  }
  return sources;
}

/** Looks the members of the smallest set up in all others. */
const intersect: Operation = (context, sources, visit) => {
  if (sources.includes(null)) return;
  const [smallest, ...others] = (sources as SourceCell[]).slice().sort((a, b) => a.count - b.count);
  filter(context, smallest, others, true, visit);
};

const subtract: Operation = (context, sources, visit) => {
  if (sources[0] !== null) filter(context, sources[0], subtrahendsOf(sources), false, visit);
};

/** Visits the members of a set that all others have if `isCommon`, and otherwise those that none has. */
function filter(
  context: DataContext,
  first: SourceCell,
  others: readonly SourceCell[],
  isCommon: boolean,
  visit: MemberVisitor,
): void {
  const { sets, otherSets } = context.collections;
  let opened = -1;
  sets.open(first);
  for (let more = sets.seek(0); more; more = sets.next()) {
    let i = 0;
    for (; i < others.length; i++) {
      // A set that stays open continues from its last lookup.
      if (i !== opened) otherSets.open(others[i]);
      opened = i;
      if (otherSets.hasMemberOf(sets) !== isCommon) break;
    }
    if (i === others.length && !visit(sets)) return;
  }
}

function subtrahendsOf(sources: readonly Source[]): SourceCell[] {
  return sources.filter((cell, i): cell is SourceCell => i > 0 && cell !== null);
}

function needsRemoval(operation: Operation, sources: readonly Source[]): boolean {
  return (
    operation === subtract && subtractsByRemoval(sources[0]?.count ?? 0, subtrahendsOf(sources))
  );
}

/** Visits members of several sets several times. */
const unite: Operation = (context, sources, visit) => {
  const { sets } = context.collections;
  for (const cell of sources) {
    if (cell === null) continue;
    sets.open(cell);
    for (let more = sets.seek(0); more; more = sets.next()) if (!visit(sets)) return;
  }
};

function findsIntegersOnly(context: DataContext, sources: readonly Source[]): boolean {
  let isInteger = true;
  intersect(context, sources, ({ memberBytes, memberStart, memberEnd }) => {
    isInteger = parseInteger(memberBytes, memberStart, memberEnd) !== null;
    return isInteger;
  });
  return isInteger;
}

/** Adds what an operation finds to a new set in `Collections.draft`. A union ends at `limit` members. */
function buildResult(
  context: DataContext,
  operation: Operation,
  sources: readonly Source[],
  limit = Number.POSITIVE_INFINITY,
): Sets {
  const { setResult, draft } = context.collections;
  setResult.create(draft);
  // An intersection keeps the order of its smallest set, unless it has integers only.
  if (operation === intersect && !findsIntegersOnly(context, sources)) setResult.expect(0, false);
  const add: MemberVisitor = (source) => {
    setResult.addMemberOf(source);
    return operation !== unite || setResult.count < limit;
  };
  if (needsRemoval(operation, sources)) {
    unite(context, [sources[0]], add);
    unite(context, subtrahendsOf(sources), ({ memberBytes, memberStart, memberEnd }) => {
      setResult.remove(memberBytes, memberStart, memberEnd);
      return setResult.count > 0;
    });
  } else operation(context, sources, add);
  return setResult;
}

function dropResult({ collections: { blocks, draft } }: DataContext): void {
  releaseTrees(blocks, draft.bytes, draft.start);
  draft.clear();
}

function replyCommand(operation: Operation): DataHandler {
  return (context, args, reply) => {
    const sources = sourcesOf(context, args, 1, args.count);
    if (sources === null) return;
    if (operation === unite || needsRemoval(operation, sources)) {
      const result = buildResult(context, operation, sources);
      reply.set(result.count);
      writeMembers(result, reply);
      dropResult(context);
      return;
    }
    const members = new CollectedReplies(reply);
    operation(context, sources, (sets) => {
      writeMember(sets, members.writer);
      members.count++;
      return true;
    });
    members.end('set');
  };
}

export const sinterCommand: DataHandler = replyCommand(intersect);
export const sunionCommand: DataHandler = replyCommand(unite);
export const sdiffCommand: DataHandler = replyCommand(subtract);

function storeCommand(operation: Operation, event: string): DataHandler {
  return (context, args, reply) => {
    const sources = sourcesOf(context, args, 2, args.count);
    if (sources === null) return;
    const { count } = buildResult(context, operation, sources);
    if (count > 0) {
      storeDraft(context, args, 1, ValueKind.set);
      context.changed(args, 1, KeyEventClass.set, event);
    } else {
      dropResult(context);
      if (deleteKey(context, args, 1)) context.changed(args, 1, KeyEventClass.generic, 'del');
    }
    reply.integer(count);
  };
}

export const sinterstoreCommand: DataHandler = storeCommand(intersect, 'sinterstore');
export const sunionstoreCommand: DataHandler = storeCommand(unite, 'sunionstore');
export const sdiffstoreCommand: DataHandler = storeCommand(subtract, 'sdiffstore');

function cardCommand(operation: Operation): DataHandler {
  return (context, args, reply) => replyWithCount(context, args, reply, operation);
}

export const sintercardCommand: DataHandler = cardCommand(intersect);
export const sunioncardCommand: DataHandler = cardCommand(unite);
export const sdiffcardCommand: DataHandler = cardCommand(subtract);

function replyWithCount(
  context: DataContext,
  args: Arguments,
  reply: ReplyWriter,
  operation: Operation,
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
  let limit = Number.POSITIVE_INFINITY;
  for (let i = end; i < args.count; i++) {
    // The exact count is also a valid estimate.
    if (operation === unite && isWord(args, i, 'APPROX')) continue;
    if (!isWord(args, i, 'LIMIT') || i + 1 === args.count) {
      context.error(SYNTAX_ERROR);
      return;
    }
    const given = integerOf(args, ++i);
    if (given === null || given < 0) {
      context.error("ERR LIMIT can't be negative");
      return;
    }
    limit = Number(given) || Number.POSITIVE_INFINITY;
  }
  const sources = sourcesOf(context, args, 2, end);
  if (sources === null) return;
  let count = 0;
  if (operation === unite || needsRemoval(operation, sources)) {
    count = Math.min(limit, buildResult(context, operation, sources, limit).count);
    dropResult(context);
  } else operation(context, sources, () => ++count < limit);
  reply.integer(count);
}
