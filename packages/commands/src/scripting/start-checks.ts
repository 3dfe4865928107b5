// Hot path: what is checked before a script or a function starts.

import type { Arguments } from '@slotmesh/resp';
import { integerOf } from '../bytes/bytes.ts';
import { NOT_AN_INTEGER, PRIMARY_DOWN } from '../data/errors.ts';
import type { CommandContext } from '../engine/context.ts';
import { isStale } from '../engine/state-checks.ts';
import { ScriptFlag } from './script-flags.ts';
import { FIRST_KEY } from './script-runner.ts';
import { scriptsOf } from './scripts.ts';

const NO_CLUSTER = "ERR Can not run script on cluster, 'no-cluster' flag is set.";
const ONLY_READS = 'ERR Can not execute a script with write flag using *_ro command.';

/** A command runs again if its script was paused: then the script goes on. Otherwise monitors see the command, and false is returned. */
export function goesOn(context: CommandContext, args: Arguments): boolean {
  if (context.isRepeated) scriptsOf(context.server).runner.goOn(context);
  else context.showToMonitors(args);
  return context.isRepeated;
}

/** The number of keys in argument 2; null if it is wrong, and the client has got the error. */
export function keyCountAt(
  context: CommandContext,
  args: Arguments,
  notANumber: string = NOT_AN_INTEGER,
): number | null {
  const count = integerOf(args, 2);
  if (count === null) context.error(notANumber);
  else if (count > args.count - FIRST_KEY) {
    context.error("ERR Number of keys can't be greater than number of args");
  } else if (count < 0) context.error("ERR Number of keys can't be negative");
  else return Number(count);
  return null;
}

/** Why the script may not run at all; null if it may. The other checks were made before the command, by the flags of the script. */
export function startRefusal(
  context: CommandContext,
  flags: number,
  isReadOnly: boolean,
): string | null {
  if ((flags & ScriptFlag.isOldStyle) === 0) {
    if ((flags & ScriptFlag.noCluster) !== 0 && !context.mayCrossSlots) return NO_CLUSTER;
    // Upstash refuses the script only at its first write.
    if (context.isUpstash) return null;
    return isReadOnly && (flags & ScriptFlag.noWrites) === 0 ? ONLY_READS : null;
  }
  return isStale(context.server) ? PRIMARY_DOWN : null;
}
