// The one rule for a value that both a node's flag and its cluster can give. docs/settings.md has it in five sentences.
//
// A flag is anything that a node reads at its start: the command line, its configuration file, its ACL file and its password file.
// No clock can say when such a file was edited. So the rule asks only what the node has started with before, and which values the
// cluster has replaced since.

/**
 * Whether the cluster has held a value and replaced it, relative to the node's previous start. `revoked`: it is a password or a user,
 * and a command has removed it, at any time.
 */
export type Replaced = 'never' | 'beforeStart' | 'sinceStart' | 'revoked';

/** The sources of one value: a directive, a class of a limit, or the existence, one part of the rights or one password of a user. */
export interface Sources {
  /** Null: no flag gives the value. */
  readonly flag: string | null;
  /** The values that are no edit of the operator: see saved-flags.ts. */
  readonly saved: readonly (string | null)[];
  /** Null: the cluster has chosen the default. Undefined: it has chosen nothing. */
  readonly stored: string | null | undefined;
  /** The founders' flags differed, so each node keeps its own until a command chooses a value. */
  readonly isApart: boolean;
  /** About `flag`. */
  readonly replaced: Replaced;
}

export interface Decision {
  /** What the node uses. Null: the default. */
  readonly value: string | null;
  /** The cluster has to store `value`. */
  readonly isNew: boolean;
  /** The flag is ignored, because it would bring a replaced value back. */
  readonly isOutdated: boolean;
}

export function decide({ flag, saved, stored, isApart, replaced }: Sources): Decision {
  const isChanged = !saved.includes(flag);
  if (stored === undefined) {
    return { value: flag, isNew: isChanged && flag !== null && !isApart, isOutdated: false };
  }
  const keep = (isOutdated: boolean): Decision => ({ value: stored, isNew: false, isOutdated });
  if (flag === stored) return keep(false);
  if (!isChanged) return keep(flag !== null && replaced !== 'never');
  // A removed flag takes only its own value away.
  if (flag === null && !saved.includes(stored)) return keep(false);
  if (replaced === 'sinceStart' || replaced === 'revoked') return keep(true);
  return { value: flag, isNew: true, isOutdated: false };
}
