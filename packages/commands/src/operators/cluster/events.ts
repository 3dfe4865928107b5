// CLUSTER EVENTS, which only slotmesh has. A failover is over between two polls of CLUSTER NODES; its events stay.

import type { Arguments, ReplyWriter } from '@slotmesh/resp';
import { integerOf, isWord } from '../../bytes/bytes.ts';
import { CLUSTER_DISABLED, SYNTAX_ERROR } from '../../data/errors.ts';
import type { CommandContext } from '../../engine/context.ts';
import { writeFields } from './cluster-views.ts';

/** Unlike the views of the table it does not wait for nodes.conf: a slow disk is one of the things that it has to show. */
export function clusterEventsCommand(
  context: CommandContext,
  args: Arguments,
  reply: ReplyWriter,
): void {
  const events = context.server.ports.cluster?.events;
  if (events === undefined) {
    context.error(CLUSTER_DISABLED);
    return;
  }
  if (args.count !== 2 && !(args.count === 4 && isWord(args, 2, 'SINCE'))) {
    context.error(SYNTAX_ERROR);
    return;
  }
  const since = args.count === 2 ? 0 : integerOf(args, 3);
  if (since === null || since < 0) {
    context.error('ERR SINCE takes the seq of an event, or 0');
    return;
  }
  reply.map(4);
  reply.text('run-id');
  reply.text(events.runId);
  reply.text('time-ms');
  reply.integer(Math.floor(context.nowMs));
  reply.text('last-seq');
  reply.integer(events.lastSeq);
  reply.text('events');
  const newer = events.since(Number(since));
  reply.array(newer.length);
  for (const { seq, timeMs, kind, node, reporter, epoch, reason, message } of newer) {
    const fields = { seq, 'time-ms': timeMs, kind, node, reporter, epoch, reason, message };
    writeFields(reply, Object.entries(fields));
  }
}
