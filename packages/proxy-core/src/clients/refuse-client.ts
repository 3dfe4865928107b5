import { utf8Bytes } from '../runtime/bytes.ts';
import type { Connection, ConnectionHandler } from '../runtime/host.ts';

const TOO_MANY_CLIENTS: Uint8Array = utf8Bytes('-ERR max number of clients reached\r\n');

/** Answers a client beyond `maxClients` as Redis does, and closes its connection. Returns the handler of that connection. */
export function refuseClient(connection: Connection): ConnectionHandler {
  connection.write(TOO_MANY_CLIENTS);
  connection.end();
  return { onData: () => undefined, onClosed: () => undefined };
}
