// DUMP and RESTORE: a value as bytes, for backups, for other servers, and for MIGRATE.

import type { ValueCell } from '@slotmesh/collections';
import { type Database, type ExpiryTime, NO_EXPIRY, ValueKind } from '@slotmesh/keyspace';
import { DumpWriter, RdbError, type RdbString, RdbType, visitDumpPayload } from '@slotmesh/rdb';
import type { Arguments, ReplyWriter } from '@slotmesh/resp';
import { integerOf, isWord } from '../bytes/bytes.ts';
import { CommandBuffer } from '../bytes/command-buffer.ts';
import { NOT_AN_INTEGER, SYNTAX_ERROR } from '../data/errors.ts';
import { exactTime } from '../data/expiry-time.ts';
import { deleteKey, findForRead, findForWrite, propagateDeletion } from '../data/lookup.ts';
import type { CommandContext } from '../engine/context.ts';
import { refuseAsNode } from '../engine/node-commands.ts';
import type { ServerState } from '../engine/server-state.ts';
import { KeyEventClass } from '../services/notifications/key-events.ts';
import { CollectionWriter } from './collections/collection-writer.ts';
import { type DataFormat, rdbVersionOf } from './data-format.ts';
import { DATASET_LIMITS } from './limits.ts';
import { payloadErrorOf } from './payload-errors.ts';
import { fieldTimeCommands, isPortable, portablePayload } from './portable-restore.ts';

const BUSY_KEY = 'BUSYKEY Target key name already exists.';
const BAD_DATA = 'ERR Bad data format';
const FREQUENCY_MAX = 255;
/** Idle times above it are all the same. */
const IDLE_SECONDS_MAX = 2 ** 40;

export function dumpCommand(context: CommandContext, args: Arguments, reply: ReplyWriter): void {
  if (!findForRead(context, args, 1)) {
    reply.null();
    return;
  }
  reply.bulk(dumpOfFound(context.server, context.database));
}

/** The payload of the value that was found last. */
export function dumpOfFound(
  server: ServerState,
  database: Database,
  format: DataFormat = 'redis',
): Uint8Array {
  const { foundKind, foundBytes, foundStart, foundEnd, foundCell } = database;
  if (foundKind !== ValueKind.string) return dumpOfCollection(server, foundKind, foundCell, format);
  const writer = dumpWriter(server, format);
  writer.begin(RdbType.string).string(foundBytes, foundStart, foundEnd);
  return writer.finish();
}

/** The payload of a value that is no string. */
export function dumpOfCollection(
  server: ServerState,
  kind: ValueKind,
  value: ValueCell,
  format: DataFormat = 'redis',
): Uint8Array {
  const writer = dumpWriter(server, format);
  const collectionWriter =
    format === 'redis'
      ? server.collectionWriter
      : new CollectionWriter(server.keyspace.collections, format);
  collectionWriter.write(kind, value, (type) => writer.begin(type));
  return writer.finish();
}

function dumpWriter({ settings }: ServerState, format: DataFormat): DumpWriter {
  return new DumpWriter({ version: rdbVersionOf(format), compression: settings.compressesDumps });
}

interface RestoreOptions {
  replace: boolean;
  isAbsolute: boolean;
  idleMs: number | null;
  frequency: number | null;
}

/** What MIGRATE sends in a cluster. */
export function restoreAskingCommand(
  context: CommandContext,
  args: Arguments,
  reply: ReplyWriter,
): void {
  if (refuseAsNode(context)) return;
  restoreCommand(context, args, reply);
  context.server.filePositions?.awaitSync(context.session);
}

export function restoreCommand(context: CommandContext, args: Arguments, reply: ReplyWriter): void {
  const options = optionsOf(context, args);
  if (options === null) return;
  if (!options.replace && findForWrite(context, args, 1)) {
    context.error(BUSY_KEY);
    return;
  }
  const ttlMs = integerOf(args, 2);
  if (ttlMs === null || ttlMs < 0) {
    context.error(ttlMs === null ? NOT_AN_INTEGER : 'ERR Invalid TTL value, must be >= 0');
    return;
  }
  const value = loadValue(context, args);
  if (value === undefined) return;
  const { database, slot, nowMs } = context;
  const expireAtMs = expiryOf(ttlMs, options.isAbsolute, nowMs);
  const wasThere = options.replace && deleteKey(context, args, 1);
  // A replica keeps what has expired until its primary says that it goes.
  if (expireAtMs !== NO_EXPIRY && expireAtMs <= nowMs && context.deletesExpired) {
    if (value === null) context.server.collectionLoader.discard();
    if (wasThere) {
      context.changed(args, 1, KeyEventClass.generic, 'del');
      propagateDeletion(context, args);
    }
    reply.simple('OK');
    return;
  }
  context.creating(args, 1);
  const { buffer, starts, ends } = args;
  const isConverted = context.isPropagated && !isPortable(buffer, starts[3], ends[3]);
  if (value === null) {
    const { kind, value: cell } = context.server.collectionLoader;
    const { bytes, start, end } = cell;
    database.setCollection(slot, buffer, starts[1], ends[1], kind, bytes, start, end, expireAtMs);
  } else {
    const { bytes, start, end } = value;
    database.setValue(slot, buffer, starts[1], ends[1], bytes, start, end, expireAtMs);
  }
  if (isConverted) propagateConverted(context, args, value, expireAtMs);
  if (value === null) context.server.collectionLoader.release();
  if (options.idleMs !== null || options.frequency !== null) giveAccess(context, args, options);
  context.changed(args, 1, KeyEventClass.generic, 'restore');
  if (isConverted) context.dirty = false;
  else if (expireAtMs !== NO_EXPIRY && !options.isAbsolute && context.isPropagated) {
    const restore = context.propagateStart(args, 2);
    restore.integer(expireAtMs).argumentsFrom(args, 3).word('ABSTTL');
  }
  reply.simple('OK');
}

/** Sends the replicas a payload that they all can read, in place of the client's. `value` is that of {@link loadValue}. */
function propagateConverted(
  { server, session }: CommandContext,
  args: Arguments,
  value: RdbString | null,
  expireAtMs: ExpiryTime,
): void {
  const payload = portablePayload(server, value);
  const restore = new CommandBuffer().begin('RESTORE').argument(args, 1);
  restore.integer(expireAtMs === NO_EXPIRY ? 0 : expireAtMs).bytes(payload, 0, payload.length);
  server.propagation.add(session.database, restore.argumentsFrom(args, 4).word('ABSTTL'), false);
  if (value !== null) return;
  const key = { bytes: args.buffer, start: args.starts[1], end: args.ends[1] };
  for (const command of fieldTimeCommands(server, key)) {
    server.propagation.add(session.database, command, false);
  }
}

function giveAccess(context: CommandContext, args: Arguments, options: RestoreOptions): void {
  const { database, nowMs } = context;
  const { touchOnFind } = database;
  database.touchOnFind = false;
  const isThere = findForWrite(context, args, 1);
  database.touchOnFind = touchOnFind;
  if (isThere) database.setFoundAccess(options.idleMs, options.frequency, nowMs);
}

function optionsOf(context: CommandContext, args: Arguments): RestoreOptions | null {
  const options: RestoreOptions = {
    replace: false,
    isAbsolute: false,
    idleMs: null,
    frequency: null,
  };
  for (let i = 4; i < args.count; i++) {
    const hasNext = i + 1 < args.count;
    if (isWord(args, i, 'REPLACE')) options.replace = true;
    else if (isWord(args, i, 'ABSTTL')) options.isAbsolute = true;
    else if (isWord(args, i, 'IDLETIME') && hasNext && options.frequency === null) {
      const seconds = integerOf(args, ++i);
      if (seconds === null || seconds < 0) {
        const isNumber = seconds !== null;
        context.error(isNumber ? 'ERR Invalid IDLETIME value, must be >= 0' : NOT_AN_INTEGER);
        return null;
      }
      options.idleMs = Math.min(Number(seconds), IDLE_SECONDS_MAX) * 1000;
    } else if (isWord(args, i, 'FREQ') && hasNext && options.idleMs === null) {
      const frequency = integerOf(args, ++i);
      if (frequency === null || frequency < 0 || frequency > FREQUENCY_MAX) {
        const isNumber = frequency !== null;
        context.error(
          isNumber ? 'ERR Invalid FREQ value, must be >= 0 and <= 255' : NOT_AN_INTEGER,
        );
        return null;
      }
      options.frequency = Number(frequency);
    } else {
      context.error(SYNTAX_ERROR);
      return null;
    }
  }
  return options;
}

/**
 * The string in argument 3, or null if it is a collection, which the loader of the server has then. Undefined: it is neither, and the client
 * has got the error.
 */
function loadValue(context: CommandContext, args: Arguments): RdbString | null | undefined {
  const loader = context.server.collectionLoader;
  let error = BAD_DATA;
  try {
    // Redis 8 leaves the checksum out of the payloads of its atomic migration, which the replicas of the target get as well.
    const options = {
      limits: DATASET_LIMITS,
      isChecksumOptional:
        context.session.isPrimaryLink || context.server.dataset.isChecksumOptional,
    };
    const value = visitDumpPayload(args.buffer, args.starts[3], args.ends[3], loader, options);
    if (value?.type === 'string') return value;
    if (value === null) return null;
  } catch (thrown) {
    if (!(thrown instanceof RdbError)) throw thrown;
    error = payloadErrorOf(thrown, BAD_DATA);
  }
  loader.discard();
  context.error(error);
  return undefined;
}

/** When the key expires. As in the real server a sum that leaves 64 bits is a time long ago. */
function expiryOf(ttlMs: number | bigint, isAbsolute: boolean, nowMs: number): ExpiryTime {
  if (ttlMs === 0) return NO_EXPIRY;
  if (isAbsolute) return ttlMs;
  if (typeof ttlMs === 'number' && ttlMs + nowMs <= Number.MAX_SAFE_INTEGER) return ttlMs + nowMs;
  return exactTime(BigInt.asIntN(64, BigInt(ttlMs) + BigInt(nowMs)));
}
