// The commands that this server runs: those of the command table that are not planned, each with its handler.

import { COMMANDS, type CommandFacts, CommandTable } from '@slotmesh/command-table';
import { ACL } from './acl/index.ts';
import { BITMAPS } from './bitmaps/index.ts';
import { CLIENT } from './client/index.ts';
import { CLUSTER } from './cluster/index.ts';
import { CONNECTION } from './connection/index.ts';
import { DUMPS } from './dataset/index.ts';
import type { CommandHandler } from './engine/command-handler.ts';
import { replyWithHelp } from './engine/help.ts';
import type { ServedCommands } from './engine/processor.ts';
import { EXPIRY } from './expiry/index.ts';
import { GEO } from './geo/index.ts';
import { HASHES } from './hashes/index.ts';
import { HYPERLOGLOG } from './hyperloglog/index.ts';
import { KEYS } from './keys/index.ts';
import { LISTS } from './lists/index.ts';
import { MONITORING } from './monitoring/index.ts';
import { PUBSUB } from './pubsub/index.ts';
import { REPLICATION } from './replication/index.ts';
import { SCRIPTING } from './scripting/index.ts';
import { SERVER } from './server/index.ts';
import { SETS } from './sets/index.ts';
import { SORTED_SETS } from './sorted-sets/index.ts';
import { STREAMS } from './streams/index.ts';
import { STRINGS } from './strings/index.ts';
import { TRANSACTIONS } from './transactions/index.ts';

const HANDLERS: ReadonlyMap<string, CommandHandler> = new Map(
  Object.entries({
    ...STRINGS,
    ...BITMAPS,
    ...HYPERLOGLOG,
    ...SORTED_SETS,
    ...GEO,
    ...STREAMS,
    ...HASHES,
    ...SETS,
    ...LISTS,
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
  }),
);

const TABLE = new CommandTable(withoutPlanned(COMMANDS));

export const SERVED_COMMANDS: ServedCommands = {
  table: TABLE,
  handlers: TABLE.all.map(
    ({ fullName, facts }) =>
      HANDLERS.get(fullName) ?? (facts.name === 'help' ? replyWithHelp : null),
  ),
};

/** Whether Redis or Valkey has a command of this name, which is in lower case. */
export function isCommandName(name: string): boolean {
  return COMMANDS.some((row) => row.name === name);
}

function withoutPlanned(rows: readonly CommandFacts[]): CommandFacts[] {
  return rows
    .filter(({ isPlanned }) => isPlanned !== true)
    .map((row) => {
      const { subcommands } = row;
      return subcommands === undefined ? row : { ...row, subcommands: withoutPlanned(subcommands) };
    });
}
