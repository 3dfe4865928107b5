import { describe, expect, it } from 'vitest';
import { compareEntries, EntryTable } from '../../src/features/definitions/entries.ts';
import { decide } from '../../src/features/definitions/flag-rule.ts';
import {
  REVOCATIONS_MAX,
  USER_STEPS_MAX,
  whenReplaced,
} from '../../src/features/definitions/replaced-values.ts';
import { judgeUser, userPastOf } from '../../src/features/definitions/user-flags.ts';

// Letters are values, `-` is no flag or the default, and `?` is a cluster that has chosen nothing. The results are for a flag whose
// value was replaced never, before the previous start, and since, and for one that a command has revoked.
// `+`: the cluster stores the result. `!`: the flag is outdated.
const TABLE = `
  flag saved stored  never before since revoked
  -    -     ?       -     -      - -
  -    -     -       -     -      - -
  -    -     a       a     a      a a
  -    a     ?       -     -      - -
  -    a     -       -     -      - -
  -    a     a       -+    -+     a! a!
  -    a     b       b     b      b b
  a    -     ?       a+    a+     a+ a+
  a    -     -       a+    a+     -! -!
  a    -     a       a     a      a a
  a    -     b       a+    a+     b! b!
  a    a     ?       a     a      a a
  a    a     -       -     -!     -! -!
  a    a     a       a     a      a a
  a    a     b       b     b!     b! b!
  a    b     ?       a+    a+     a+ a+
  a    b     -       a+    a+     -! -!
  a    b     a       a     a      a a
  a    b     b       a+    a+     b! b!
  a    b     c       a+    a+     c! c!
`;
const ROWS = TABLE.trim()
  .split('\n')
  .slice(1)
  .map((line) => line.trim().split(/ +/));
const valueIn = (word: string) => (word === '-' ? null : word);

function resultsOf(flag: string, saved: string[], stored: string, isApart = false): string[] {
  return (['never', 'beforeStart', 'sinceStart', 'revoked'] as const).map((replaced) => {
    const { value, isNew, isOutdated } = decide({
      ...{ flag: valueIn(flag), saved: saved.map(valueIn), isApart, replaced },
      stored: stored === '?' ? undefined : valueIn(stored),
    });
    return `${value ?? '-'}${isNew ? '+' : ''}${isOutdated ? '!' : ''}`;
  });
}

describe('the decision among flag, saved flag, stored value and default', () => {
  it('has a row for every combination', () => {
    const shapes = new Set<string>();
    for (const flag of '-abc')
      for (const saved of '-abc')
        for (const stored of '?-abc') {
          const letters = [...new Set(`${flag}${saved}${stored}`.match(/[abc]/g))];
          const renamed = [flag, saved, stored].map((one) => 'abc'[letters.indexOf(one)] ?? one);
          shapes.add(renamed.join());
        }
    expect(new Set(ROWS.map((row) => row.slice(0, 3).join()))).toEqual(shapes);
  });

  it.each(ROWS)('flag %s, saved %s, stored %s', (flag, saved, stored, ...results) => {
    expect(resultsOf(flag, [saved], stored)).toEqual(results);
    // Flags that stay with their nodes are never stored, until a command has chosen a value.
    const ofApart = stored === '?' ? results.map((one) => one.replace('+', '')) : results;
    expect(resultsOf(flag, [saved], stored, true)).toEqual(ofApart);
    // What the node has written to its own file is no change.
    expect(resultsOf(flag, [saved, flag], stored)).toEqual(resultsOf(flag, [flag], stored));
  });
});

/** `ids` are the random numbers that the table draws first. */
function newTable(...ids: number[]) {
  let count = 0;
  return new EntryTable(() => ids.shift() ?? ++count, false, userPastOf);
}
const shop = (text: string | null) => new Map([['shop', text]]);

describe('the version of a changed flag', () => {
  it.each([0, 2 ** 40])('loses against a command that it has missed, from id %i', (id) => {
    const [informed, stale] = [newTable(id, 0), newTable()];
    informed.change(shop('on #1'), 5000);
    stale.merge(informed.all());
    informed.change(shop('on #3'), 0);
    for (const text of ['on #2', null, 'on #2']) stale.changeByFlag(shop(text), true);
    expect(compareEntries(informed.all()[0], stale.all()[0])).toBeGreaterThan(0);
  });

  it.each([0, 2 ** 48 - 1])('beats the entry that it replaces, from id %i', (id) => {
    const table = newTable(id);
    table.change(shop('on #1'), 5000);
    const [before] = table.all();
    table.changeByFlag(shop('on #2'), false);
    expect(compareEntries(table.all()[0], before)).toBeGreaterThan(0);
    expect(table.all()[0].id).toBeLessThan(2 ** 48);
  });

  it('loses without a majority against one with a majority, and beats every adoption', () => {
    const [alone, joined, blank] = [newTable(), newTable(), newTable()];
    for (const text of ['on #1', 'on #2']) alone.changeByFlag(shop(text), false);
    joined.changeByFlag(shop('on #3'), true);
    blank.adopt(shop('on #4'));
    blank.join(1);
    const entries = [joined, blank, alone].flatMap((table) => table.all()).sort(compareEntries);
    expect(entries.map(({ text }) => text)).toEqual(['on #4', 'on #2', 'on #3']);
  });
});

describe('the past of an entry', () => {
  it('takes every value for replaced once it has forgotten one, until the next start', () => {
    const table = newTable();
    for (let i = 0; i <= USER_STEPS_MAX; i++) table.changeByFlag(shop(`on #${i}`), true);
    const when = (value: string, seen = false) =>
      whenReplaced(table.get('shop'), seen ? table.get('shop') : undefined, [value]);
    expect([when('#0'), when('#0', true), when('#new')]).toEqual([
      'sinceStart',
      'beforeStart',
      'never',
    ]);
    for (let i = 100; i < 1000; i++) table.changeByFlag(shop(`on #${i}`), true);
    expect([when('#0'), when('#new'), when('#new', true)]).toEqual([
      'sinceStart',
      'sinceStart',
      'never',
    ]);
    expect(table.get('shop')?.past?.split(' ')).toHaveLength(USER_STEPS_MAX + 1);
  });

  it('keeps the latest revocations beyond its steps', () => {
    const table = newTable();
    for (let i = 0; i <= REVOCATIONS_MAX + USER_STEPS_MAX + 1; i++)
      table.change(shop(`on #${i}`), 1);
    const when = (value: string) => whenReplaced(table.get('shop'), table.get('shop'), [value]);
    expect(['#0', '#1', `#${REVOCATIONS_MAX}`].map(when)).toEqual(['never', 'revoked', 'revoked']);
  });

  it('ends a revocation when a command gives the password back and a flag replaces it', () => {
    const table = newTable();
    for (const text of ['on #1', 'on #2', 'on #1']) table.change(shop(text), 1);
    table.changeByFlag(shop('on #3'), true);
    expect(whenReplaced(table.get('shop'), table.get('shop'), ['#1'])).toBe('beforeStart');
  });

  it('is completed for a change that 0.7.0 has made', () => {
    const [released, table] = [new EntryTable(() => 7), newTable()];
    for (const text of ['on #1', 'on #2']) {
      released.change(shop(text), 1);
      table.merge(released.all());
    }
    expect(whenReplaced(table.get('shop'), undefined, ['#1'])).toBe('revoked');
    expect(table.digest).toBe(released.digest);
  });
});

describe('a changed line of a user', () => {
  const users = {
    normalize: (_: string, rules: readonly string[]) => rules.join(' '),
    isBuiltIn: () => false,
  };
  const many = Array.from({ length: 2 * USER_STEPS_MAX }, (_, i) => `on #x${i}`);

  // The line of the previous start, the commands since, the line of this start, and the result.
  it.each<[string, string | null, (string | null)[], string | null, string | null]>([
    ['replaces the passwords, and keeps the rights', 'on #1', ['off #2'], 'on #3', 'off #3'],
    ['replaces the rights, and keeps the passwords', 'on #1', ['on #2'], 'off #1', 'off #2'],
    ['leaves the others beside a valid password', 'on #1', ['on #1 #2'], 'on #2', 'on #1 #2'],
    ['revokes the password that it has lost', 'on #1 #2', ['on #1 #2 #3'], 'on #2', 'on #2 #3'],
    ['keeps the last valid password', 'on #1 #2', ['on #1'], 'on #2', 'on #1'],
    [
      'brings no revoked password beside a new one',
      'on #1',
      ['on #2', 'on #3'],
      'on #1 #2 #4',
      'on #4',
    ],
    ['brings no withdrawn rights', 'on #1', ['on +get #1', 'off #1'], 'on +get #2', 'off #2'],
    ['turns no user on with new keys', 'on ~a #1', ['off ~a #1'], 'on ~b #1', 'off ~b #1'],
    ['brings no deleted user', 'on #1', [null], 'on +get #2', null],
    ['creates no user that a command has deleted since', null, ['on #1', null], 'on #2', null],
    ['deletes its user when it is removed', 'on #1', many, null, null],
    ['deletes no user that was created again', 'on #1', [null, 'on #2'], null, 'on #2'],
  ])('%s', (_, saved, commands, flag, result) => {
    const table = newTable();
    for (const text of saved === null ? commands : [saved, ...commands])
      table.change(shop(text), 1);
    const start = { kind: 'users', name: 'shop', flag, saved: [saved], seen: undefined } as const;
    expect(judgeUser(users, start, table.get('shop')).text).toBe(result);
  });

  it.each([1, 2 * USER_STEPS_MAX])(
    'brings no deleted user with a password of %i flags ago',
    (n) => {
      const table = newTable();
      for (let i = 0; i <= n; i++) table.changeByFlag(shop(`on #${i}`), true);
      table.change(shop(null), 1);
      const seen = table.get('shop');
      for (const flag of ['on #0', 'on']) {
        const start = { kind: 'users', name: 'shop', flag, saved: [null], seen } as const;
        expect(judgeUser(users, start, seen)).toEqual({ text: null, isOutdated: true });
      }
    },
  );
});
