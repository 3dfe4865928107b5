// Which commands may have stopped the node that had them. Repeating such a command would stop the node's successor
// too, and so take the whole shard down.

import { type Command, CommandFlag } from '@slotmesh/command-table';

/**
 * What a command can do to a node:
 *
 * - `none`: it takes little time whatever the data is, or it only tells something about the node.
 * - `slow`: its time grows with its data or its reply, as with HGETALL. It is rarely the cause, so it is repeated after one silent node.
 * - `stall`: it can take any time even with little data, such as a script or LCS.
 * - `crash`: it runs the code of an extension or a module, which can also end the process.
 */
export type Hazard = 'none' | 'slow' | 'stall' | 'crash';

/** Modules that are part of the servers. */
const BUILT_IN_MODULES = /^(json|bf)\./;

/** What the command can do to a node. Writes count as harmless, except scripts and those of extensions. */
export function hazardOf({ flags, facts, fullName }: Command): Hazard {
  // The command of an extension that runs others lacks the flag `module`.
  if (facts.tips?.includes('runs_commands')) return 'crash';
  if (facts.flags?.includes('module')) return BUILT_IN_MODULES.test(fullName) ? 'slow' : 'crash';
  if (flags & CommandFlag.script || fullName === 'lcs') return 'stall';
  return flags & CommandFlag.readonly && !(flags & CommandFlag.fast) ? 'slow' : 'none';
}
