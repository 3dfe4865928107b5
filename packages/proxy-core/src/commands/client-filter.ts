// What the filters of CLIENT LIST and CLIENT KILL see of the proxy's clients.

import {
  type ClientFields,
  type ClientFilter,
  readClientFilters,
} from '@slotmesh/command-table/internal';
import type { Arguments } from '@slotmesh/resp';
import { integerAt, losslessTextAt, textAt } from '../protocol/arguments.ts';
import type { Client, ProxyFacts } from './rule.ts';

export type Filter = ClientFilter<Client>;

/** All clients of the proxy are shown as normal ones. */
const FIELDS: ClientFields<Client> = {
  id: ({ id }) => id,
  texts: new Map<string, (client: Client) => string>([
    ['addr', addressOf],
    ['laddr', localAddressOf],
    ['ip', (client) => (usesUnixSocket(client) ? '' : client.connection.remoteAddress)],
    ['name', ({ name }) => name],
    ['lib-name', ({ libraryName }) => libraryName],
    ['lib-ver', ({ libraryVersion }) => libraryVersion],
  ]),
  type: () => 'normal',
  user: ({ userName }) => userName,
  database: ({ database }) => database,
  flags: (client) => (usesUnixSocket(client) ? 'U' : 'N'),
  capa: ({ capabilities }) => capabilities,
};

export function usesUnixSocket({ connection }: Client): boolean {
  return connection.localPort === 0 && connection.localAddress !== '';
}

export function addressOf({ connection }: Client): string {
  return `${connection.remoteAddress}:${connection.remotePort}`;
}

export function localAddressOf({ connection }: Client): string {
  return `${connection.localAddress}:${connection.localPort}`;
}

/** Reads the options from argument 2 on. `skipsCaller` is the default of SKIPME. Returns the error if one is wrong. */
export function filterOf(
  { settings, time }: ProxyFacts,
  args: Arguments,
  caller: Client | null,
  skipsCaller: boolean,
): Filter | string {
  return readClientFilters({
    args,
    textOf: losslessTextAt,
    printedOf: textAt,
    integerOf: integerAt,
    fields: FIELDS,
    caller,
    skipsCaller,
    needsId: true,
    // Only the nodes know which databases and users exist.
    databaseCount: 2 ** 31,
    mayHaveId: () => true,
    mayHaveUser: (name) => settings.passLogin || name === 'default',
    ageMs: ({ connectedMs }) => time.monotonicMs() - connectedMs,
    idleMs: ({ activeMs }) => time.monotonicMs() - activeMs,
  });
}
