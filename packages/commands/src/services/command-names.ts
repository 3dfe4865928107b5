// `rename-command`: clients and scripts know a command by another name, or not at all. Servers keep the true names among themselves,
// so a replica need not have the names of its primary. No new name is the true name of another command.

import type { Command, CommandTable } from '@slotmesh/command-table';
import type { Arguments } from '@slotmesh/resp';
import { CommandBuffer } from '../bytes/command-buffer.ts';

export class CommandNames {
  /** Finds commands by the names that clients and scripts use. */
  readonly forClients: CommandTable;
  /** Finds commands by their true names too. A primary of Redis replicates a command by its new name. */
  readonly forStreams: CommandTable;
  readonly #renamed: ReadonlyMap<string, string>;
  readonly #buffer = new CommandBuffer();

  /** `renamed` has the new name by the true one; '' disables a command. */
  constructor(table: CommandTable, renamed: ReadonlyMap<string, string> = new Map()) {
    this.#renamed = renamed;
    const namesOf = ({ fullName }: Command): string[] => {
      const name = renamed.get(fullName) ?? fullName;
      return name === '' ? [] : [name];
    };
    const allNamesOf = (command: Command) => [...new Set([command.fullName, ...namesOf(command)])];
    this.forClients = renamed.size === 0 ? table : table.withNames(namesOf);
    this.forStreams = renamed.size === 0 ? table : table.withNames(allNamesOf);
  }

  isDisabled(command: Command): boolean {
    return this.#renamed.get((command.parent ?? command).fullName) === '';
  }

  /** The command as it is replicated. The result is valid until the next call. */
  withTrueName(args: Arguments): Arguments {
    if (this.#renamed.size === 0) return args;
    const command = this.forClients.index.find(args.buffer, args.starts[0], args.ends[0]);
    if (command === null || !this.#renamed.has(command.fullName)) return args;
    return this.#buffer.begin(command.fullName.toUpperCase()).argumentsFrom(args, 1);
  }
}
