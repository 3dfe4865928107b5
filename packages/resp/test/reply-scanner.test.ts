import { expect, it } from 'vitest';
import { ReplyScanner } from '../src/index.ts';
import { fromLatin1, latin1 } from './support.ts';

/** Among them forms that decoding and encoding would change. */
const REPLIES = [
  ...['+OK\r\n', '-ERR no\r\n', ':-7\r\n', ',1.50\r\n', '#t\r\n', '(12\r\n', '_\r\n'],
  ...['$-1\r\n', '*-1\r\n', '*0\r\n', '$0\r\n\r\n', '$5\r\n\r\n*\xff\n\r\n', '!3\r\nERR\r\n'],
  '=5\r\ntxt:a\r\n',
  '%2\r\n+a\r\n*2\r\n:1\r\n~1\r\n_\r\n+a\r\n%0\r\n',
  '|1\r\n+ttl\r\n:3\r\n*1\r\n|1\r\n+a\r\n+b\r\n$1\r\nx\r\n',
  '>2\r\n+message\r\n$2\r\nhi\r\n',
];

it.each([1, 2, 3, 7, 1000])('finds each reply in chunks of %i bytes', (size) => {
  const stream = latin1(REPLIES.join(''));
  const scanner = new ReplyScanner();
  const ends = [0];
  for (let start = 0; start < stream.length; start += size) {
    const chunk = stream.subarray(start, start + size);
    for (let at = scanner.find(chunk); at >= 0; at = scanner.find(chunk, at)) ends.push(start + at);
  }
  expect(ends.slice(1).map((end, i) => fromLatin1(stream.subarray(ends[i], end)))).toEqual(REPLIES);
});

it.each([
  ['HTTP/1.1 400\r\n', 'UNKNOWN_TYPE'],
  ['$x\r\n', 'INVALID_BULK_LENGTH'],
  ['*?\r\n', 'INVALID_BULK_LENGTH'],
])('refuses %j', (text, code) => {
  expect(() => new ReplyScanner().find(latin1(text))).toThrow(expect.objectContaining({ code }));
});

it('refuses text instead of bytes', () => {
  expect(() => new ReplyScanner().find('+OK\r\n' as never)).toThrow('must be a Uint8Array');
});
