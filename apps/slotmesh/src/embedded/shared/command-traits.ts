// What a change of the holder needs to know about a command. The server's own table has subcommands and extensions too.

import type { CommandTable, Command as Row } from '@slotmesh/command-table';
import { isHarmless } from '@slotmesh/command-table/internal';
import { CommandDecoder, encodeCommand } from '@slotmesh/resp';
import type { Command } from './connection-state.ts';

function rowOf(table: CommandTable, command: Command): Row | null {
  const words = new CommandDecoder();
  words.push(encodeCommand(command.slice(0, 2).map((word) => word.slice(0, 1024))));
  words.next();
  return table.resolve(words);
}

/** Whether running it a second time does no harm. */
export function onlyReads(table: CommandTable, command: Command): boolean {
  const row = rowOf(table, command);
  return row !== null && isHarmless(row);
}

export function mayBlock(table: CommandTable, command: Command): boolean {
  return rowOf(table, command)?.facts.flags?.split(' ').includes('blocking') ?? false;
}
