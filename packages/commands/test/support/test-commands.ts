// Commands that only tests have: what a script or a command on lists will ask of the engine.

import { type CommandFacts, CommandTable } from '@slotmesh/command-table';
import type { CommandHandler } from '../../src/engine/command-handler.ts';
import type { ServedCommands } from '../../src/engine/processor.ts';
import { SERVED_COMMANDS } from '../../src/served-commands.ts';

export interface TestCommandSpec extends Partial<CommandFacts> {
  readonly run: CommandHandler;
}

/** The commands of the package, and some of the test's own by their names. */
export function withCommands(specs: Readonly<Record<string, TestCommandSpec>>): ServedCommands {
  const { table: served, handlers } = SERVED_COMMANDS;
  const own = Object.entries(specs).map(
    ([name, { run: _, ...facts }]): CommandFacts => ({
      name,
      arity: -1,
      flags: 'write',
      since: '7.0.0',
      group: 'generic',
      ...facts,
    }),
  );
  const table = new CommandTable([...served.index.commands.map(({ facts }) => facts), ...own]);
  const byName = new Map(served.all.map(({ id, fullName }) => [fullName, handlers[id]]));
  return {
    types: SERVED_COMMANDS.types,
    table,
    handlers: table.all.map(({ fullName }) => specs[fullName]?.run ?? byName.get(fullName) ?? null),
  };
}
