// The commands of scripts and functions stay in their emulated database, whatever the text of the script shows.

import { createHash } from 'node:crypto';
import { describe, expect, it } from 'vitest';
import { shown } from '../support/operator.ts';
import { VirtualClient, VirtualProxy } from '../support/virtual-proxy.ts';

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
  ['EVAL', "return rawget(rawget(_G, 'redis'), 'call')(unpack(ARGV))"],
  ['EVAL', `return loadstring('${SCRIPT}')()`],
  ['EVAL', `return load(string.gmatch('return loadstring("${SCRIPT}")()', '.'))()`],
  ['EVALSHA', DIGEST.toUpperCase()],
  ['FCALL', 'plain'],
  ['FCALL', 'named'],
];

/** The key `{a}k` has the number of its database as its value. */
function scene(passLogin = false) {
  const options = { replicas: 0, directives: { 'cluster-databases': '16' } };
  const proxy = new VirtualProxy({ crossSlot: true, passLogin }, options);
  const client = proxy.connect();
  const say = (...words) => shown(client.call(...words.map(String)));
  if (passLogin) say('AUTH', 'default', 'any');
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
    [1, 'SELECT 0', REASON],
    [1, 'DBSIZE', REASON],
    [1, 'RANDOMKEY', REASON],
    [1, 'KEYS *', REASON],
    [1, 'CLUSTER GETKEYSINSLOT 15495 9', REASON],
    [0, 'COPY {a}k {a}c REPLACE db 1', REASON],
    [1, 'COPY __db1__:{a}k __db1__:{a}c DB 0', REASON],
    [0, 'DEL {a}x __db1__:{a}k', REASON],
    [1, 'RENAME __db1__:{a}k {a}k', REASON],
    [1, 'SORT __db1__:{a}list GET {a}*', REASON],
    [0, 'SELECT 0', /^OK$/],
    [0, 'DBSIZE', /^1$/],
    [0, 'RANDOMKEY', /^\{a\}k$/],
    [0, 'CLUSTER GETKEYSINSLOT 15495 9', /^\{a\}k$/],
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
  expect(say('EVAL', "return loadstring('return redis')().call('GET', '{a}k')", 0)).toMatch(REASON);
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

it('Lua answers as it does without the guard', () => {
  const { proxy, say } = scene();
  const direct = new VirtualClient(proxy.cluster, proxy.cluster.nodes[0]);
  const namesIn = (table) =>
    `local all = {} for name in pairs(${table}) do all[#all + 1] = name end table.sort(all) return all`;
  for (const script of [
    "return loadstring('return {...} -- comment')(1, 2)",
    "return select(2, loadstring('end, function()', '=name'))",
    `return select(2, pcall(loadstring('\\nerror("x")')))`,
    "return select(2, load(string.gmatch('return +', '.')))",
    "return rawget(_G, 'cjson').encode({rawget(redis, 'sha1hex')('')})",
    "return {type(rawget(_G, 'getfenv')), _G._G == _G, _G.redis == redis}",
    "return redis.call('select', 0)",
    namesIn('_G'),
    namesIn('server'),
  ]) {
    expect(say('EVAL', script, 0), script).toEqual(direct.call('EVAL', script, '0'));
  }
});

it('RANDOMKEY finds the only key of database 0, or none', () => {
  const { say } = scene();
  say('SELECT', 1);
  say('MSET', ...Array.from({ length: 3000 }, (_, i) => `{a}${i}`));
  say('SELECT', 0);
  const look = () => ['DBSIZE', 'RANDOMKEY'].map((name) => say('EVAL', SCRIPT, 1, '{a}', name));
  expect([look(), say('DEL', '{a}k'), look()]).toEqual([[1, '{a}k'], 1, [0, null]]);
});

it('a library from FUNCTION LIST keeps one guard', () => {
  const { say } = scene();
  const reload = (code) => {
    expect(say('FUNCTION', 'LOAD', 'REPLACE', code)).toBe('any');
    return say('FUNCTION', 'LIST', 'WITHCODE')[0].at(-1);
  };
  const listed = reload(LIBRARY);
  expect(reload(listed)).toBe(listed);
});

it.each([0, 1])('without COMMAND GETKEYS, every key is checked in database %i', (database) => {
  const { say } = scene(true);
  say('FUNCTION', 'LOAD', LIBRARY);
  say('ACL', 'SETUSER', 'app', 'on', '>word', '~*', '+@all', '-command');
  expect([say('AUTH', 'app', 'word'), say('SELECT', database)]).toEqual(['OK', 'OK']);
  const [own, other] = database === 0 ? ['{a}x', '__db1__:{a}x'] : ['__db1__:{a}x', '{a}x'];
  // K is a key. V is a value that looks like a key of the other database.
  const lines = `DEL K K K,SET K V,MSET K V K V,RENAME K K,SMOVE K K V,BITOP AND K K K,BLPOP K K 1,ECHO V
    ZUNIONSTORE K 2 K K WEIGHTS 1 2,LMPOP 2 K K LEFT,MSETEX 2 K V K V EX 9,object encoding K,PUBSUB NUMSUB V
    XGROUP DESTROY K V,XREAD COUNT 1 streams K K 0 0,XREADGROUP GROUP streams V STREAMS K >,SORT K ALPHA STORE K
    GEORADIUS K 0 0 1 m STOREDIST K,JSON.MGET K K $,JSON.MSET K $ 1 K $ 2,JSON.DEBUG MEMORY K,BF.ADD K V`;
  for (const line of lines.split(/,|\n */)) {
    const words = line.split(' ');
    for (const form of [FORMS[0], ['FCALL', 'plain']]) {
      const isRefused = (at) => {
        const args = words.map(
          (word, i) => ({ K: i === at ? other : own, V: other })[word] ?? word,
        );
        const reply = String(say(...form, 1, '{a}k', ...args));
        expect(reply, line).not.toMatch(/attempt to|bad argument/);
        return REASON.test(reply);
      };
      expect(
        words.map((_, at) => isRefused(at)),
        line,
      ).toEqual(words.map((word) => word === 'K'));
    }
  }
});
