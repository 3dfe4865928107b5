// The rule of flag-rule.ts for a user. Its existence, each part of its rights and each password are decided apart, so an edit changes
// only what was edited: a new key pattern neither turns a user on, nor brings a revoked password or a deleted user back.

import { DEFAULT_USER } from '@slotmesh/acl';
import type { Entry, PastOf } from './entries.ts';
import { type Decision, decide, type Replaced } from './flag-rule.ts';
import { pastAfter, STEPS_MAX, USER_STEPS_MAX, whenReplaced } from './replaced-values.ts';
import type { StartFlag } from './saved-flags.ts';
import type { FlagVerdict } from './setting-flags.ts';
import type { UserStore } from './user-store.ts';

const EXISTS = 'exists';
/** In the past of an entry: the user was missing, the user was deleted, and a command has deleted the user. None is a text of rights. */
const MISSING = 'missing';
const DELETED = 'deleted';
const REVOKED = 'revoked';

/** The parts of a user's rights, in the order of its text. A rule belongs to the first part that matches it. */
const PARTS = Object.entries({
  state: /^(on|off)$/,
  payloads: /^(skip-)?sanitize-payload$/,
  keys: /^[~%]/,
  channels: /^(&|resetchannels$)/,
  databases: /^(db=|resetdbs$)/,
  commands: /^/,
});

const isLogin = (rule: string): boolean => rule === 'nopass' || rule.startsWith('#');
const loginsOf = (text: string | null): string[] => text?.split(' ').filter(isLogin) ?? [];

/** The text of each part: its name, and then its rules. The selectors are the last part. */
function rightsOf(text: string): string[] {
  const rules = text.split(' ').filter((rule) => !isLogin(rule));
  const firstSelector = rules.findIndex((rule) => rule.startsWith('('));
  const selectors = firstSelector < 0 ? [] : rules.splice(firstSelector);
  const parts = PARTS.map(([name]) => [name]);
  for (const rule of rules) parts[PARTS.findIndex(([, form]) => form.test(rule))].push(rule);
  return [...parts, ['selectors', ...selectors]].map((words) => words.join(' '));
}

const rulesOf = (part: string | null): string[] => part?.split(' ').slice(1) ?? [];

function valuesOf(text: string | null): string[] {
  return text === null ? [MISSING] : [...rightsOf(text), ...loginsOf(text)];
}

export const userPastOf: PastOf = (name, old, text, cause) => {
  if (old === undefined) return undefined;
  const kept = new Set(valuesOf(text));
  const lost = valuesOf(old.text).filter((value) => !kept.has(value));
  if (text === null) lost.push(DELETED);
  if (text === null && cause === 'command') lost.push(REVOKED);
  const revoked = new Set(cause === 'command' ? [DELETED, ...loginsOf(old.text)] : []);
  return pastAfter(old, lost, name === DEFAULT_USER ? STEPS_MAX : USER_STEPS_MAX, revoked);
};

/**
 * About the line of a deleted user. After a command's deletion, only a line whose passwords the user has certainly never had is a new
 * one. No old file has such a line, and the way out of a lock-out needs it.
 */
function whenDeleted(entry: Entry, { seen }: StartFlag, line: string): Replaced {
  const logins = loginsOf(line);
  const isOld = logins.length === 0 || whenReplaced(entry, undefined, logins) !== 'never';
  if (isOld && whenReplaced(entry, seen, [DELETED]) === 'revoked') return 'revoked';
  return whenReplaced(entry, seen, [REVOKED, ...logins]);
}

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
  const decidePart = (
    partOf: (user: string) => string | null,
    replaced: Replaced,
    known = saved,
  ): Decision => {
    const of = (user: string | null): string | null => (user === null ? null : partOf(user));
    return decide({
      flag: of(flag),
      saved: known.map(of),
      stored: of(text),
      isApart: false,
      replaced,
    });
  };
  if (flag === null || text === null) {
    // In doubt, a removed line still revokes its user.
    const replaced =
      flag === null ? whenReplaced(entry, seen, [MISSING], false) : whenDeleted(entry, start, flag);
    // A line that the last start lacked is new, even if the original file had another line for this user.
    const known = saved[0] === null && !saved.includes(flag) ? [null] : saved;
    const { isNew, isOutdated } = decidePart(() => EXISTS, replaced, known);
    return { text: isNew ? flag : text, isOutdated: !isNew && (isOutdated || flag !== null) };
  }
  const rights = rightsOf(flag).map((part, i) =>
    decidePart((user) => rightsOf(user)[i], whenReplaced(entry, seen, [part])),
  );
  const offered = loginsOf(flag).map((login) =>
    decidePart(
      (user) => (loginsOf(user).includes(login) ? login : null),
      whenReplaced(entry, seen, [login]),
    ),
  );
  // A new password replaces the others. One that a command has added already leaves them, because clients may still need them.
  const hasNewLogin = offered.some(({ isNew }) => isNew);
  const logins = hasNewLogin
    ? offered.flatMap(({ value }) => value ?? [])
    : withoutDropped(loginsOf(text), loginsOf(flag), saved);
  const isSame =
    !rights.some(({ isNew }) => isNew) && !hasNewLogin && logins.length === loginsOf(text).length;
  const rules = rights.flatMap(({ value }) => rulesOf(value));
  // What `default` has without any flag is no outdated flag.
  const isPasswordOutdated =
    offered.some(({ isOutdated }) => isOutdated) &&
    !(name === DEFAULT_USER && loginsOf(flag).includes('nopass'));
  const areRightsOutdated =
    rights.some(({ isOutdated }) => isOutdated) &&
    !users.isBuiltIn(name, users.normalize(name, [...rightsOf(flag).flatMap(rulesOf), 'nopass']));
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
