// The commands of scripts and functions stay in their emulated database, whatever the text of the script shows.

import { createHash } from 'node:crypto';
import { describe, expect, it } from 'vitest';
import { shown } from '../support/operator.ts';
import { VirtualProxy } from '../support/virtual-proxy.ts';

const REASON = /emulates databases by prefixes.*--prefix-databases no/;
const SCRIPT = 'return redis.call(unpack(ARGV))';
const DIGEST = createHash('sha1').update(SCRIPT).digest('hex');
const LIBRARY = `#!lua name=any
local function run(KEYS, ARGV) ${SCRIPT} end
redis.register_function('plain', run)
server.register_function{function_name = 'named', callback = run}`;
const FORMS = [
  ['EVAL', SCRIPT],
  ['EVAL', `#!lua\n${SCRIPT}`],
  ['EVAL', 'return _G.server.pcall(unpack(ARGV))'],
  ['EVALSHA', DIGEST.toUpperCase()],
  ['FCALL', 'plain'],
  ['FCALL', 'named'],
];

/** The key `{a}k` has the number of its database as its value. */
function scene() {
  const options = { replicas: 0, directives: { 'cluster-databases': '16' } };
  const proxy = new VirtualProxy({ crossSlot: true }, options);
  const client = proxy.connect();
  const say = (...words) => shown(client.call(...words.map(String)));
  for (const database of [1, 0]) {
    say('SELECT', database);
    say('SET', '{a}k', database);
  }
  return { proxy, say };
}

describe('in every form of a script', () => {
  it.each([
    [0, 'flushdb', REASON],
    [1, 'FLUSHDB', REASON],
    [0, 'SELECT 1', REASON],
    [0, 'MOVE {a}k 1', REASON],
    [0, 'DBSIZE', REASON],
    [1, 'KEYS *', REASON],
    [0, 'CLUSTER GETKEYSINSLOT 15495 9', REASON],
    [0, 'COPY {a}k {a}c REPLACE db 1', REASON],
    [1, 'COPY __db1__:{a}k __db1__:{a}c DB 0', REASON],
    [0, 'DEL {a}x __db1__:{a}k', REASON],
    [1, 'RENAME __db1__:{a}k {a}k', REASON],
    [1, 'SORT __db1__:{a}list GET {a}*', REASON],
    [0, 'KEYS *', /^\{a\}k$/],
    [0, 'SCAN 0 COUNT 100000', /^0,\{a\}k$/],
    [0, 'SETNX {a}k __db1__:value', /^0$/],
    [1, 'GET __db1__:{a}k', /^1$/],
    [1, 'ECHO hello', /^hello$/],
    [1, 'LPOP __db1__:{a}k', /WRONGTYPE/],
  ])('database %i answers %s with %s', (database, line, expected) => {
    const { say } = scene();
    expect([say('SCRIPT', 'LOAD', SCRIPT), say('FUNCTION', 'LOAD', LIBRARY)]).toEqual([
      DIGEST,
      'any',
    ]);
    say('SELECT', database);
    for (const form of FORMS) {
      const words = [...form, 1, '{a}k', ...line.split(' ')];
      expect(String(say(...words)), form.join()).toMatch(expected);
    }
    const contents = [0, 1].map((i) => [say('SELECT', i), say('KEYS', '*'), say('GET', '{a}k')]);
    expect(contents.map(String)).toEqual(['OK,{a}k,0', 'OK,{a}k,1']);
  });
});

it('a script has its own arguments and line numbers', () => {
  const { say } = scene();
  say('SELECT', 1);
  expect(say('EVAL', 'return ARGV -- all', 0, 'x', '')).toEqual(['x', '']);
  expect(say('EVAL', 'return 1', 1)).toMatch(/Number of keys/);
  expect(say('EVAL', '\n\nreturn nil + 1', 0)).toMatch(/user_script:3:/);
  expect(say('EVAL', "return loadstring('return redis')", 0)).toMatch(REASON);
  expect(say('FCALL', 'plain', 0)).toMatch(REASON);
});

it('digests work as on one server, also in a transaction', () => {
  const { say } = scene();
  const run = () => say('EVALSHA', DIGEST, 1, '{a}k', 'GET', '{a}k');
  expect([run(), say('SCRIPT', 'EXISTS', DIGEST)]).toEqual([
    expect.stringMatching(/NOSCRIPT/),
    [0],
  ]);
  say('EVAL', SCRIPT, 1, '{a}k', 'PING');
  expect([say('MULTI'), run(), say('EXEC')]).toEqual(['OK', 'QUEUED', ['0']]);
  say('SCRIPT', 'LOAD', SCRIPT);
  expect([say('SCRIPT', 'EXISTS', DIGEST, 'x'), say('SCRIPT', 'SHOW', DIGEST)]).toEqual([
    [1, 0],
    SCRIPT,
  ]);
  say('SCRIPT', 'FLUSH');
  expect(run()).toMatch(/NOSCRIPT/);
});

it('a script that was loaded past the proxy gets the guard', () => {
  const { proxy, say } = scene();
  proxy.cluster.call(0, 'SCRIPT', 'LOAD', SCRIPT);
  expect(say('EVALSHA', DIGEST, 1, '{a}k', 'FLUSHDB')).toMatch(REASON);
  expect(say('EVALSHA', DIGEST, 1, '{a}k', 'GET', '{a}k')).toBe('0');
});
