// What flags and files declare at a start, and what a change of them does to the definitions of the cluster.

import { DEFAULT_USER } from '@slotmesh/acl';
import type { Config } from '../../config/config.ts';
import { DIRECTIVES } from '../../config/table/index.ts';
import { isShared } from '../../config/table/shared.ts';
import type { Declared, FlagChange } from './saved-flags.ts';
import { formatSetting } from './setting-store.ts';

/** Gives the new text of a definition from the cluster's. Null: it is deleted. Undefined: the cluster has never had it. */
export type Edit = (text: string | null | undefined) => string | null;
export type Edits = ReadonlyMap<string, Edit>;

/** The present value of each shared directive. With `isGivenOnly` the others than those of a flag or a file are null. */
export function sharedValues(config: Config, isGivenOnly: boolean): Declared {
  return new Map(
    DIRECTIVES.filter(isShared).map(({ name }) => [
      name,
      isGivenOnly && !config.isGiven(name) ? null : config.text(name),
    ]),
  );
}

/** An entry without a text stays: the founding has left that directive to each node. */
export function settingEdits(changes: readonly FlagChange[], atMs: number): Edits {
  return new Map(
    changes.map(({ name, value }): [string, Edit] => [
      name,
      (text) => (text === null ? null : formatSetting({ value, origin: 'flag', atMs })),
    ]),
  );
}

const isLogin = (rule: string): boolean => rule === 'nopass' || rule.startsWith('#');
const loginsOf = (text: string): string[] => text.split(' ').filter(isLogin);
const rightsOf = (text: string): string[] => text.split(' ').filter((rule) => !isLogin(rule));

/** One node that is started without its password must not open the whole cluster. */
export function opensDefault({ name, value, before }: FlagChange): boolean {
  const isOpen = (text: string | null): boolean => loginsOf(text ?? 'nopass').includes('nopass');
  return name === DEFAULT_USER && isOpen(value) && !before.some(isOpen);
}

/** `normalize` gives the text of a user with these rules. */
export function userEdits(
  changes: readonly FlagChange[],
  normalize: (name: string, rules: readonly string[]) => string,
): Edits {
  return new Map(changes.map((change) => [change.name, userEdit(change, normalize)]));
}

/** New passwords replace only the passwords, so they neither bring a revoked user back nor undo a change of its rights. */
function userEdit(
  { name, value, before }: FlagChange,
  normalize: (name: string, rules: readonly string[]) => string,
): Edit {
  const rights = value === null ? null : rightsOf(value).join(' ');
  if (value === null || !before.some((old) => old !== null && rightsOf(old).join(' ') === rights)) {
    return () => value;
  }
  return (text) => {
    if (typeof text !== 'string') return text === undefined ? value : null;
    // The operator has added the new password by command, and removes the old one when no client needs it any more.
    const isAccepted = loginsOf(value).every((login) => loginsOf(text).includes(login));
    const hasLostOne = before.some((old) =>
      loginsOf(value).every((login) => loginsOf(old ?? '').includes(login)),
    );
    if (isAccepted && !hasLostOne) return text;
    return normalize(name, [...rightsOf(text), ...loginsOf(value)]);
  };
}
