// Hot path: FCALL and FCALL_RO.

import type { Arguments } from '@slotmesh/resp';
import { latin1Of } from '../../bytes/bytes.ts';
import type { CommandHandler } from '../../engine/command-handler.ts';
import type { CommandContext } from '../../engine/context.ts';
import { scriptsOf } from '../scripts.ts';
import { goesOn, keyCountAt, startRefusal } from '../start-checks.ts';

export const fcallCommand: CommandHandler = (context, args) => call(context, args, false);
export const fcallRoCommand: CommandHandler = (context, args) => call(context, args, true);

function call(context: CommandContext, args: Arguments, isReadOnly: boolean): void {
  if (goesOn(context, args)) return;
  const scripts = scriptsOf(context.server);
  scripts.memory.cleanUp();
  const runnable = scripts.libraries.findFunction(latin1Of(args, 1));
  if (runnable === undefined) {
    context.error('ERR Function not found');
    return;
  }
  const keyCount = keyCountAt(context, args, 'ERR Bad number of keys provided');
  if (keyCount === null) return;
  const refusal = startRefusal(context, runnable.flags, isReadOnly);
  if (refusal !== null) {
    context.error(refusal);
    return;
  }
  const kind = scripts.engine.functions;
  scripts.runner.run(context, args, { kind, runnable, keyCount, isReadOnly });
}
