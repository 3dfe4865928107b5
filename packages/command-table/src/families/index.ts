// Every command and subcommand, by family.

import type { CommandFacts } from '../facts.ts';
import { type Defaults, factsOf, type Row } from '../row.ts';
import { ACL } from './acl.ts';
import { BITMAPS } from './bitmaps.ts';
import { CLIENT } from './client.ts';
import { CLUSTER } from './cluster.ts';
import { CONNECTION } from './connection.ts';
import { DUMPS } from './dumps.ts';
import { EXPIRY } from './expiry.ts';
import { GEO } from './geo.ts';
import { HASHES } from './hashes.ts';
import { HYPERLOGLOG } from './hyperloglog.ts';
import { KEYS } from './keys.ts';
import { LISTS } from './lists.ts';
import { MONITORING } from './monitoring.ts';
import { PUBSUB } from './pubsub.ts';
import { REPLICATION } from './replication.ts';
import { SCRIPTING } from './scripting.ts';
import { SERVER } from './server.ts';
import { SETS } from './sets.ts';
import { SORTED_SETS } from './sorted-sets.ts';
import { STREAMS } from './streams.ts';
import { STRINGS } from './strings.ts';
import { TRANSACTIONS } from './transactions.ts';

interface FamilyFacts<Names> {
  readonly commands: readonly CommandFacts[];
  /** Only for the compiler. The types of the whole rows would make a declaration file of 200 kB. */
  readonly names?: Names;
}

function family<Rows extends readonly Row[]>(
  rows: Rows,
  defaults: Defaults,
): FamilyFacts<ServedNames<Rows[number]>> {
  return { commands: rows.map((row) => factsOf(row, defaults)) };
}

/**
 * The commands of each family. Their types hold the names, so that the compiler can check what is bound to a name. This is why
 * tsconfig.json lets types of exports be inferred.
 */
const FAMILIES = {
  strings: family(STRINGS, { group: 'string', categories: 'string' }),
  bitmaps: family(BITMAPS, { group: 'bitmap', categories: 'bitmap' }),
  lists: family(LISTS, { group: 'list', categories: 'list' }),
  hashes: family(HASHES, { group: 'hash', categories: 'hash' }),
  sets: family(SETS, { group: 'set', categories: 'set' }),
  sortedSets: family(SORTED_SETS, { group: 'sorted-set', categories: 'sortedset' }),
  streams: family(STREAMS, { group: 'stream', categories: 'stream' }),
  geo: family(GEO, { group: 'geo', categories: 'geo' }),
  hyperloglog: family(HYPERLOGLOG, { group: 'hyperloglog', categories: 'hyperloglog' }),
  keys: family(KEYS, { group: 'generic', categories: 'keyspace' }),
  expiry: family(EXPIRY, { group: 'generic', categories: 'keyspace' }),
  dumps: family(DUMPS, { group: 'generic', categories: 'keyspace' }),
  transactions: family(TRANSACTIONS, { group: 'transactions', categories: 'transaction' }),
  pubsub: family(PUBSUB, { group: 'pubsub' }),
  scripting: family(SCRIPTING, { group: 'scripting', categories: 'scripting' }),
  connection: family(CONNECTION, { group: 'connection', categories: 'connection' }),
  client: family(CLIENT, { group: 'connection', categories: 'connection' }),
  acl: family(ACL, { group: 'server' }),
  server: family(SERVER, { group: 'server' }),
  replication: family(REPLICATION, { group: 'server' }),
  monitoring: family(MONITORING, { group: 'server' }),
  cluster: family(CLUSTER, { group: 'cluster' }),
} as const;

/** The name of a family of commands, such as `strings`. */
export type Family = keyof typeof FAMILIES;

/** All commands of Redis 7.0.15, and later ones that this project's server has. */
export const COMMANDS: readonly CommandFacts[] = Object.values(FAMILIES).flatMap(
  ({ commands }) => commands,
);

/** Full names of rows, such as `get` or `client|list`, but not of containers. */
type ServedNames<Row> = Row extends {
  readonly name: infer Name extends string;
  readonly arity: infer Arity;
}
  ? Row extends { readonly subcommands: readonly (infer Subcommand)[] }
    ? `${Name}|${ServedNames<Subcommand>}` | (Arity extends -1 ? Name : never) // COMMAND runs alone as well
    : Name
  : never;

/** Full names of the commands of a family that a server of this project runs. */
export type ServedCommand<Name extends Family> = NonNullable<(typeof FAMILIES)[Name]['names']>;
