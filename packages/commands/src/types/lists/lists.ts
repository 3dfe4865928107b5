// Hot path: commands that add, read and change elements of one list; bench in apps/node/bench/all-commands.

import type { Arguments, ReplyWriter } from '@slotmesh/resp';
import { integerOf, isWord } from '../../bytes/bytes.ts';
import { countAt, signedCountAt } from '../../data/argument-readers.ts';
import { type DataContext, KeyEventClass } from '../../data/context.ts';
import { NO_SUCH_KEY, NOT_AN_INTEGER, SYNTAX_ERROR } from '../../data/errors.ts';
import { replyWithRun } from '../../data/listpack-replies.ts';
import { deleteKey } from '../../data/lookup.ts';
import { NumberList } from '../../data/results/number-list.ts';
import { createList, listOf, openForRead, openForWrite } from './open-list.ts';

const RANK_IS_ZERO =
  "ERR RANK can't be zero: use 1 to start from the first match, 2 from the second ... or use " +
  'negative to start from the end of the list';

// ---- adding ------------------------------------------------------------------------------------------------------

export function lpushCommand(context: DataContext, args: Arguments, reply: ReplyWriter): void {
  push(context, args, reply, true, false);
}

export function rpushCommand(context: DataContext, args: Arguments, reply: ReplyWriter): void {
  push(context, args, reply, false, false);
}

export function lpushxCommand(context: DataContext, args: Arguments, reply: ReplyWriter): void {
  push(context, args, reply, true, true);
}

export function rpushxCommand(context: DataContext, args: Arguments, reply: ReplyWriter): void {
  push(context, args, reply, false, true);
}

function push(
  context: DataContext,
  args: Arguments,
  reply: ReplyWriter,
  atFront: boolean,
  onlyIfThere: boolean,
): void {
  const found = openForWrite(context, args, 1);
  if (found === null) return;
  if (!found) {
    if (onlyIfThere) {
      reply.integer(0);
      return;
    }
    createList(context, args, 1);
  }
  const list = listOf(context);
  list.push(atFront, args, 2, args.count);
  reply.integer(list.length);
  context.changed(args, 1, KeyEventClass.list, atFront ? 'lpush' : 'rpush');
}

export function linsertCommand(context: DataContext, args: Arguments, reply: ReplyWriter): void {
  const isBehind = isWord(args, 2, 'AFTER');
  if (!isBehind && !isWord(args, 2, 'BEFORE')) {
    context.error(SYNTAX_ERROR);
    return;
  }
  const found = openForWrite(context, args, 1);
  if (found === null) return;
  if (!found) {
    reply.integer(0);
    return;
  }
  const list = listOf(context);
  const { buffer, starts, ends } = args;
  list.searchFor(buffer, starts[3], ends[3]);
  list.seek(0);
  if (!list.find(true, list.length)) {
    reply.integer(-1);
    return;
  }
  list.insert(isBehind, buffer, starts[4], ends[4]);
  context.changed(args, 1, KeyEventClass.list, 'linsert');
  reply.integer(list.length);
}

// ---- reading -----------------------------------------------------------------------------------------------------

export function llenCommand(context: DataContext, args: Arguments, reply: ReplyWriter): void {
  const found = openForRead(context, args, 1);
  if (found !== null) reply.integer(found ? listOf(context).length : 0);
}

export function lindexCommand(context: DataContext, args: Arguments, reply: ReplyWriter): void {
  const found = openForRead(context, args, 1);
  if (found === null) return;
  const isThere = found && passElement(context, args, 2);
  if (isThere === null) return;
  const { element } = listOf(context);
  if (isThere) reply.bulk(element.bytes, element.start, element.end);
  else reply.null();
}

/**
 * Passes the element at the position that argument `i` gives. Returns false if there is none, and null if the argument is no
 * integer: the client has got the error then.
 */
function passElement(context: DataContext, args: Arguments, i: number): boolean | null {
  const list = listOf(context);
  const position = integerOf(args, i);
  if (position === null) {
    context.error(NOT_AN_INTEGER);
    return null;
  }
  const index = position < 0 ? Number(position) + list.length : Number(position);
  if (index < 0 || index >= list.length) return false;
  list.seek(index);
  return list.next();
}

/** The elements from `start` up to `end` that two arguments give: without `end`, from 0 on, and none if `start` is `end`. */
interface Range {
  readonly start: number;
  readonly end: number;
}

function rangeOf(first: number | bigint, last: number | bigint, length: number): Range {
  const start = Math.max(0, first < 0 ? Number(first) + length : Number(first));
  const end = Math.min(length, 1 + (last < 0 ? Number(last) + length : Number(last)));
  return start < end ? { start, end } : { start: 0, end: 0 };
}

export function lrangeCommand(context: DataContext, args: Arguments, reply: ReplyWriter): void {
  const first = integerOf(args, 2);
  const last = integerOf(args, 3);
  if (first === null || last === null) {
    context.error(NOT_AN_INTEGER);
    return;
  }
  const found = openForRead(context, args, 1);
  if (found === null) return;
  if (!found) {
    reply.array(0);
    return;
  }
  const { start, end } = rangeOf(first, last, listOf(context).length);
  replyWithElements(context, reply, start, end - start, true);
}

/** Replies with `count` elements: those behind a position, or from that position backwards. */
export function replyWithElements(
  context: DataContext,
  reply: ReplyWriter,
  position: number,
  count: number,
  isForward: boolean,
): void {
  const list = listOf(context);
  const { element } = list;
  reply.array(count);
  if (count === 0) return;
  list.seek(position);
  for (let left = count; left > 0; ) {
    if (isForward) {
      const passed = list.passRun(left);
      replyWithRun(reply, list.run.bytes, list.run.start, passed);
      left -= passed;
    } else {
      list.previous();
      reply.bulk(element.bytes, element.start, element.end);
      left--;
    }
  }
}

interface Search {
  /** The first match that counts, from 1 on. Negative: the search begins at the end. */
  rank: number;
  /** Number of matches to reply with, 0 = all. Null: one, and not as an array. */
  count: number | null;
  /** Number of elements to compare, 0 = all. */
  maxlen: number;
}

export function lposCommand(context: DataContext, args: Arguments, reply: ReplyWriter): void {
  const search = searchOf(context, args);
  if (search === null) return;
  const { count } = search;
  const found = openForRead(context, args, 1);
  if (found === null) return;
  const positions = found ? positionsOf(context, args, search) : new NumberList();
  if (count === null) {
    if (positions.length === 0) reply.null();
    else reply.integer(positions.at(0));
    return;
  }
  reply.array(positions.length);
  for (const position of positions) reply.integer(position);
}

function positionsOf(
  context: DataContext,
  args: Arguments,
  { rank, count, maxlen }: Search,
): NumberList {
  const list = listOf(context);
  const isForward = rank > 0;
  const most = count === null ? 1 : count || list.length;
  const limit = maxlen || list.length;
  const positions = new NumberList();
  let skipped = Math.abs(rank) - 1;
  let passed = 0;
  list.searchFor(args.buffer, args.starts[2], args.ends[2]);
  list.seek(isForward ? 0 : list.length);
  while (positions.length < most && list.find(isForward, limit - passed)) {
    passed = isForward ? list.position + 1 : list.length - list.position;
    if (skipped > 0) skipped--;
    else positions.push(list.position);
  }
  return positions;
}

function searchOf(context: DataContext, args: Arguments): Search | null {
  const search: Search = { rank: 1, count: null, maxlen: 0 };
  for (let i = 3; i < args.count; i += 2) {
    let value: number | null = null;
    if (i + 1 === args.count) context.error(SYNTAX_ERROR);
    else if (isWord(args, i, 'RANK')) {
      value = rankAt(context, args, i + 1);
      if (value !== null) search.rank = value;
    } else if (isWord(args, i, 'COUNT')) {
      value = countAt(context, args, i + 1, 0, "ERR COUNT can't be negative");
      search.count = value;
    } else if (isWord(args, i, 'MAXLEN')) {
      value = countAt(context, args, i + 1, 0, "ERR MAXLEN can't be negative");
      if (value !== null) search.maxlen = value;
    } else context.error(SYNTAX_ERROR);
    if (value === null) return null;
  }
  return search;
}

function rankAt(context: DataContext, args: Arguments, i: number): number | null {
  const rank = signedCountAt(context, args, i);
  if (rank !== 0) return rank;
  context.error(RANK_IS_ZERO);
  return null;
}

// ---- changing and removing ---------------------------------------------------------------------------------------

export function lsetCommand(context: DataContext, args: Arguments, reply: ReplyWriter): void {
  const found = openForWrite(context, args, 1);
  if (found === null) return;
  if (!found) {
    context.error(NO_SUCH_KEY);
    return;
  }
  const isThere = passElement(context, args, 2);
  if (isThere === null) return;
  if (!isThere) {
    context.error('ERR index out of range');
    return;
  }
  listOf(context).replace(args.buffer, args.starts[3], args.ends[3]);
  context.changed(args, 1, KeyEventClass.list, 'lset');
  reply.simple('OK');
}

export function lremCommand(context: DataContext, args: Arguments, reply: ReplyWriter): void {
  const wanted = signedCountAt(context, args, 2);
  if (wanted === null) return;
  const found = openForWrite(context, args, 1);
  if (found === null) return;
  let removed = 0;
  if (found) {
    const list = listOf(context);
    const isForward = wanted >= 0;
    const most = wanted === 0 ? list.length : Math.abs(wanted);
    list.searchFor(args.buffer, args.starts[3], args.ends[3]);
    list.seek(isForward ? 0 : list.length);
    for (; removed < most && list.find(isForward, list.length); removed++) list.remove();
    const isEmpty = list.length === 0;
    if (isEmpty) deleteKey(context, args, 1);
    if (removed > 0) context.changed(args, 1, KeyEventClass.list, 'lrem');
    if (isEmpty) context.noted(args, 1, KeyEventClass.generic, 'del');
  }
  reply.integer(removed);
}

export function ltrimCommand(context: DataContext, args: Arguments, reply: ReplyWriter): void {
  const first = integerOf(args, 2);
  const last = integerOf(args, 3);
  if (first === null || last === null) {
    context.error(NOT_AN_INTEGER);
    return;
  }
  const found = openForWrite(context, args, 1);
  if (found === null) return;
  if (found) {
    const list = listOf(context);
    const { length } = list;
    const { start, end } = rangeOf(first, last, length);
    if (start === end) deleteKey(context, args, 1);
    else {
      if (end < length) list.removeEnd(false, length - end);
      if (start > 0) list.removeEnd(true, start);
    }
    context.changed(args, 1, KeyEventClass.list, 'ltrim');
    if (start === end) context.noted(args, 1, KeyEventClass.generic, 'del');
    // The event comes also where nothing is removed, but replicas are not told.
    if (end - start === length) context.dirty = false;
  }
  reply.simple('OK');
}
