// What the filters of CLIENT LIST and CLIENT KILL see of a node's clients.

import {
  type ClientFields,
  type ClientFilter,
  readClientFilters,
} from '@slotmesh/command-table/internal';
import type { Arguments } from '@slotmesh/resp';
import { integerOf, latin1Of, printedOf } from '../../bytes/bytes.ts';
import type { CommandContext } from '../../engine/context.ts';
import { capabilitiesOf, flagsOf } from '../../sessions/client-line.ts';
import type { Session } from '../../sessions/session.ts';

export type SessionFilter = ClientFilter<Session>;

const FIELDS: ClientFields<Session> = {
  id: ({ id }) => id,
  // An empty text is one that the client has not set. It matches nothing.
  texts: new Map<string, (session: Session) => string | null>([
    ['addr', ({ address }) => address || null],
    ['laddr', ({ localAddress }) => localAddress || null],
    ['ip', (session) => ipOf(session) || null],
    ['name', ({ name }) => name || null],
    ['lib-name', ({ libraryName }) => libraryName || null],
    ['lib-ver', ({ libraryVersion }) => libraryVersion || null],
  ]),
  type: typeOf,
  user: ({ user }) => user,
  database: ({ database }) => database,
  // A monitor also passes the filter for replicas, as in Valkey.
  flags: (session) => (session.isMonitor ? `${flagsOf(session)}S` : flagsOf(session)),
  capa: capabilitiesOf,
};

/** Reads the filters behind the subcommand. `skipsCaller` is the default of SKIPME. Null: the client has got an error. */
export function filterOf(
  context: CommandContext,
  args: Arguments,
  skipsCaller: boolean,
): SessionFilter | null {
  const { server, nowMs } = context;
  const filter = readClientFilters({
    args,
    textOf: latin1Of,
    printedOf,
    integerOf,
    fields: FIELDS,
    caller: context.session,
    skipsCaller,
    needsId: false,
    databaseCount: server.databases.length,
    mayHaveId: (id) => server.clients.get(id) !== undefined,
    mayHaveUser: (name) => server.access.users.get(name) !== undefined,
    ageMs: ({ createdAtMs }) => nowMs - createdAtMs,
    idleMs: ({ lastCommandAtMs }) => nowMs - lastCommandAtMs,
  });
  if (typeof filter !== 'string') return filter;
  context.error(filter);
  return null;
}

function typeOf(session: Session): string {
  if (session.isPrimaryLink) return 'primary';
  if (session.isReplica) return 'replica';
  // No filter has this type, so that CLIENT KILL TYPE normal does not end a migration of slots.
  if (session.migrationLink !== null) return 'migration';
  return session.subscriptionCount > 0 ? 'pubsub' : 'normal';
}

function ipOf({ address, isUnixSocket }: Session): string {
  return isUnixSocket ? '' : address.slice(0, address.lastIndexOf(':')).replace(/^\[|\]$/g, '');
}
