/**
 * | name | what it does |
 * |---|---|
 * | `parseFlags`, `CONNECTION_FLAGS`, `readDestination` | from a command line and the environment to addresses and a login |
 * | `parseEndpoint`, `formatAddress`, `withoutPassword` | one address or URL, and how messages show it |
 * | `readPasswordFile` | a password in a file |
 * | `createTlsClient` | reads the files of `TlsSettings`, for any number of connections |
 * | `ServerConnection` | connects, logs in, sends commands and reads replies |
 * | `printable` | a server's text without the control characters that a terminal would execute |
 * | `openSocket` | only the socket, for a program that logs in by itself |
 *
 * @packageDocumentation
 */

export type { TlsClient } from '@slotmesh/io';
export { printable } from '@slotmesh/io/internal';
export {
  type Address,
  type Endpoint,
  formatAddress,
  parseEndpoint,
} from './address.ts';
export {
  CONNECTION_FLAGS,
  CONNECTION_HELP,
  type Destination,
  readDestination,
} from './connection-flags.ts';
export { ConnectionError, OptionError, withLoginAdvice } from './errors.ts';
export { type Flags, type FlagValues, parseFlags } from './flags.ts';
export { readPasswordFile } from './password-file.ts';
export { withoutPassword } from './passwords.ts';
export { openSocket, ServerConnection } from './server-connection.ts';
export { createTlsClient, type TlsSettings } from './tls.ts';
