// A reader that works in slices, and strings that are written in slices.

import { describe, expect, test } from 'vitest';
import {
  dumpPayload,
  parseDumpPayload,
  RdbEncoder,
  type RdbEntryVisitor,
  RdbReader,
  type RdbStream,
  type RdbString,
  RdbType,
  RdbWriter,
  SKIP_COLLECTIONS,
} from '../src/index.ts';
import { ModulePart, moduleId, moduleParts } from '../src/internal/index.ts';
import { ListpackWriter } from '../src/packed/listpack-writer.ts';
import { bytesOf, isSame, randomOf, textOf } from './support/bytes.ts';

const KEY = bytesOf('key');
const random = randomOf(1);
const NOISE = Uint8Array.from({ length: 70_000 }, () => random(256));
const TEXT = Uint8Array.from({ length: 100_000 }, (_, i) => (i % 300 < 200 ? 65 : 65 + random(9)));

function fileOf(write: (writer: RdbWriter) => void): Uint8Array {
  const writer = new RdbWriter();
  write(writer);
  writer.finish();
  return writer.take();
}

/** Reads in chunks of one size, which share a buffer. `afterSlice` runs whenever the reader returns. */
function read(
  file: Uint8Array,
  size: number,
  visitor: Partial<RdbEntryVisitor>,
  afterSlice = (_reader: RdbReader): unknown => null,
): void {
  const collections = { ...SKIP_COLLECTIONS, key: () => undefined, ...visitor };
  const reader = new RdbReader({ collections, isSliced: true });
  const buffer = new Uint8Array(size);
  for (let at = 0; at < file.length; at += size) {
    const chunk = file.subarray(at, at + size);
    buffer.set(chunk);
    reader.push(buffer.subarray(0, chunk.length));
    do {
      while (reader.next() !== null);
      afterSlice(reader);
    } while (reader.isPaused);
  }
  reader.end();
  expect(reader.consumedBytes).toBe(file.length);
}

describe('long strings', () => {
  const file = fileOf((writer) => {
    writer.stringEntry(KEY, 0, 3, TEXT, 0, TEXT.length);
    writer.stringEntry(TEXT, 0, TEXT.length, NOISE, 0, NOISE.length);
    writer.entry(KEY, 0, 3, { type: 'hash', fields: [NOISE], values: [TEXT], expiresAtMs: null });
  });

  test.each([1, 7, 513, 8192, 1_000_000])('are read from chunks of %i bytes', (size) => {
    const strings: Uint8Array[] = [];
    read(file, size, {
      string: () => expect.unreachable(),
      longString: ({ keyBytes, keyStart, keyEnd }, bytes) =>
        strings.push(keyBytes.slice(keyStart, keyEnd), bytes),
      field: (...[field, value]) =>
        strings.push(...[field, value].map(({ bytes, start, end }) => bytes.slice(start, end))) > 0,
    });
    const expected = [KEY, TEXT, TEXT, NOISE, NOISE, TEXT];
    expect(expected.map((bytes, i) => isSame(bytes, strings[i]))).not.toContain(false);
  });

  test('are unpacked while they arrive', () => {
    const zeros = new Uint8Array(2_000_000);
    const packed = fileOf((writer) => writer.stringEntry(KEY, 0, 3, zeros, 0, zeros.length));
    const totals = [0];
    read(packed, 1000, {}, (reader) => totals.push(reader.unpackedBytes));
    expect(totals.at(-1)).toBeGreaterThan(1_900_000);
    expect(Math.max(...totals.map((total, i) => total - (totals[i - 1] ?? 0)))).toBeLessThan(
      90_000,
    );
  });

  test('are refused if they are damaged', () => {
    for (let i = 0; i < 30; i++) {
      const damaged = file.slice();
      damaged[30 + random(file.length - 40)] ^= 1 << random(8);
      expect(() => read(damaged, 4096, {})).toThrow(expect.objectContaining({ name: 'RdbError' }));
    }
  });

  test.each([
    ['compressed', TEXT, TEXT.length / 2],
    ['as they are if that is shorter', NOISE, NOISE.length + 30],
  ])('are written in slices, %s', (_name, value, bytesMax) => {
    const parts: number[] = [];
    const written = fileOf((writer) => {
      const encoder = writer.begin(RdbType.string, KEY, 0, 3);
      const part = (start: number, end: number): Uint8Array => {
        parts.push(end - start);
        return value.subarray(start, end);
      };
      Array.from(encoder.longString({ length: value.length, part }));
    });
    expect(Math.max(...parts)).toBe(32 * 1024);
    expect(written.length).toBeLessThan(bytesMax);
    let found: Uint8Array = KEY;
    read(written, 5000, { string: () => undefined, longString: (_head, bytes) => (found = bytes) });
    expect(isSame(found, value)).toBe(true);
  });
});

test('a huge string that hardly shrinks is not compressed beyond its beginning', () => {
  const slice = Uint8Array.from({ length: 32 * 1024 }, (_, i) => (i % 100 < 20 ? 0 : random(256)));
  let parts = 0;
  const part = (): Uint8Array => {
    parts++;
    return slice;
  };
  const encoder = new RdbEncoder(true, 0);
  const slices = encoder.longString({ length: 100 * 1024 * 1024, part });
  while (encoder.at === 0) slices.next();
  expect([parts, encoder.bytes[0]]).toEqual([33, 0x80]);
});

test('the payload of a huge string is read again', () => {
  const bytes = new Uint8Array(9 * 1024 * 1024).fill(7, 5000);
  const payload = dumpPayload({ type: 'string', bytes, start: 1, end: bytes.length });
  const value = parseDumpPayload(payload).value as RdbString;
  expect(payload.length).toBeLessThan(200_000);
  expect(isSame(value.bytes.subarray(value.start, value.end), bytes.subarray(1))).toBe(true);
});

test.each(['listpack', 'intset'])('a huge %s is visited in slices', (form) => {
  const count = 20_000;
  const pack = new ListpackWriter();
  for (let i = 0; i < count; i++) pack.integer(i);
  const intset = Int32Array.from({ length: count + 2 }, (_, i) => [4, count][i] ?? i - 2);
  const file = fileOf((writer) => {
    const type = form === 'intset' ? RdbType.setIntset : RdbType.setListpack;
    const packed = form === 'intset' ? new Uint8Array(intset.buffer) : pack.finish();
    writer.begin(type, KEY, 0, 3).string(packed);
    writer.entry(KEY, 0, 3, { type: 'list', elements: [bytesOf(`${count}`)] });
  });
  const members: number[] = [];
  const totals = [0];
  const element: RdbEntryVisitor['element'] = ({ bytes, start, end }) =>
    members.push(Number(textOf(bytes, start, end))) > 0;
  read(file, file.length, { element }, () => totals.push(members.length));
  expect(members).toHaveLength(count + 1);
  expect(members.every((member, i) => member === i)).toBe(true);
  expect(Math.max(...totals.map((total, i) => total - (totals[i - 1] ?? 0)))).toBe(1024);
});

test('the pending entries of a stream are visited while they arrive', () => {
  const pending = Array.from({ length: 3000 }, (_, i) => ({
    id: { ms: BigInt(i), sequence: 1n },
    deliveredAtMs: i,
    deliveryCount: 2,
    consumer: i % 2,
  }));
  const consumers = ['a', 'b'].map((name) => ({ name: bytesOf(name), seenAtMs: 1, activeAtMs: 1 }));
  const lastId = { ms: 5000n, sequence: 0n };
  const groups = [{ name: KEY, lastId, entriesRead: null, pending, consumers }];
  const stream: RdbStream = { type: 'stream', entries: [], lastId, history: null, groups };
  const found: unknown[] = [];
  let [consumer, count] = [-1, 0];
  const totals = [0];
  const streamGroups: RdbEntryVisitor['streamGroups'] = {
    group: () => true,
    consumer: () => ++consumer >= 0,
    pending(id, deliveredAtMs, deliveryCount, index) {
      found[index] = { id, deliveredAtMs, deliveryCount: Number(deliveryCount), consumer };
      count++;
    },
  };
  const file = fileOf((writer) => writer.entry(KEY, 0, 3, stream));
  read(file, 1001, { streamGroups }, () => totals.push(count));
  expect(found).toEqual(pending);
  expect(Math.max(...totals.map((total, i) => total - (totals[i - 1] ?? 0)))).toBeLessThan(70);
});

describe('the long strings of a module', () => {
  const parts = [TEXT, KEY, NOISE];
  const encoder = new RdbEncoder(true, 0);
  for (const part of parts) {
    encoder.length(ModulePart.string);
    encoder.string(part, 0, part.length);
  }
  encoder.length(ModulePart.end);
  const bytes = encoder.bytes.subarray(0, encoder.at);
  const write = (value) => fileOf((writer) => writer.entry(NOISE, 0, NOISE.length, value));
  const id = moduleId('some-type', 0);
  const file = write({ type: 'module', id, bytes, start: 0, end: bytes.length });

  function firstValue(size, slicesModules) {
    const reader = new RdbReader({ isSliced: true, slicesModules });
    for (let at = 0; at < file.length; at += size) {
      reader.push(file.subarray(at, at + size));
      for (let event = reader.next(); event !== null; event = reader.next()) {
        if (event.kind === 'entry') return event.value;
      }
    }
  }

  test.each([1, 513, 1_000_000])('get their own buffers, from chunks of %i bytes', (size) => {
    const value = firstValue(size, true);
    expect(value.end - value.start).toBeLessThan(40);
    expect(Array.from(moduleParts(value), (part, i) => isSame(part, parts[i]))).toEqual([
      true,
      true,
      true,
    ]);
    expect(() => write(value)).toThrow('lack its long strings');
  });

  test('stay in the value without the option', () => {
    expect(isSame(write(firstValue(513, false)), file)).toBe(true);
  });
});
