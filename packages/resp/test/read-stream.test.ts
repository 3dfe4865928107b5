import { Readable } from 'node:stream';
import { describe, expect, test } from 'vitest';
import {
  encodeCommand,
  Push,
  ReplyError,
  readCommands,
  readReplies,
  UNAUTHENTICATED_COMMAND_LIMITS,
} from '../src/index.ts';

const bytes = (text: string) => Buffer.from(text, 'latin1');

async function all<T>(items: AsyncIterable<T>) {
  const found: T[] = [];
  for await (const item of items) found.push(item);
  return found;
}

describe.each<[string, (text: string) => Parameters<typeof readReplies>[0]]>([
  ['a buffer', bytes],
  ['single bytes', (text) => [...text].map(bytes)],
  ['a stream of Node.js', (text) => Readable.from(text.split(/(?=\n)/).map(bytes))],
  ['a web stream', (text) => new Blob([bytes(text)]).stream()],
])('from %s', (_, source) => {
  test('commands are read', async () => {
    const sent = source('*3\r\n$3\r\nSET\r\n$3\r\n\xef\xbb\xbf\r\n$0\r\n\r\nGET "a b"\r\n\r\n');
    expect(await all(readCommands(sent, { strings: true }))).toEqual([
      ['SET', '\ufeff', ''],
      ['GET', 'a b'],
    ]);
  });

  test('replies are read, also null and errors', async () => {
    const sent = source('$-1\r\n-ERR no\r\n*0\r\n>1\r\n$1\r\na\r\n|1\r\n+a\r\n+b\r\n:0\r\n');
    expect(await all(readReplies(sent, { strings: true }))).toEqual([
      null,
      new ReplyError('ERR no'),
      [],
      new Push(['a']),
      0,
    ]);
  });

  test.each<[string, (from: ReturnType<typeof source>) => AsyncIterable<unknown>]>([
    ['*2\r\n$3\r\nGET\r\n$1\r\nk\r\n', readCommands],
    ['PING\r\n', readCommands],
    ['|1\r\n+a\r\n+b\r\n*2\r\n:1\r\n$?\r\n;1\r\nk\r\n;0\r\n', readReplies],
  ])('an end anywhere inside %j is an error', async (text, read) => {
    expect(await all(read(source('')))).toEqual([]);
    expect(await all(read(source(text)))).toHaveLength(1);
    for (let end = 1; end < text.length; end++) {
      await expect(all(read(source(text.slice(0, end))))).rejects.toMatchObject({
        code: 'TRUNCATED',
      });
    }
  });
});

test('binary arguments are copied as bytes, and refused as text', async () => {
  const sent = bytes('*1\r\n$2\r\n\xff\x00\r\n');
  await expect(all(readCommands(sent, { strings: true }))).rejects.toThrow('not UTF-8');
  const commands = await all(readCommands(sent));
  sent.fill(0);
  expect(commands).toEqual([[Uint8Array.of(0xff, 0)]]);
});

test('the commands before a violated limit are returned, and then the source is closed', async () => {
  const stream = new Readable({ read() {} });
  stream.push('PING\r\n*11\r\n');
  const commands = readCommands(stream, { strings: true, limits: UNAUTHENTICATED_COMMAND_LIMITS });
  expect((await commands.next()).value).toEqual(['PING']);
  await expect(commands.next()).rejects.toMatchObject({ code: 'UNAUTHENTICATED_MULTIBULK_LENGTH' });
  expect(stream.destroyed).toBe(true);
});

test('numbers in a command arrive as their text', async () => {
  const sent = encodeCommand(['X', 0, -1.5, 2n ** 63n - 1n]);
  expect(await all(readCommands(sent, { strings: true }))).toEqual([
    ['X', '0', '-1.5', '9223372036854775807'],
  ]);
});
