import fc from 'fast-check';
import { expect, test } from 'vitest';
import { formatNumber } from '../src/text/numbers.ts';
import { parseJson } from '../src/text/parse-json.ts';

const canonical = (text) => Buffer.from(parseJson(Buffer.from(text)).text).toString();

test.each([
  [
    ' [ 1.50 ,\n1E2, -0, 1e15, 1e16, 0.00001, 0.000001 ] ',
    '[1.5,100.0,-0.0,1000000000000000.0,1e16,0.00001,1e-6]',
  ],
  ['[-9223372036854775808, 18446744073709551615]', '[-9223372036854775808,18446744073709551615]'],
  ['18446744073709551616', '1.8446744073709552e19'],
  ['"\\u00E9\\/\\ud83d\\ude00\\u000A\\u001F\\u0022"', '"é/😀\\n\\u001f\\""'],
  ['{"a":1,"b":{"c":1,"c":[]},"\\u0061":3}', '{"a":3,"b":{"c":[]}}'],
])('%j', (text, expected) => {
  expect(canonical(text)).toBe(expected);
});

test.each([
  ['', 'EOF while parsing a value at line 1 column 0'],
  ['[1,\n]', 'trailing comma at line 2 column 1'],
  ['{a:1}', 'key must be a string at line 1 column 2'],
  ['1 2', 'trailing characters at line 1 column 3'],
  ['01', 'invalid number'],
  ['1e999', 'number out of range'],
  ['"\\ud800"', 'unexpected end of hex escape'],
  [[0x22, 0xed, 0xa0, 0x80, 0x22], 'UTF-8'],
])('%j is refused', (text, error) => {
  expect(() => canonical(text)).toThrow(error);
});

test('a double has one spelling, however it was written', () => {
  const digits = fc.string({
    unit: fc.constantFrom(...'0000159'),
    minLength: 1,
    maxLength: 18,
    size: 'max',
  });
  const padding = fc.constantFrom('', '', '', 'e-7', `${'0'.repeat(900)}1E+3`);
  const property = fc.property(
    fc.oneof(fc.constant('0'), digits),
    digits,
    padding,
    (whole, fraction, end) => {
      const text = `-${BigInt(whole)}.${fraction}${end}`;
      expect(canonical(text)).toBe(formatNumber(Number(text)));
    },
  );
  fc.assert(property, { numRuns: 2000 });
  expect(canonical(`9007199254740993.${'0'.repeat(900)}1`)).toBe('9007199254740994.0');
});

test('a repeated name keeps its first position and its last value', () => {
  const property = fc.property(fc.array(fc.nat(300), { maxLength: 200, size: 'max' }), (names) => {
    const text = `{${names.map((name, i) => `"k${name}": ${i}`)}}`;
    expect(canonical(text)).toBe(JSON.stringify(JSON.parse(text)));
  });
  fc.assert(property);
});

test('names a byte order mark, and keeps one in a string', () => {
  expect(() => canonical('\ufeff{}')).toThrow(
    'expected value at line 1 column 1: remove the byte order mark',
  );
  expect(canonical('"\ufeff"')).toBe('"\ufeff"');
});
