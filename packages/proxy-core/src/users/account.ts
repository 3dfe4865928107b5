// A user of the nodes, as the proxy knows it: a copy of its rules, and the clients that are logged in as it.

import type { User } from '@slotmesh/acl';

export const NO_ANSWER = 'no node has answered';

/** A client, as its account sees it. */
export interface AccountClient {
  /** The account has other rules. */
  rulesChanged(): void;
  /** Executes no more commands, and closes the connection after the replies so far. */
  dismiss(): void;
}

export class Account {
  readonly name: string;
  readonly clients: Set<AccountClient> = new Set();
  /** Null while the rules are unknown, and after the user was deleted. */
  user: User | null = null;
  /** Why `user` is null. */
  problem: string = NO_ANSWER;
  /** Whether the rules allow everything, also commands that the proxy does not know. */
  mayDoAnything = false;
  /** Whether the rules are known, and the same in every database. */
  hasAllDatabases = false;
  /** Whether a node has refused to show the rules. Asking each second would fill its ACL LOG. */
  isHidden = false;
  /** How many questions about the user were sent, and the number of the latest one that was answered. */
  asked = 0;
  answered = 0;

  constructor(name: string) {
    this.name = name;
  }

  /** Takes new rules, and notifies the clients if they differ. */
  update(user: User | null): void {
    if (user?.line === this.user?.line) return;
    this.user = user;
    this.mayDoAnything =
      user?.permissions.some(
        ({ commands, keys, channels, databases }) =>
          `${commands} ${keys} ${channels} ${databases}` === '+@all ~* &* alldbs',
      ) ?? false;
    this.hasAllDatabases = user?.permissions.every((one) => one.databases === 'alldbs') ?? false;
    for (const client of [...this.clients]) client.rulesChanged();
  }
}
