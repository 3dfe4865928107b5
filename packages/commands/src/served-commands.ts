// The commands that this server runs: those of the command table that are not planned, each with its handler.

import { COMMANDS, type CommandFacts, CommandTable } from '@slotmesh/command-table';
import { DUMPS } from './dataset/index.ts';
import type { CommandHandler } from './engine/command-handler.ts';
import { replyWithHelp } from './engine/help.ts';
import type { ServedCommands } from './engine/processor.ts';
import { CLIENT } from './generic/client/index.ts';
import { CONNECTION } from './generic/connection/index.ts';
import { EXPIRY } from './generic/expiry/index.ts';
import { KEYS } from './generic/keys/index.ts';
import { PUBSUB } from './generic/pubsub/index.ts';
import { TRANSACTIONS } from './generic/transactions/index.ts';
import { ACL } from './operators/acl/index.ts';
import { CLUSTER } from './operators/cluster/index.ts';
import { MONITORING } from './operators/monitoring/index.ts';
import { REPLICATION } from './operators/replication/index.ts';
import { SERVER } from './operators/server/index.ts';
import { SCRIPTING } from './scripting/index.ts';
import { HASHES } from './types/hashes/index.ts';
import { LISTS } from './types/lists/index.ts';
import { SETS } from './types/sets/index.ts';
import { GEO } from './types/sorted-sets/geo/index.ts';
import { SORTED_SETS } from './types/sorted-sets/index.ts';
import { STREAMS } from './types/streams/index.ts';
import { BITMAPS } from './types/strings/bitmaps/index.ts';
import { HYPERLOGLOG } from './types/strings/hyperloglog/index.ts';
import { STRINGS } from './types/strings/index.ts';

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
