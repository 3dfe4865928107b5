/**
 * Upstash's HTTP protocol for any server that speaks RESP2. The host has the sockets and parses HTTP. It opens a session for each of its
 * connections, and passes the requests in.
 *
 * The package imports no other one. So a bundler puts it into a file of its own, which a server loads only if it needs it.
 *
 * @packageDocumentation
 */

export type {
  RestBackend,
  RestOptions,
  RestPipe,
  RestRequest,
  RestResponder,
  UserTokens,
} from './contract.ts';
export { RestGateway } from './gateway.ts';
export type { RestSession } from './session.ts';
