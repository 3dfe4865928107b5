// The `rename-command` lines of a configuration.

import type { ServedCommands } from '@slotmesh/commands/internal';
import { DirectiveError } from './table/directive.ts';

export class RenamedCommands {
  readonly #names = new Map<string, string>();
  readonly #table: () => ServedCommands['table'];

  constructor(table: () => ServedCommands['table']) {
    this.#table = table;
  }

  /** The name that clients use, by the true name; '' for a disabled command. All are in lower case. */
  get names(): ReadonlyMap<string, string> {
    return this.#names;
  }

  /** `from` is the present name, which an earlier line may have given. Throws a {@link DirectiveError}. */
  add(from: string, to: string): void {
    const trueName = this.#trueNameOf(from.toLowerCase());
    if (trueName === null) throw new DirectiveError('No such command in rename-command');
    const name = to.toLowerCase();
    if (!/^[ -{}~]*$/.test(name)) {
      throw new DirectiveError('The new name of a command must be printable ASCII, without |');
    }
    // A true name is never free: in the replication stream it keeps its meaning.
    const owner = this.#isTrueName(name) ? name : this.#trueNameOf(name);
    if (owner !== null && owner !== trueName) {
      throw new DirectiveError('Target command name already exists');
    }
    if (name === trueName) this.#names.delete(trueName);
    else this.#names.set(trueName, name);
  }

  /** The commands have changed. Throws a {@link DirectiveError} if one of them has a name that was given to another. @internal */
  check(): void {
    const given = new Set(this.#names.values());
    const taken = this.#table().index.commands.find(({ fullName }) => given.has(fullName));
    if (taken) throw new DirectiveError(`rename-command has given the name ${taken.fullName} away`);
  }

  #isTrueName(name: string): boolean {
    return this.#table().index.commands.some(({ fullName }) => fullName === name);
  }

  #trueNameOf(name: string): string | null {
    if (name === '') return null;
    for (const [trueName, given] of this.#names) if (given === name) return trueName;
    return this.#isTrueName(name) && !this.#names.has(name) ? name : null;
  }
}
