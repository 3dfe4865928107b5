// What the server remembers of a connection, kept as the commands that would bring it about again.

import { nameOf, wordOf } from '../refusals.ts';

export type Command = readonly (string | Uint8Array)[];

/** Each replaces the effect of the last one of its name and form. */
const SETTERS = new Set([
  ...[
    'AUTH',
    'HELLO 2',
    'HELLO 3',
    'SELECT',
    'READONLY',
    'READWRITE',
    'CLIENT SETINFO',
    'CLIENT CAPA',
  ],
  ...['CLIENT SETNAME', 'CLIENT NO-EVICT', 'CLIENT NO-TOUCH', 'CLIENT IMPORT-SOURCE'],
]);
const ENDS_TRANSACTION = new Set(['EXEC', 'DISCARD', 'RESET']);

/** Whether the command changes nothing but the state of its connection. */
export function onlySetsState(name: string): boolean {
  return SETTERS.has(name) || /^(MULTI|DISCARD|RESET|WATCH|UNWATCH)$/.test(name);
}

export class ConnectionState {
  isWatching = false;
  /** A new holder cannot restore this: it does not know which keys the client has cached. */
  isTracking = false;
  /** MULTI and the commands after it, also those that were refused; empty outside a transaction. */
  transaction: Command[] = [];
  #setters = new Map<string, Command>();

  /** In the order in which they have run. */
  get setters(): Command[] {
    return [...this.#setters.values()];
  }

  copy(): ConnectionState {
    const copy = new ConnectionState();
    copy.isWatching = this.isWatching;
    copy.transaction = [...this.transaction];
    copy.#setters = new Map(this.#setters);
    return copy;
  }

  /** Notes a command that was answered. `reply` is an error if it has failed. */
  note(command: Command, reply: unknown): void {
    const name = nameOf(command);
    const isInTransaction = this.transaction.length > 0;
    if (isInTransaction && !ENDS_TRANSACTION.has(name)) this.transaction.push(command);
    else if (isInTransaction || name === 'RESET') {
      const [, ...queued] = this.transaction.splice(0);
      this.isWatching = false;
      if (name === 'RESET') {
        this.#setters.clear();
        this.isTracking = false;
      }
      if (!Array.isArray(reply)) return;
      for (const [i, one] of queued.entries()) this.#noteSetter(one, reply[i]);
    } else if (reply instanceof Error) return;
    else if (name === 'MULTI') this.transaction.push(command);
    else if (name === 'WATCH' || name === 'UNWATCH') this.isWatching = name === 'WATCH';
    else this.#noteSetter(command, reply);
  }

  #noteSetter(command: Command, reply: unknown): void {
    const name = nameOf(command);
    if (reply instanceof Error) return;
    if (name === 'CLIENT TRACKING') this.isTracking = wordOf(command[2] ?? '') === 'ON';
    if (!SETTERS.has(name)) return;
    // A plain HELLO leaves the login of an earlier one in place.
    const form =
      name === 'CLIENT SETINFO'
        ? wordOf(command[2] ?? '')
        : name.startsWith('HELLO') && command.length;
    this.#setters.delete(`${name} ${form}`);
    this.#setters.set(`${name} ${form}`, command);
  }
}
