// DUMP and RESTORE: a value as bytes, for backups, for other servers, and for MIGRATE.

import { type ExpiryTime, NO_EXPIRY } from '@slotmesh/keyspace';
import { RdbError, type RdbRange } from '@slotmesh/rdb';
import type { Arguments, ReplyWriter } from '@slotmesh/resp';
import { integerOf, isWord } from '../../bytes/bytes.ts';
import { CommandBuffer } from '../../bytes/command-buffer.ts';
import { NOT_AN_INTEGER, SYNTAX_ERROR } from '../../data/errors.ts';
import { exactTime } from '../../data/expiry-time.ts';
import { deleteKey, findForRead, findForWrite, propagateDeletion } from '../../data/lookup.ts';
import { shownKey } from '../../dataset/errors.ts';
import { payloadErrorOf } from '../../dataset/payload-errors.ts';
import { isOfNewerServer, isPortable } from '../../dataset/payloads.ts';
import type { FamilyHandlers } from '../../engine/command-handler.ts';
import type { CommandContext } from '../../engine/context.ts';
import { refuseAsNode } from '../../engine/node-commands.ts';
import { KeyEventClass } from '../../services/notifications/key-events.ts';

const BUSY_KEY = 'BUSYKEY Target key name already exists.';
const BAD_DATA = 'ERR Bad data format';
const FREQUENCY_MAX = 255;
/** Idle times above it are all the same. */
const IDLE_SECONDS_MAX = 2 ** 40;

export const DUMPS: FamilyHandlers<'dumps'> = {
  dump: dumpCommand,
  restore: restoreCommand,
  'restore-asking': restoreAskingCommand,
};

function dumpCommand(context: CommandContext, args: Arguments, reply: ReplyWriter): void {
  if (findForRead(context, args, 1))
    reply.bulk(context.server.payloads.dumpFound(context.database));
  else reply.null();
}

interface RestoreOptions {
  replace: boolean;
  isAbsolute: boolean;
  idleMs: number | null;
  frequency: number | null;
}

/** What MIGRATE sends in a cluster. */
function restoreAskingCommand(context: CommandContext, args: Arguments, reply: ReplyWriter): void {
  if (refuseAsNode(context)) return;
  restoreCommand(context, args, reply);
  context.server.filePositions?.awaitSync(context.session);
}

function restoreCommand(context: CommandContext, args: Arguments, reply: ReplyWriter): void {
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
  const payload = rangeOf(args, 3);
  if (!loadPayload(context, args, payload)) return;
  const { payloads } = context.server;
  const { database, slot, nowMs } = context;
  const expireAtMs = expiryOf(ttlMs, options.isAbsolute, nowMs);
  const wasThere = options.replace && deleteKey(context, args, 1);
  // A replica keeps what has expired until its primary says that it goes.
  if (expireAtMs !== NO_EXPIRY && expireAtMs <= nowMs && context.deletesExpired) {
    payloads.discard();
    if (wasThere) {
      context.changed(args, 1, KeyEventClass.generic, 'del');
      propagateDeletion(context, args);
    }
    reply.simple('OK');
    return;
  }
  context.creating(args, 1);
  const isConverted = context.isPropagated && !isPortable(payload);
  payloads.store(database, slot, rangeOf(args, 1), expireAtMs);
  if (isConverted) propagateConverted(context, args, expireAtMs);
  payloads.release();
  if (options.idleMs !== null || options.frequency !== null) giveAccess(context, args, options);
  context.changed(args, 1, KeyEventClass.generic, 'restore');
  if (isConverted) context.dirty = false;
  else if (expireAtMs !== NO_EXPIRY && !options.isAbsolute && context.isPropagated) {
    const restore = context.propagateStart(args, 2);
    restore.integer(expireAtMs).argumentsFrom(args, 3).word('ABSTTL');
  }
  reply.simple('OK');
}

function rangeOf({ buffer, starts, ends }: Arguments, i: number): RdbRange {
  return { bytes: buffer, start: starts[i], end: ends[i] };
}

/** Sends the replicas a payload that they all can read, in place of the client's. */
function propagateConverted(
  context: CommandContext,
  args: Arguments,
  expireAtMs: ExpiryTime,
): void {
  const { payloads } = context.server;
  const payload = payloads.portable();
  const restore = new CommandBuffer().begin('RESTORE').argument(args, 1);
  restore.integer(expireAtMs === NO_EXPIRY ? 0 : expireAtMs).bytes(payload, 0, payload.length);
  context.propagate(restore.argumentsFrom(args, 4).word('ABSTTL'));
  for (const command of payloads.timeCommands(rangeOf(args, 1))) context.propagate(command);
}

function giveAccess(context: CommandContext, args: Arguments, options: RestoreOptions): void {
  if (!context.withoutTouch(() => findForWrite(context, args, 1))) return;
  context.database.setFoundAccess(options.idleMs, options.frequency, context.nowMs);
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

/** False: the client has got the error. */
function loadPayload(context: CommandContext, args: Arguments, payload: RdbRange): boolean {
  const { payloads, dataset, replication } = context.server;
  try {
    // Redis 8 leaves the checksum out of the payloads of its atomic migration, which the replicas of the target get as well.
    if (payloads.load(payload, context.isFromPrimary || dataset.isChecksumOptional)) {
      const refusal = payloads.refusalBy(replication);
      if (refusal === null) return true;
      context.error(refusal);
    } else context.error(payloads.lack === null ? BAD_DATA : `${BAD_DATA}: ${payloads.lack}`);
  } catch (thrown) {
    if (!(thrown instanceof RdbError)) throw thrown;
    const lacksType = thrown.code === 'UNSUPPORTED_TYPE' || thrown.code === 'UNKNOWN_OPCODE';
    if (lacksType && isOfNewerServer(payload)) {
      const key = shownKey(args.buffer.subarray(args.starts[1], args.ends[1]));
      context.error(`${BAD_DATA}: ${thrown.reason} (key ${key})`);
    } else context.error(payloadErrorOf(thrown, BAD_DATA));
  }
  return false;
}

/** When the key expires. As in the real server a sum that leaves 64 bits is a time long ago. */
function expiryOf(ttlMs: number | bigint, isAbsolute: boolean, nowMs: number): ExpiryTime {
  if (ttlMs === 0) return NO_EXPIRY;
  if (isAbsolute) return ttlMs;
  if (typeof ttlMs === 'number' && ttlMs + nowMs <= Number.MAX_SAFE_INTEGER) return ttlMs + nowMs;
  return exactTime(BigInt.asIntN(64, BigInt(ttlMs) + BigInt(nowMs)));
}
