// Hot path: a user, and what it may do; bench in apps/node/bench/users.bench.ts.

import type { Command } from '@slotmesh/command-table';
import type { Arguments } from '@slotmesh/resp';
import { latin1Bytes } from '@slotmesh/resp/internal';
import { type Denial, denialOf } from './denial.ts';
import { ALLOWED, positionOf, reasonOf, type Selector, type SelectorText } from './selector.ts';

/** What rules have said of a user. */
export interface UserParts {
  readonly isEnabled: boolean;
  readonly needsNoPassword: boolean;
  readonly skipsSanitizing: boolean;
  readonly passwordHashes: readonly string[];
  /** The root permissions come first. */
  readonly selectors: readonly Selector[];
}

/** A user. It never changes. */
export interface User {
  readonly name: string;
  /** `on`. A user that is `off` cannot log in, but its connections stay. */
  readonly isEnabled: boolean;
  /** `nopass`: any password logs it in. */
  readonly needsNoPassword: boolean;
  /** SHA-256 of each password, as hex digits. */
  readonly passwordHashes: readonly string[];
  /** It may run every command with any arguments, so a caller may skip {@link check}. */
  readonly isUnrestricted: boolean;
  /** The flags that ACL GETUSER shows. */
  readonly flags: readonly string[];
  /** The root permissions, then the selectors. */
  readonly permissions: readonly SelectorText[];
  /** The rules that make a new user equal to this one. A selector is one rule. Passwords appear as hashes. */
  readonly rules: readonly string[];
  /** Its line of ACL LIST and of the ACL file: `user`, the name, and the rules. */
  readonly line: string;
  /**
   * Why the user may not run a command in the selected `database`; null if it may. The number of arguments must be right for the command.
   * `at` is the argument that holds the command's name: 0, but 3 in ACL DRYRUN.
   */
  check(command: Command, args: Arguments, database: number, at?: number): Denial | null;
  /** Whether a selector allows the command and reading every key. SORT needs that for the patterns of BY and GET. */
  mayReadAllKeys(command: Command, args: Arguments, database: number): boolean;
  /** Whether a subscription to a channel or pattern may continue. */
  maySubscribe(name: string, isPattern: boolean): boolean;
}

export class CompiledUser implements User, UserParts {
  readonly name: string;
  readonly isEnabled: boolean;
  readonly needsNoPassword: boolean;
  readonly skipsSanitizing: boolean;
  readonly passwordHashes: readonly string[];
  readonly selectors: readonly Selector[];
  readonly isUnrestricted: boolean;
  readonly #databaseCount: number;

  constructor(name: string, parts: UserParts, databaseCount: number) {
    this.name = name;
    this.isEnabled = parts.isEnabled;
    this.needsNoPassword = parts.needsNoPassword;
    this.skipsSanitizing = parts.skipsSanitizing;
    this.passwordHashes = parts.passwordHashes;
    this.selectors = parts.selectors;
    this.isUnrestricted = parts.selectors.some((selector) => selector.allowsEverything);
    this.#databaseCount = databaseCount;
  }

  check(command: Command, args: Arguments, database: number, at = 0): Denial | null {
    const { selectors } = this;
    let closest = ALLOWED;
    for (let i = 0; i < selectors.length; i++) {
      const verdict = selectors[i].check(command, args, at, database, this.#databaseCount);
      if (verdict === ALLOWED) return null;
      closest = Math.max(closest, verdict);
    }
    return denialOf(this.name, reasonOf(closest), command, args, at, positionOf(closest));
  }

  mayReadAllKeys(command: Command, args: Arguments, database: number): boolean {
    return this.selectors.some(
      (one) =>
        one.readsAllKeys && one.check(command, args, 0, database, this.#databaseCount) === ALLOWED,
    );
  }

  maySubscribe(name: string, isPattern: boolean): boolean {
    const bytes = latin1Bytes(name);
    return this.selectors.some((one) => one.allowsChannel(bytes, 0, bytes.length, isPattern));
  }

  get flags(): string[] {
    return [
      this.isEnabled ? 'on' : 'off',
      ...(this.needsNoPassword ? ['nopass'] : []),
      this.skipsSanitizing ? 'skip-sanitize-payload' : 'sanitize-payload',
    ];
  }

  get permissions(): SelectorText[] {
    return this.selectors.map((selector) => selector.text);
  }

  get rules(): string[] {
    const [root, ...others] = this.selectors;
    return [
      ...this.flags,
      ...this.passwordHashes.map((hash) => `#${hash}`),
      ...root.rules,
      ...others.map((selector) => `(${selector.rules.map(quotedInSelector).join(' ')})`),
    ];
  }

  get line(): string {
    return `user ${this.name} ${this.rules.join(' ')}`;
  }
}

/** Without quotes, a rule that ends with `)` would end its selector when it is read again, and the rest would apply to the root. */
function quotedInSelector(rule: string): string {
  return /["']|\)$/.test(rule) ? `"${rule.replace(/["\\]/g, '\\$&')}"` : rule;
}
