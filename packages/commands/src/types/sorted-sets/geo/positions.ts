// GEOADD, GEOPOS, GEODIST and GEOHASH.

import type { SortedSets } from '@slotmesh/collections';
import type { Arguments, ReplyWriter } from '@slotmesh/resp';
import { isWord } from '../../../bytes/bytes.ts';
import type { DataContext } from '../../../data/context.ts';
import { SYNTAX_ERROR } from '../../../data/errors.ts';
import { zaddCommand } from '../adding.ts';
import { openForRead } from '../lookup.ts';
import { positionAt, unitAt, writeDistance, writePosition } from './arguments.ts';
import { distanceBetween } from './distance.ts';
import { cellAt, geohashOf, type Position, positionOf, STEPS_MAX, scoreOf } from './geohash.ts';

/** Runs ZADD with the positions as scores. Replicas get that command. */
export function geoaddCommand(context: DataContext, args: Arguments, reply: ReplyWriter): void {
  let first = 2;
  let hasNx = false;
  let hasXx = false;
  for (; first < args.count; first++) {
    if (isWord(args, first, 'NX')) hasNx = true;
    else if (isWord(args, first, 'XX')) hasXx = true;
    else if (!isWord(args, first, 'CH')) break;
  }
  if ((args.count - first) % 3 !== 0 || (hasNx && hasXx)) {
    context.error(SYNTAX_ERROR);
    return;
  }
  const zadd = context.propagateAs('zadd');
  for (let i = 1; i < first; i++) zadd.argument(args, i);
  for (let i = first; i < args.count; i += 3) {
    const position = positionAt(context, args, i);
    if (position === null) return;
    zadd.integer(scoreOf(cellAt(position, STEPS_MAX))).argument(args, i + 2);
  }
  zaddCommand(context, zadd, reply);
}

export function geoposCommand(context: DataContext, args: Arguments, reply: ReplyWriter): void {
  const sets = openForRead(context, args, 1);
  if (sets === null) return;
  reply.array(args.count - 2);
  for (let i = 2; i < args.count; i++) {
    const position = positionOfMember(sets, args, i);
    if (position === null) reply.nullArray();
    else writePosition(reply, position);
  }
}

export function geohashCommand(context: DataContext, args: Arguments, reply: ReplyWriter): void {
  const sets = openForRead(context, args, 1);
  if (sets === null) return;
  reply.array(args.count - 2);
  for (let i = 2; i < args.count; i++) {
    const position = positionOfMember(sets, args, i);
    if (position === null) reply.null();
    else reply.bulk(geohashOf(position));
  }
}

export function geodistCommand(context: DataContext, args: Arguments, reply: ReplyWriter): void {
  if (args.count > 5) {
    context.error(SYNTAX_ERROR);
    return;
  }
  const unit = args.count === 5 ? unitAt(context, args, 4) : 1;
  if (unit === null) return;
  const sets = openForRead(context, args, 1);
  if (sets === null) return;
  const from = positionOfMember(sets, args, 2);
  const to = positionOfMember(sets, args, 3);
  if (from === null || to === null) reply.null();
  else writeDistance(reply, distanceBetween(from, to) / unit);
}

/** The position of the member of argument `i`. Null if it is missing, or if there is no sorted set. */
export function positionOfMember(
  sets: SortedSets | false,
  args: Arguments,
  i: number,
): Position | null {
  const isFound = sets !== false && sets.find(args.buffer, args.starts[i], args.ends[i]);
  return isFound ? positionOf(sets.score) : null;
}
