// The `rename-command` lines of a configuration.

import { isCommandName } from '@slotmesh/commands';
import { DirectiveError } from './table/directive.ts';

export class RenamedCommands {
  readonly #names = new Map<string, string>();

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
    const owner = isCommandName(name) ? name : this.#trueNameOf(name);
    if (owner !== null && owner !== trueName) {
      throw new DirectiveError('Target command name already exists');
    }
    if (name === trueName) this.#names.delete(trueName);
    else this.#names.set(trueName, name);
  }

  #trueNameOf(name: string): string | null {
    if (name === '') return null;
    for (const [trueName, given] of this.#names) if (given === name) return trueName;
    return isCommandName(name) && !this.#names.has(name) ? name : null;
  }
}
