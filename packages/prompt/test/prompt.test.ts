import fc from 'fast-check';
import { expect, it } from 'vitest';
import { commandTable, titleOf } from '../src/commands.ts';
import { completionsOf, helpText, hintOf, mayHavePassword, quote, wordsOf } from '../src/index.ts';

it('reads the words of a line with their quotes', () => {
  const words = (line: string) => wordsOf(line)?.map((word) => Buffer.from(word).toString());
  expect(words(` SET  key "two \\"words\\"\\n" 'it\\'s' `)).toEqual([
    'SET',
    'key',
    'two "words"\n',
    "it's",
  ]);
  expect(wordsOf('"\\xff\\x00"')).toEqual([Uint8Array.of(0xff, 0)]);
  expect(words('')).toEqual([]);
  for (const line of ['GET "a', "GET 'a", 'GET "a"b']) expect(wordsOf(line)).toBeNull();
});

it.each([
  ['緑\u3000茶 1\u00a0200 a\fb', ['緑\u3000茶', '1\u00a0200', 'a\fb']],
  ['\ufeffGET \ufeffa\r', ['GET', '\ufeffa']],
  ['name="a b" "" "\\X41\\x4"', ['name=a b', '', 'X41x4']],
  [`{"a":1} it's "a b"`, ['{"a":1}', "it's", 'a b']],
  ["'a\\\\'", ['a\\\\']],
])('splits %j', (line, words) => {
  expect(wordsOf(line)?.map((word) => Buffer.from(word).toString())).toEqual(words);
});

it.each(['"', "'"])('reads 10 MB between two %s', (mark) => {
  expect(wordsOf(mark + 'x'.repeat(1e7) + mark)?.map(({ length }) => length)).toEqual([1e7]);
});

it('reads back any bytes that it has quoted', () => {
  const readsBack = (bytes: Uint8Array) => void expect(wordsOf(quote(bytes))).toEqual([bytes]);
  fc.assert(fc.property(fc.uint8Array({ size: 'medium' }), readsBack), { seed: 1 });
});

it.each([
  ['get', 'key'],
  ['GET "a b" ', ''],
  ['del', 'key [key ...]'],
  ['del a b', '[key ...]'],
  ['mset a 1 b', 'value [key value ...]'],
  ['scan 0 count', 'count [MATCH pattern] [TYPE type]'],
  ['set nx get ex 5 xx', '[GET]'],
  ['zadd z ch 1', 'member [score member ...]'],
  ['cluster keyslot', 'key'],
  ['slowlog', 'GET|HELP|LEN|RESET'],
  ['nothing', ''],
  ['set "a', ''],
  ['', ''],
])('hints after %j at %j', (line, hint) => {
  expect(hintOf(line)).toBe(hint);
});

it.each([
  ['hgeta', ['hgetall']],
  ['LPU', ['LPUSH', 'LPUSHX']],
  ['conn', ['connect']],
  ['cluster keys', ['keyslot']],
  ['set k v e', ['ex', 'exat']],
  ['set k v ex 5 e', []],
  ['set e', []],
  ['scan 0 ', ['COUNT', 'MATCH', 'TYPE']],
  ['help @li', ['@list']],
  ['help client setn', ['setname']],
  ['set k "v e', []],
])('completes %j with %j', (line, words) => {
  expect(completionsOf(line, ['connect'])).toEqual(words);
});

it('has help for every command and group', () => {
  const help = (topic: string) => helpText(wordsOf(topic)!);
  for (const command of commandTable().all) {
    expect(help(titleOf(command))).toContain(titleOf(command));
    expect(help('')).toContain(`@${command.facts.group}`);
  }
  expect(help('lrange')).toMatch(/^LRANGE key start stop\n.*since: 1.0.0/s);
  expect(help('@sorted_set')).toMatch(/^ZADD +\w/m);
  expect(help('constructor')).toBeNull();
});

it('finds passwords, also in wrong commands', () => {
  const secret = [
    ...['auth s', ' 2  "AUTH" u s', 'auth "s', '"\\x61uth" s', 'hello 3 setname n auth u s'],
    'config set\u00a0requirepass s',
    'acl\u3000setuser u >s',
    ...['acl setuser u >s', 'acl setusr u >s', 'migrate h 1 k 0 5 auth2 u s'],
    ...['config set hz 5 requirepass s', 'config set primaryauth s', 'connect redis://:s@h'],
  ];
  expect(secret.filter(mayHavePassword)).toEqual(secret);
  const open = ['get auth', 'hello 3', 'config get requirepass', 'acl whoami', 'help auth'];
  expect(open.filter(mayHavePassword)).toEqual([]);
});
