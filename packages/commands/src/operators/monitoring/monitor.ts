// MONITOR.

import type { Arguments, ReplyWriter } from '@slotmesh/resp';
import type { CommandContext } from '../../engine/context.ts';

export function monitorCommand(
  context: CommandContext,
  _args: Arguments,
  reply: ReplyWriter,
): void {
  if (context.isInner) {
    context.error("ERR MONITOR isn't allowed for DENY BLOCKING client");
    return;
  }
  // A client that is one already has its answer: the commands that come. A replica would take them for its stream.
  if (context.session.isMonitor || context.session.isReplica) return;
  context.server.observer.monitors.add(context.session);
  reply.simple('OK');
}
