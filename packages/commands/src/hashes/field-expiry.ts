// Commands on fields that expire, as in Redis 8: HEXPIRE and its kin, HTTL and its kin, HPERSIST, HGETDEL, HGETEX and HSETEX.

import type { Hashes } from '@slotmesh/collections';
import { ValueKind } from '@slotmesh/keyspace';
import type { Arguments, ReplyWriter } from '@slotmesh/resp';
import { CommandBuffer } from '../bytes/command-buffer.ts';
import { storeDraft } from '../engine/collection-keys.ts';
import type { CommandHandler } from '../engine/command-handler.ts';
import type { CommandContext } from '../engine/context.ts';
import { SYNTAX_ERROR } from '../engine/errors.ts';
import {
  MILLISECONDS,
  SECONDS,
  type TimeUnit,
  UNIX_MILLISECONDS,
  UNIX_SECONDS,
} from '../engine/expiry-time.ts';
import { KeyEventClass } from '../notifications/key-events.ts';
import {
  type FieldOptions,
  fieldOptionsOf,
  fieldTimeAt,
  type OptionGroup,
  plainFieldsOf,
} from './field-options.ts';
import { fieldsRemoved, openHashForRead, openHashForWrite, scheduleFields } from './open-hash.ts';

/** Replies for each field. */
const NO_FIELD = -2;
const NO_EXPIRY = -1;
const NOT_MET = 0;
const DONE = 1;
const DELETED = 2;

const LIFETIMES = ['EX', 'PX', 'EXAT', 'PXAT'];
const SEVERAL_CONDITIONS = 'ERR Multiple condition flags specified';
/** As in Valkey, XX goes together with GT or LT. */
const CONDITIONS: readonly OptionGroup[] = [
  { words: ['NX', 'XX'], conflict: SEVERAL_CONDITIONS },
  { words: ['GT', 'LT'], conflict: SEVERAL_CONDITIONS },
];
const OPTIONS_OF_HGETEX: OptionGroup = {
  words: [...LIFETIMES, 'PERSIST'],
  conflict: 'ERR Only one of EX, PX, EXAT, PXAT or PERSIST arguments can be specified',
};
const OPTIONS_OF_HSETEX: readonly OptionGroup[] = [
  {
    words: [...LIFETIMES, 'KEEPTTL'],
    conflict: 'ERR Only one of EX, PX, EXAT, PXAT or KEEPTTL arguments can be specified',
  },
  { words: ['FNX', 'FXX'], conflict: 'ERR Only one of FXX or FNX arguments can be specified' },
  { words: ['NX', 'XX'], conflict: SYNTAX_ERROR },
];
const BAD_COUNT = 'ERR invalid number of fields';

function find(hashes: Hashes | false, args: Arguments, i: number): hashes is Hashes {
  return hashes !== false && hashes.find(args.buffer, args.starts[i], args.ends[i]);
}

/** Whether a field is deleted that gets this time. On a replica it waits for the primary's HDEL. */
function isOver(context: CommandContext, timeMs: number): boolean {
  return timeMs <= context.nowMs && context.deletesExpired;
}

// ---- changes of several fields -------------------------------------------------------------------------------------

/** The fields of arguments `changed` have got this expiry, 0 = none. `beforeMs` is what `nextExpiryMs` was before. */
function fieldsTimed(
  context: CommandContext,
  args: Arguments,
  hashes: Hashes,
  { changed, timeMs, beforeMs }: { changed: readonly number[]; timeMs: number; beforeMs: number },
): void {
  scheduleFields(context, args, hashes, beforeMs);
  context.changed(args, 1, KeyEventClass.hash, timeMs === 0 ? 'hpersist' : 'hexpire');
  if (!context.isPropagated) return;
  const command = context.propagateAs(timeMs === 0 ? 'HPERSIST' : 'HPEXPIREAT').argument(args, 1);
  if (timeMs !== 0) command.integer(timeMs);
  command.word('FIELDS').integer(changed.length);
  for (const i of changed) command.argument(args, i);
}

/** The fields of arguments `removed` have been deleted. */
function fieldsDeleted(
  context: CommandContext,
  args: Arguments,
  hashes: Hashes,
  removed: readonly number[],
): void {
  fieldsRemoved(context, args, hashes);
  if (!context.isPropagated || context.isReplaced) return;
  const command = context.propagateAs('HDEL').argument(args, 1);
  for (const i of removed) command.argument(args, i);
}

// ---- HEXPIRE and its kin -------------------------------------------------------------------------------------------

function expireCommand(unit: TimeUnit): CommandHandler {
  return (context, args, reply) => {
    const hashes = openHashForWrite(context, args);
    if (hashes === null) return;
    const timeMs = fieldTimeAt(context, args, 2, unit);
    if (timeMs === null) return;
    const countError = 'ERR Parameter `numFields` should be greater than 0';
    const options = fieldOptionsOf(context, args, 3, { groups: CONDITIONS, countError });
    if (options === null) return;
    const [presence, order] = options.chosen;
    if (presence === 'NX' && order !== '') context.error(SEVERAL_CONDITIONS);
    else expireFields(context, args, reply, hashes, { ...options, timeMs });
  };
}

export const hexpireCommand: CommandHandler = expireCommand(SECONDS);
export const hpexpireCommand: CommandHandler = expireCommand(MILLISECONDS);
export const hexpireatCommand: CommandHandler = expireCommand(UNIX_SECONDS);
export const hpexpireatCommand: CommandHandler = expireCommand(UNIX_MILLISECONDS);

function expireFields(
  context: CommandContext,
  args: Arguments,
  reply: ReplyWriter,
  hashes: Hashes | false,
  { chosen, timeMs, first, end }: FieldOptions,
): void {
  const isDeleted = isOver(context, timeMs);
  const beforeMs = hashes === false ? 0 : hashes.nextExpiryMs;
  const changed: number[] = [];
  reply.array(end - first);
  for (let i = first; i < end; i++) {
    if (!find(hashes, args, i)) reply.integer(NO_FIELD);
    else if (!chosen.every((condition) => isMet(condition, hashes.expireAtMs, timeMs)))
      reply.integer(NOT_MET);
    else {
      if (isDeleted) hashes.remove();
      else hashes.expire(timeMs);
      reply.integer(isDeleted ? DELETED : DONE);
      changed.push(i);
    }
  }
  if (hashes === false || changed.length === 0) return;
  if (isDeleted) fieldsDeleted(context, args, hashes, changed);
  else fieldsTimed(context, args, hashes, { changed, timeMs, beforeMs });
}

/** A field without an expiry lives longer than all others. */
function isMet(condition: string, nowSetMs: number, timeMs: number): boolean {
  if (condition === 'NX') return nowSetMs === 0;
  if (condition === 'XX') return nowSetMs !== 0;
  if (condition === 'GT') return nowSetMs !== 0 && timeMs > nowSetMs;
  return condition !== 'LT' || nowSetMs === 0 || timeMs < nowSetMs;
}

// ---- HTTL and its kin ----------------------------------------------------------------------------------------------

function timeCommand(unit: TimeUnit): CommandHandler {
  return (context, args, reply) => {
    const hashes = openHashForRead(context, args);
    const fields = hashes === null ? null : plainFieldsOf(context, args);
    if (hashes === null || fields === null) return;
    reply.array(fields.end - fields.first);
    for (let i = fields.first; i < fields.end; i++) {
      const timeMs = find(hashes, args, i) ? hashes.expireAtMs : null;
      if (timeMs === null) reply.integer(NO_FIELD);
      else if (timeMs === 0) reply.integer(NO_EXPIRY);
      else {
        const leftMs = unit.isRelative ? timeMs - context.nowMs : timeMs;
        reply.integer(Math.ceil(leftMs / unit.factorMs));
      }
    }
  };
}

export const httlCommand: CommandHandler = timeCommand(SECONDS);
export const hpttlCommand: CommandHandler = timeCommand(MILLISECONDS);
export const hexpiretimeCommand: CommandHandler = timeCommand(UNIX_SECONDS);
export const hpexpiretimeCommand: CommandHandler = timeCommand(UNIX_MILLISECONDS);

export function hpersistCommand(
  context: CommandContext,
  args: Arguments,
  reply: ReplyWriter,
): void {
  const hashes = openHashForWrite(context, args);
  const fields = hashes === null ? null : plainFieldsOf(context, args);
  if (hashes === null || fields === null) return;
  const changed: number[] = [];
  reply.array(fields.end - fields.first);
  for (let i = fields.first; i < fields.end; i++) {
    if (!find(hashes, args, i)) reply.integer(NO_FIELD);
    else if (hashes.expireAtMs === 0) reply.integer(NO_EXPIRY);
    else {
      hashes.expire(0);
      reply.integer(DONE);
      changed.push(i);
    }
  }
  if (hashes === false || changed.length === 0) return;
  fieldsTimed(context, args, hashes, { changed, timeMs: 0, beforeMs: hashes.nextExpiryMs });
}

// ---- reading and changing at once ----------------------------------------------------------------------------------

/** Writes the value of the field of argument `i`. Returns whether there is one. */
function writeValue(
  hashes: Hashes | false,
  args: Arguments,
  i: number,
  reply: ReplyWriter,
): hashes is Hashes {
  const exists = find(hashes, args, i);
  if (exists) reply.bulk(hashes.valueBytes, hashes.valueStart, hashes.valueEnd);
  else reply.null();
  return exists;
}

export function hgetdelCommand(context: CommandContext, args: Arguments, reply: ReplyWriter): void {
  const hashes = openHashForWrite(context, args);
  const fields = hashes === null ? null : plainFieldsOf(context, args);
  if (hashes === null || fields === null) return;
  const removed: number[] = [];
  reply.array(fields.end - fields.first);
  for (let i = fields.first; i < fields.end; i++) {
    if (!writeValue(hashes, args, i, reply)) continue;
    hashes.remove();
    removed.push(i);
  }
  if (hashes !== false && removed.length > 0) fieldsDeleted(context, args, hashes, removed);
}

export function hgetexCommand(context: CommandContext, args: Arguments, reply: ReplyWriter): void {
  const hashes = openHashForWrite(context, args);
  if (hashes === null) return;
  const groups = [OPTIONS_OF_HGETEX];
  const options = fieldOptionsOf(context, args, 2, { groups, countError: BAD_COUNT });
  if (options === null) return;
  const { chosen, timeMs, first, end } = options;
  const [option] = chosen;
  const isDeleted = option !== '' && option !== 'PERSIST' && isOver(context, timeMs);
  const beforeMs = hashes === false ? 0 : hashes.nextExpiryMs;
  const changed: number[] = [];
  reply.array(end - first);
  for (let i = first; i < end; i++) {
    if (!writeValue(hashes, args, i, reply) || option === '') continue;
    if (option === 'PERSIST' && hashes.expireAtMs === 0) continue;
    if (isDeleted) hashes.remove();
    else hashes.expire(timeMs);
    changed.push(i);
  }
  if (hashes === false || changed.length === 0) return;
  if (isDeleted) fieldsDeleted(context, args, hashes, changed);
  else fieldsTimed(context, args, hashes, { changed, timeMs, beforeMs });
}

export function hsetexCommand(context: CommandContext, args: Arguments, reply: ReplyWriter): void {
  const found = openHashForWrite(context, args);
  if (found === null) return;
  const options = fieldOptionsOf(context, args, 2, {
    groups: OPTIONS_OF_HSETEX,
    countError: BAD_COUNT,
    wordsPerField: 2,
  });
  if (options === null) return;
  const { chosen, first, end } = options;
  const [, condition, keyCondition] = chosen;
  if (keyCondition === (found === false ? 'XX' : 'NX')) {
    reply.integer(0);
    return;
  }
  for (let i = first; i < end && condition !== ''; i += 2) {
    if (find(found, args, i) === (condition === 'FXX')) continue;
    reply.integer(0);
    return;
  }
  setFields(context, args, found, options);
  reply.integer(1);
}

function setFields(
  context: CommandContext,
  args: Arguments,
  found: Hashes | false,
  { chosen: [lifetime], timeMs, first, end }: FieldOptions,
): void {
  const { hashes, draft } = context.server.keyspace.collections;
  const expires = lifetime !== '' && lifetime !== 'KEEPTTL';
  const isDeleted = expires && isOver(context, timeMs);
  if (found === false) hashes.create(draft);
  const beforeMs = hashes.nextExpiryMs;
  const fields: number[] = [];
  for (let i = first; i < end; i += 2) {
    hashes.find(args.buffer, args.starts[i], args.ends[i]);
    if (hashes.hasExpired && lifetime === 'KEEPTTL') persistAtReplicas(context, args, i);
    hashes.put(args.buffer, args.starts[i + 1], args.ends[i + 1], lifetime === 'KEEPTTL');
    if (expires && !isDeleted) hashes.expire(timeMs);
    fields.push(i);
  }
  if (found === false) storeDraft(context, args, 1, ValueKind.hash);
  else scheduleFields(context, args, hashes, beforeMs);
  context.changed(args, 1, KeyEventClass.hash, 'hset');
  if (isDeleted) {
    // The new fields have no expiry, so the hash is still there.
    const stored = openHashForWrite(context, args) as Hashes;
    for (const i of fields) if (find(stored, args, i)) stored.remove();
    fieldsDeleted(context, args, stored, fields);
    return;
  }
  if (expires) context.noted(args, 1, KeyEventClass.hash, 'hexpire');
  if (!context.isPropagated) return;
  // Without conditions, and in the order that Redis and Valkey both read.
  const isPlain = !expires && (lifetime === '' || beforeMs === 0);
  const command = context.propagateAs(isPlain ? 'HSET' : 'HSETEX').argument(args, 1);
  if (expires) command.word('PXAT').integer(timeMs);
  else if (!isPlain) command.word('KEEPTTL');
  if (!isPlain) command.word('FIELDS').integer(fields.length);
  for (let i = first; i < end; i++) command.argument(args, i);
}

/** Replicas still have the expired field of argument `i`. KEEPTTL would keep its time there. */
function persistAtReplicas(context: CommandContext, args: Arguments, i: number): void {
  if (!context.isPropagated) return;
  const command = new CommandBuffer().begin('HPERSIST').argument(args, 1);
  command.word('FIELDS').integer(1).argument(args, i);
  context.server.propagation.without(context.session.database, command, false);
}
