// What the comparisons with real servers in `@slotmesh/commands` cannot show.

import { COMMANDS, CommandTable } from '@slotmesh/command-table';
import fc from 'fast-check';
import { describe, expect, test } from 'vitest';
import { argumentsOf } from '../../../scripts/testing/resp.ts';
import { AclError, AclLog, formatAclFile, parseAclFile, type User, Users } from '../src/index.ts';

const table = new CommandTable(COMMANDS);
const userOf = (rules: string) => new Users(table).build('u', rules.split(' '));

/** The reason of the denial, or `ok`. */
function verdictOf(user: User, line: string, database = 0): string {
  const input = argumentsOf(line.split(' '));
  return user.check(table.resolve(input)!, input, database)?.reason ?? 'ok';
}

describe('a set of users', () => {
  test('changes nothing if one rule is wrong, and reports only real changes', () => {
    const users = new Users(table);
    const seen: string[] = [];
    users.onChange((changes) =>
      seen.push(changes.map(({ name, user }) => `${name} ${user !== null}`).join()),
    );
    const { line } = users.set('u', ['on', '~a', '&a', '>a']);
    expect(() => users.set('u', ['~b', '&b', '>b', '+get', 'wrong'])).toThrow(AclError);
    expect(users.set('u', ['on']).line).toBe(line);
    users.replaceAll([users.build('__proto__', [])]);
    expect(users.delete('u')).toBe(false);
    expect(seen).toEqual(['u true', 'u false,__proto__ true']);
  });

  test('logs in only enabled users, with any of their passwords', () => {
    const users = new Users(table);
    users.set('u', ['on', '>one', '>\xff\0two']);
    users.set('off', ['>one']);
    users.set('none', ['on']);
    const logins = [
      ['u', 'one'],
      ['u', '\xff\0two'],
      ['u', '\xff'],
      ['off', 'one'],
      ['none', ''],
      ['v', 'one'],
    ];
    expect(logins.map(([name, password]) => users.authenticate(name, password) !== null)).toEqual([
      true,
      true,
      false,
      false,
      false,
      false,
    ]);
  });

  test.each(['<hunter2', '#hunter2', '(~a >hunter2)', '(>hunter2'])(
    'the error for %s has no password',
    (rule) => {
      expect(() => new Users(table).set('u', [rule])).toThrow(/^(?!.*hunter2)/);
    },
  );

  test('keeps the rules for commands that it does not know, if asked to', () => {
    const rules = ['~*', '+@all', '-json.set', '-@array', '+config|future', '-config'];
    const user = new Users(table, { keepsUnknownCommands: true }).build('u', rules);
    expect(user.permissions[0].commands).toBe('+@all -json.set -@array -config');
    expect([verdictOf(user, 'get a'), verdictOf(user, 'config get a')]).toEqual(['ok', 'command']);
  });
});

test.each([
  ['move k 1', 0, 'database'],
  ['move k 2', 1, 'ok'],
  ['copy a b', 0, 'database'],
  ['copy a b replace db 0', 1, 'database'],
  ['copy a b db 2 db 0', 1, 'database'],
  ['cluster flushslot 1', 1, 'database'],
  ['swapdb 1 2', 0, 'ok'],
])('a user of the databases 1 and 2: %s in %i', (line, database, verdict) => {
  expect(verdictOf(userOf('+@all ~* db=1,2'), line, database)).toBe(verdict);
});

describe('the ACL file', () => {
  const pattern = fc.string({
    unit: fc.constantFrom(...'a*()"\'\\#| \n\xa0\xc3\xff'),
    maxLength: 3,
  });
  const permission = fc.oneof(
    fc
      .tuple(fc.constantFrom('~', '%R~', '%W~', '%RW~', '&', '+select|'), pattern)
      .map((parts) => parts.join('')),
    fc.constantFrom(
      '+@all',
      '-@write',
      '+get',
      '-config|set',
      'db=3,1',
      'resetdbs',
      'resetchannels',
      '%R~*',
      '%W~*',
    ),
  );
  const hex = (rule: string) =>
    `"${Buffer.from(rule, 'latin1').toString('hex').replace(/../g, '\\x$&')}"`;
  const selector = fc
    .array(permission, { maxLength: 3 })
    .map((rules) => `(${rules.map(hex).join(' ')})`);
  const rule = fc.oneof(
    permission,
    selector,
    fc.constantFrom('on', 'nopass', '>p', 'skip-sanitize-payload'),
  );

  test('gives back every user that rules can make, whatever acl-pubsub-default is', () => {
    const reader = new Users(table, { allChannelsByDefault: () => true });
    const comesBack = (rules: string[]): void => {
      const users = new Users(table);
      users.set('u', []);
      for (const one of rules) {
        try {
          users.set('u', [one]);
        } catch (error) {
          expect(error).toBeInstanceOf(AclError);
        }
      }
      const read = parseAclFile(formatAclFile(users.list()), 'file', reader);
      const described = (user: User) => [user.line, user.permissions];
      expect(read.map(described)).toEqual(users.list().map(described));
    };
    fc.assert(fc.property(fc.array(rule, { maxLength: 8 }), comesBack), { seed: 1, numRuns: 1000 });
  });

  const TEXT = 'user jürgen on >à ~à (+get ~a)\nuser b alldbs +@all\n';
  test.each([
    ['a BOM and CRLF', Buffer.from(`\ufeff${TEXT.replaceAll('\n', '\r\n')}`)],
    ['no final newline', Buffer.from(TEXT.trim())],
    ['UTF-16', Buffer.from(`\ufeff${TEXT}`, 'utf16le')],
    ['comments, tabs and blank lines', Buffer.from(`# users\n\n  ${TEXT.replaceAll(' ', '\t ')}`)],
  ])('may have %s', (_, bytes) => {
    const linesOf = (file: Uint8Array) =>
      parseAclFile(file, 'file', new Users(table)).map(({ line }) => line);
    expect(linesOf(bytes)).toEqual(linesOf(Buffer.from(TEXT)));
    expect(linesOf(bytes)[0]).toContain(Buffer.from(' ~à ').toString('latin1'));
  });

  test('is refused with the numbers of its wrong lines', () => {
    const file = Buffer.from('user a\nuser a\nusr b\nuser c +gett\n');
    expect(() => parseAclFile(file, 'f', new Users(table))).toThrow(
      /^f:2: Duplicate.* f:3: .* f:4: .*'\+gett'/,
    );
  });
});

test('the log joins equal events within a minute, and keeps the latest entries', () => {
  const log = new AclLog();
  const add = (object: string, nowMs: number) =>
    log.add(
      { reason: 'key', context: 'toplevel', object, userName: 'u', clientInfo: '' },
      nowMs,
      3,
    );
  const shown = () => log.latest(10).map(({ object, id, count }) => `${object} ${id} ${count}`);
  add('a', 0);
  add('b', 1);
  add('a', 60_000);
  expect(shown()).toEqual(['a 0 2', 'b 1 1']);
  add('a', 120_001);
  add('c', 120_002);
  expect(shown()).toEqual(['c 3 1', 'a 2 1', 'a 0 2']);
});
