// XGROUP: creates, changes and removes consumer groups and their consumers.

import { type Int64, StreamId, UNKNOWN_READ } from '@slotmesh/collections';
import type { Arguments, ReplyWriter } from '@slotmesh/resp';
import { integerOf, isWord, latin1Of, printedOf } from '../../bytes/bytes.ts';
import { type DataContext, KeyEventClass } from '../../data/context.ts';
import { NOT_AN_INTEGER } from '../../data/errors.ts';
import { createStream } from './add.ts';
import { findGroup, openForWrite, saveStream, streamsOf } from './find-stream.ts';
import { idAt, RANGE_START } from './ids.ts';

const KEY = 2;
const GROUP = 3;
const OPTIONS_AT = 5;
const LATEST = '$';
/** With every option once. */
const CREATE_ARGUMENTS_MAX = 8;
const SETID_ARGUMENTS_MAX = 7;

export function xgroupCreateCommand(
  context: DataContext,
  args: Arguments,
  reply: ReplyWriter,
): void {
  const options = optionsOf(context, args, true);
  if (options === null) return;
  const isOpen = openForWrite(context, args, KEY);
  if (isOpen === null || (!options.makesStream && !isOpen && refuseWithoutKey(context))) return;
  if (args.count > CREATE_ARGUMENTS_MAX) {
    context.subcommandError(latin1Of(args, 1));
    return;
  }
  const streams = streamsOf(context);
  const id = new StreamId();
  if (latin1Of(args, 4) === LATEST) {
    if (isOpen) id.copy(streams.lastId);
  } else if (!idAt(context, args, 4, id)) return;
  if (!isOpen) createStream(context, args, KEY);
  const { groups } = streams;
  if (!groups.create(args.buffer, args.starts[GROUP], args.ends[GROUP])) {
    context.error('BUSYGROUP Consumer Group name already exists');
    return;
  }
  setPosition(context, args, id, options.entriesRead);
  if (isOpen) noteChange(context, args, 'xgroup-create');
  else context.changed(args, KEY, KeyEventClass.stream, 'xgroup-create');
  reply.simple('OK');
}

export function xgroupSetidCommand(
  context: DataContext,
  args: Arguments,
  reply: ReplyWriter,
): void {
  const options = optionsOf(context, args, false);
  if (options === null || !openExisting(context, args)) return;
  if (args.count > SETID_ARGUMENTS_MAX) {
    context.subcommandError(latin1Of(args, 1));
    return;
  }
  const id = new StreamId();
  if (latin1Of(args, 4) === LATEST) id.copy(streamsOf(context).lastId);
  else if (!idAt(context, args, 4, id, RANGE_START)) return;
  setPosition(context, args, id, options.entriesRead);
  noteChange(context, args, 'xgroup-setid');
  reply.simple('OK');
}

function setPosition(
  context: DataContext,
  args: Arguments,
  id: StreamId,
  entriesRead: Int64,
): void {
  const streams = streamsOf(context);
  const { groups } = streams;
  groups.change();
  groups.lastId.copy(id);
  groups.entriesRead = entriesRead;
  saveStream(context, args, KEY);
}

export function xgroupDestroyCommand(
  context: DataContext,
  args: Arguments,
  reply: ReplyWriter,
): void {
  const isOpen = openForWrite(context, args, KEY);
  if (isOpen === null || (!isOpen && refuseWithoutKey(context))) return;
  if (!findGroup(context, args, GROUP)) {
    reply.integer(0);
    return;
  }
  const streams = streamsOf(context);
  streams.groups.remove();
  saveStream(context, args, KEY);
  noteChange(context, args, 'xgroup-destroy');
  // Clients that wait for entries of the group get an error.
  context.wakeClients(args, KEY);
  reply.integer(1);
}

export function xgroupCreateconsumerCommand(
  context: DataContext,
  args: Arguments,
  reply: ReplyWriter,
): void {
  if (!openExisting(context, args)) return;
  const streams = streamsOf(context);
  const { groups } = streams;
  const { buffer, starts, ends } = args;
  if (groups.findConsumer(buffer, starts[4], ends[4])) {
    reply.integer(0);
    return;
  }
  groups.createConsumer(buffer, starts[4], ends[4], context.nowMs);
  saveStream(context, args, KEY);
  noteChange(context, args, 'xgroup-createconsumer');
  reply.integer(1);
}

export function xgroupDelconsumerCommand(
  context: DataContext,
  args: Arguments,
  reply: ReplyWriter,
): void {
  if (!openExisting(context, args)) return;
  const streams = streamsOf(context);
  const { groups } = streams;
  const { buffer, starts, ends } = args;
  if (!groups.findConsumer(buffer, starts[4], ends[4])) {
    reply.integer(0);
    return;
  }
  const pending = groups.countOwned(groups.consumer);
  groups.removeConsumer();
  saveStream(context, args, KEY);
  noteChange(context, args, 'xgroup-delconsumer');
  reply.integer(pending);
}

/** Tells replicas and subscribers. As in Redis, transactions that watch the key go on. */
function noteChange(context: DataContext, args: Arguments, event: string): void {
  context.dirty = true;
  context.noted(args, KEY, KeyEventClass.stream, event);
}

/** Opens the stream and selects the group. If one of them does not exist, the client has got the error. */
function openExisting(context: DataContext, args: Arguments): boolean {
  const isOpen = openForWrite(context, args, KEY);
  if (isOpen === null || (!isOpen && refuseWithoutKey(context))) return false;
  if (findGroup(context, args, GROUP)) return true;
  const [group, key] = [printedOf(args, GROUP), printedOf(args, KEY)];
  context.error(`NOGROUP No such consumer group '${group}' for key name '${key}'`);
  return false;
}

function refuseWithoutKey(context: DataContext): true {
  context.error(
    'ERR The XGROUP subcommand requires the key to exist. Note that for CREATE you may want to use ' +
      'the MKSTREAM option to create an empty stream automatically.',
  );
  return true;
}

interface GroupOptions {
  readonly makesStream: boolean;
  readonly entriesRead: Int64;
}

/** The options of CREATE and SETID. Null: the client has got an error. */
function optionsOf(context: DataContext, args: Arguments, isCreate: boolean): GroupOptions | null {
  let makesStream = false;
  let entriesRead: Int64 = UNKNOWN_READ;
  for (let i = OPTIONS_AT; i < args.count; i++) {
    if (isCreate && isWord(args, i, 'MKSTREAM')) makesStream = true;
    else if (i + 1 < args.count && isWord(args, i, 'ENTRIESREAD')) {
      const value = integerOf(args, ++i);
      if (value === null || value < UNKNOWN_READ) {
        context.error(
          value === null ? NOT_AN_INTEGER : 'ERR value for ENTRIESREAD must be positive or -1',
        );
        return null;
      }
      entriesRead = value;
    } else {
      context.subcommandError(latin1Of(args, 1));
      return null;
    }
  }
  return { makesStream, entriesRead };
}
