// What a change of the holder needs to know about a command. The server's own table has subcommands and extensions too.

import { CommandFlag, type CommandTable, type Command as Row } from '@slotmesh/command-table';
import { CommandDecoder, encodeCommand } from '@slotmesh/resp';
import type { Command } from './connection-state.ts';

/** They only report on the server. No flag tells them from the commands that change it. */
const REPORTS =
  /^(ping|echo|time|info|wait|waitaof|role|lastsave|(command|pubsub|memory)(\|.*)?)$|\|(get.*|list|len|.*info|id|help|stats|exists|show|dump|cat|users|whoami|dryrun|doctor|latest|histo.*|graph)$/;

function rowOf(table: CommandTable, command: Command): Row | null {
  const words = new CommandDecoder();
  words.push(encodeCommand(command.slice(0, 2).map((word) => word.slice(0, 1024))));
  words.next();
  return table.resolve(words);
}

/** Whether running it a second time does no harm. */
export function onlyReads(table: CommandTable, command: Command): boolean {
  const row = rowOf(table, command);
  if (row === null) return false;
  if ((row.flags & CommandFlag.readonly) !== 0) return true;
  return row.facts.module === undefined && REPORTS.test(row.fullName);
}

export function mayBlock(table: CommandTable, command: Command): boolean {
  return rowOf(table, command)?.facts.flags?.split(' ').includes('blocking') ?? false;
}
