// A visitor gets the same strings as events have, and the same errors, whether an entry is read in one pass or by the scanner.

import { expect, it } from 'vitest';
import {
  NO_EXPIRY,
  type RdbEntryHead,
  type RdbEntryVisitor,
  RdbError,
  type RdbLimits,
  RdbReader,
  RdbWriter,
} from '../src/index.ts';
import { bytesOf, cut, randomOf, textOf } from './support/bytes.ts';
import { singly } from './support/read.ts';

const TIMES = [NO_EXPIRY, 0, 1_800_000_000_123, 2 ** 53 - 1, 2n ** 53n, 2n ** 60n + 1n, -5];

function fileOf(lengths: readonly number[], checksum: boolean): Uint8Array {
  const random = randomOf(3);
  const writer = new RdbWriter({ checksum });
  const text = (length: number) => Uint8Array.from({ length }, () => random(256));
  const values = [...lengths.map(text), bytesOf('12345'), bytesOf('ab'.repeat(40))];
  for (const [i, value] of values.entries()) {
    writer.selectDatabase(i % 3);
    for (const time of TIMES) {
      const key = random(5) === 0 ? bytesOf('77') : text(lengths[random(lengths.length)]);
      if (random(6) === 0) writer.idle(9);
      if (random(6) === 0) writer.frequency(7);
      writer.stringEntry(key, 0, key.length, value, 0, value.length, time);
    }
  }
  writer.finish();
  return writer.take();
}

/** The strings of a file, and at the end its length or its error. */
function read(pieces: Uint8Array[], isVisited: boolean, limits: Partial<RdbLimits> = {}) {
  const found: string[] = [];
  const string = (head: RdbEntryHead, bytes: Uint8Array, start: number, end: number) => {
    const { database, expireAtMs, idleS, frequency } = head;
    const key = textOf(head.keyBytes, head.keyStart, head.keyEnd);
    const facts = [database, typeof expireAtMs, expireAtMs, idleS, frequency];
    found.push([...facts, key, textOf(bytes, start, end)].join());
  };
  // Accepts any collection that damage makes of a string.
  const collections = new Proxy({} as RdbEntryVisitor, {
    get: (_, name) => (name !== 'string' ? () => true : isVisited ? string : undefined),
  });
  const reader = new RdbReader({ limits, collections });
  try {
    for (const piece of pieces) {
      reader.push(piece);
      for (let event = reader.next(); event !== null; event = reader.next()) {
        if (event.kind !== 'entry' || event.value.type !== 'string') continue;
        expect(isVisited).toBe(false);
        string(event, event.value.bytes, event.value.start, event.value.end);
      }
    }
    reader.end();
    return [...found, `${reader.consumedBytes} bytes`];
  } catch (error) {
    if (!(error instanceof RdbError)) throw error;
    return [...found, `${error.code} at ${error.offset}`];
  }
}

it('gets strings of all forms, however the file is split', () => {
  const file = fileOf([0, 1, 63, 64, 16_383, 16_384], true);
  const expected = read([file], false);
  expect(expected).toHaveLength(8 * TIMES.length + 1);
  expect(expected.at(-1)).toBe(`${file.length} bytes`);
  expect(read([file], true)).toEqual(expected);
  for (let seed = 1; seed < 5; seed++) {
    expect(read(cut(file, randomOf(seed)), true)).toEqual(expected);
  }
});

it('gets the same from a file that is cut or damaged anywhere', () => {
  const file = fileOf([3, 10], false);
  expect(read(singly(file), true)).toEqual(read([file], false));
  for (let at = 0; at < file.length; at++) {
    const damaged = file.map((byte, i) => (i === at ? byte ^ (1 << (at % 8)) : byte));
    for (const bytes of [damaged, file.subarray(0, at)]) {
      expect(read([bytes], true)).toEqual(read([bytes], false));
    }
  }
});

it.each([{ stringBytesMax: 63 }, { valueBytesMax: 100 }])('keeps the limit %o', (limits) => {
  const file = fileOf([64], true);
  const found = read([file], true, limits);
  expect(found.at(-1)).toMatch(/^TOO_LARGE/);
  expect(found).toEqual(read([file], false, limits));
});
