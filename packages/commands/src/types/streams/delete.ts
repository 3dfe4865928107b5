// XDELEX and XACKDEL of Redis 8.2.

import { StreamId } from '@slotmesh/collections';
import type { Arguments, ReplyWriter } from '@slotmesh/resp';
import { isWord } from '../../bytes/bytes.ts';
import { countAt } from '../../data/argument-readers.ts';
import { type DataContext, KeyEventClass } from '../../data/context.ts';
import { SYNTAX_ERROR } from '../../data/errors.ts';
import { findGroup, openForWrite, saveStream, streamsOf } from './find-stream.ts';
import { idAt } from './ids.ts';
import {
  acknowledge,
  mayRemove,
  policyAt,
  type ReferencePolicy,
  removeEntry,
} from './references.ts';

/** Replies for each id. */
const NOT_FOUND = -1;
const DELETED = 1;
const STILL_REFERENCED = 2;

const KEY = 1;
const GROUP = 2;
const ID = new StreamId();

export function xdelexCommand(context: DataContext, args: Arguments, reply: ReplyWriter): void {
  deleteEntries(context, args, reply, false);
}

export function xackdelCommand(context: DataContext, args: Arguments, reply: ReplyWriter): void {
  deleteEntries(context, args, reply, true);
}

function deleteEntries(
  context: DataContext,
  args: Arguments,
  reply: ReplyWriter,
  acknowledges: boolean,
): void {
  const isOpen = openForWrite(context, args, KEY);
  const options =
    isOpen === null ? null : optionsOf(context, args, acknowledges ? GROUP + 1 : GROUP);
  if (options === null) return;
  const { policy, first, end } = options;
  if (!isOpen || (acknowledges && !findGroup(context, args, GROUP))) {
    reply.array(end - first);
    for (let i = first; i < end; i++) reply.integer(NOT_FOUND);
    return;
  }
  // A wrong id must not leave the command half done.
  for (let i = first; i < end; i++) if (!idAt(context, args, i, ID)) return;
  const streams = streamsOf(context);
  const { length } = streams;
  reply.array(end - first);
  for (let i = first; i < end; i++) {
    idAt(context, args, i, ID);
    const wasPending =
      acknowledges && findGroup(context, args, GROUP) && acknowledge(context, args, ID);
    // Upstash also deletes an entry that the group has acknowledged before.
    if (
      acknowledges &&
      !wasPending &&
      !(context.isUpstash && streams.groups.lastId.compare(ID) >= 0)
    )
      reply.integer(NOT_FOUND);
    else if (!mayRemove(context, args, policy, ID)) reply.integer(STILL_REFERENCED);
    else reply.integer(removeEntry(context, args, ID) || wasPending ? DELETED : NOT_FOUND);
  }
  saveStream(context, args, KEY);
  if (streams.length < length) context.changed(args, KEY, KeyEventClass.stream, 'xdel');
  // Replicas have got each step already.
  context.dirty = false;
}

interface DeleteOptions {
  readonly policy: ReferencePolicy;
  /** The ids are the arguments from `first` up to `end`. */
  readonly first: number;
  readonly end: number;
}

/** Null: the client has got an error. */
function optionsOf(context: DataContext, args: Arguments, from: number): DeleteOptions | null {
  let policy: ReferencePolicy | null = null;
  let first = 0;
  let end = 0;
  let problem: string | null = null;
  for (let i = from; i < args.count && problem === null; i++) {
    if (i + 1 < args.count && isWord(args, i, 'IDS')) {
      const count = countAt(
        context,
        args,
        i + 1,
        1,
        'ERR Number of IDs must be a positive integer',
      );
      if (count === null) return null;
      first = i + 2;
      end = first + count;
      if (end > args.count)
        problem = 'ERR The `numids` parameter must match the number of arguments';
      i = end - 1;
    } else if (policy === null && policyAt(args, i) !== null) policy = policyAt(args, i);
    else problem = SYNTAX_ERROR;
  }
  if (problem === null && first > 0) return { policy: policy ?? 'KEEPREF', first, end };
  context.error(problem ?? 'ERR IDS option is required');
  return null;
}
