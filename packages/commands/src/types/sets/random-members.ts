// SPOP and SRANDMEMBER. Every member, and every choice of several members, has the same probability.

import type { Sets } from '@slotmesh/collections';
import type { Arguments, ReplyWriter } from '@slotmesh/resp';
import { integerOf } from '../../bytes/bytes.ts';
import { signedCountAt } from '../../data/argument-readers.ts';
import { type DataContext, KeyEventClass } from '../../data/context.ts';
import { SYNTAX_ERROR } from '../../data/errors.ts';
import { deleteKey, propagateDeletion } from '../../data/lookup.ts';
import { randomBelow } from '../../data/random-choice.ts';
import { writeRandomElements } from '../../data/random-elements.ts';
import {
  membersRemoved,
  openSetForRead,
  openSetForWrite,
  writeMember,
  writeMembers,
} from './members.ts';

export function spopCommand(context: DataContext, args: Arguments, reply: ReplyWriter): void {
  const hasCount = args.count > 2;
  const count = hasCount ? poppedCount(context, args) : 1;
  if (count === null) return;
  const sets = openSetForWrite(context, args, 1);
  if (sets === null) return;
  if (sets === false || count === 0) {
    if (hasCount) reply.set(0);
    else reply.null();
    return;
  }
  if (hasCount) reply.set(Math.min(count, sets.count));
  if (hasCount && count >= sets.count) popAll(context, args, sets, reply);
  else popSome(context, args, sets, count, reply);
}

/** Null: the client has got the error. */
function poppedCount(context: DataContext, args: Arguments): number | null {
  const count = integerOf(args, 2);
  if (args.count > 3) context.error(SYNTAX_ERROR);
  else if (count === null || count < 0) {
    context.error('ERR value is out of range, must be positive');
  } else return Number(count);
  return null;
}

function popAll(context: DataContext, args: Arguments, sets: Sets, reply: ReplyWriter): void {
  writeMembers(sets, reply);
  deleteKey(context, args, 1);
  context.changed(args, 1, KeyEventClass.set, 'spop');
  context.noted(args, 1, KeyEventClass.generic, 'del');
  propagateDeletion(context, args);
}

function popSome(
  context: DataContext,
  args: Arguments,
  sets: Sets,
  count: number,
  reply: ReplyWriter,
): void {
  const { random } = context;
  // Another server would choose other members.
  const removal = context.isPropagated ? context.propagateAs('SREM').argument(args, 1) : null;
  for (let i = 0; i < count; i++) {
    sets.seek(randomBelow(random, sets.count));
    writeMember(sets, reply);
    removal?.bytes(sets.memberBytes, sets.memberStart, sets.memberEnd);
    sets.removeCurrent();
  }
  membersRemoved(context, args, sets, 'spop');
}

export function srandmemberCommand(
  context: DataContext,
  args: Arguments,
  reply: ReplyWriter,
): void {
  const { random } = context;
  if (args.count > 3) {
    context.error(SYNTAX_ERROR);
    return;
  }
  const count = args.count === 3 ? signedCountAt(context, args, 2) : 1;
  if (count === null) return;
  const sets = openSetForRead(context, args, 1);
  if (sets === null) return;
  if (args.count === 2) {
    if (sets === false) reply.null();
    else {
      sets.seek(randomBelow(random, sets.count));
      writeMember(sets, reply);
    }
  } else writeRandomElements(context, reply, sets, { count, write: writeMember });
}
