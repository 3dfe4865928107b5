import { Readable } from 'node:stream';
import { expect, it } from 'vitest';
import { flagNames, MessageFlag, readBusMessages } from '../src/index.ts';
import { plain } from './plain.ts';
import { messageOf, vectors } from './vectors.ts';

const stream = Buffer.concat(vectors.map(({ bytes }) => bytes));
const expected = vectors.map(({ fields }) => plain(messageOf(fields)));

async function read(...args: Parameters<typeof readBusMessages>) {
  const found = [];
  for await (const message of readBusMessages(...args)) found.push(plain(message));
  return found;
}

it('reads captured messages from a buffer and from a stream', async () => {
  expect(await read(stream)).toEqual(expected);
  const chunks = [stream.subarray(0, 7), stream.subarray(7, 3000), stream.subarray(3000)];
  expect(await read(Readable.from(chunks))).toEqual(expected);
  expect(await read([])).toEqual([]);
});

it.each([1, 16, -1])('refuses a stream that is cut off at %i', async (end) => {
  await expect(read(stream.subarray(0, end))).rejects.toThrow('ends inside a message');
});

it('skips a bad packet only with onDropped, and only if the framing is intact', async () => {
  const changed = Buffer.from(stream);
  changed.writeUInt16BE(9, 8);
  await expect(read(changed)).rejects.toMatchObject({ code: 'BUS_BAD_VERSION' });
  const dropped: string[] = [];
  const onDropped = ({ code }: { code: string }) => dropped.push(code);
  expect(await read(changed, { onDropped })).toEqual(expected.slice(1));
  await expect(read(stream.subarray(1), { onDropped })).rejects.toMatchObject({
    code: 'BUS_BAD_SIGNATURE',
  });
  expect(dropped).toEqual(['BUS_BAD_VERSION']);
});

it('names the flags of a message', () => {
  expect(flagNames(7185)).toEqual([
    'primary',
    'myself',
    'extensionsSupported',
    'lightPublish',
    'lightModule',
  ]);
  expect(flagNames(0x81, MessageFlag)).toEqual(['paused', '0x80']);
});
