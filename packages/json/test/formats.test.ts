import { createHash } from 'node:crypto';
import { describe, expect, test } from 'vitest';
import { encode } from '../src/storage/encode.ts';
import { hashName } from '../src/text/names.ts';
import { load, PlainValue, rdb, runOn, savedText, stored } from './support/plain-value.ts';
import { SAMPLES } from './support/samples.ts';

const range = (length, make) => Array.from({ length }, (_, i) => make(i));
const WIDE = `{"list":[${range(20_000, (i) => `{"n":${i}}`)}],${range(20_000, (i) => `"k${i}":${i}`)}}`;
const get = (value, path) => Buffer.from(runOn(value, 'json.get', { path: [path] })).toString();

// Files of released versions hold these bytes. A change needs a new version of the layout.
describe('version 1 of the layout', () => {
  test('a small document is its text', () => {
    expect(stored('{"a": [1]}').bytes.toString()).toBe('\x01{"a":[1]}');
  });

  test('large values have directories and footers', () => {
    const long = 'x'.repeat(2048);
    const hex = (digits) => Buffer.from(digits.replaceAll(' ', ''), 'hex').toString('latin1');
    const string = `"${long}\\n"${hex('01080000 01')}`;
    const array = `[${string},7,${hex('0a080000 02000000 02 00  02000000 02')}`;
    const names = hex('2f0a0f01 00000000 2fbbbc10 01000000');
    const object = `{"a":${array},"b":{},${hex('21080000 07000000 02 00')}${names}${hex('02000000 03')}`;
    expect(stored(`{"a":["${long}\\n",7],"b":{}}`).bytes.toString('latin1')).toBe(`\x01${object}`);
  });

  test('blocks of three levels', () => {
    expect(createHash('sha1').update(stored(WIDE).bytes).digest('hex')).toMatchInlineSnapshot(
      `"c0bd1aab20f9d34b06721c78bdbebcda9f749779"`,
    );
  });

  test('another version is refused', () => {
    const value = stored('1');
    value.setUint8(0, 2);
    expect(() => get(value, '$')).toThrow('unknown layout version 2');
  });

  test('names with one hash stay apart', () => {
    const names = ['costarring', 'liquid'];
    expect(new Set(names.map((name) => hashName(Buffer.from(name), 0, name.length))).size).toBe(1);
    for (const [a, b] of [names, names.toReversed()]) {
      const value = stored(`{"${a}":1,"${b}":2,"long":"${'x'.repeat(3000)}"}`);
      expect(runOn(value, 'json.del', { path: a })).toBe(1);
      expect(get(value, `$["${a}","${b}"]`)).toBe('[2]');
      runOn(value, 'json.set', { path: a, value: '3' });
      expect(get(value, `$["${a}","${b}"]`)).toBe('[3,2]');
    }
  });

  test('an edit reads and writes only a small part of a document', () => {
    const value = stored(WIDE);
    for (const [name, args] of [
      ['json.set', { path: '$.list[12345].n', value: '1' }],
      ['json.set', { path: '$.k12345', value: '1' }],
      ['json.set', { path: '$.new', value: '1' }],
      ['json.del', { path: '$.k7' }],
      ['json.merge', { path: '$', value: '{"k9000":1}' }],
      ['json.arrappend', { path: '$.list', values: ['1'] }],
      ['json.arrinsert', { path: '$.list', index: '0', values: ['1'] }],
    ]) {
      const { length } = value;
      value.traffic = 0;
      runOn(value, name, args);
      expect(value.length).not.toBe(length);
      expect(value.traffic, name).toBeLessThan(length / 40);
    }
  });
});

describe('RDB', () => {
  test.each(SAMPLES)('version $version: $json', ({ version, parts, json }) => {
    expect(savedText(load(parts, version))).toBe(json);
    expect(() => load(parts.slice(0, -1), version)).toThrow('malformed');
    expect(() => load([...parts, 0n], version)).toThrow('too many parts');
    expect(() => load(parts, 5)).toThrow('unknown version 5');
  });

  test('endless nesting is refused', () => {
    expect(() => load([Buffer.alloc(100_000, 0x81)], 4)).toThrow('nested too deeply');
    expect(() => load(Array(100_000).fill(64n), 0)).toThrow('nested too deeply');
  });

  test('a large document is saved in slices, between which its bytes may move', () => {
    const text = `[${WIDE},"${'x'.repeat(100_000)}"]`;
    expect(savedText(stored(text))).toBe(text);
  });
});

describe.each([
  ['an array', JSON.stringify(range(60_000, (i) => i))],
  ['a wide object', WIDE],
  ['a string', JSON.stringify([1, 'é\n\u0001😀x'.repeat(30_000)])],
  ['text with spaces and a repeated name', `{"k7":0,${WIDE.slice(1).replaceAll(',', ', ')}`],
])('the load of %s', (_, text) => {
  test('pauses in both passes, and commands may run meanwhile', () => {
    const canonical = Buffer.from(JSON.stringify(JSON.parse(text)));
    const other = stored('{}');
    const steps = Array.from(rdb.load([Buffer.from(text)], new PlainValue(), 3), (piece) => {
      runOn(other, 'json.set', { path: '$.a', value: '{"b":1,"b":2}' });
      return piece?.slice() ?? null;
    });
    const pieces = steps.filter((piece) => piece !== null);
    expect(steps.indexOf(pieces[0])).toBeGreaterThan(canonical.length / 16_384);
    expect(Math.max(...pieces.map(({ length }) => length))).toBeLessThan(32_768);
    expect(Buffer.concat(pieces).subarray(1).equals(encode(canonical))).toBe(true);
    expect(savedText(other)).toBe('{"a":{"b":2}}');
  });
});
