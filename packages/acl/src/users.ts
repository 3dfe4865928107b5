// The users of one server.

import type { CommandTable } from '@slotmesh/command-table';
import { type OptionRules, option, readOptions, TextMap } from '@slotmesh/machine/internal';
import { type CommandCatalog, catalogOf } from './command-catalog.ts';
import { AclError } from './errors.ts';
import { hashOf, includesHash } from './passwords.ts';
import { isOneWord } from './text.ts';
import { CompiledUser, type User, type UserParts } from './user.ts';
import { applyRules } from './user-rules.ts';

/** The user of a connection that has not logged in. It always exists. */
export const DEFAULT_USER = 'default';

/** The default user of a server that has no rules for it. */
const OPEN_RULES = ['on', 'nopass', '~*', '&*', '+@all'];

/** How a set of users reads rules. */
export interface UsersOptions {
  /** The number of databases, 16 by default. FLUSHALL needs all of them. */
  readonly databaseCount?: number;
  /** `acl-pubsub-default`: whether a new user or selector may use all channels. Asked for each rule. Default: no. */
  readonly allChannelsByDefault?: () => boolean;
  /** Rules for commands and categories that the table lacks are kept, and have no effect. For a copy of another server's users. */
  readonly keepsUnknownCommands?: boolean;
}

const RULES: OptionRules<UsersOptions> = {
  databaseCount: option.amount,
  allChannelsByDefault: option.callback,
  keepsUnknownCommands: option.flag,
};

/** One user was created, changed or deleted. */
export interface UserChange {
  readonly name: string;
  /** Null: it was deleted. */
  readonly user: User | null;
}

/** The users of one server. At first there is only `default`, which needs no password and may do everything. */
export class Users {
  readonly #catalog: CommandCatalog;
  readonly #options: UsersOptions;
  readonly #listeners: ((changes: readonly UserChange[]) => void)[] = [];
  readonly #guards: ((changes: readonly UserChange[]) => string | null)[] = [];
  readonly #byName = new TextMap<User>();

  /** `table` has the true names of the commands: rules ignore `rename-command`. */
  constructor(table: CommandTable, options: UsersOptions = {}) {
    this.#catalog = catalogOf(table);
    // Only checked: a copy would freeze getters.
    readOptions(RULES, options);
    this.#options = options;
    this.replaceAll([]);
  }

  get default(): User {
    return this.#byName.get(DEFAULT_USER)!;
  }

  /** The default user of a server that has no rules for it. */
  get openDefault(): User {
    return this.build(DEFAULT_USER, OPEN_RULES);
  }

  /** Whether a new connection must log in before it may run commands. */
  get requiresLogin(): boolean {
    const { isEnabled, needsNoPassword } = this.default;
    return !isEnabled || !needsNoPassword;
  }

  get(name: string): User | undefined {
    return this.#byName.get(name);
  }

  /** All users, in the order of their names. */
  list(): User[] {
    return [...this.#byName.values()].sort((a, b) => (a.name < b.name ? -1 : 1));
  }

  /** The user, if it is enabled and the password is one of its own. The time does not depend on how much of the password is right. */
  authenticate(name: string, password: string): User | null {
    // The hash comes first, so that an unknown name takes as long as a wrong password.
    const hash = hashOf(password);
    const user = this.#byName.get(name);
    if (user === undefined || !user.isEnabled) return null;
    return user.needsNoPassword || includesHash(user.passwordHashes, hash) ? user : null;
  }

  /**
   * A new user with these rules. It is not added to the set: pass it to {@link replaceAll}.
   * @throws AclError
   */
  build(name: string, rules: readonly string[]): User {
    return this.#withRules(name, null, rules);
  }

  /**
   * ACL SETUSER: applies rules to a user, and creates it if there is none. Begin with `reset` to replace the user.
   * @throws AclError
   */
  set(name: string, rules: readonly string[]): User {
    const old = this.#byName.get(name);
    const user = this.#withRules(name, old instanceof CompiledUser ? old : null, rules);
    this.#apply([{ name, user }]);
    return user;
  }

  /**
   * Returns false if there is no such user.
   * @throws AclError for `default`
   */
  delete(name: string): boolean {
    if (name === DEFAULT_USER)
      throw new AclError('BAD_NAME', "The 'default' user cannot be removed");
    const exists = this.#byName.has(name);
    this.#apply([{ name, user: null }]);
    return exists;
  }

  /** ACL LOAD: takes these users in place of all. If `default` is not among them, it needs no password and may do everything. */
  replaceAll(users: readonly User[]): void {
    const next = new TextMap<User | null>(Array.from(this.#byName.keys(), (name) => [name, null]));
    next.set(DEFAULT_USER, this.openDefault);
    for (const user of users) next.set(user.name, user);
    this.#apply(Array.from(next, ([name, user]) => ({ name, user })));
  }

  /** Like {@link replaceAll}, but other users stay. `default` must not be deleted. @internal */
  replaceSome(changes: readonly UserChange[]): void {
    this.#apply(changes);
  }

  /** Calls `listener` after each `set`, `delete` and `replaceAll` that has changed a user's line. */
  onChange(listener: (changes: readonly UserChange[]) => void): void {
    this.#listeners.push(listener);
  }

  /** Calls `guard` before each such change. If it returns a reason, nothing changes, and the method throws an AclError `REFUSED`. */
  beforeChange(guard: (changes: readonly UserChange[]) => string | null): void {
    this.#guards.push(guard);
  }

  #apply(wanted: readonly UserChange[]): void {
    const changes = wanted.filter(({ name, user }) => {
      const old = this.#byName.get(name);
      return user !== old && user?.line !== old?.line;
    });
    if (changes.length === 0) return;
    for (const guard of this.#guards) {
      const reason = guard(changes);
      if (reason !== null) throw new AclError('REFUSED', reason);
    }
    for (const { name, user } of changes) {
      if (user === null) this.#byName.delete(name);
      else this.#byName.set(name, user);
    }
    for (const listener of this.#listeners) listener(changes);
  }

  #withRules(name: string, base: UserParts | null, rules: readonly string[]): User {
    if (name === '') throw new AclError('BAD_NAME', "Usernames can't be empty");
    if (!isOneWord(name))
      throw new AclError('BAD_NAME', "Usernames can't contain spaces or null characters");
    const {
      databaseCount = 16,
      allChannelsByDefault,
      keepsUnknownCommands = false,
    } = this.#options;
    const parts = applyRules(base, rules, {
      catalog: this.#catalog,
      allChannelsByDefault: allChannelsByDefault?.() ?? false,
      keepsUnknownCommands,
    });
    return new CompiledUser(name, parts, databaseCount);
  }
}
