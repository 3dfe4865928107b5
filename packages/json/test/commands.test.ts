// The expected replies follow the behaviour of RedisJSON 8.8.

import { describe, expect, test } from 'vitest';
import { connect } from './support/client.ts';

const DOCUMENT = '{"n":1,"s":"é\\n","b":true,"a":[1,2.0,[3]],"o":{"n":0.5,"a":null}}';
const NO_PATH = '-ERR Path does not exist';
const NO_KEY = "-ERR could not perform this operation on a key that doesn't exist";
const nested = (depth) => '['.repeat(depth) + ']'.repeat(depth);

/** Runs commands that are separated by `; `, and returns the last reply. */
function run(script, protocol = 2) {
  const { call } = connect();
  call('HELLO', protocol);
  call('JSON.SET', 'k', '$', DOCUMENT);
  call('SET', 'string', 'x');
  return script
    .split('; ')
    .map((line) => call(...`JSON.${line}`.split(' ')))
    .at(-1);
}

test.each([
  ['GET k', DOCUMENT],
  ['GET k $..n', '[1,0.5]'],
  ['GET k ..n', '1'],
  ['GET k n o.n n', '{"n":1,"o.n":0.5}'],
  ['GET k n $.x', '{"n":[1],"$.x":[]}'],
  ['GET k n x', NO_PATH],
  ['GET k $.o indent _ NEWLINE | SPACE ~ NOESCAPE', '[|_{|__"n":~0.5,|__"a":~null|_}|]'],
  ['GET k NEWLINE | $.x', '[]'],
  ['GET k FORMAT EXPAND', '-ERR FORMAT argument is not supported on RESP2'],
  ['GET none $', null],
  ['GET string', '-Existing key has wrong Redis type'],
  ['MGET k none string k $.n', ['[1]', null, null, '[1]']],
  ['MGET k x', [null]],
  ['SET k $ 1 NX', null],
  ['SET none $ 1 XX', null],
  ['SET k $.n 2 NX', null],
  ['SET k $.x 2 XX', null],
  ['SET k $.x.y 2', null],
  ['SET k $ 1 NX XX', '-ERR syntax error'],
  ['SET none $.x 1', '-ERR new objects must be created at the root'],
  ['SET k $.a[3] 1', '-ERR array index out of range'],
  ['SET k $..x 1', '-Err wrong static path'],
  ['SET k $.a..* [7]; GET k a', '[[7],[7],[7]]'],
  ['SET k $ {"2":0,"1":0}; SET k 0 0; OBJKEYS k', ['2', '1', '0']],
  ['SET k $ [1,3.14159,"x",3.14159] FPHA fp16; GET k', '[1.0,3.14,"x",3.14159]'],
  ['SET k $ [0.123456789] FPHA FP32; GET k', '[0.12345679]'],
  ['SET k $ [65520] FPHA FP16', '-value out of range for F16 at line 1 column 7'],
  ['MSET k n 5 k x 6 new $ {"x":7}; MGET k new $["n","x"]', ['[5,6]', '[7]']],
  ['MSET k n 5 new $ {; GET k n', '1'],
  ['MSET k o 5 k o.n 6; GET k o', '5'],
  ['MERGE k o {"n":null,"x":{"y":null,"z":[null]}}; GET k o', '{"a":null,"x":{"z":[null]}}'],
  ['MERGE new $ {"x":null}; GET new', '{"x":null}'],
  ['DEL k $..n', 2],
  ['DEL k $..*', 5],
  ['DEL k $.*; GET k', null],
  ['DEL k $.a[0,2]; GET k a', '[2.0]'],
  ['DEL k $["s","n"]; OBJKEYS k', ['o', 'a', 'b']],
  ['FORGET k', 1],
  ['DEL none', 0],
  ['CLEAR k $..*', 3],
  ['CLEAR k $.*; GET k $.*', '[0,"é\\n",true,[],{}]'],
  ['TYPE k $.*', ['integer', 'string', 'boolean', 'array', 'object']],
  ['TYPE k $.o.*', ['number', 'null']],
  ['TYPE k x', null],
  ['STRLEN k $["s","n"]', [3, null]],
  ['STRLEN k n', '-WRONGTYPE wrong type of path value - expected string'],
  ['STRAPPEND k $["s","s"] "ab"', [5, 7]],
  ['SET k $ "a"; STRAPPEND k "b"', 2],
  ['TOGGLE k b', 'false'],
  ['TOGGLE k n', `${NO_PATH} or not a bool`],
  ['NUMINCRBY k $.a[*] 1', '[2,3.0,null]'],
  ['NUMINCRBY k n 9223372036854775806', '9223372036854775807'],
  ['NUMINCRBY k n 9223372036854775807', '-ERR numeric overflow'],
  ['NUMINCRBY k n true', '-bad input number'],
  ['NUMMULTBY k $.a[*] 1e308; GET k a', '[1,2.0,[3]]'],
  ['NUMPOWBY k a[2][0] 39', '4052555153018976267'],
  ['NUMPOWBY k a[2][0] 4000000000', '-ERR numeric overflow'],
  ['ARRLEN k $..a surplus', [3, null]],
  ['ARRLEN none', null],
  ['ARRLEN none $', NO_KEY],
  ['ARRAPPEND k n 1', `${NO_PATH} or not an array`],
  ['ARRINSERT k $..* 0 9; GET k a', '[9,1,2.0,[9,3]]'],
  ['ARRINSERT k a -4 9', '-ERR index out of bounds'],
  ['ARRINSERT k a x 9', "-Couldn't parse as integer"],
  ['ARRINDEX k a 2', -1],
  ['ARRINDEX k $..a [3]', [2, null]],
  ['ARRINDEX k a [3] 0 -1', -1],
  ['ARRPOP k a -9', '1'],
  ['ARRPOP k ..*', '[]'],
  ['ARRTRIM k a 3 9', 0],
  ['ARRTRIM k a -2 -2; GET k a', '[2.0]'],
  ['OBJKEYS k $["o","a"]', [['n', 'a'], null]],
  ['OBJLEN k x', null],
  ['RESP k o', ['+{', 'n', '0.5', 'a', null]],
  ['DEBUG MEMORY k $.b', [4]],
])('%s', (script, expected) => {
  expect(run(script)).toEqual(expected);
});

test.each([
  ['TYPE k $.n', [['integer']]],
  ['TYPE none', [null]],
  ['NUMINCRBY k .a[*] 1', [2, ',3', null]],
  [
    'GET k FORMAT EXPAND o b s',
    [[new Map(Object.entries({ n: ',0.5', a: null }))], [true], ['é\n']],
  ],
  ['GET k FORMAT EXPAND1 $.a[*]', [[1, ',2', '[3]']]],
  ['ARRPOP k FORMAT EXPAND $.a', [[3]]],
  ['RESP k $["a","b"]', [['+[', 1, ',2', ['+[', 3]], '+true']],
])('RESP3: %s', (script, expected) => {
  expect(run(script, 3)).toEqual(expected);
});

test('no command nests a value in more than 127 containers', () => {
  expect(run(`SET k $ ${nested(128)}`)).toBe('-recursion limit exceeded at line 1 column 128');
  for (const [command, depth, refusal] of [
    ['SET k n', 126, null],
    ['SET k x', 126, null],
    ['MERGE k n', 126, null],
    ['MERGE k x', 126, '-ERR recursion limit exceeded'],
    ['ARRAPPEND k a', 125, '-ERR recursion limit exceeded'],
  ]) {
    expect(run(`${command} ${nested(depth)}; GET k`)).toContain(nested(depth));
    expect(run(`${command} ${nested(depth + 1)}`)).toBe(refusal);
  }
});

describe('in a server', () => {
  test('a new root keeps the expiry', () => {
    const { call } = connect();
    call('JSON.SET', 'k', '$', '1');
    call('EXPIRE', 'k', 50);
    call('JSON.SET', 'k', '$', '2');
    expect([call('TYPE', 'k'), call('TTL', 'k')]).toEqual(['+ReJSON-RL', 50]);
  });

  test('only writes that find a value are announced', () => {
    const { call, node } = connect();
    const listener = connect(node);
    call('CONFIG', 'SET', 'notify-keyspace-events', 'Kd');
    listener.call('SUBSCRIBE', '__keyspace@0__:k');
    for (const line of [
      'SET k $ [1]',
      'TOGGLE k $',
      'ARRTRIM k $ 0 9',
      'DEL k x',
      'FORGET k [0]',
    ]) {
      call(...`JSON.${line}`.split(' '));
    }
    expect(listener.client.take().match(/json\.\w+/g)).toEqual([
      'json.set',
      'json.arrtrim',
      'json.del',
    ]);
  });

  test('a replica runs the ARRPOP of a RESP3 client', () => {
    const { call, node } = connect();
    call('JSON.SET', 'k', '$', '[1,2]');
    connect(node, { isPrimaryLink: true }).raw('JSON.ARRPOP', 'k', 'FORMAT', 'EXPAND', '$');
    expect(call('JSON.GET', 'k')).toBe('[1]');
  });
});
