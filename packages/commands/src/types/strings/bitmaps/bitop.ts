// BITOP: a string made of others, bit by bit. Shorter strings and missing keys count as zeros.

import { NO_EXPIRY } from '@slotmesh/keyspace';
import type { Arguments, ReplyWriter } from '@slotmesh/resp';
import { isWord } from '../../../bytes/bytes.ts';
import { type DataContext, KeyEventClass } from '../../../data/context.ts';
import { SYNTAX_ERROR } from '../../../data/errors.ts';
import { deleteKey, findStringForRead } from '../../../data/lookup.ts';
import { requireWorkingMemory } from '../../../data/results/working-memory.ts';
import { reuseString } from '../reuse.ts';
import { type Bitmap, combineBitmaps, type Operation, takesUnion } from './combine.ts';

/** Redis 7.0 has only these. */
const CLASSIC: readonly Operation[] = ['AND', 'OR', 'XOR', 'NOT'];
const OPERATIONS: readonly Operation[] = [...CLASSIC, 'DIFF', 'DIFF1', 'ANDOR', 'ONE'];
const EMPTY: Bitmap = { bytes: new Uint8Array(0), start: 0, end: 0 };
/** What a source takes on the JavaScript heap. */
const BYTES_PER_SOURCE = 56;

export function bitopCommand(context: DataContext, args: Arguments, reply: ReplyWriter): void {
  const operation = OPERATIONS.find((word) => isWord(args, 1, word));
  if (operation === undefined) {
    context.error(SYNTAX_ERROR);
    return;
  }
  if (operation === 'NOT' && args.count !== 4) {
    context.error('ERR BITOP NOT must be called with a single source key.');
    return;
  }
  if (takesUnion(operation) && args.count < 5) {
    context.error(`ERR BITOP ${operation} must be called with at least two source keys.`);
    return;
  }
  const sources = sourcesOf(context, args);
  if (sources === null) return;
  const length = sources.reduce((most, { start, end }) => Math.max(most, end - start), 0);
  const isRewritten = context.isPropagated && !CLASSIC.includes(operation);
  if (length === 0) {
    if (deleteKey(context, args, 2)) context.changed(args, 2, KeyEventClass.generic, 'del');
    if (isRewritten) context.propagateAs('DEL').argument(args, 2);
  } else {
    const { bytes, start, end } = store(context, args, operation, sources, length);
    context.changed(args, 2, KeyEventClass.string, 'set');
    if (isRewritten) context.propagateAs('SET').argument(args, 2).bytes(bytes, start, end);
  }
  reply.integer(length);
}

/** The values where they are stored: a lookup moves no other key. Null if one is no string; the client has got the error then. */
function sourcesOf(context: DataContext, args: Arguments): Bitmap[] | null {
  requireWorkingMemory(context, args.count * BYTES_PER_SOURCE);
  const sources: Bitmap[] = [];
  for (let i = 3; i < args.count; i++) {
    const found = findStringForRead(context, args, i);
    if (found === null) return null;
    sources.push(found ? foundBitmap(context) : EMPTY);
  }
  return sources;
}

function foundBitmap({ database }: DataContext): Bitmap {
  return { bytes: database.foundBytes, start: database.foundStart, end: database.foundEnd };
}

function store(
  context: DataContext,
  args: Arguments,
  operation: Operation,
  sources: readonly Bitmap[],
  length: number,
): Bitmap {
  const { database } = context;
  const slot = context.slotOf(args, 2);
  const { buffer, starts, ends } = args;
  context.creating(args, 2);
  const isInPlace = reuseString(context, args, 2, length, NO_EXPIRY);
  const result = isInPlace
    ? foundBitmap(context)
    : { bytes: new Uint8Array(length), start: 0, end: length };
  combineBitmaps(operation, sources, result);
  if (!isInPlace)
    database.setValue(slot, buffer, starts[2], ends[2], result.bytes, 0, length, NO_EXPIRY);
  return result;
}
