// ZRANDMEMBER and ZSCAN.

import type { SortedSets } from '@slotmesh/collections';
import { type Arguments, formatDouble, type ReplyWriter } from '@slotmesh/resp';
import { isWord } from '../../bytes/bytes.ts';
import { signedCountAt } from '../../data/argument-readers.ts';
import { collectionScanCommand } from '../../data/collection-scan.ts';
import type { DataContext, DataHandler } from '../../data/context.ts';
import { OUT_OF_RANGE, SYNTAX_ERROR } from '../../data/errors.ts';
import { randomBelow } from '../../data/random-choice.ts';
import { writeRandomElements } from '../../data/random-elements.ts';
import { openForRead } from './lookup.ts';

/** With scores, a reply has two elements per member. */
const COUNT_WITH_SCORES_MAX = 2 ** 62;

export function zrandmemberCommand(
  context: DataContext,
  args: Arguments,
  reply: ReplyWriter,
): void {
  if (args.count > 2) {
    randomMembers(context, args, reply);
    return;
  }
  const sets = openForRead(context, args, 1);
  if (sets === null) return;
  if (sets === false) reply.null();
  else {
    sets.seek(randomBelow(context.random, sets.count));
    writeMember(sets, reply);
  }
}

function randomMembers(context: DataContext, args: Arguments, reply: ReplyWriter): void {
  const count = signedCountAt(context, args, 2);
  if (count === null) return;
  const withScores = args.count === 4 && isWord(args, 3, 'WITHSCORES');
  if (args.count > 3 && !withScores) {
    context.error(SYNTAX_ERROR);
    return;
  }
  if (withScores && Math.abs(count) >= COUNT_WITH_SCORES_MAX) {
    context.error(OUT_OF_RANGE);
    return;
  }
  const sets = openForRead(context, args, 1);
  if (sets === null) return;
  const isNested = withScores && reply.protocol === 3;
  writeRandomElements(context, reply, sets, {
    count,
    repliesPerElement: withScores && !isNested ? 2 : 1,
    write: (from) => {
      if (isNested) reply.array(2);
      writeMember(from, reply);
      if (withScores) reply.double(from.score);
    },
  });
}

function writeMember(sets: SortedSets, reply: ReplyWriter): void {
  reply.bulk(sets.memberBytes, sets.memberStart, sets.memberEnd);
}

export const zscanCommand: DataHandler = collectionScanCommand<SortedSets>({
  open: (context, args) => openForRead(context, args, 1),
  withName: (sets, use) => use(sets.memberBytes, sets.memberStart, sets.memberEnd),
  // A string, unlike the scores of other commands.
  writeValue: (sets, reply) => reply.text(formatDouble(sets.score)),
});
