import fc from 'fast-check';
import { describe, expect, test } from 'vitest';
import { formatManifest, type Manifest, parseManifest } from '../src/index.ts';
import { REAL_FOLDERS, textOf } from './support/files.ts';

const parse = (text: string): Manifest => parseManifest(new TextEncoder().encode(text));

const BASE = 'file a.1.base.rdb seq 1 type b\n';
const INCREMENTAL = 'file a.2.incr.aof seq 2 type i\n';
const TEXT = BASE + INCREMENTAL;
const MANIFEST: Manifest = {
  base: { name: 'a.1.base.rdb', sequence: 1 },
  incrementals: [{ name: 'a.2.incr.aof', sequence: 2 }],
  history: [],
};

describe('a manifest', () => {
  test.each(REAL_FOLDERS)('of %s is written again as it was, without offsets', (_, files) => {
    const text = files['appendonly.aof.manifest'];
    const manifest = parse(text);
    expect(manifest.base).toEqual({ name: 'appendonly.aof.3.base.rdb', sequence: 3 });
    expect(manifest.incrementals).toEqual([{ name: 'appendonly.aof.3.incr.aof', sequence: 3 }]);
    expect(manifest.history).toHaveLength(4);
    expect(textOf(formatManifest(manifest))).toBe(text.replaceAll(/ \w+offset \d+/g, ''));
  });

  test.each([
    ['comments', `# by hand\n${BASE}#\n${INCREMENTAL}`],
    ['unknown pairs', TEXT.replaceAll('\n', ' colour "light blue"\n')],
    ['pairs in another order and case', `TYPE b Seq 1 file a.1.base.rdb\n${INCREMENTAL}`],
    ['the base last', INCREMENTAL + BASE],
    ['quotes', TEXT.replace('a.1.base.rdb', '"\\x61.1.base.rdb"').replace('type i', "type 'i'")],
    [
      'a line of 1,024 bytes',
      BASE + INCREMENTAL.replace(' ', ' '.repeat(1025 - INCREMENTAL.length)),
    ],
    ['CRLF', TEXT.replaceAll('\n', '\r\n')],
    ['CR', TEXT.replaceAll('\n', '\r')],
    ['a byte order mark', `\ufeff${TEXT}`],
    ['a byte order mark before a comment', `\ufeff# by hand\r\n${TEXT}`],
    ['no last line end', TEXT.trimEnd()],
    ['empty lines at the end', `${TEXT}\r\n \n\n`],
    [
      'tabs, and blanks around its lines',
      ` ${TEXT.replaceAll(' ', '\t').replaceAll('\n', ' \n ')}`,
    ],
  ])('may have %s', (_, text) => {
    expect(parse(text)).toEqual(MANIFEST);
  });

  test('may lack the base, or the incremental files', () => {
    expect(parse(INCREMENTAL)).toEqual({ ...MANIFEST, base: null });
    expect(parse(BASE)).toEqual({ ...MANIFEST, incrementals: [] });
  });

  test.each([
    ['', 'Found an empty AOF manifest', 1],
    ['# nothing\n', 'Found an empty AOF manifest', 1],
    ['file a seq 1 type h\n', 'Found an empty AOF manifest', 1],
    [`${BASE}\n${INCREMENTAL}`, 'an empty line (line 2)', 2],
    [`${BASE}\r\n${INCREMENTAL}`, 'an empty line (line 2)', 2],
    [TEXT.replace('\n', ' '), 'two files in one line', 1],
    [TEXT + BASE, 'Found duplicate base file information', 3],
    [TEXT + INCREMENTAL, 'Found a non-monotonic sequence number', 3],
    [`${TEXT}file b seq 1 type i\n`, 'Found a non-monotonic sequence number', 3],
    ['file a seq 0 type i\n', 'a seq above 0', 1],
    ['file a seq one type i\n', 'a seq above 0', 1],
    ['file a type i\n', 'a line needs file, type', 1],
    ['filx a seq 1 type i\n', 'a line needs file, type', 1],
    ['file a seq 1 type i more\n', 'no pairs of key and value', 1],
    ['file "a seq 1 type i\n', 'no pairs of key and value', 1],
    ['file a seq 1 type x\n', 'Unknown AOF file type', 1],
    ['file ../a seq 1 type i\n', "File can't be a path", 1],
    ['file "a\\\\b" seq 1 type i\n', "File can't be a path", 1],
    ['file .. seq 1 type i\n', "File can't be a path", 1],
    [`file ${'a'.repeat(1007)} seq 1 type i\n`, 'too long line', 1],
    [`file ${'ä'.repeat(600)} seq 1 type i\n`, 'too long line', 1],
  ])('is refused: %#', (text, words, position) => {
    const message = expect.stringContaining(words);
    expect(() => parse(text)).toThrow(
      expect.objectContaining({ code: 'BAD_MANIFEST', message, position }),
    );
  });

  test('in UTF-16 is refused by that name', () => {
    expect(() => parseManifest(Buffer.from(`\ufeff${TEXT}`, 'utf16le'))).toThrow('UTF-16');
  });

  test('keeps any name of a file', () => {
    const names = fc
      .string({ unit: fc.constantFrom(...'a #"\'\n\r\t\x07\x01\x7fäx€😀\ufeff'), minLength: 1 })
      .map((name) => ({ ...MANIFEST, history: [{ name, sequence: 7 }] }));
    const keeps = (one: Manifest) => void expect(parseManifest(formatManifest(one))).toEqual(one);
    fc.assert(fc.property(names, keeps), { seed: 1 });
  });
});
