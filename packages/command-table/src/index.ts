/**
 * - `COMMANDS` holds the facts that COMMAND INFO and COMMAND DOCS print. The tests compare them with a real redis-server
 *   7.0.15, and the keys that `findKeys` finds with its COMMAND GETKEYSANDFLAGS. Later commands and options have a later
 *   `since`, and are compared with the server that has them.
 * - `findKeys` gives positions, not copies, in an object that is used again for the next command: nothing is allocated for a
 *   command.
 * - It returns false for malformed arguments, such as a number of keys that is not a number.
 *
 * @packageDocumentation
 */

export { isWord } from '@slotmesh/resp/internal';
export type { ArgumentOptions, ArgumentSpec } from './arguments.ts';
export { ACL_CATEGORIES, categoriesOf } from './categories.ts';
export { Command, CommandTable } from './command.ts';
export { CommandFlag } from './command-flags.ts';
export type { CommandFacts, CommandGroup } from './facts.ts';
export { COMMANDS, type Family, type ServedCommand } from './families/index.ts';
export { findKeys } from './find-keys.ts';
export { FoundKeys } from './found-keys.ts';
export type {
  CountedKeys,
  KeyRange,
  KeySpec,
  KeysAfterWord,
  UnspecifiedKeys,
} from './key-spec.ts';
export { NameIndex } from './name-index.ts';
