// Commands and options of newer servers go to replicas as plain commands with the same result, because a replica may be a Redis 7.0.

import type { CommandContext } from '../engine/context.ts';

/**
 * Sends the command that the caller has put together with {@link CommandContext.propagateAs} at once, so that another one can follow.
 * Replicas execute them all as one transaction. Call it after the `changed` that belongs to the command.
 */
export function sendReplacement(context: CommandContext): void {
  context.server.propagation.add(context.session.database, context.replacement, false);
  context.dirty = false;
}
