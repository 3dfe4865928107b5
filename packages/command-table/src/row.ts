// A command as its family lists it. What the commands of a family have in common stands once, in families/index.ts.

import type { CommandFacts } from './facts.ts';

export type Defaults = Pick<CommandFacts, 'group' | 'categories'>;

/** It has a `group` or `categories` only where they differ from those of its family. */
export interface Row extends Omit<CommandFacts, keyof Defaults | 'subcommands'>, Partial<Defaults> {
  readonly subcommands?: readonly Row[];
}

/** A container such as CLIENT does not get the categories of its family; its subcommands do. */
export function factsOf({ subcommands, ...row }: Row, defaults: Defaults): CommandFacts {
  if (subcommands === undefined) return { ...defaults, ...row };
  const inner = subcommands.map((one) => factsOf(one, defaults));
  return { group: defaults.group, ...row, subcommands: inner };
}

/** The subcommand HELP of a container. */
export function help(since: string): Row & { readonly name: 'help' } {
  return {
    name: 'help',
    arity: 2,
    flags: 'loading stale',
    since,
    summary: 'Prints the subcommands',
    complexity: 'O(1)',
  };
}
