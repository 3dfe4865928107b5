import { runInNewContext } from 'node:vm';
import { expect, test } from 'vitest';
import {
  encodeReply,
  ProtocolError,
  Push,
  ReplyError,
  SimpleString,
  VerbatimText,
} from '../src/index.ts';

/** With `|` for each line end. */
const shown = (bytes: Uint8Array) => Buffer.from(bytes).toString('latin1').replaceAll('\r\n', '|');

test.each<[unknown, string, string?]>([
  [null, '$-1|', '_|'],
  [undefined, '$-1|', '_|'],
  ['', '$0||'],
  ['é', '$2|\xc3\xa9|'],
  [Buffer.of(0xff, 0), '$2|\xff\0|'],
  [new SimpleString('OK'), '+OK|'],
  [-7, ':-7|'],
  [1.5, '$3|1.5|', ',1.5|'],
  [-Infinity, '$4|-inf|', ',-inf|'],
  [2n ** 63n - 1n, ':9223372036854775807|'],
  [2n ** 63n, '$19|9223372036854775808|', '(9223372036854775808|'],
  [false, ':0|', '#f|'],
  [new ReplyError('MOVED 1 a:1'), '-MOVED 1 a:1|'],
  [new Error('no\r\n+OK'), '-ERR no  +OK|'],
  [new Error('ERR no'), '-ERR no|'],
  [new ProtocolError('EXPECTED_BULK', '\xff'), '-ERR \xff|'],
  [new VerbatimText('txt', 'a'), '$1|a|', '=5|txt:a|'],
  [[[], [1]], '*2|*0|*1|:1|'],
  [new Push([1]), '*1|:1|', '>1|:1|'],
  [new Set([1]), '*1|:1|', '~1|:1|'],
  [new Map([[1, [2]]]), '*2|:1|*1|:2|', '%1|:1|*1|:2|'],
  [{ a: 1 }, '*2|$1|a|:1|', '%1|$1|a|:1|'],
  [
    runInNewContext('new Map([[Uint8Array.of(97), new Error("b")]])'),
    '*2|$1|a|-ERR b|',
    '%1|$1|a|-ERR b|',
  ],
])('%o is %j', (value, resp2, resp3 = resp2) => {
  expect(shown(encodeReply(value))).toBe(resp2);
  expect(shown(encodeReply(value, 3))).toBe(resp3);
});

test('a reply of many megabytes is whole', () => {
  const element = 'x'.repeat(100_000);
  const expected = Buffer.from(`*108\r\n${`$100000\r\n${element}\r\n`.repeat(108)}`);
  expect(expected.equals(encodeReply(Array(108).fill(element)))).toBe(true);
});

test('a value that has no reply is refused by its type', () => {
  expect(() => encodeReply([Promise.resolve()])).toThrow('of type Promise');
  expect(() => encodeReply(new Date(0))).toThrow('of type Date');
  const cycle: unknown[] = [];
  cycle.push(cycle);
  expect(() => encodeReply(cycle)).toThrow('must not contain itself');
});
