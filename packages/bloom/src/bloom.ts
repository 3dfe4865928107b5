import { defineExtension, type Extension } from '@slotmesh/extension';
import { CHUNK_COMMANDS } from './commands/chunks.ts';
import { INFO_COMMANDS } from './commands/info.ts';
import { ITEM_COMMANDS } from './commands/items.ts';
import { FILTER } from './filter-type.ts';

/** The `BF.` commands and their type. Clients see the module `bf` of Redis 8.0. */
export const bloom: Extension = defineExtension({
  name: 'bf',
  version: 80000,
  category: 'bloom',
  types: [FILTER],
  commands: [...ITEM_COMMANDS, ...INFO_COMMANDS, ...CHUNK_COMMANDS],
});
