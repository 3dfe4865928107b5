// HINCRBY and HINCRBYFLOAT.

import type { Hashes } from '@slotmesh/collections';
import type { Arguments, ReplyWriter } from '@slotmesh/resp';
import {
  integerLength,
  integerOf,
  latin1Of,
  parseInteger,
  writeInteger,
} from '../../bytes/bytes.ts';
import { isPlainDecimal } from '../../bytes/decimal-sum.ts';
import { LongDouble } from '../../bytes/long-double.ts';
import type { DataContext } from '../../data/context.ts';
import { NOT_A_FLOAT, NOT_AN_INTEGER } from '../../data/errors.ts';
import { floatSum, sumOf } from '../strings/counters.ts';
import { setField } from './fields.ts';
import { openHashForWrite } from './open-hash.ts';

const VALUE_NOT_A_FLOAT = 'ERR hash value is not a float';
const DIGITS_MAX = 20;
const digits: Uint8Array = new Uint8Array(DIGITS_MAX);

/** Shows the value of the field of argument 2. */
function findField(found: Hashes | false, args: Arguments): found is Hashes {
  return found !== false && found.find(args.buffer, args.starts[2], args.ends[2]);
}

export function hincrbyCommand(context: DataContext, args: Arguments, reply: ReplyWriter): void {
  const by = integerOf(args, 3);
  if (by === null) {
    context.error(NOT_AN_INTEGER);
    return;
  }
  const found = openHashForWrite(context, args);
  if (found === null) return;
  const value = findField(found, args)
    ? parseInteger(found.valueBytes, found.valueStart, found.valueEnd)
    : 0;
  if (value === null) {
    context.error('ERR hash value is not an integer');
    return;
  }
  const sum = sumOf(value, by);
  if (sum === null) {
    context.error('ERR increment or decrement would overflow');
    return;
  }
  const end = integerLength(sum);
  writeInteger(digits, 0, end, sum);
  setField(context, args, found, { bytes: digits, start: 0, end, event: 'hincrby' });
  reply.integer(sum);
}

export function hincrbyfloatCommand(
  context: DataContext,
  args: Arguments,
  reply: ReplyWriter,
): void {
  if (!isPlainDecimal(args.buffer, args.starts[3], args.ends[3])) {
    const by = LongDouble.parse(latin1Of(args, 3));
    if (by === null || !by.isFinite) {
      context.error(by === null ? NOT_A_FLOAT : 'ERR value is NaN or Infinity');
      return;
    }
  }
  const found = openHashForWrite(context, args);
  if (found === null) return;
  const text = findField(found, args)
    ? floatSum(
        context,
        args,
        3,
        found.valueBytes,
        found.valueStart,
        found.valueEnd,
        VALUE_NOT_A_FLOAT,
      )
    : floatSum(context, args, 3);
  if (text === null) return;
  setField(context, args, found, {
    bytes: text,
    start: 0,
    end: text.length,
    event: 'hincrbyfloat',
  });
  // Another machine may compute another sum.
  if (context.isPropagated) {
    const isExpiring = found !== false && found.expireAtMs !== 0;
    const set = context.propagateAs(isExpiring ? 'HSETEX' : 'HSET').argument(args, 1);
    if (isExpiring) set.word('KEEPTTL').word('FIELDS').word('1');
    set.argument(args, 2).bytes(text, 0, text.length);
  }
  reply.bulk(text);
}
