// What Redis 8.10 and RFC 9535 add to the paths of Redis 8.8. The expected results are model-labelled, from the rules of those two.

import { describe, expect, test } from 'vitest';
import { Budget } from '../src/limits.ts';
import { parsePath } from '../src/path/parse-path.ts';
import { connect } from './support/client.ts';

const DOCUMENT = `{"jobs":[{"id":1,"done":true,"tags":["a","b"],"s":"tea","size":7},{"id":2,"tags":[],"s":"Öl"},
  {"id":3,"done":false,"tags":["b"],"s":"steak"}],"ids":[1,3],"größe":4,"a\\n😀/":5,"o":{"x":-1.5,"y":2},"f":{"z":0},"f~":6}`;

function loaded(): ReturnType<typeof connect> {
  const client = connect();
  client.call('JSON.SET', 'k', '$', DOCUMENT);
  return client;
}

/** Each line has a text, an arrow, and the result. */
const cases = (lines: string): string[][] =>
  lines
    .trim()
    .split('\n')
    .map((line) => line.split('->').map((part) => part.trim()));

test.each(
  cases(`
  !@.done -> [2]
  !(@.id==1 || @.id==2) -> [3]
  !@.id==1 && !!@.done -> [3]
  @.id in [1.0,3,"2"] -> [1,3]
  @.id nin $.ids -> [2]
  @.x nin [1] -> [1,2,3]
  @.id in 1 -> []
  "b" in @.tags -> [1,3]
  "done" in @~ -> [1,3]
  @.tags in [[],['b']] -> [2,3]
  @.tags anyof ["a","z"] -> [1]
  @.tags noneof ["a"] -> [2,3]
  @.tags subsetof ["b"] -> [2,3]
  @.s size 2 || @.tags sizeof 2 -> [1,2]
  @ size 3 -> [2]
  @ size == 7 -> [1]
  @.tags empty false -> [1,3]
  @.tags == [] -> [2]
  $.ids == [1.0,3] -> []
  $.o == {'y':2,"x":-1.5} -> [1,2,3]
  length(@.tags) > 1 -> [1]
  count(@.tags[*]) == 0 -> [2]
  value(@.tags[*]) == "b" -> [3]
  match(@.s, "t|te.") -> [1]
  search(@.s, "te.") -> [1,3]
  !match(@.id, ".*") -> [1,2,3]
  @.id * 2 > 5 -> [3]
  (@.id + 1) * 2 == 6 -> [2]
  @.id < 15e-1 -> [1]
  @.id==9 || @.id==1.0 || @.id=="2" || @.id==8 || @.s=="steak" -> [1,3]
  false -> [1,2,3]
  false || !@.done -> [2]
  "tea" =~ @.s -> []
`),
)('the filter %s', (filter, ids) => {
  expect(loaded().call('JSON.GET', 'k', `$.jobs[?(${filter})].id`)).toBe(ids);
});

test.each(
  cases(`
  $.größe -> [4]
  größe -> 4
  $["a\\n\\ud83d\\uDE00\\/"] -> [5]
  $\t.ids\r[\t0] -> [1]
  $.jobs[::-1].id -> [3,2,1]
  $.jobs[9:-9:-2].id -> [3,1]
  $.jobs[::0] -> []
  $.jobs[2,:1,"x",?@.id==2].id -> [3,1,2]
  $.ids[?@ in [3]] -> [3]
  $.ids[?@ * 2 == 2] -> [1]
  ($..id) -> [1,2,3]
  $.jobs.length() -> [3]
  jobs.length() -> [3]
  length($.jobs[1].s) -> [2]
  $.jobs[*].length() -> []
  $.ids.sum() -> [4.0]
  $..id.avg() -> [2.0]
  $.ids.stddev() -> [1.0]
  $.ids.max() - $.ids.min() -> [2.0]
  $.jobs.sum() -> []
  $.jobs[1].tags.sum() -> []
  $.ids.first() -> [1]
  $..id.last() -> [3]
  $.ids.index(-1.9) -> [3]
  $.ids.index(-3) -> []
  $.o.x.abs() -> [1.5]
  $.o.x.floor() -> [-2]
  $.o.x.ceiling() -> [-1]
  concat($.jobs[0].s, '"') -> ["tea\\""]
  $.ids.append($..id) -> [1,3,[1,2,3]]
  $.o.keys() -> ["x","y"]
  $["o","f"]~ -> ["x","y","z"]
  $.o~ -> ["x","y"]
  $.f~ -> [6]
  -$.o.y -> [-2]
  -$.o.y + 7 % 4 * 2 - 1 -> [3]
  $.o.y / 2 -> [1.0]
  $.o.y / 0 -> []
  $.o.y * 9223372036854775807 -> [1.8446744073709552e19]
  $.o.y * 1e308 -> []
  $.ids.size() -> -ERR the path calls the unknown function size()
  $.ids.index() -> -ERR wrong number of arguments for index() in the path: it takes 2
`),
)('%j', (path, expected) => {
  expect(loaded().call('JSON.GET', 'k', path)).toBe(expected);
});

test('MGET, RESP and every form of GET compute values', () => {
  const { call } = loaded();
  expect(call('JSON.MGET', 'k', 'none', '$.jobs[?(!@.done)].id')).toEqual(['[2]', null]);
  expect(call('JSON.MGET', 'k', 'ids.length()')).toEqual(['[2]']);
  expect(call('JSON.GET', 'k', 'o.y', 'o.y + 1')).toBe('{"o.y":2,"o.y + 1":[3]}');
  expect(call('JSON.RESP', 'k', 'o.keys()')).toEqual(['x', 'y']);
  call('HELLO', 3);
  expect(call('JSON.GET', 'k', 'FORMAT', 'EXPAND', '$.ids.sum()')).toEqual([[',4']]);
});

test('a computed value may be a container with an index', () => {
  const { call } = connect();
  const text = JSON.stringify([Array(2000).fill('x')]);
  call('JSON.SET', 'k', '$', text);
  expect(call('JSON.GET', 'k', '$.first()')).toBe(text);
});

describe('a path that a command cannot take', () => {
  const computing = 'GET K P; GET K P $.o; GET K FORMAT EXPAND P; MGET K K P; RESP K P'.split('; ');
  const others =
    `TYPE K P; STRLEN K P; ARRLEN K P; OBJLEN K P; OBJKEYS K P; DEBUG MEMORY K P; ARRINDEX K P 1; SET K P 1 XX; MSET K P 1;
    MERGE K P 1; DEL K P; CLEAR k P; TOGGLE k P; NUMINCRBY k P 1; STRAPPEND k P "a"; ARRAPPEND k P 1; ARRPOP k P; ARRTRIM k P 0 0`.split(
      /;\s+/,
    );

  function run(line: string, key: string, path: string): unknown {
    const { call } = loaded();
    call('HELLO', 3);
    return call(...`JSON.${line}`.split(' ').map((word) => ({ K: key, P: path })[word] ?? word));
  }

  test.each([...computing, ...others])('%s: invalid syntax is no missing value', (line) => {
    for (const key of ['k', 'none']) {
      for (const path of ['$.o[', 'o[']) expect(run(line, key, path)).toMatch(/^-Error occurred/);
    }
  });

  test.each(others)('%s: a computed value is refused', (line) => {
    expect(run(line, 'k', 'ids.first()')).toMatch(/^-ERR computed/);
  });

  test('a name must be UTF-8', () => {
    expect(loaded().call('JSON.SET', 'k', Buffer.from('$.größe', 'latin1'), 1)).toMatch(/UTF-8/);
  });
});

test('a replica follows a write of Redis with an unknown function', () => {
  const { call, node } = loaded();
  connect(node, { isPrimaryLink: true }).raw('JSON.DEL', 'k', '$.ids[?odd(@) || @==1]');
  expect(call('JSON.GET', 'k', 'ids')).toBe('[3]');
});

test('only paths that all replicas read alike are portable', () => {
  const isPortable = (path: string): boolean =>
    parsePath(Buffer.from(path), new Budget(true)).isPortable;
  const older = ['a.size', '$["é","a~"]..*[1:2:3]', '$[?((@.a) && @.b >= -1.5 || @ =~ "^a")]'];
  const newer =
    String.raw`$.é $.a~b ($.a) $["\n"] $[::-1] $[0,"a"] $[*,*] $[?!@] $[?@==[]] $[?@>1e2] $[?(@)>1] $[?1<(@)] $[?@*2] $[?-@]
    $[?abs(@)] $[?false] $[?@size] $[?@=~"\\d"]`.split(/\s+/);
  newer.push('$[\n0]', '$[" a"]', '$[?@ in [1]]', `$[?${Array(513).fill('@.a').join('||')}]`);
  expect([...older, ...newer].filter(isPortable)).toEqual(older);
});
