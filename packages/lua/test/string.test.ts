// The library `string`, compared with the one of redis-server.

import fc from 'fast-check';
import { expect, test } from 'vitest';
import { describeOnReference } from '../../../scripts/testing/real-redis.ts';
import { Lua, LuaError, type LuaFunction, LuaTable, type LuaValue } from '../src/index.ts';
import { stringLibrary } from '../src/libraries/string.ts';
import { withOddArguments } from './support/odd-arguments.ts';
import { type Argument, type Call, RealLua, Sourced } from './support/real-lua.ts';

const library = stringLibrary();

function call(name: string, ...args: Argument[]): Call {
  return { name: `string.${name}`, ours: library.get(name) as LuaFunction, args };
}

/** All matches of a pattern, as `gmatch` finds them. */
function matchesOf(text: string, pattern: string): Call {
  return {
    name: 'collect',
    setup: `local function collect(text, pattern)
      local found, next = {}, string.gmatch(text, pattern)
      while true do
        local ok, a, b = pcall(next)
        if not ok then error(a, 0) end
        if a == nil then return table.concat(found, ',') end
        found[#found + 1] = tostring(a) .. ' ' .. tostring(b)
      end
    end`.replace(/\s+/g, ' '),
    ours: (...args) => {
      const next = (library.get('gmatch') as LuaFunction)(...args) as LuaFunction;
      const found: string[] = [];
      for (;;) {
        const results = next();
        const [a, b] = Array.isArray(results) ? results : [results];
        if (a === undefined) return found.join(',');
        found.push(`${a} ${b ?? 'nil'}`);
      }
    },
    args: [text, pattern],
  };
}

const FORMATS = [
  ...[
    '%d',
    '%5d',
    '%-5d|',
    '%05d',
    '%+d',
    '% d',
    '%.3d',
    '%8.3d',
    '%08.3d',
    '%.0d',
    '%i',
    '%-+8.3d|',
  ],
  ...[
    '%u',
    '%o',
    '%x',
    '%X',
    '%#x',
    '%#X',
    '%#o',
    '%#.3o',
    '%010x',
    '%#010x',
    '%.0x',
    '%#.0o',
    '%-#8x|',
    '%+x',
  ],
  ...[
    '%e',
    '%.0e',
    '%#.0e',
    '%.3E',
    '%15.3e',
    '%f',
    '%.0f',
    '%#.0f',
    '%.1f',
    '%.2f',
    '%10.2f',
    '%-10.2f|',
    '%010.2f',
  ],
  ...[
    '%+.3f',
    '% .3f',
    '%.20f',
    '%.99f',
    '%99.99f',
    '%g',
    '%G',
    '%#g',
    '%.3g',
    '%.0g',
    '%.17g',
    '%#.3g',
    '%010g',
    '%.99g',
  ],
  ...[
    '%c',
    '%5c|',
    '%-5c|',
    '%05c',
    '%s',
    '%5s|',
    '%-5s|',
    '%.2s',
    '%05s',
    '%.s',
    '%5.1s',
    '%q',
    '%5q',
    '%%',
    '%5%',
  ],
  ...[
    '%',
    '%5',
    '%.',
    '%-',
    '%y',
    '%ld',
    '%a',
    '%F',
    '%p',
    '%n',
    '%100d',
    '%.100d',
    '%1.1.1d',
    '%------d',
    '%-----d',
    '%\0',
  ],
  ...['a%db%sc', '%d%%', '%s%s', 'x\0%d'],
];
const VALUES = [
  ...[
    0, -0, 1, -1, 7.9, -7.9, 255, 1234567, 0.5, 1.5, 2.5, 0.125, 0.375, 1e15, 1e21, 1e22, 1e100,
    1.7976931348623157e308,
  ],
  ...[
    5e-324,
    2 ** 31,
    2 ** 53 + 2,
    2 ** 63,
    -(2 ** 63),
    2 ** 64,
    -1e30,
    1e-5,
    123456.789,
    0.1,
    99.995,
    9.5,
    65.5,
    Infinity,
    -Infinity,
  ],
  ...[
    '',
    'abc',
    '12',
    '0x1F',
    ' 5 ',
    'a\0b"c\\\r\n',
    'x'.repeat(99),
    'x'.repeat(100),
    `${'y'.repeat(100)}\0z`,
  ],
];

const PATTERNS = [
  ...[
    'a',
    '.',
    '%a+',
    '%d*',
    '(%a)(%d)',
    '()a()',
    '^a',
    '^',
    '$',
    'a$',
    'a$b',
    '%f[%w]%w+',
    '%f[%z]',
    '%bab',
    '%b()',
    '[%a_]+',
  ],
  ...[
    '[^a]',
    '[a-c]+',
    '[]]',
    '[^]]',
    '[]-a]',
    '[a-]',
    '[%-x]',
    '[a%]b]',
    '(a*)(b-)%2%1',
    '(.)%1',
    '()%1',
    '%1',
    '%0',
    '(a',
    'a)',
    '())',
  ],
  ...[
    '(',
    '[',
    '[a',
    '[%',
    '[^',
    '%',
    'a%',
    '%b',
    '%bx',
    '%f',
    '%fa',
    '%f[a',
    'x[',
    'a?b?c?',
    'a-$',
    '.-b',
    '(a(b)c)',
    '((a))',
    'a\0b',
    '%z',
  ],
  ...[
    '%g',
    '%A%C%D%L%P%S%U%W%X',
    '%p+',
    '%x+',
    '%s',
    '%u%l',
    '\xe4',
    '[\x80-\xff]+',
    '**',
    '+',
    'a**',
    '(a+)(a+)',
    '-',
    '%-',
    '^*a',
    '(()a)',
  ],
  `${'()'.repeat(32)}a`,
  `${'()'.repeat(33)}`,
];
const TEXTS = [
  '',
  'a',
  'abc',
  'aaab',
  'abab (x(y)z) _k1 ]-^',
  'THE (quick) fox 42',
  'a\0b',
  '\xe4\xff a.b%c',
  'aXbX12',
];

const REPLACEMENTS: readonly Argument[] = [
  ...['', 'x', '<%0>', '%1', '%2', '%%', '%', '%x', 'a%', '%9', 7.5],
  new LuaTable(),
  new Sourced('{a = 1, b = "B", ab = false}', tableOf({ a: 1, b: 'B', ab: false })),
  new Sourced('{a = {}, b = true}', tableOf({ a: new LuaTable(), b: true })),
  new Sourced('function(a, b) return b end', (_, b) => b),
  new Sourced('function(a, b) return a .. "!" end', (a) => `${a}!`),
  new Sourced('function() end', () => []),
  new Sourced('function() return {} end', () => new LuaTable()),
];

function tableOf(fields: Record<string, LuaValue>): LuaTable {
  const table = new LuaTable();
  for (const [key, value] of Object.entries(fields)) table.set(key, value);
  return table;
}

test('a search that would take for ever counts steps, so the host can end it', () => {
  const lua = new Lua({
    onSteps() {
      throw new Error('too long');
    },
  });
  for (const pattern of [`${'a*'.repeat(30)}b`, `${'a-'.repeat(30)}b`, `${'a?'.repeat(60)}b`]) {
    const program = lua.compile(`return pcall(string.find, ('a'):rep(100), '${pattern}')`, '@long');
    expect(() => lua.call(program), pattern).toThrow('too long');
  }
});

test('strings that would be too long are refused', () => {
  const long = 'x'.repeat(2 ** 28);
  const expectTooLong = (name: string, ...args: LuaValue[]): void => {
    expect(() => (library.get(name) as LuaFunction)(...args), name).toThrow(
      new LuaError('resulting string too large'),
    );
  };
  expectTooLong('rep', 'x', 1e9);
  expectTooLong('rep', long, 2);
  expectTooLong('format', '%s%s', long, long);
  expectTooLong('gsub', 'a'.repeat(17), 'a', 'x'.repeat(2 ** 24));
  expectTooLong('gsub', 'a'.repeat(2 ** 20), '.+', '%0'.repeat(300));
});

describeOnReference('like the string library of Valkey', (server) => {
  const real = new RealLua(server);

  test('odd arguments', async () => {
    await real.expectSame(
      [
        call('byte', 'hello', 2, 4),
        call('char', 65, 66),
        call('dump', new Sourced('tostring', () => undefined)),
        call('find', 'hello', 'l', 1, true),
        call('format', '%d %s', 5, 'x'),
        call('gmatch', 'hello', 'l'),
        call('gsub', 'hello', 'l', 'L', 1),
        call('len', 'hello'),
        call('lower', 'HeLLo'),
        call('match', 'hello', 'l+', 1),
        call('reverse', 'hello'),
        call('sub', 'hello', 2, -2),
        call('upper', 'HeLLo'),
      ].flatMap(withOddArguments),
    );
    await real.expectSame(
      withOddArguments(call('rep', 'ab', 3)).filter(({ args }) => !(Number(args[1]) > 1e5)),
    );
  });

  test('positions', async () => {
    const positions = [-7, -6, -5, -4, -1, 0, 1, 2, 5, 6, 7, undefined];
    await real.expectSame(
      positions.flatMap((i) =>
        positions.flatMap((j) => [
          call('sub', 'hello', i ?? 1, j),
          call('byte', 'hello', i, j),
          call('find', 'hello', 'l', i, j !== undefined),
          call('find', 'hello', '', i, j !== undefined),
          call('match', 'hello', '()', i),
        ]),
      ),
    );
    const long = 'x'.repeat(9000);
    await real.expectSame([
      call('byte', long, 1, 7997),
      call('byte', long, 1, 7998),
      call('byte', long, 1, 9000),
      call('byte', long, -7998),
    ]);
  });

  test('formats', async () => {
    await real.expectSame([
      ...FORMATS.flatMap((format) =>
        VALUES.map((value) => call('format', format, value, 'second')),
      ),
      call('format', '%d %d', 1),
      ...['%d', '%x', '%c', '%5d'].map((format) => call('format', format, Number.NaN)),
    ]);
  });

  test('random formats', async () => {
    const format = fc
      .tuple(
        fc.array(fc.constantFrom(...'-+ #0'), { maxLength: 3 }),
        fc.constantFrom('', '1', '7', '20'),
        fc.constantFrom('', '.', '.0', '.1', '.2', '.5', '.15', '.30'),
        fc.constantFrom(...'diuoxXeEfgG'),
      )
      // The C library of Debian 12 loses the zeros of `%#g` where rounding adds a digit.
      .filter(([flags, , , letter]) => !(flags.includes('#') && letter.toLowerCase() === 'g'))
      .map(
        ([flags, width, precision, letter]) => `%${flags.join('')}${width}${precision}${letter}`,
      );
    const number = fc.oneof(
      fc.double({ noNaN: true }),
      fc.integer(),
      fc.integer().map((n) => n / 64),
      fc.double({ noNaN: true, min: -1e6, max: 1e6 }),
    );
    await real.expectSame(
      fc.sample(fc.tuple(format, number), 4000).map(([f, n]) => call('format', f, n)),
    );
  });

  test('patterns', async () => {
    await real.expectSame(
      PATTERNS.flatMap((pattern) =>
        TEXTS.flatMap((text) => [
          call('find', text, pattern),
          call('find', text, pattern, 2),
          call('match', text, pattern),
          call('gsub', text, pattern, '<%0>'),
          matchesOf(text, pattern),
        ]),
      ),
    );
  });

  test('replacements', async () => {
    await real.expectSame(
      REPLACEMENTS.flatMap((replacement) =>
        ['a', '(a)(b)', '%w', '()', '^a', 'a*', '(b'].flatMap((pattern) => [
          call('gsub', 'abcab', pattern, replacement),
          call('gsub', 'abcab', pattern, replacement, 1),
        ]),
      ),
    );
  });

  test('random patterns', async () => {
    const over = (letters: string, maxLength: number): fc.Arbitrary<string> =>
      fc.array(fc.constantFrom(...letters), { maxLength }).map((list) => list.join(''));
    const part = fc.constantFrom(
      ...[
        'a',
        'b',
        '.',
        '%a',
        '%w',
        '[ab]',
        '[^a]',
        '%1',
        '%b()',
        '%f[a]',
        '(',
        ')',
        '()',
        '(',
        ')',
        '$',
        '^',
      ],
    );
    const pattern = fc
      .array(fc.tuple(part, fc.constantFrom('', '', '*', '+', '-', '?')), { maxLength: 7 })
      .map((parts) => parts.flat().join(''));
    const wild = over('ab%[]^$()-*+?.1bf', 8);
    const cases = fc.tuple(over('aab()c ', 12), fc.oneof(pattern, pattern, wild));
    await real.expectSame(
      fc
        .sample(cases, 4000)
        .flatMap(([text, p]) => [call('find', text, p), call('gsub', text, p, '<%0%1>')]),
    );
  });
});
