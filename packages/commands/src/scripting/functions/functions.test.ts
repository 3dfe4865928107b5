// Functions, held against Valkey 9.1. Libraries have one function where the order of several would show.

import { expect, test } from 'vitest';
import { describeOnReference } from '../../../../../scripts/testing/real-redis.ts';
import { lines } from '../../../test/support/corpus.ts';
import { TestNode } from '../../../test/support/test-node.ts';
import {
  differing,
  ourReplies,
  realReplies,
  type TestCommand,
} from '../../../test/support/transcript.ts';

const EMPTY_DUMP = Uint8Array.of(0x0a, 0, 0x5d, 0x9b, 0x5c, 0x40, 0x0f, 0x7f, 0xa2, 0xda);
const WRONG_CHECKSUM = EMPTY_DUMP.map((byte, i) => (i === 9 ? byte ^ 1 : byte));

const FORMS = `
  FUNCTION
  FUNCTION FOO
  FUNCTION DUMP x
  FUNCTION LIST
  FUNCTION LIST x
  FUNCTION LIST LIBRARYNAME
  FUNCTION LIST LIBRARYNAME *
  FUNCTION LIST withcode libraryname a
  FUNCTION LIST WITHCODE WITHCODE
  FUNCTION LIST LIBRARYNAME a LIBRARYNAME b
  FUNCTION FLUSH
  FUNCTION FLUSH ASYNC
  FUNCTION FLUSH sync
  FUNCTION FLUSH FOO
  FUNCTION FLUSH SYNC ASYNC
  FUNCTION RESTORE
  FUNCTION RESTORE x
  FUNCTION RESTORE ''
  FUNCTION RESTORE x FOO
  FUNCTION RESTORE x FLUSH
  FUNCTION RESTORE x FLUSH y
  FUNCTION DELETE
  FUNCTION DELETE mine
  FUNCTION KILL
  FUNCTION KILL x
  FUNCTION STATS x
  FUNCTION LOAD
  FUNCTION LOAD x
  FUNCTION LOAD #!
  FUNCTION LOAD #!lua
  FUNCTION LOAD x y
  FUNCTION LOAD REPLACE
  FUNCTION LOAD replace x y
  FUNCTION LOAD replace replace
`;
const LIBRARIES = [
  '#!lua\n',
  '#!foo name=a\n',
  '#!foo name=a b\n',
  '#!foo nam=a\n',
  '#! name=a\n',
  '#!foo NAME=\n',
  '#!foo name=a name=b\n',
  '#!foo name=a-b\n',
  '#!foo name=a \n',
  '#!foo  name=a\n',
  '#!foo\tname=a\r\n',
  '#!foo "name=a"\n',
  "#!foo 'name=a'\n",
  '#!foo "name=a\n',
  '#!foo name="a"\n',
  '#!foo name=a \0\n',
  '#!\n',
  '#! \n',
  '#!foo name=\n',
  '#!foo name=a\x0bb\n',
];

const library = (name: string, code: string): string => `#!lua name=${name}\n${code}`;

/** The code of libraries, right and wrong. */
const REGISTRATIONS = [
  'redis.register_function("f", function() return 1 end)',
  'redis.register_function("f", redis.log)',
  'redis.register_function(1, function() return 1 end)',
  'redis.register_function{FUNCTION_name="f", Callback=function() return 5 end, flags={"NO-WRITES"}}',
  'return 1',
  'x y',
  'x=1',
  'return x',
  'error("a")',
  'redis.call("get","x")',
  'local x = string.lower("A")',
  'function f() end redis.register_function("f",f)',
  'redis.register_function("f", function() return 1 end) foo()',
  'redis.register_function("f", function() end) redis.register_function("f", function() end)',
  'redis.register_function()',
  'redis.register_function(1,2,3)',
  'redis.register_function("f")',
  'redis.register_function("f",1)',
  'redis.register_function({},1)',
  'redis.register_function("",function() end)',
  'redis.register_function("a-b",function() end)',
  'redis.register_function{}',
  'redis.register_function{1}',
  'redis.register_function{[{}]=1}',
  'redis.register_function{foo="a"}',
  'redis.register_function{function_name="f"}',
  'redis.register_function{function_name={}}',
  'redis.register_function{callback=1}',
  'redis.register_function{callback=function() end}',
  'redis.register_function{description={}}',
  'redis.register_function{flags="x"}',
  'redis.register_function{flags={"x"}}',
  'redis.register_function{flags={1}}',
  'redis.register_function{flags={{}}}',
];

const LIBRARY = library(
  'lib',
  `
  local count = 0
  local function add(name, f) redis.register_function(name, f) end
  add('echo', function(keys, args) return {keys[1], args[1], #keys, #args} end)
  add('count', function() count = count + 1 return count end)
  add('set', function(keys) return redis.call('set', keys[1], 1) end)
  add('global', function() return KEYS[1] end)
  add('assign', function() x = 1 end)
  add('lower', function() return string.lower('ABC') end)
  add('nested', function() redis.register_function('inner', function() end) end)
  add('field', function() return type(server.register_function) end)
  local register = redis.register_function
  add('kept', function() register('inner', function() end) end)
  add('fail', function() error('x') end)
  add('unknown', function() redis.call('nosuch') end)
  add('resp', function() redis.setresp(3) return {true, redis.call('get', 'none') == nil} end)
  redis.register_function{function_name='get', flags={'no-writes', 'allow-stale'},
    callback=function(keys) return redis.call('get', keys[1]) end, description='reads'}
  redis.register_function{function_name='sly', flags={'no-writes'},
    callback=function(keys) return redis.call('set', keys[1], 2) end}
  redis.register_function{function_name='alone', flags={'no-cluster'}, callback=function() end}
`,
);

const CALLS: readonly TestCommand[] = [
  ['FUNCTION', 'LOAD', LIBRARY],
  ['FUNCTION', 'LOAD', LIBRARY],
  ['FUNCTION', 'LOAD', 'REPLACE', LIBRARY],
  ['FUNCTION', 'LOAD', 'REPLACE', library('lib', 'x y')],
  ['FUNCTION', 'LOAD', library('other', 'redis.register_function("ECHO", function() end)')],
  ['FUNCTION', 'LOAD', library('single', 'redis.register_function("s", function() end)')],
  ['FUNCTION', 'LIST', 'LIBRARYNAME', 'SING*'],
  ['FUNCTION', 'LIST', 'WITHCODE', 'LIBRARYNAME', 'single'],
  ['FUNCTION', 'LIST', 'LIBRARYNAME', 'x'],
  ['FUNCTION', 'STATS'],
  ['FCALL', 'echo', '1', 'a', 'b', 'c'],
  ['FCALL', 'ECHO', '0'],
  ['FCALL', 'echo', 'x'],
  ['FCALL', 'echo', '3', 'a'],
  ['FCALL', 'echo', '-1', 'a'],
  ['FCALL', 'none', '0'],
  ['FCALL', 'none', 'x'],
  ...['count', 'count', 'global', 'assign', 'lower', 'fail', 'unknown', 'resp', 'alone'].map(
    (name) => ['FCALL', name, '0'],
  ),
  ...['nested', 'field', 'kept'].map((name) => ['FCALL', name, '0']),
  ['FCALL', 'set', '1', 'k'],
  ['FCALL_RO', 'set', '1', 'k'],
  ['FCALL', 'get', '1', 'k'],
  ['FCALL_RO', 'get', '1', 'k'],
  ['FCALL', 'sly', '1', 'k'],
  ['FCALL_RO', 'sly', '1', 'k'],
  ['FUNCTION', 'DELETE', 'LIB'],
  ['FUNCTION', 'DELETE', 'lib'],
  ['FCALL', 'echo', '0'],
  ['FUNCTION', 'FLUSH', 'SYNC'],
  ['FCALL', 's', '0'],
];

describeOnReference('FUNCTION', (server) => {
  test.each([2, 3])('answers as Valkey without libraries does, RESP%i', async (protocol) => {
    const commands: TestCommand[] = [
      ['HELLO', String(protocol)],
      ...lines(FORMS),
      ['FUNCTION', 'RESTORE', EMPTY_DUMP],
      ...['FLUSH', 'append', 'REPLACE'].map((how) => ['FUNCTION', 'RESTORE', EMPTY_DUMP, how]),
      ['FUNCTION', 'RESTORE', WRONG_CHECKSUM],
      ...LIBRARIES.map((code) => ['FUNCTION', 'LOAD', 'REPLACE', code]),
    ];
    expect(await differing(server.port, commands)).toBe('');
  });

  test.each([2, 3])('loads and calls functions, RESP%i', async (protocol) => {
    const commands: TestCommand[] = [
      ['HELLO', String(protocol)],
      ['FUNCTION', 'FLUSH'],
      ...REGISTRATIONS.map((code) => ['FUNCTION', 'LOAD', 'REPLACE', `#!lua name=r\n${code}`]),
      ...CALLS,
    ];
    expect(await differing(server.port, commands)).toBe('');
  });

  test('takes and gives payloads as Valkey does', async () => {
    const one = library('one', 'redis.register_function("f1", function() return 1 end)');
    const two = library('two', 'redis.register_function("f2", function() return 2 end)');
    const clash = library('three', 'redis.register_function("f1", function() return 3 end)');
    const node = new TestNode();
    const payload = async (...codes: string[]): Promise<Uint8Array> => {
      const commands: TestCommand[] = [
        ['FUNCTION', 'FLUSH'],
        ...codes.map((code) => ['FUNCTION', 'LOAD', code]),
        ['FUNCTION', 'DUMP'],
      ];
      const theirs = await realReplies(server.port, commands);
      // Valkey takes our payloads, which have the version of Redis 7.0. Before the version the two are equal.
      const dump = ourReplies(node, commands).at(-1) as string;
      expect(dump.slice(0, -12)).toBe(theirs.at(-1)?.slice(0, -12));
      return Buffer.from(dump.slice(dump.indexOf('\n') + 1, -2), 'latin1');
    };
    const dumps = [await payload(one), await payload(two), await payload(clash)];
    const restores = ['APPEND', 'REPLACE', 'FLUSH'].flatMap((policy) =>
      dumps.flatMap((dump): TestCommand[] => [
        ['FUNCTION', 'RESTORE', dump, policy],
        ['FCALL', 'f1', '0'],
        ['FCALL', 'f2', '0'],
      ]),
    );
    const commands = [['FUNCTION', 'FLUSH'], ...restores];
    expect(await differing(server.port, commands, node)).toBe('');
  });
});
