// Finds the commands of the table by typed words.

import { COMMANDS, type Command, CommandTable } from '@slotmesh/command-table';
import { moduleCommands } from './module-commands.ts';

let table: CommandTable | undefined;

/** Built at the first use, because a program that sends one command needs no table. */
export function commandTable(): CommandTable {
  table ??= new CommandTable([...COMMANDS, ...moduleCommands()]);
  return table;
}

/** The command or subcommand that the first words name, in any case. A container such as CLIENT counts only alone. Null if there is none. */
export function commandOf([first, second]: readonly Uint8Array[]): Command | null {
  const command = first === undefined ? null : commandTable().index.find(first, 0, first.length);
  if (command === null || command.subcommands === null || second === undefined) return command;
  return command.subcommands.find(second, 0, second.length);
}

/** Such as `CLIENT LIST`. */
export function titleOf({ fullName }: Command): string {
  return fullName.replace('|', ' ').toUpperCase();
}

export function groupOf({ facts }: Command): string {
  return facts.module ?? facts.group;
}

export function groupNames(): string[] {
  return [...new Set(commandTable().all.map((command) => `@${groupOf(command)}`))].sort();
}
