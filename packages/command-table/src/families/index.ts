// Every command and subcommand, by family.

import type { CommandFacts } from '../facts.ts';
import { factsOf } from '../row.ts';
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

/**
 * The rows of each family. Their types hold the names, so that the compiler can check what is bound to a name. This is why
 * tsconfig.json lets types of exports be inferred.
 */
const FAMILIES = {
  strings: { rows: STRINGS, group: 'string', categories: 'string' },
  bitmaps: { rows: BITMAPS, group: 'bitmap', categories: 'bitmap' },
  lists: { rows: LISTS, group: 'list', categories: 'list' },
  hashes: { rows: HASHES, group: 'hash', categories: 'hash' },
  sets: { rows: SETS, group: 'set', categories: 'set' },
  sortedSets: { rows: SORTED_SETS, group: 'sorted-set', categories: 'sortedset' },
  streams: { rows: STREAMS, group: 'stream', categories: 'stream' },
  geo: { rows: GEO, group: 'geo', categories: 'geo' },
  hyperloglog: { rows: HYPERLOGLOG, group: 'hyperloglog', categories: 'hyperloglog' },
  keys: { rows: KEYS, group: 'generic', categories: 'keyspace' },
  expiry: { rows: EXPIRY, group: 'generic', categories: 'keyspace' },
  dumps: { rows: DUMPS, group: 'generic', categories: 'keyspace' },
  transactions: { rows: TRANSACTIONS, group: 'transactions', categories: 'transaction' },
  pubsub: { rows: PUBSUB, group: 'pubsub' },
  scripting: { rows: SCRIPTING, group: 'scripting', categories: 'scripting' },
  connection: { rows: CONNECTION, group: 'connection', categories: 'connection' },
  client: { rows: CLIENT, group: 'connection', categories: 'connection' },
  acl: { rows: ACL, group: 'server' },
  server: { rows: SERVER, group: 'server' },
  replication: { rows: REPLICATION, group: 'server' },
  monitoring: { rows: MONITORING, group: 'server' },
  cluster: { rows: CLUSTER, group: 'cluster' },
} as const;

/** The name of a family of commands, such as `strings`. */
export type Family = keyof typeof FAMILIES;

/** All commands of Redis 7.0.15, and later ones that this project's server has. */
export const COMMANDS: readonly CommandFacts[] = Object.values(FAMILIES).flatMap(
  ({ rows, ...defaults }) => rows.map((row) => factsOf(row, defaults)),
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
export type ServedCommand<Name extends Family> = ServedNames<
  (typeof FAMILIES)[Name]['rows'][number]
>;
