import { expect, it } from 'vitest';
import { type RdbKey, RdbWriter, readRdb } from '../src/index.ts';
import { cut, randomOf } from './support/bytes.ts';
import { RDB_FILE } from './support/vectors.ts';

/** A file that arrives in pieces, as from a stream. */
async function* streamOf(file: Uint8Array, closed = () => {}) {
  try {
    yield* cut(file, randomOf(1));
  } finally {
    closed();
  }
}

async function keysOf<T>(keys: AsyncIterable<RdbKey<T>>): Promise<Map<T, RdbKey<T>>> {
  const found = new Map<T, RdbKey<T>>();
  for await (const key of keys) found.set(key.key, key);
  return found;
}

it('reads a file of redis-server as plain values', async () => {
  const keys = await keysOf(readRdb(streamOf(RDB_FILE)));
  const read = (key: string) => keys.get(key)?.value;
  expect(read('s:text')).toBe('hello');
  expect(read('set:16')).toEqual(new Set(['-30000', '1', '2']));
  const hash = [
    ['field', 'value'],
    ['number', '42'],
    ['7', ''],
  ] as const;
  expect(read('h:small')).toEqual(new Map(hash));
  expect((read('z:small') as Map<string, number>).get('b')).toBe(-2.5);
  expect((read('l:small') as string[]).slice(0, 3)).toEqual(['a', '1', '-5']);
  const [entry] = read('x:small') as { id: string; fields: [string, string][] }[];
  const fields = [
    ['temperature', '20'],
    ['unit', 'C'],
  ];
  expect(entry).toEqual({ id: '1-1', fields });
  expect(keys.get('s:text')).toMatchObject({ database: 0, type: 'string', expiresAtMs: null });
  expect(keys.get('other-database')).toMatchObject({ database: 3, expiresAtMs: 4102444800456 });
});

it('reads a whole file in a Buffer, and a web stream', async () => {
  const expected = await keysOf(readRdb(streamOf(RDB_FILE)));
  expect(await keysOf(readRdb(Buffer.from(RDB_FILE)))).toEqual(expected);
  expect(await keysOf(readRdb(new Blob([Buffer.from(RDB_FILE)]).stream()))).toEqual(expected);
});

it('gives strings as bytes where the caller wants them', async () => {
  const keys = readRdb([RDB_FILE], (bytes) => bytes.slice());
  const found = [...(await keysOf(keys)).values()].map(({ key, value }) => [
    Buffer.from(key).toString(),
    value,
  ]);
  expect(new Map(found as [string, unknown][]).get('s:binary')).toEqual(
    new Uint8Array([0, 0xff, 0x0d, 0x0a, 0x80]),
  );
});

it('refuses a file that was cut off, and closes the stream of a caller who stops early', async () => {
  const cutOff = readRdb(streamOf(RDB_FILE.subarray(0, -1)));
  await expect(keysOf(cutOff)).rejects.toMatchObject({ name: 'RdbError', code: 'TRUNCATED' });
  let isClosed = false;
  const stream = streamOf(RDB_FILE, () => {
    isClosed = true;
  });
  for await (const { key } of readRdb(stream)) if (key !== '') break;
  expect(isClosed).toBe(true);
});

it('keeps strings apart that are not UTF-8, or differ by a byte order mark', async () => {
  const hexes = ['80', 'fe', 'ff', 'c3bf', 'efbfbd', '61', 'efbbbf61', '61ff'.repeat(100_000)];
  const members = hexes.map((hex) => Buffer.from(hex, 'hex'));
  const writer = new RdbWriter();
  writer.selectDatabase(0);
  writer.entry(Uint8Array.of(0xff), 0, 1, { type: 'set', members });
  writer.finish();
  const keys = await keysOf(readRdb([writer.take()]));
  const texts = Array.from(keys.get('\udcff')?.value as Set<string>);
  const hexOf = (text: string) =>
    Buffer.from(text, /\p{Surrogate}/u.test(text) ? 'latin1' : 'utf8').toString('hex');
  expect(texts.map(hexOf)).toEqual(hexes);
});
