// The commands that this server runs: each with its row and its handler.

import { COMMANDS, type CommandFacts, CommandTable } from '@slotmesh/command-table';
import type { DataTypes } from './data/registry/data-type.ts';
import type { CommandHandler } from './engine/command-handler.ts';
import { replyWithHelp } from './engine/help.ts';
import type { ServedCommands } from './engine/processor.ts';
import { CLIENT } from './generic/client/index.ts';
import { CONNECTION } from './generic/connection/index.ts';
import { EXPIRY } from './generic/expiry/index.ts';
import { DUMPS } from './generic/keys/dumps.ts';
import { KEYS } from './generic/keys/index.ts';
import { PUBSUB } from './generic/pubsub/index.ts';
import { TRANSACTIONS } from './generic/transactions/index.ts';
import { ACL } from './operators/acl/index.ts';
import { CLUSTER } from './operators/cluster/index.ts';
import { MONITORING } from './operators/monitoring/index.ts';
import { REPLICATION } from './operators/replication/index.ts';
import { SERVER } from './operators/server/index.ts';
import { SCRIPTING } from './scripting/index.ts';
import { DATA_TYPES } from './types/index.ts';

/** The commands that belong to no data type. */
const HANDLERS: Readonly<Record<string, CommandHandler>> = {
  ...KEYS,
  ...EXPIRY,
  ...DUMPS,
  ...TRANSACTIONS,
  ...PUBSUB,
  ...SCRIPTING,
  ...CONNECTION,
  ...CLIENT,
  ...ACL,
  ...SERVER,
  ...REPLICATION,
  ...MONITORING,
  ...CLUSTER,
};

interface AddedCommands {
  readonly rows?: readonly CommandFacts[];
  readonly commands: Readonly<Record<string, CommandHandler>>;
}

/** The commands of a server that has these types. */
export function servedCommands(types: DataTypes, ...more: AddedCommands[]): ServedCommands {
  const added = [...types.all, ...more];
  const table = new CommandTable([...COMMANDS, ...added.flatMap(({ rows = [] }) => rows)]);
  const families = [HANDLERS, ...added.map(({ commands }) => commands)];
  const byName = new Map(families.flatMap((family) => Object.entries(family)));
  const handlers = table.all.map(({ fullName, facts }) => {
    const handler = byName.get(fullName) ?? (facts.name === 'help' ? replyWithHelp : null);
    if (handler === null && facts.subcommands === undefined) {
      throw new Error(`the command ${fullName} has no handler, or two rows`);
    }
    byName.delete(fullName);
    return handler;
  });
  for (const name of byName.keys()) throw new Error(`the command ${name} has no row`);
  return { types, table, handlers };
}

/** What a server runs unless it is given other commands. It never changes, so servers share it. */
export const SERVED_COMMANDS: ServedCommands = servedCommands(DATA_TYPES);

/** Whether the server has a command of this name, which is in lower case. */
export function isCommandName(name: string): boolean {
  return SERVED_COMMANDS.table.index.commands.some(({ facts }) => facts.name === name);
}
