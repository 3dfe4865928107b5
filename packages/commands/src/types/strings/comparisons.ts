// Writes that depend on the value of a string, or on its digest: the conditions of SET, DELEX, DELIFEQ and DIGEST.

import { kernelsFor } from '@slotmesh/kernels';
import { ValueKind } from '@slotmesh/keyspace';
import type { Arguments, ReplyWriter } from '@slotmesh/resp';
import { latin1Of, sameBytes } from '../../bytes/bytes.ts';
import { xxh3 } from '../../bytes/xxh3.ts';
import { type DataContext, KeyEventClass } from '../../data/context.ts';
import {
  deleteKey,
  findForWrite,
  findStringForRead,
  findStringForWrite,
} from '../../data/lookup.ts';
import { COMPARISONS, optionAt, SetOption } from './set-options.ts';

const DIGEST_LENGTH = 16;
const NEGATED = SetOption.ifNotEqual | SetOption.ifDigestNotEqual;
const BY_DIGEST = SetOption.ifDigestEqual | SetOption.ifDigestNotEqual;

/**
 * Whether the key of argument 1 meets the comparison among `options` with argument `i`. A missing key differs from everything. Null: the
 * client has got an error.
 */
export function meetsComparison(
  context: DataContext,
  args: Arguments,
  options: number,
  i: number,
): boolean | null {
  const isNegated = (options & NEGATED) !== 0;
  const exists = findStringForWrite(context, args, 1);
  if (!exists) return exists === null ? null : isNegated;
  if ((options & BY_DIGEST) === 0) return equalsFound(context, args, i) !== isNegated;
  if (args.ends[i] - args.starts[i] !== DIGEST_LENGTH) {
    context.error(`ERR must be exactly ${DIGEST_LENGTH} hexadecimal characters`);
    return null;
  }
  return (latin1Of(args, i).toLowerCase() === digestOfFound(context)) !== isNegated;
}

function equalsFound(
  { database }: DataContext,
  { buffer, starts, ends }: Arguments,
  i: number,
): boolean {
  const { foundBytes, foundStart, foundEnd } = database;
  const start = starts[i];
  const length = ends[i] - start;
  if (foundEnd - foundStart !== length) return false;
  return (
    kernelsFor(length)?.sameBytes(foundBytes, foundStart, buffer, start, ends[i]) ??
    sameBytes(foundBytes, foundStart, buffer, start, ends[i])
  );
}

function digestOfFound({ database }: DataContext): string {
  const hash = xxh3(database.foundBytes, database.foundStart, database.foundEnd);
  return hash.toString(16).padStart(DIGEST_LENGTH, '0');
}

export function digestCommand(context: DataContext, args: Arguments, reply: ReplyWriter): void {
  const exists = findStringForRead(context, args, 1);
  if (exists) reply.text(digestOfFound(context));
  else if (exists === false) reply.null();
}

export function delifeqCommand(context: DataContext, args: Arguments, reply: ReplyWriter): void {
  deleteIf(context, args, reply, meetsComparison(context, args, SetOption.ifEqual, 2));
}

export function delexCommand(context: DataContext, args: Arguments, reply: ReplyWriter): void {
  if (args.count !== 2 && args.count !== 4) {
    context.arityError();
    return;
  }
  const exists = findForWrite(context, args, 1);
  if (!exists || args.count === 2) {
    deleteIf(context, args, reply, exists);
    return;
  }
  const comparison = optionAt(args, 2) & COMPARISONS;
  if (context.database.foundKind !== ValueKind.string) {
    context.error('ERR Key should be of string type if conditions are specified');
  } else if (comparison === 0) {
    context.error('ERR Invalid condition. Use IFEQ, IFNE, IFDEQ, or IFDNE');
  } else deleteIf(context, args, reply, meetsComparison(context, args, comparison, 3));
}

/** `isMet` is null if the client has got an error. */
function deleteIf(
  context: DataContext,
  args: Arguments,
  reply: ReplyWriter,
  isMet: boolean | null,
): void {
  if (isMet === null) return;
  if (isMet) {
    deleteKey(context, args, 1);
    context.changed(args, 1, KeyEventClass.generic, 'del');
    if (context.isPropagated) context.propagateAs('DEL').argument(args, 1);
  }
  reply.integer(isMet ? 1 : 0);
}
