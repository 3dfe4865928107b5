// The rule of flag-rule.ts for a user. Its existence, its rights and each password are decided apart, so a new password neither brings
// a deleted user back nor undoes a change of its rights, and new rights bring no revoked password back.

import { DEFAULT_USER } from '@slotmesh/acl';
import type { Entry, PastOf } from './entries.ts';
import { type Decision, decide } from './flag-rule.ts';
import { pastAfter, STEPS_MAX, USER_STEPS_MAX, whenReplaced } from './replaced-values.ts';
import type { StartFlag } from './saved-flags.ts';
import type { FlagVerdict } from './setting-flags.ts';
import type { UserStore } from './user-store.ts';

const EXISTS = 'exists';
/** In the past of an entry: the user was missing, and a command has deleted the user. Neither is a text of rights. */
const MISSING = 'missing';
const REVOKED = 'revoked';

const isLogin = (rule: string): boolean => rule === 'nopass' || rule.startsWith('#');
const loginsOf = (text: string | null): string[] => text?.split(' ').filter(isLogin) ?? [];

function rightsOf(text: string): string {
  const rights = text.split(' ').filter((rule) => !isLogin(rule));
  return rights.join(' ');
}

function valuesOf(text: string | null): string[] {
  return text === null ? [MISSING] : [rightsOf(text), ...loginsOf(text)];
}

export const userPastOf: PastOf = (name, old, text, cause) => {
  if (old === undefined) return undefined;
  const kept = new Set(valuesOf(text));
  const lost = valuesOf(old.text).filter((value) => !kept.has(value));
  if (text === null && cause === 'command') lost.push(REVOKED);
  return pastAfter(old, lost, name === DEFAULT_USER ? STEPS_MAX : USER_STEPS_MAX);
};

/** One node that is started without its password must not open the whole cluster. */
export function opensDefault({ name, flag, saved }: StartFlag): boolean {
  const isOpen = (text: string | null): boolean => loginsOf(text ?? 'nopass').includes('nopass');
  return name === DEFAULT_USER && isOpen(flag) && !saved.some(isOpen);
}

export interface UserVerdict extends FlagVerdict {
  readonly isPasswordOutdated?: boolean;
}

export function judgeUser(
  users: Pick<UserStore, 'normalize' | 'isBuiltIn'>,
  start: StartFlag,
  entry: Entry | undefined,
): UserVerdict {
  const { name, flag, saved, seen } = start;
  if (entry === undefined) {
    return { text: saved.includes(flag) ? undefined : (flag ?? undefined), isOutdated: false };
  }
  const { text } = entry;
  if (text === flag) return { text, isOutdated: false };
  const decidePart = (partOf: (user: string) => string | null, values: string[]): Decision => {
    const of = (user: string | null): string | null => (user === null ? null : partOf(user));
    // In doubt, a removed line still revokes its user.
    const replaced = whenReplaced(entry, seen, values, flag !== null);
    return decide({
      flag: of(flag),
      saved: saved.map(of),
      stored: of(text),
      isApart: false,
      replaced,
    });
  };
  if (flag === null || text === null) {
    const values = flag === null ? [MISSING] : [REVOKED, ...loginsOf(flag)];
    const { isNew, isOutdated } = decidePart(() => EXISTS, values);
    return { text: isNew ? flag : text, isOutdated: !isNew && (isOutdated || flag !== null) };
  }
  const rights = decidePart(rightsOf, [rightsOf(flag)]);
  const offered = loginsOf(flag).map((login) =>
    decidePart((user) => (loginsOf(user).includes(login) ? login : null), [login]),
  );
  // A new password replaces the others. One that a command has added already leaves them, because clients may still need them.
  const hasNewLogin = offered.some(({ isNew }) => isNew);
  const logins = hasNewLogin
    ? offered.flatMap(({ value }) => value ?? [])
    : withoutDropped(loginsOf(text), loginsOf(flag), saved);
  const isSame = !rights.isNew && !hasNewLogin && logins.length === loginsOf(text).length;
  const rules = (rights.value ?? '').split(' ');
  // What `default` has without any flag is no outdated flag.
  const isPasswordOutdated =
    offered.some(({ isOutdated }) => isOutdated) &&
    !(name === DEFAULT_USER && loginsOf(flag).includes('nopass'));
  const areRightsOutdated =
    rights.isOutdated &&
    !users.isBuiltIn(name, users.normalize(name, [...rightsOf(flag).split(' '), 'nopass']));
  return {
    text: isSame ? text : users.normalize(name, [...rules, ...logins]),
    isOutdated: isPasswordOutdated || areRightsOutdated,
    isPasswordOutdated,
  };
}

/** A line that has only lost passwords revokes those, if its others are valid. */
function withoutDropped(
  stored: readonly string[],
  given: readonly string[],
  saved: StartFlag['saved'],
): readonly string[] {
  const hasGiven = (logins: readonly string[]): boolean =>
    given.every((login) => logins.includes(login));
  const longer = saved.flatMap((user) => (user === null ? [] : [loginsOf(user)])).filter(hasGiven);
  if (!hasGiven(stored) || longer.some(({ length }) => length === given.length)) return stored;
  return stored.filter((login) => given.includes(login) || !longer.flat().includes(login));
}
