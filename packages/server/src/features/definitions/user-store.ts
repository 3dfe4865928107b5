// The users of this node as the cluster changes them (`cluster-sync-users`). The text of a user is its rules, with hashes of passwords.

import { AclError, DEFAULT_USER, type User, type UserChange, type Users } from '@slotmesh/acl';
import type { SharedDefinitions } from '@slotmesh/commands';
import { TextMap } from '@slotmesh/machine/internal';
import type { SyncedStore } from './synced-definitions.ts';

/** For a user whose new rules this node cannot read. They may have withdrawn a password or a right, so the old ones must not stay. */
const LOCKED = ['off', 'resetchannels', '-@all'];

/** A user never changes, so its text is made once. */
const texts = new WeakMap<User, string>();

function textOf(user: User): string {
  const text = texts.get(user) ?? user.rules.join(' ');
  texts.set(user, text);
  return text;
}

export class UserStore implements SyncedStore {
  readonly isWritable = true;
  readonly #users: Users;
  #isApplying = false;
  /** The text of each user before another node changed it last. */
  readonly #former = new TextMap<string>();

  /** Every other change of `users` is recorded in `shared`, which may refuse it. */
  constructor(users: Users, shared: () => SharedDefinitions | null) {
    this.#users = users;
    users.beforeChange((changes) => {
      const definitions = this.#isApplying ? null : shared();
      if (definitions === null) return null;
      for (const { name } of changes) this.#former.delete(name);
      return definitions.record(
        new TextMap(changes.map(({ name, user }) => [name, user && textOf(user)])),
      );
    });
  }

  list(): ReadonlyMap<string, string> {
    return new TextMap(this.#users.list().map((user) => [user.name, textOf(user)]));
  }

  listOf(names: Iterable<string>): ReadonlyMap<string, string> {
    const users = [...names].flatMap((name) => this.#users.get(name) ?? []);
    return new TextMap(users.map((user) => [user.name, textOf(user)]));
  }

  formerText(name: string): string | null {
    return this.#former.get(name) ?? null;
  }

  /** The text of a user with these rules. Rules that this node cannot read stay as they are. */
  normalize(name: string, rules: readonly string[]): string {
    try {
      return textOf(this.#users.build(name, rules));
    } catch (error) {
      if (!(error instanceof AclError)) throw error;
      return rules.join(' ');
    }
  }

  /** An open default user never replaces one with a password, unless a command has opened it. */
  isBuiltIn(name: string, text: string): boolean {
    return name === DEFAULT_USER && text === textOf(this.#users.openDefault);
  }

  apply(wanted: ReadonlyMap<string, string | null>): ReadonlyMap<string, string> {
    const refusals = new TextMap<string>();
    const changes: UserChange[] = [];
    for (const [name, text] of wanted) {
      const present = this.#users.get(name);
      if (present !== undefined && textOf(present) === text) continue;
      if (text === null) this.#former.delete(name);
      else this.#former.set(name, present === undefined ? 'off' : textOf(present));
      try {
        if (text !== null) changes.push({ name, user: this.#users.build(name, text.split(' ')) });
        else if (name !== DEFAULT_USER) changes.push({ name, user: null });
      } catch (error) {
        if (!(error instanceof AclError)) throw error;
        refusals.set(name, error.reason);
        if (present !== undefined) changes.push({ name, user: this.#users.build(name, LOCKED) });
      }
    }
    this.#isApplying = true;
    try {
      this.#users.replaceSome(changes);
    } finally {
      this.#isApplying = false;
    }
    return refusals;
  }
}
