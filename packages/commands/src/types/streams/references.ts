// Removing entries with regard to the consumer groups that still refer to them: KEEPREF, DELREF and ACKED of Redis 8.2.
//
// Replicas get what has happened as XACK, XDEL and XTRIM.

import { StreamId, type Streams, type TrimRule } from '@slotmesh/collections';
import type { Arguments } from '@slotmesh/resp';
import { isWord } from '../../bytes/bytes.ts';
import type { DataContext } from '../../data/context.ts';
import { streamsOf } from './find-stream.ts';
import { addId } from './ids.ts';

/**
 * - `KEEPREF`: a removed entry stays pending, as after XDEL.
 * - `DELREF`: it is no longer pending in any group.
 * - `ACKED`: an entry is removed only if every group has read and acknowledged it.
 */
export type ReferencePolicy = 'KEEPREF' | 'DELREF' | 'ACKED';

const KEY = 1;
const ID = new StreamId();
const NODE_END = new StreamId();

/** The policy that argument `i` names, if any. */
export function policyAt(args: Arguments, i: number): ReferencePolicy | null {
  if (isWord(args, i, 'KEEPREF')) return 'KEEPREF';
  if (isWord(args, i, 'DELREF')) return 'DELREF';
  return isWord(args, i, 'ACKED') ? 'ACKED' : null;
}

/** Applies a policy to an entry that is about to be removed. False: the entry has to stay. Selects other groups. */
export function mayRemove(
  context: DataContext,
  args: Arguments,
  policy: ReferencePolicy,
  id: StreamId,
): boolean {
  const { groups } = streamsOf(context);
  for (let i = 0; policy !== 'KEEPREF' && groups.seek(i); i++) {
    if (policy === 'DELREF') acknowledge(context, args, id);
    else if (groups.lastId.compare(id) < 0 || groups.findPending(id)) return false;
  }
  return true;
}

/** Acknowledges an entry in the current group. False if it is not pending there. */
export function acknowledge(context: DataContext, args: Arguments, id: StreamId): boolean {
  const { groups } = streamsOf(context);
  if (!groups.findPending(id)) return false;
  groups.removePending();
  groups.save();
  if (context.isPropagated) {
    groups.showName();
    const command = context.propagateAs('XACK').argument(args, KEY);
    addId(command.bytes(groups.nameBytes, groups.nameStart, groups.nameEnd), id);
    context.sendReplacement();
  }
  return true;
}

/** Removes an entry as XDEL does. False if there is none. */
export function removeEntry(context: DataContext, args: Arguments, id: StreamId): boolean {
  if (!streamsOf(context).remove(id)) return false;
  if (context.isPropagated) {
    addId(context.propagateAs('XDEL').argument(args, KEY), id);
    context.sendReplacement();
  }
  return true;
}

/**
 * Trims the open stream under DELREF or ACKED, and returns how many entries were removed. As in Redis, `~` is exact here, and the search ends
 * with the first node that the rule would not remove as a whole. The caller has to send replicas an XTRIM to the new length.
 */
export function trimReferenced(
  context: DataContext,
  args: Arguments,
  policy: ReferencePolicy,
  rule: TrimRule,
): number {
  const streams = streamsOf(context);
  const { entry, maxDeletedId } = streams;
  const { lengthMax, minId, limit, isApproximate } = rule;
  const end = policy === 'ACKED' ? readByAll(streams) : null;
  const deletedBefore = new StreamId().copy(maxDeletedId);
  const lastBehindKept = new StreamId();
  let removed = 0;
  let hasKept = false;
  let isLastNode = false;
  NODE_END.toMin();
  for (let more = streams.seek(ID.toMin()); more; more = ID.increment() && streams.seek(ID)) {
    ID.copy(entry.id);
    const isExcess = minId === null ? streams.length > lengthMax : ID.compare(minId) < 0;
    if (!isExcess || (end !== null && ID.compare(end) > 0)) break;
    if (limit > 0 && removed >= limit) break;
    if (ID.compare(NODE_END) > 0) {
      if (isLastNode || (isApproximate && limit > 0 && removed + entry.liveCount > limit)) break;
      entry.last();
      NODE_END.copy(entry.id);
      isLastNode =
        minId === null
          ? streams.length - entry.liveCount < lengthMax
          : NODE_END.compare(minId) >= 0;
    }
    if (!mayRemove(context, args, policy, ID)) {
      hasKept = true;
      continue;
    }
    removed++;
    // Behind an entry that stays, only XDEL can repeat the removal at a replica, and it notes the id as deleted. Redis does not note it.
    if (hasKept && !context.isFromPrimary) removeEntry(context, args, ID);
    else {
      streams.remove(ID);
      maxDeletedId.copy(deletedBefore);
      if (hasKept) lastBehindKept.copy(ID);
    }
  }
  if (!lastBehindKept.isZero && context.isPropagated) propagateAcked(context, args, lastBehindKept);
  return removed;
}

/**
 * What a primary has sent goes on only to our own file, or to the replicas of an import. Both know ACKED. This form removes the
 * acknowledged entries up to `last`, however the stream is divided into nodes.
 */
function propagateAcked(context: DataContext, args: Arguments, last: StreamId): void {
  const trim = context.propagateAs('XTRIM').argument(args, KEY).word('ACKED');
  if (last.increment()) addId(trim.word('MINID'), last);
  else trim.word('MAXLEN').integer(0);
  context.sendReplacement();
}

/** The id up to which every group has read. */
function readByAll({ groups }: Streams): StreamId {
  const id = new StreamId().toMax();
  for (let i = 0; groups.seek(i); i++) if (groups.lastId.compare(id) < 0) id.copy(groups.lastId);
  return id;
}
