import { defineExtension, type Extension } from '@slotmesh/extension';
import { NEWER_PATHS } from './commands/arguments.ts';
import { arrayCommands } from './commands/arrays.ts';
import { deleteCommands } from './commands/delete.ts';
import { getCommands } from './commands/get.ts';
import { inspectCommands } from './commands/inspect.ts';
import { documentType, WORK_LIMITS } from './commands/keys.ts';
import { scalarCommands } from './commands/scalars.ts';
import { setCommands } from './commands/set.ts';
import { DEFAULT_WORK_MAX } from './limits.ts';

/** The extension for JSON documents. It has the name and the version of Redis 8.8's module, because clients look for those. */
export const json: Extension = defineExtension({
  name: 'ReJSON',
  version: 80800,
  category: 'json',
  features: [NEWER_PATHS],
  types: [documentType],
  commands: [
    ...getCommands,
    ...setCommands,
    ...deleteCommands,
    ...inspectCommands,
    ...scalarCommands,
    ...arrayCommands,
  ],
});

/** Servers with the same extension object share their table of commands. */
const BY_WORK_LIMIT = new Map<number, Extension>([[DEFAULT_WORK_MAX, json]]);

/** The extension with another limit for the work of one command's paths; 0 = none. The same limit gives the same object. */
export function jsonWithWorkLimit(workMax: number): Extension {
  const extension: Extension = BY_WORK_LIMIT.get(workMax) ?? {
    ...json,
    commands: json.commands.map((command) => ({
      ...command,
      run(args, call) {
        WORK_LIMITS.set(call, workMax || Infinity);
        return command.run(args, call);
      },
    })),
  };
  BY_WORK_LIMIT.set(workMax, extension);
  return extension;
}
