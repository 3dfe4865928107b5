// SORT and SORT_RO.

import { type Compare, indexes, indexesByKey, sortedIndexes } from '@slotmesh/collections/internal';
import { NO_EXPIRY, ValueKind } from '@slotmesh/keyspace';
import { type Arguments, isSpace, type ReplyWriter } from '@slotmesh/resp';
import { parseDouble } from '../../bytes/doubles.ts';
import { WRONG_TYPE } from '../../data/errors.ts';
import { deleteKey, findForRead } from '../../data/lookup.ts';
import { quicksortOrder } from '../../data/results/ties.ts';
import { requireWorkingMemory } from '../../data/results/working-memory.ts';
import type { CommandContext } from '../../engine/context.ts';
import { KeyEventClass } from '../../services/notifications/key-events.ts';
import { countElements, readElements, TextList } from './sort-elements.ts';
import { type SortOptions, sortOptions } from './sort-options.ts';
import { KeyPattern } from './sort-pattern.ts';

const NOT_NUMBERS = "ERR One or more scores can't be converted into double";
const ELEMENTS_PER_COMMAND = 1000;
/** What a {@link KeyPattern} takes on the JavaScript heap. */
const PATTERN_BYTES = 800;
const NO_BYTES: Uint8Array = new Uint8Array(0);
/** These lists serve all commands. */
const ELEMENTS = new TextList();
const STORED = new TextList();

export function sortCommand(context: CommandContext, args: Arguments, reply: ReplyWriter): void {
  try {
    sort(context, args, reply);
  } finally {
    ELEMENTS.clear();
    STORED.clear();
  }
}

function sort(context: CommandContext, args: Arguments, reply: ReplyWriter): void {
  const options = sortOptions(context, args);
  if (options === null) return;
  requireWorkingMemory(context, options.get.length * PATTERN_BYTES);
  const { database, server } = context;
  const { collections } = server.keyspace;
  const exists = findForRead(context, args, 1);
  const kind = exists ? database.foundKind : ValueKind.list;
  if (kind !== ValueKind.list && kind !== ValueKind.set && kind !== ValueKind.zset) {
    context.error(WRONG_TYPE);
    return;
  }
  const { isDescending, store } = options;
  // Sets have no order of their own. But replicas must store the same list, and scripts rely on one order.
  const needsOrder = store > 0 || context.session.caller !== null;
  const isForced = options.keepsOrder && kind === ValueKind.set && needsOrder;
  const keepsOrder = options.keepsOrder && !isForced;
  const total = exists ? countElements(collections, kind, database.foundCell) : 0;
  const { first, count } = rangeOf(options, total);
  const elements = ELEMENTS;
  let order: ArrayLike<number> = [];
  if (exists && keepsOrder) {
    const isBackward = isDescending && kind !== ValueKind.set;
    const from = isBackward ? total - 1 - first : first;
    readElements(collections, kind, from, count, isBackward, elements);
    order = indexes(count);
  } else if (exists) {
    readElements(collections, kind, 0, total, false, elements);
    const by = isForced ? null : options.by > 0 ? new KeyPattern(context, args, options.by) : null;
    const isAlphabetic = options.isAlphabetic || isForced;
    const sorted = sortedOrder(context, elements, by, { isAlphabetic, isDescending, first, count });
    if (sorted === null) {
      context.error(NOT_NUMBERS);
      return;
    }
    order = count === total ? sorted : sorted.slice(first, first + count);
  }
  const patterns = options.get.map((i) => new KeyPattern(context, args, i));
  if (store > 0) storeResult(context, args, reply, { elements, order, patterns }, options);
  else writeResult(reply, elements, order, patterns);
}

/** The positions that LIMIT leaves. */
function rangeOf({ first, count }: SortOptions, total: number): { first: number; count: number } {
  const from = Math.min(Math.max(first, 0), total);
  const wanted = count < 0 ? total : Math.min(count, total);
  return { first: from, count: Math.max(0, Math.min(wanted, total - from)) };
}

/** The numbers of the elements in their order, at least in the wanted positions. Null if some weights are no numbers. */
function sortedOrder(
  context: CommandContext,
  elements: TextList,
  by: KeyPattern | null,
  {
    isAlphabetic,
    isDescending,
    first,
    count,
  }: Pick<SortOptions, 'isAlphabetic' | 'isDescending' | 'first' | 'count'>,
): Int32Array | null {
  const limit = first + count;
  const ascending = byText(elements, isAlphabetic ? by : null);
  const compare: Compare = isDescending ? (i, j) => ascending(j, i) : ascending;
  if (isAlphabetic && by !== null && count < elements.count && context.isFromOtherMake) {
    return quicksortOrder(elements.count, compare, first, limit);
  }
  if (isAlphabetic) return sortedIndexes(elements.count, compare);
  const weights = weightsOf(elements, by, isDescending ? -1 : 1, context.isFromPrimary);
  return weights && indexesByKey(weights, elements.count, compare, limit);
}

function byText(elements: TextList, by: KeyPattern | null): Compare {
  if (by === null) return (i, j) => elements.compare(i, j);
  const weights = new TextList();
  const isMissing = new Uint8Array(elements.count);
  const { buffer, starts, ends } = elements;
  for (let i = 0; i < elements.count; i++) {
    const isFound = by.find(buffer, starts[i], ends[i]);
    isMissing[i] = isFound ? 0 : 1;
    if (isFound) weights.add(by.bytes, by.start, by.end);
    else weights.add(NO_BYTES, 0, 0);
  }
  // Elements without a weight come first.
  return (i, j) => isMissing[j] - isMissing[i] || weights.compare(i, j);
}

function weightsOf(
  elements: TextList,
  by: KeyPattern | null,
  sign: 1 | -1,
  isLenient: boolean,
): Float64Array | null {
  const { buffer, starts, ends, count } = elements;
  const weights = new Float64Array(count);
  for (let i = 0; i < count; i++) {
    let weight: number | null = 0;
    if (by === null) weight = numberOf(buffer, starts[i], ends[i], isLenient);
    else if (by.find(buffer, starts[i], ends[i]))
      weight = numberOf(by.bytes, by.start, by.end, isLenient);
    if (weight === null) return null;
    weights[i] = sign * weight;
  }
  return weights;
}

/** For a Redis primary an empty text is 0, and blanks may stand before a number. */
function numberOf(
  bytes: Uint8Array,
  start: number,
  end: number,
  isLenient: boolean,
): number | null {
  if (!isLenient) return parseDouble(bytes, start, end, false);
  if (start === end) return 0;
  let from = start;
  while (from < end && isSpace(bytes[from])) from++;
  return parseDouble(bytes, from, end, true);
}

function writeResult(
  reply: ReplyWriter,
  { buffer, starts, ends }: TextList,
  order: ArrayLike<number>,
  patterns: readonly KeyPattern[],
): void {
  reply.array(order.length * Math.max(1, patterns.length));
  for (let i = 0; i < order.length; i++) {
    const [start, end] = [starts[order[i]], ends[order[i]]];
    if (patterns.length === 0) reply.bulk(buffer, start, end);
    for (const pattern of patterns) {
      if (pattern.find(buffer, start, end)) reply.bulk(pattern.bytes, pattern.start, pattern.end);
      else reply.null();
    }
  }
}

interface StoredResult {
  readonly elements: TextList;
  readonly order: ArrayLike<number>;
  readonly patterns: readonly KeyPattern[];
}

function storeResult(
  context: CommandContext,
  args: Arguments,
  reply: ReplyWriter,
  { elements, order, patterns }: StoredResult,
  { store, by }: SortOptions,
): void {
  const { buffer, starts, ends } = elements;
  const result = STORED;
  for (let i = 0; i < order.length; i++) {
    const [start, end] = [starts[order[i]], ends[order[i]]];
    if (patterns.length === 0) result.add(buffer, start, end);
    for (const pattern of patterns) {
      if (pattern.find(buffer, start, end)) result.add(pattern.bytes, pattern.start, pattern.end);
      else result.add(NO_BYTES, 0, 0);
    }
  }
  if (result.count > 0) {
    storeList(context, args, store, result);
    context.changed(args, store, KeyEventClass.list, 'sortstore');
  } else if (deleteKey(context, args, store)) {
    context.changed(args, store, KeyEventClass.generic, 'del');
  }
  // A replica may order equal weights in another way, and sees fields that have expired. In a cluster, Redis 7.0 refuses patterns.
  if (by > 0 || patterns.length > 0) {
    propagateList(context, args, store, result);
  }
  reply.integer(result.count);
}

function propagateList(context: CommandContext, args: Arguments, i: number, texts: TextList): void {
  if (!context.isPropagated || !context.dirty) return;
  context.propagateAs('DEL').argument(args, i);
  context.sendReplacement();
  for (let from = 0; from < texts.count; from += ELEMENTS_PER_COMMAND) {
    const push = context.propagateAs('RPUSH').argument(args, i);
    const end = Math.min(texts.count, from + ELEMENTS_PER_COMMAND);
    for (let j = from; j < end; j++) push.bytes(texts.buffer, texts.starts[j], texts.ends[j]);
    context.sendReplacement();
  }
}

function storeList(context: CommandContext, args: Arguments, i: number, texts: TextList): void {
  const { list, draft } = context.server.keyspace.collections;
  draft.clear();
  list.create(draft);
  list.push(false, texts, 0, texts.count);
  context.creating(args, i);
  context.database.setCollection(
    context.slotOf(args, i),
    args.buffer,
    args.starts[i],
    args.ends[i],
    ValueKind.list,
    draft.bytes,
    draft.start,
    draft.end,
    NO_EXPIRY,
  );
  draft.clear();
}
