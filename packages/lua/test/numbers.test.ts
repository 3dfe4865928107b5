// Text of numbers and numbers in texts, compared with the Lua of redis-server.

import fc from 'fast-check';
import { expect, test } from 'vitest';
import { describeOnReference } from '../../../scripts/testing/real-redis.ts';
import { formatNumber, parseInteger, parseNumber } from '../src/strings/numbers.ts';
import { type Call, RealLua } from './support/real-lua.ts';

const NUMBERS = [
  ...[0, -0, 1, -1, 0.1, 0.5, 1e14, 1e14 - 1, -1e14, 99999999999999.5, 12345678901234.5, 1e15],
  ...[
    123456789012345, 1e21, 1e22, 1e23, 1e100, 1.7976931348623157e308, 5e-324,
    2.2250738585072014e-308,
  ],
  ...[
    0.0001,
    0.00001,
    0.00012345678901234567,
    9.99999999999995,
    9.999999999999995,
    2 ** 53,
    2 ** 63,
  ],
  ...[Infinity, -Infinity, 1 / 3, -2 / 3, 100, 1e-10, 0.30000000000000004, 1234567.891],
];

const TEXTS = [
  ...[
    '',
    ' ',
    '0',
    '-0',
    '+5',
    '--5',
    '+ 5',
    ' 12 ',
    '\t\n\v\f\r7\r\f\v\n\t',
    '1 2',
    '1_000',
    '12a',
    '1.',
    '.5',
    '.',
    '-.5e1',
  ],
  ...[
    '1e5',
    '1E+5',
    '1e',
    '1e+',
    '1e5.5',
    '1e400',
    '-1e400',
    '1e-400',
    '4.9e-324',
    '2.4e-324',
    '2.5e-324',
  ],
  ...[
    '0x',
    '0x10',
    '-0x10',
    '0X1F',
    '0x1.8',
    '0x.8',
    '0x.',
    '0x1p4',
    '0x1p-1074',
    '0x1p',
    '0xg',
    '0x1p+99999999999999999999',
  ],
  ...[
    '0x1.fffffffffffff8p0',
    '0x1.fffffffffffff7p0',
    '0x1.00000000000008p0',
    '0x1.000000000000080000000000001p0',
  ],
  ...[
    '0x1p-1075',
    '0x1.8p-1075',
    '0x3p-1075',
    '0x0.0000000000000fffffffp-1022',
    '0x123456789abcdef0123456789abcdef',
  ],
  ...['0x1.fffffffffffffp1023', '0x1.fffffffffffff8p1023', '0x0p99999', `0x${'0'.repeat(400)}1`],
  ...[
    'inf',
    'INF',
    '-inf',
    'infinity',
    'Infinityx',
    'infinit',
    'nan',
    '-NaN',
    'nan(12_a)',
    'nan(',
    'nano',
  ],
  ...[
    '10\0',
    '10\0abc',
    '\x0010',
    '10 \0',
    'z',
    '\xa01',
    '1\xa0',
    '123456789012345678901234567890',
  ],
  ...[
    '9007199254740993',
    '18446744073709551615',
    '18446744073709551616',
    '-1',
    'ff',
    '-ff',
    'ZZ',
    '7fffffffffffffff',
    '0b1',
  ],
];

const tostring = (value: number): Call => ({
  name: 'tostring',
  ours: (x) => formatNumber(x as number),
  args: [value],
});
const tonumber = (text: string): Call => ({
  name: 'tonumber',
  ours: (x) => parseNumber(x as string),
  args: [text],
});
const tonumberWithBase = (text: string, base: number): Call => ({
  name: 'tonumber',
  ours: (x, b) => parseInteger(x as string, b as number),
  args: [text, base],
});

test('a number that calculations make of nothing is -nan, as on x86', () => {
  expect(formatNumber(Number.NaN)).toBe('-nan');
});

describeOnReference('like the Lua of Valkey', (server) => {
  const real = new RealLua(server);

  test('chosen numbers and texts', async () => {
    await real.expectSame([
      ...NUMBERS.map(tostring),
      ...TEXTS.map(tonumber),
      ...[2, 8, 11, 16, 36].flatMap((base) => TEXTS.map((text) => tonumberWithBase(text, base))),
    ]);
  });

  test('random numbers', async () => {
    const numbers = fc.oneof(
      fc.double({ noNaN: true }),
      fc.integer(),
      // Ties: a few decimals, all of them exact.
      fc.tuple(fc.maxSafeInteger(), fc.integer({ min: 0, max: 20 })).map(([n, d]) => n / 2 ** d),
      fc.tuple(fc.integer(), fc.integer({ min: 0, max: 6 })).map(([n, d]) => n / 10 ** d),
    );
    await real.expectSame(fc.sample(numbers, 3000).map(tostring));
  });

  test('random texts', async () => {
    const texts = fc.array(fc.constantFrom(...'0123456789.eExXpPaf+- \0nN'), { maxLength: 12 });
    const numerals = fc.tuple(
      fc.constantFrom('', '-', '0x', '-0x', ' '),
      fc.stringMatching(/^[0-9a-f]{1,20}$/),
      fc.constantFrom('', '.', '.8', '.0000000001', 'p3', 'p-1080', 'e-5', ' '),
    );
    await real.expectSame([
      ...fc.sample(texts, 1500).map((letters) => tonumber(letters.join(''))),
      ...fc.sample(numerals, 1500).map((parts) => tonumber(parts.join(''))),
      ...fc
        .sample(
          fc.tuple(
            numerals,
            fc.integer({ min: 2, max: 36 }).filter((base) => base !== 10),
          ),
          1000,
        )
        .map(([parts, base]) => tonumberWithBase(parts.join(''), base)),
    ]);
  });
});
