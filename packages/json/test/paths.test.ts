import fc from 'fast-check';
import { describe, expect, test } from 'vitest';
import { commandsWith } from '../../commands/src/extended-commands.ts';
import { TestNode } from '../../commands/test/support/test-node.ts';
import { jsonWithWorkLimit } from '../src/extension.ts';
import { Budget } from '../src/limits.ts';
import { PatternMatcher } from '../src/path/pattern-matcher.ts';
import { connect } from './support/client.ts';
import { runOn, stored } from './support/plain-value.ts';

const DOCUMENT = `{"a":[0,1,2,3,4],"it's \\"é\\"":5,"max":2,"big":[9007199254740992,9007199254740993],"p":[
  {"id":1,"s":"ab","t":[1,2],"o":{"x":1,"y":2}},{"id":2,"s":"B7","t":[3],"o":{"y":2.0,"x":1}},{"id":3,"z":null}]}`;

const commands = commandsWith([jsonWithWorkLimit(100_000_000)]);

function get(document, ...words) {
  const { call } = connect(new TestNode({ commands }));
  call('JSON.SET', 'k', '$', document);
  return call('JSON.GET', 'k', ...words);
}

test.each([
  ['$.a[-1, 0,9]', '4,0'],
  ['$.a[-9]', '0'],
  ['$.a.[1:-1]', '1,2,3'],
  ['$.a[::2]', '0,2,4'],
  ['$.a[3:99999999999999999999]', '3,4'],
  [`$['it\\'s "é"']`, '5'],
  ['$..t[0]', '1,3'],
  ['$.a[?@>$.max]', '3,4'],
  ['$.a[?(@ <= 1.0)]', '0,1'],
  ['$.a[?@==0 || @>1 && @<3]', '0,2'],
  ['$.a[?(@==0 || @>1) && @>=4]', '4'],
  ['$.big[?@==9007199254740993]', '9007199254740993'],
  ['$.p[?@.z].id', '3'],
  ['$.p[?@.z==null].id', '3'],
  ['$.p[?@.s!="ab"].id', '2,3'],
  ['$.p[?@.s<"a"].id', '2'],
  ['$.p[?@.t[*]==2].id', '1'],
  ['$.p[?@.t[?@>2]].id', '2'],
  ['$.p[?@.o==$.p[0].o].id', '1,2'],
  ['$.p[?@.s=~"(?i)^b\\\\d"].id', '2'],
  ['$.p[?@.s=~"("].id', ''],
])('%s', (path, expected) => {
  expect(get(DOCUMENT, path)).toBe(`[${expected}]`);
});

test.each([
  '',
  '$.',
  '$..',
  '$[01]',
  '$[0,]',
  '$["a',
  '$[?!]',
  '$[?(@]',
  '$.@type',
  '$["\\d"]',
  '$["\\ud800"]',
  '$["\\u12"]',
  '$[?@==1e]',
  '$[?@.a in [1,]]',
  '$.a +',
  '$..length()',
  '$.a.first().x',
  '$[0]~~',
])('%j is invalid', (path) => {
  expect(get(DOCUMENT, path)).toMatch(/^-Error occurred at position \d+, expected/);
});

describe('limits', () => {
  const zeros = (count) => `[${Array(count).fill(0)}]`;
  const long = `["${'a'.repeat(1_000_000)}"]`;
  const deep = `${'['.repeat(100)}"${'a'.repeat(1800)}"${']'.repeat(100)}`;

  test.each([
    ['longer than 262144 bytes', '1', 'a'.repeat(262_145)],
    ['more than 512 segments', '1', '.a'.repeat(513)],
    ['more than 512 segments', '1', `$${'.abs()'.repeat(513)}`],
    ...['(', '!', '[', '{"a":', 'abs(', '-(', '@[?'].map((opener) => [
      'more than 128 levels',
      '1',
      `$[?${opener.repeat(50_000)}`,
    ]),
    ['too much work', long, `concat(${Array(100).fill('$[0]')}).length()`],
    ['too much work', deep, '$..*..*..*..*..*..x'],
    ['too much work', long, `$${zeros(200)}`],
    ['reply would be larger', long, `$${zeros(600)}`],
    ['more than 2000000 matches', '[[1]]', `$${zeros(1500)}${zeros(1500)}`],
    ['more than 10000 states', long, '$[?@=~"((a{99}){99}){99}"]'],
    ['an operation on classes', long, '$[?@=~"[a-z&&b]"]'],
  ])('%s', (error, document, path) => {
    expect(get(document, path)).toMatch(new RegExp(`^-ERR .*${error}`));
  });

  const ids = Array.from({ length: 2000 }, (_, i) => 3000 + i);
  const rows = JSON.stringify({
    ids,
    rows: Array.from({ length: 5000 }, (_, id) => ({ name: `user ${id}`, id })),
  });

  test.each([
    ['||', ids.map((id) => `@.id==${id}`).join(' || ')],
    ['&&', `!(${ids.map((id) => `@.id!=${id}`).join(' && ')})`],
    ['a list of numbers', `@.id in [${ids}]`],
    ['a list of strings', `@.name in [${ids.map((id) => `"user ${id}"`)}]`],
    ['a stored list', '@.id in $.ids'],
    ['the matches of a path', '@.id == $.ids[*]'],
    ['a statistic', '@.id >= min($.ids)'],
  ])('a filter by %s does not take work per row and id', (_, filter) => {
    expect(get(rows, `$.rows[?${filter}].id`)).toBe(`[${ids}]`);
  });

  test.each([
    ['numbers', 140_000, (i) => i],
    ['objects', 4000, (i) => `{"id":[${i}]}`],
    ['long integers', 8000, (i) => 2n ** 62n + BigInt(i)],
  ])('a list of %s takes one lookup per row', (_, length, item) => {
    const list = (length, step) => Array.from({ length }, (_, i) => item(step * i));
    const document = `{"rows":[${list(8000, 1)}],"ids":[${list(length, 2)}]}`;
    expect(get(document, '$.rows[?@ in $.ids].count()')).toBe('[4000]');
  });

  test('a lookup finds what a scan finds', () => {
    const values =
      `0 -0.0 1 1.0 9007199254740992 9007199254740993 9007199254740992.0 18446744073709551615 1.8446744073709552e19
      true false null "1" [] {} [1] [1.0] [1,2] [2,1] {"a":1,"b":2} {"b":2,"a":1} "${'x'.repeat(3000)}" ${zeros(1500)}`.split(
        /\s+/,
      );
    const { call } = connect();
    for (const one of values) {
      const rows = values.map((v, i) => `{"i":${i},"v":${v},"list":[7,${one}]}`);
      call('JSON.SET', 'k', '$', `[${rows}]`);
      const find = (list) => call('JSON.GET', 'k', `$[?@.v in ${list}].i`);
      const scanned = find('@.list');
      expect(scanned).toMatch(/^\[\d/);
      expect([find('$[0].list'), find(`[7,${one}]`)]).toEqual([scanned, scanned]);
    }
  });

  test('the deepest paths fit on the stack', () => {
    const nested = `${'['.repeat(127)}1${']'.repeat(127)}`;
    expect(get(nested, `$${'[?@'.repeat(127)}${'!=0]'.repeat(127)}.count()`)).toBe('[1]');
    expect(get('[]', `$${'.append(1)'.repeat(511)}.sum()`)).toBe('[511.0]');
  });

  test('indentation counts towards the reply', () => {
    expect(get(deep, 'INDENT', ' '.repeat(100_000))).toMatch(/^-ERR the reply would be larger/);
  });

  test('a write is refused before its first edit, unless it is replayed', () => {
    const value = stored('[{}]');
    const args = { path: `$${zeros(25_000)}`, value: `{"${'a'.repeat(1500)}":null}` };
    expect(() => runOn(value, 'json.merge', args)).toThrow('too much work');
    expect(runOn(value, 'json.merge', args, true).text).toBe('OK');
  });
});

describe('regular expressions', () => {
  const matches = (pattern, text, isWhole = false) =>
    new PatternMatcher(new Budget(true)).matches(Buffer.from(pattern), Buffer.from(text), isWhole);

  test('agree with those of JavaScript', () => {
    const { pattern } = fc.letrec((tie) => ({
      pattern: fc.oneof(
        { maxDepth: 4 },
        fc.constantFrom('a', 'b', '😀', '.', '[^a]', '[a-b1]', '\\d', '\\S', '^', '$', '\\b', ''),
        fc
          .tuple(tie('pattern'), fc.constantFrom('', '', '|'), tie('pattern'))
          .map((parts) => parts.join('')),
        fc
          .tuple(tie('pattern'), fc.constantFrom('*', '+?', '?', '{2}', '{1,2}', '{2,}'))
          .map(([part, times]) => `(${part})${times}`),
      ),
    }));
    const text = fc.string({ unit: fc.constantFrom(...'aab1 \n😀'), maxLength: 5 });
    const property = fc.property(pattern, text, fc.boolean(), (inner, subject, isWhole) => {
      const source = isWhole ? `^(?:${inner})$` : inner;
      expect(matches(source, subject)).toBe(new RegExp(source, 'u').test(subject));
      expect(matches(inner, subject, isWhole)).toBe(matches(source, subject));
    });
    fc.assert(property, { numRuns: 1000 });
  });

  test.each([
    ['^\\w+$', 'Zürich', 'a b'],
    ['(?i:é)a', 'Éa', 'ÉA'],
    ['(?m)^b$', 'a\nb', 'ab'],
    ['(?s)a.b', 'a\nb', 'ab'],
    ['^[[:upper:]\\p{Greek}-]+\\z', 'A-β', 'a'],
    ['\\x41\\u{e9}\\.', 'Aé.', 'Aéx'],
    ['^(a+)+$', 'aa', `${'a'.repeat(10_000)}b`],
  ])('%s', (pattern, yes, no) => {
    expect([matches(pattern, yes), matches(pattern, no)]).toEqual([true, false]);
  });
});
