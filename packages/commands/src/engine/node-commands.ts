// Commands that make a connection a link between nodes: a replica's, or that of a migration.

import type { CommandContext } from './context.ts';

/** Answers with an error and returns true if this connection lacks the protection that such a link needs. */
export function refuseAsNode(context: CommandContext): boolean {
  const refusal = context.session.transport.actAsNode?.() ?? null;
  if (refusal !== null) context.error(refusal);
  return refusal !== null;
}
