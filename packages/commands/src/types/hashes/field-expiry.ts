// Commands on fields that expire, as in Valkey 9: HEXPIRE and its kin, HTTL and its kin, HPERSIST, HGETDEL, HGETEX and HSETEX.

import type { Hashes } from '@slotmesh/collections';
import { NO_EXPIRY } from '@slotmesh/keyspace';
import type { Arguments, ReplyWriter } from '@slotmesh/resp';
import { CommandBuffer } from '../../bytes/command-buffer.ts';
import { type DataContext, type DataHandler, KeyEventClass } from '../../data/context.ts';
import { SYNTAX_ERROR } from '../../data/errors.ts';
import { allows, conditionsOf } from '../../data/expiry-conditions.ts';
import {
  MILLISECONDS,
  SECONDS,
  type TimeUnit,
  UNIX_MILLISECONDS,
  UNIX_SECONDS,
} from '../../data/expiry-time.ts';
import { NumberList } from '../../data/results/number-list.ts';
import {
  EXPIRY_OPTIONS,
  expiryUnitOf,
  type GivenOptions,
  optionsOf,
  SetOption,
} from '../strings/set-options.ts';
import {
  BAD_COUNT,
  type FieldArguments,
  type FieldRange,
  fieldArgumentsOf,
  fieldTimeAt,
  plainFieldsOf,
} from './field-options.ts';
import {
  fieldsRemoved,
  fieldsWritten,
  openHashForRead,
  openHashForWrite,
  scheduleFields,
} from './open-hash.ts';

/** Replies for each field. */
const NO_FIELD = -2;
const PERSISTENT = -1;
const NOT_MET = 0;
const DONE = 1;
const DELETED = 2;

const OPTIONS_OF_HGETEX = EXPIRY_OPTIONS | SetOption.persist;
const OPTIONS_OF_HSETEX =
  EXPIRY_OPTIONS | SetOption.keepTtl | SetOption.nx | SetOption.xx | SetOption.fnx | SetOption.fxx;

/** One list serves all commands. */
const FIELDS = new NumberList();

function noFields(): NumberList {
  FIELDS.clear();
  return FIELDS;
}

/** The time of EX, PX, EXAT or PXAT; 0 without one. Null: the client has got the error. */
function givenTime(
  context: DataContext,
  { options: { options, expiryAt }, words }: FieldArguments<GivenOptions>,
): number | null {
  return expiryAt === 0 ? 0 : fieldTimeAt(context, words, expiryAt, expiryUnitOf(options));
}

function find(hashes: Hashes | false, args: Arguments, i: number): hashes is Hashes {
  return hashes !== false && hashes.find(args.buffer, args.starts[i], args.ends[i]);
}

/** When the field of argument `i` expires: 0 = never, negative = there is no such field. */
function findExpiry(hashes: Hashes | false, args: Arguments, i: number): number {
  return hashes === false ? -1 : hashes.findExpiry(args.buffer, args.starts[i], args.ends[i]);
}

/** Whether a field is deleted that gets this time. On a replica it waits for the primary's HDEL. */
function isOver(context: DataContext, timeMs: number): boolean {
  return timeMs !== 0 && timeMs <= context.nowMs && context.deletesExpired;
}

// ---- changes of several fields -------------------------------------------------------------------------------------

/** The fields of arguments `changed` have got this expiry, 0 = none. `beforeMs` is what `nextExpiryMs` was before. */
function fieldsTimed(
  context: DataContext,
  args: Arguments,
  hashes: Hashes,
  { changed, timeMs, beforeMs }: { changed: NumberList; timeMs: number; beforeMs: number },
): void {
  scheduleFields(context, args, hashes, beforeMs);
  fieldsWritten(context, args, hashes, timeMs === 0 ? 'hpersist' : 'hexpire');
  if (!context.isPropagated) return;
  const command = context.propagateAs(timeMs === 0 ? 'HPERSIST' : 'HPEXPIREAT').argument(args, 1);
  if (timeMs !== 0) command.integer(timeMs);
  command.word('FIELDS').integer(changed.length);
  for (const i of changed) command.argument(args, i);
}

/** The fields of arguments `removed` have been deleted. */
function fieldsDeleted(
  context: DataContext,
  args: Arguments,
  hashes: Hashes,
  removed: NumberList,
  event: 'hdel' | 'hexpired',
): void {
  if (event === 'hexpired') context.stats.expiredFields += removed.length;
  fieldsRemoved(context, args, hashes, event);
  if (!context.isPropagated) return;
  const command = context.propagateAs('HDEL').argument(args, 1);
  for (const i of removed) command.argument(args, i);
}

// ---- HEXPIRE and its kin -------------------------------------------------------------------------------------------

function expireCommand(unit: TimeUnit): DataHandler {
  return (context, args, reply) => {
    const fields = fieldArgumentsOf(context, args, 3, 1, (words) => conditionsOf(words, 0));
    if (fields === null) return;
    const timeMs = fieldTimeAt(context, args, 2, unit);
    if (timeMs === null) return;
    const hashes = openHashForWrite(context, args);
    if (hashes !== null) expireFields(context, args, reply, hashes, fields, timeMs);
  };
}

export const hexpireCommand: DataHandler = expireCommand(SECONDS);
export const hpexpireCommand: DataHandler = expireCommand(MILLISECONDS);
export const hexpireatCommand: DataHandler = expireCommand(UNIX_SECONDS);
export const hpexpireatCommand: DataHandler = expireCommand(UNIX_MILLISECONDS);

function expireFields(
  context: DataContext,
  args: Arguments,
  reply: ReplyWriter,
  hashes: Hashes | false,
  { options: conditions, first, end }: FieldArguments<number>,
  timeMs: number,
): void {
  const isDeleted = isOver(context, timeMs);
  const beforeMs = hashes === false ? 0 : hashes.nextExpiryMs;
  const changed = noFields();
  reply.array(end - first);
  for (let i = first; i < end; i++) {
    const foundMs = findExpiry(hashes, args, i);
    if (hashes === false || foundMs < 0) reply.integer(NO_FIELD);
    else if (!allows(conditions, foundMs || NO_EXPIRY, timeMs)) reply.integer(NOT_MET);
    else {
      if (!isDeleted) hashes.expire(timeMs, foundMs);
      else if (find(hashes, args, i)) hashes.remove();
      reply.integer(isDeleted ? DELETED : DONE);
      changed.push(i);
    }
  }
  if (hashes === false || changed.length === 0) return;
  if (isDeleted) fieldsDeleted(context, args, hashes, changed, 'hexpired');
  else fieldsTimed(context, args, hashes, { changed, timeMs, beforeMs });
}

// ---- HTTL and its kin ----------------------------------------------------------------------------------------------

function timeCommand(unit: TimeUnit): DataHandler {
  return (context, args, reply) => {
    const fields = plainFieldsOf(context, args, SYNTAX_ERROR);
    const hashes = fields && openHashForRead(context, args);
    if (hashes === null || fields === null) return;
    reply.array(fields.end - fields.first);
    for (let i = fields.first; i < fields.end; i++) {
      const timeMs = findExpiry(hashes, args, i);
      if (timeMs < 0) reply.integer(NO_FIELD);
      else if (timeMs === 0) reply.integer(PERSISTENT);
      else {
        const leftMs = unit.isRelative ? timeMs - context.nowMs : timeMs;
        reply.integer(Math.round(Math.max(0, leftMs) / unit.factorMs));
      }
    }
  };
}

export const httlCommand: DataHandler = timeCommand(SECONDS);
export const hpttlCommand: DataHandler = timeCommand(MILLISECONDS);
export const hexpiretimeCommand: DataHandler = timeCommand(UNIX_SECONDS);
export const hpexpiretimeCommand: DataHandler = timeCommand(UNIX_MILLISECONDS);

export function hpersistCommand(context: DataContext, args: Arguments, reply: ReplyWriter): void {
  const fields = plainFieldsOf(context, args, BAD_COUNT);
  const hashes = fields && openHashForWrite(context, args);
  if (hashes === null || fields === null) return;
  const changed = noFields();
  reply.array(fields.end - fields.first);
  for (let i = fields.first; i < fields.end; i++) {
    const timeMs = findExpiry(hashes, args, i);
    if (hashes === false || timeMs < 0) reply.integer(NO_FIELD);
    else if (timeMs === 0) reply.integer(PERSISTENT);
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

export function hgetdelCommand(context: DataContext, args: Arguments, reply: ReplyWriter): void {
  const fields = plainFieldsOf(context, args, BAD_COUNT);
  const hashes = fields && openHashForWrite(context, args);
  if (hashes === null || fields === null) return;
  const removed = noFields();
  reply.array(fields.end - fields.first);
  for (let i = fields.first; i < fields.end; i++) {
    if (!writeValue(hashes, args, i, reply)) continue;
    hashes.remove();
    removed.push(i);
  }
  if (hashes !== false && removed.length > 0) fieldsDeleted(context, args, hashes, removed, 'hdel');
}

export function hgetexCommand(context: DataContext, args: Arguments, reply: ReplyWriter): void {
  const fields = fieldArgumentsOf(
    context,
    args,
    2,
    1,
    (words) => optionsOf(words, 0, OPTIONS_OF_HGETEX) ?? SYNTAX_ERROR,
  );
  if (fields === null) return;
  const hashes = openHashForWrite(context, args);
  context.stats[hashes === false ? 'keyspaceMisses' : 'keyspaceHits']++;
  if (hashes === null) return;
  const timeMs = givenTime(context, fields);
  if (timeMs === null) return;
  const isDeleted = isOver(context, timeMs);
  const beforeMs = hashes === false ? 0 : hashes.nextExpiryMs;
  const changed = noFields();
  reply.array(fields.end - fields.first);
  for (let i = fields.first; i < fields.end; i++) {
    if (!writeValue(hashes, args, i, reply) || fields.options.options === 0) continue;
    if (timeMs === 0 && hashes.expireAtMs === 0) continue;
    if (isDeleted) hashes.remove();
    else hashes.expire(timeMs);
    changed.push(i);
  }
  if (hashes === false || changed.length === 0) return;
  if (isDeleted) fieldsDeleted(context, args, hashes, changed, 'hexpired');
  else fieldsTimed(context, args, hashes, { changed, timeMs, beforeMs });
}

export function hsetexCommand(context: DataContext, args: Arguments, reply: ReplyWriter): void {
  const fields = fieldArgumentsOf(
    context,
    args,
    2,
    2,
    (words) => optionsOf(words, 0, OPTIONS_OF_HSETEX) ?? SYNTAX_ERROR,
  );
  const found = fields && openHashForWrite(context, args);
  if (found === null || fields === null) return;
  const has = (option: number): boolean => (fields.options.options & option) !== 0;
  if (has(found === false ? SetOption.xx : SetOption.nx)) {
    reply.integer(0);
    return;
  }
  const timeMs = givenTime(context, fields);
  if (timeMs === null) return;
  for (let i = fields.first; i < fields.end && has(SetOption.fnx | SetOption.fxx); i += 2) {
    if (find(found, args, i) === has(SetOption.fxx)) continue;
    reply.integer(0);
    return;
  }
  setFields(context, args, found, fields, { timeMs, keepsTime: has(SetOption.keepTtl) });
  reply.integer(1);
}

function setFields(
  context: DataContext,
  args: Arguments,
  found: Hashes | false,
  { first, end }: FieldRange,
  { timeMs, keepsTime }: { readonly timeMs: number; readonly keepsTime: boolean },
): void {
  const { hashes, draft } = context.collections;
  const expires = timeMs !== 0;
  const isDeleted = isOver(context, timeMs);
  if (found === false) hashes.create(draft);
  const beforeMs = hashes.nextExpiryMs;
  if (expires && !isDeleted) hashes.expect((end - first) / 2);
  const fields = noFields();
  for (let i = first; i < end; i += 2) {
    hashes.find(args.buffer, args.starts[i], args.ends[i]);
    if (hashes.hasExpired && keepsTime) persistAtReplicas(context, args, i);
    hashes.put(
      args.buffer,
      args.starts[i + 1],
      args.ends[i + 1],
      keepsTime || (expires && !isDeleted),
    );
    if (expires && !isDeleted) hashes.expire(timeMs);
    fields.push(i);
  }
  if (found !== false) scheduleFields(context, args, hashes, beforeMs);
  fieldsWritten(context, args, found, 'hset');
  if (expires) context.noted(args, 1, KeyEventClass.hash, 'hexpire');
  if (isDeleted) {
    // The new fields have no expiry, so the hash is still there.
    const stored = openHashForWrite(context, args) as Hashes;
    for (const i of fields) if (find(stored, args, i)) stored.remove();
    fieldsDeleted(context, args, stored, fields, 'hexpired');
    return;
  }
  if (!context.isPropagated) return;
  // Without conditions, and in the order that Redis and Valkey both read.
  const isPlain = !expires && (!keepsTime || beforeMs === 0);
  const command = context.propagateAs(isPlain ? 'HSET' : 'HSETEX').argument(args, 1);
  if (expires) command.word('PXAT').integer(timeMs);
  else if (!isPlain) command.word('KEEPTTL');
  if (!isPlain) command.word('FIELDS').integer(fields.length);
  for (let i = first; i < end; i++) command.argument(args, i);
}

/** Replicas still have the expired field of argument `i`. KEEPTTL would keep its time there. */
function persistAtReplicas(context: DataContext, args: Arguments, i: number): void {
  if (!context.isPropagated) return;
  const command = new CommandBuffer().begin('HPERSIST').argument(args, 1);
  command.word('FIELDS').integer(1).argument(args, i);
  context.propagateExpiry(command);
}
