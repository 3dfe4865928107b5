// Hot path (per call). The commands that `call` cannot serve.

import { DatabaseError } from './errors.ts';

/** After these, the server no longer sends one RESP2 reply for each command. */
const NEED_CLIENT: ReadonlySet<string> = new Set([
  ...['SUBSCRIBE', 'PSUBSCRIBE', 'SSUBSCRIBE', 'UNSUBSCRIBE', 'PUNSUBSCRIBE', 'SUNSUBSCRIBE'],
  ...['MONITOR', 'SYNC', 'PSYNC', 'REPLCONF', 'HELLO 3', 'CLIENT REPLY'],
]);
/** These change what later commands of the connection do. */
const NEED_OWN_CONNECTION: ReadonlySet<string> = new Set([
  ...['MULTI', 'WATCH', 'SELECT', 'AUTH', 'HELLO 2', 'RESET', 'QUIT'],
  ...['CLIENT TRACKING', 'CLIENT NO-TOUCH', 'CLIENT IMPORT-SOURCE'],
]);

/** Throws a {@link DatabaseError} that says what to use instead. */
export function checkServed(command: readonly (string | Uint8Array)[], isShared: boolean): void {
  const name = nameOf(command);
  if (NEED_CLIENT.has(name)) {
    throw new DatabaseError(
      'UNSUPPORTED',
      `${name} needs a Redis client: connect one through db.Connector or db.url${/^P?SUBSCRIBE/.test(name) ? `, or call db.${name.toLowerCase()}` : ''}`,
    );
  }
  if (isShared && NEED_OWN_CONNECTION.has(name)) {
    const message = `${name} would affect every caller of db.call: send it on a connection from db.connect()`;
    throw new DatabaseError('UNSUPPORTED', message);
  }
}

/** In upper case, and for CLIENT and HELLO with the next word. */
export function nameOf(command: readonly (string | Uint8Array)[]): string {
  const name = wordOf(command[0]);
  return name === 'CLIENT' || name === 'HELLO' ? `${name} ${wordOf(command[1] ?? '')}` : name;
}

export function wordOf(argument: string | Uint8Array): string {
  return (typeof argument === 'string' ? argument : Buffer.from(argument).toString()).toUpperCase();
}
