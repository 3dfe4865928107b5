import { defineExtension, type Extension } from '@slotmesh/extension';
import { arrayCommands } from './commands/arrays.ts';
import { deleteCommands } from './commands/delete.ts';
import { getCommands } from './commands/get.ts';
import { inspectCommands } from './commands/inspect.ts';
import { documentType } from './commands/keys.ts';
import { scalarCommands } from './commands/scalars.ts';
import { setCommands } from './commands/set.ts';

/** The extension for JSON documents. It has the name and the version of Redis 8.8's module, because clients look for those. */
export const json: Extension = defineExtension({
  name: 'ReJSON',
  version: 80800,
  category: 'json',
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
