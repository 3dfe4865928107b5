// OBJECT: how a value is stored and when it was used.

import { Form, formOf, isLarge, LARGE_ENCODING } from '@slotmesh/collections';
import { NO_EXPIRY, ValueKind } from '@slotmesh/keyspace';
import type { Arguments, ReplyWriter } from '@slotmesh/resp';
import { parseInteger } from '../../bytes/bytes.ts';
import { peekForRead } from '../../data/lookup.ts';
import type { CommandContext } from '../../engine/context.ts';

/** Valkey keeps a string beside its key if both fit in this many bytes, with their headers and the expiry. */
const EMBEDDED_BYTES_MAX = 128;
const HEADER_BYTES = 15;
/** A longer key has a header of two more bytes. */
const SHORT_KEY_BYTES_MAX = 31;
const EXPIRY_BYTES = 8;
const ADJUSTMENT = 'LRU and LFU data will take some time to adjust.';

/** What Valkey calls the encodings of small and of large collections. */
const ENCODINGS: ReadonlyMap<ValueKind, readonly [small: string, large: string]> = new Map([
  [ValueKind.list, ['listpack', 'quicklist']],
  [ValueKind.set, ['listpack', 'hashtable']],
  [ValueKind.zset, ['listpack', 'skiplist']],
  [ValueKind.hash, ['listpack', 'hashtable']],
  [ValueKind.stream, ['stream', 'stream']],
]);

/** What Valkey would call the encoding of the value that `find` has found. */
export function encodingOf(context: CommandContext, keyBytes: number): string {
  const { foundKind, foundBytes, foundStart, foundEnd, foundExpireAtMs } = context.database;
  const names = ENCODINGS.get(foundKind);
  if (names !== undefined) {
    if (formOf(foundBytes, foundStart) === Form.intset) return 'intset';
    // A list may be a tree here while it is a listpack in Valkey.
    const isList = foundKind === ValueKind.list;
    const large = isList
      ? foundBytes[foundStart] >= LARGE_ENCODING
      : isLarge(foundBytes, foundStart);
    return names[large ? 1 : 0];
  }
  if (parseInteger(foundBytes, foundStart, foundEnd) !== null) return 'int';
  const headerBytes =
    HEADER_BYTES +
    (keyBytes > SHORT_KEY_BYTES_MAX ? 2 : 0) +
    (foundExpireAtMs === NO_EXPIRY ? 0 : EXPIRY_BYTES);
  return headerBytes + keyBytes + foundEnd - foundStart <= EMBEDDED_BYTES_MAX ? 'embstr' : 'raw';
}

export function objectEncodingCommand(
  context: CommandContext,
  args: Arguments,
  reply: ReplyWriter,
): void {
  if (peekForRead(context, args, 2)) reply.text(encodingOf(context, args.ends[2] - args.starts[2]));
  else reply.null();
}

export function objectRefcountCommand(
  context: CommandContext,
  args: Arguments,
  reply: ReplyWriter,
): void {
  if (peekForRead(context, args, 2)) reply.integer(1);
  else reply.null();
}

const isLfu = (context: CommandContext): boolean =>
  context.server.settings.memory.policy.endsWith('lfu');

export function objectIdletimeCommand(
  context: CommandContext,
  args: Arguments,
  reply: ReplyWriter,
): void {
  if (!peekForRead(context, args, 2)) reply.null();
  else if (isLfu(context)) {
    context.error(
      'ERR An LFU maxmemory policy is selected, idle time not tracked. Please note that when ' +
        `switching between policies at runtime ${ADJUSTMENT}`,
    );
  } else reply.integer(Math.floor(context.database.foundIdleMs / 1000));
}

export function objectFreqCommand(
  context: CommandContext,
  args: Arguments,
  reply: ReplyWriter,
): void {
  if (!peekForRead(context, args, 2)) reply.null();
  else if (!isLfu(context)) {
    context.error(
      'ERR An LFU maxmemory policy is not selected, access frequency not tracked. Please note ' +
        `that when switching between policies at runtime ${ADJUSTMENT}`,
    );
  } else reply.integer(context.database.foundFrequency);
}
