// Which reads may have stopped the node that had them. Repeating such a read would stop the node's successor
// too, and so take the whole shard down.

import { type Command, CommandFlag } from '@slotmesh/command-table';

/**
 * What a read can do to a node:
 *
 * - `none`: it takes little time whatever the data is, or it only tells something about the node.
 * - `stall`: it can take any time, such as a script, LCS or HGETALL.
 * - `crash`: it runs the code of an extension or a module, which can also end the process.
 */
export type Hazard = 'none' | 'stall' | 'crash';

/** Modules that are part of the servers. */
const BUILT_IN_MODULES = /^(json|bf)\./;

/** What the command can do to a node, if it is a read. */
export function hazardOf({ flags, facts, fullName }: Command): Hazard {
  // The command of an extension that runs others lacks the flag `module`.
  if (facts.tips?.includes('runs_commands')) return 'crash';
  if (facts.flags?.includes('module')) return BUILT_IN_MODULES.test(fullName) ? 'stall' : 'crash';
  return flags & CommandFlag.readonly && !(flags & CommandFlag.fast) ? 'stall' : 'none';
}
