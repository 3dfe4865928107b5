// The reader with the files of real servers, and the writer with the reader.

import { crc32 as zlibCrc32 } from 'node:zlib';
import fc from 'fast-check';
import { describe, expect, test } from 'vitest';
import { crc32 } from '../src/crc32.ts';
import { beginsWithRdb, parseSeal } from '../src/index.ts';
import { SEAL_BYTES_MAX } from '../src/seal.ts';
import {
  bytesOf,
  check,
  commandsOf,
  entriesOf,
  REAL_FOLDERS,
  resp,
  SealedFile,
} from './support/files.ts';

const chunkSizes = fc.array(fc.integer({ min: 1, max: 60 }), { minLength: 1 });
const HISTORY = { id: 'ab'.repeat(20), offset: 4567, streamDb: 3 };

describe.each(REAL_FOLDERS)('a file of %s', (_, files) => {
  const text = files['appendonly.aof.3.incr.aof'];

  test('has the commands that the server was sent', () => {
    expect(commandsOf(text).map((words) => words.join(' ').toLowerCase())).toEqual([
      ...['set greeting hello\r\n#world', 'set empty ', 'set session x pxat 4102444800000'],
      ...['multi', 'incr counter', 'rpush list a b', 'exec'],
      ...['multi', 'sadd set m', 'del set', 'exec'],
    ]);
    const encoded = entriesOf(text).map((one) => (typeof one === 'string' ? one : resp(one)));
    expect(encoded.join('')).toBe(text);
  });

  test('is sound, and unchecked', () => {
    const counts = { commandCount: 13, uncheckedCount: 13, goodBytes: text.length };
    expect(check(text)).toMatchObject({ ...counts, flaw: null, lastSeal: null, history: null });
  });

  test('is the same byte by byte, and cut at random', () => {
    const same = (sizes: number[]): void => {
      expect(entriesOf(text, sizes)).toEqual(entriesOf(text));
      expect(check(text, sizes)).toEqual(check(text));
    };
    fc.assert(fc.property(chunkSizes, same), { seed: 1, numRuns: 20, examples: [[[1]]] });
  });

  test('is distinguished from its base', () => {
    expect(beginsWithRdb(bytesOf(files['appendonly.aof.3.base.rdb']))).toBe(true);
    expect(beginsWithRdb(bytesOf(text))).toBe(false);
  });
});

describe('the reader', () => {
  test.each([
    ['PING\r\n', "no '*' at byte 0"],
    ['*0\r\n', 'a command without a name at byte 1'],
    ['*-1\r\n', 'no length at byte 1'],
    ['*1\r\n:1\r\n', "no '$' at byte 4"],
    ['*1\n', 'no line end at byte 2'],
    ['*1\r\n$1\r\nab\r\n', 'no line end at byte 9'],
    ['*1\r\n$12345678901', 'a length of more than ten digits at byte 15'],
    ['*1\r\n$4000000000\r\n', 'a command above 2 GB at byte 4'],
    [`#${'x'.repeat(1022)}\r\n`, 'a comment without an end at byte 1023'],
  ])('names the first wrong byte: %#', (text, message) => {
    for (const sizes of [[1], [2000]]) expect(() => entriesOf(text, sizes)).toThrow(message);
  });

  test('takes a comment of 1,024 bytes, and one inside a transaction', () => {
    const comment = `#${'x'.repeat(1021)}\r\n`;
    const text = resp('MULTI') + comment + resp('EXEC');
    expect(entriesOf(text)).toEqual([['MULTI'], comment, ['EXEC']]);
    expect(check(text).flaw).toBeNull();
  });
});

describe('the writer', () => {
  test('writes these bytes', () => {
    const file = new SealedFile('', { previousBytes: 77 });
    file.writer.timestamp(1_766_722_000_100);
    file.add('SET a 1').writer.timestamp(1_766_722_000_120);
    file.seal({ timeMs: 1_766_722_000_123, history: HISTORY });
    file.seal({ timeMs: 1_766_722_000_456, history: HISTORY, mark: 'close' });
    expect(file.text.split('\r\n').join(' | ')).toMatchInlineSnapshot(
      `"#SEAL:k=9f3a01c2 p=0 n=0 c=9f3a01c2 s=0 t=1000 m=open a=77 l=0d335fe5 | #TS:1766722000 | *2 | $6 | select | $1 | 0 | *3 | $3 | SET | $1 | a | $1 | 1 | #SEAL:k=9f3a01c2 p=137 n=66 c=df9b40e9 s=71 t=1766722000123 o=4567 d=3 i=abababababababababababababababababababab l=4dfd5109 | #SEAL:k=9f3a01c2 p=263 n=0 c=9f3a01c2 s=263 t=1766722000456 m=close o=4567 d=3 l=ab5c079d | "`,
    );
    expect(check(file.text)).toMatchObject({ history: HISTORY, isClosed: true, uncheckedCount: 0 });
  });

  test('keeps an open transaction, and the history, for a later batch', () => {
    const file = new SealedFile().add('SET a 1', 'MULTI', 'SET b 2').seal({ history: HISTORY });
    expect(commandsOf(file.text)).toEqual([['SET', 'a', '1']]);
    expect(check(file.text)).toMatchObject({ flaw: null, history: null });
    expect(file.writer.hasCommands).toBe(false);
    file.add('EXEC').seal({ history: HISTORY });
    expect(check(file.text)).toMatchObject({ flaw: null, history: HISTORY, commandCount: 5 });
  });

  test('has room for the longest seal', () => {
    const most = Number.MAX_SAFE_INTEGER;
    const { text } = new SealedFile('', {
      timeMs: most,
      syncedBytes: most,
      previousBytes: most,
      nextSequence: most,
      history: { ...HISTORY, offset: most, streamDb: 2 ** 31 },
    });
    // The position and the covered bytes may have 15 more digits each.
    expect(text.length + 30).toBeLessThanOrEqual(SEAL_BYTES_MAX);
    expect(parseSeal(bytesOf(text), 0)).toMatchObject({ offset: most, nextSequence: most });
    expect(parseSeal(bytesOf(text), 1)).toBeNull();
  });

  test('loses nothing, whatever the sizes of commands and the moments of seals', () => {
    const size = fc.oneof(fc.nat(50), fc.nat(9000), fc.constantFrom(130_000, 262_100, 300_000));
    const steps = fc.array(fc.oneof(size, fc.constantFrom('seal', 'transaction')), {
      size: 'medium',
      maxLength: 40,
    });
    const losesNothing = (list: (number | string)[]): void => {
      const file = new SealedFile();
      const commands: string[][] = [];
      let isOpen = false;
      for (const [i, step] of list.entries()) {
        if (step === 'seal') {
          file.seal();
          continue;
        }
        if (step === 'transaction') isOpen = !isOpen;
        const value = typeof step === 'number' ? String.fromCharCode(65 + i).repeat(step) : null;
        commands.push(value === null ? [isOpen ? 'MULTI' : 'EXEC'] : ['SET', `${i}`, value]);
        file.add(commands.at(-1)!);
      }
      if (isOpen) commands.push(['EXEC']);
      const { text } = (isOpen ? file.add('EXEC') : file).seal();
      expect(resp(...commandsOf(text)) === resp(...commands)).toBe(true);
      expect(check(text, [70_000])).toMatchObject({ flaw: null, uncheckedCount: 0 });
      expect(file.writer.position).toBe(text.length);
    };
    fc.assert(fc.property(steps, losesNothing), { seed: 1, numRuns: 15 });
  });
});

test('the checksum is that of zlib', () => {
  const equal = (seed: number, bytes: Uint8Array): boolean =>
    crc32(seed, bytes.subarray(1)) === zlibCrc32(bytes.subarray(1), seed);
  fc.assert(fc.property(fc.nat(), fc.uint8Array({ minLength: 2, maxLength: 40 }), equal), {
    seed: 1,
  });
});
