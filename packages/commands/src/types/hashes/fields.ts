// Hot path: commands on single fields; bench in bench/execute.bench.ts.

import type { Hashes } from '@slotmesh/collections';
import type { Arguments, ReplyWriter } from '@slotmesh/resp';
import type { DataContext } from '../../data/context.ts';
import { fieldsRemoved, fieldsWritten, openHashForRead, openHashForWrite } from './open-hash.ts';

export function hsetCommand(context: DataContext, args: Arguments, reply: ReplyWriter): void {
  const added = setFields(context, args);
  if (added !== null) reply.integer(added);
}

export function hmsetCommand(context: DataContext, args: Arguments, reply: ReplyWriter): void {
  if (setFields(context, args) !== null) reply.simple('OK');
}

/** Returns how many fields are new. Null: the client has got the error. */
function setFields(context: DataContext, args: Arguments): number | null {
  if (args.count % 2 === 1) {
    context.arityError();
    return null;
  }
  const found = openHashForWrite(context, args);
  if (found === null) return null;
  const { hashes, draft } = context.collections;
  const added =
    found === false
      ? hashes.createOf(draft, args, 2, args.count)
      : hashes.putAll(args, 2, args.count);
  fieldsWritten(context, args, found, 'hset');
  return added;
}

export function hsetnxCommand(context: DataContext, args: Arguments, reply: ReplyWriter): void {
  const { buffer, starts, ends } = args;
  const found = openHashForWrite(context, args);
  if (found === null) return;
  const exists = found !== false && found.find(buffer, starts[2], ends[2]);
  if (!exists)
    setField(context, args, found, {
      bytes: buffer,
      start: starts[3],
      end: ends[3],
      event: 'hset',
    });
  reply.integer(exists ? 0 : 1);
}

/** Stores a value for the field of argument 2 in the hash of argument 1, which is open if it exists. The field keeps its expiry. */
export function setField(
  context: DataContext,
  args: Arguments,
  found: Hashes | false,
  value: {
    readonly bytes: Uint8Array;
    readonly start: number;
    readonly end: number;
    readonly event: string;
  },
): void {
  const { hashes, draft } = context.collections;
  if (found === false) hashes.create(draft);
  hashes.find(args.buffer, args.starts[2], args.ends[2]);
  const { hasExpired } = hashes;
  hashes.put(value.bytes, value.start, value.end, true);
  fieldsWritten(context, args, found, value.event);
  // Replicas still have the expired field.
  if (hasExpired && context.isPropagated) {
    const set = context.propagateAs('HSET').argument(args, 1).argument(args, 2);
    set.bytes(value.bytes, value.start, value.end);
  }
}

export function hgetCommand(context: DataContext, args: Arguments, reply: ReplyWriter): void {
  const hashes = openHashForRead(context, args);
  if (hashes !== null) writeFieldValue(hashes, args, 2, reply);
}

export function hmgetCommand(context: DataContext, args: Arguments, reply: ReplyWriter): void {
  const hashes = openHashForRead(context, args);
  if (hashes === null) return;
  reply.array(args.count - 2);
  for (let i = 2; i < args.count; i++) writeFieldValue(hashes, args, i, reply);
}

/** Writes the value of the field of argument `i`. */
function writeFieldValue(
  hashes: Hashes | false,
  args: Arguments,
  i: number,
  reply: ReplyWriter,
): void {
  if (hashes !== false && hashes.find(args.buffer, args.starts[i], args.ends[i])) {
    reply.bulk(hashes.valueBytes, hashes.valueStart, hashes.valueEnd);
  } else reply.null();
}

export function hdelCommand(context: DataContext, args: Arguments, reply: ReplyWriter): void {
  const hashes = openHashForWrite(context, args);
  if (hashes === null) return;
  let removed = 0;
  for (let i = 2; hashes !== false && i < args.count && hashes.count > 0; i++) {
    if (!hashes.find(args.buffer, args.starts[i], args.ends[i])) continue;
    hashes.remove();
    removed++;
  }
  if (hashes !== false && removed > 0) fieldsRemoved(context, args, hashes, 'hdel');
  reply.integer(removed);
}

export function hexistsCommand(context: DataContext, args: Arguments, reply: ReplyWriter): void {
  const hashes = openHashForRead(context, args);
  if (hashes === null) return;
  reply.integer(hashes !== false && hashes.find(args.buffer, args.starts[2], args.ends[2]) ? 1 : 0);
}

/** As in Valkey, expired fields count until they are deleted. */
export function hlenCommand(context: DataContext, args: Arguments, reply: ReplyWriter): void {
  const hashes = openHashForRead(context, args);
  if (hashes !== null) reply.integer(hashes === false ? 0 : hashes.storedCount);
}

export function hstrlenCommand(context: DataContext, args: Arguments, reply: ReplyWriter): void {
  const hashes = openHashForRead(context, args);
  if (hashes === null) return;
  const exists = hashes !== false && hashes.find(args.buffer, args.starts[2], args.ends[2]);
  reply.integer(exists ? hashes.valueEnd - hashes.valueStart : 0);
}
