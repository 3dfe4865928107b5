import fc from 'fast-check';
import { expect, it } from 'vitest';
import { ReplyWriter } from '../src/index.ts';

it('writes every safe integer as its decimal text', () => {
  const edges = [-1, 2 ** 31, 3e9, 1e15 + 1, -1e9, 9_007_198_999_999_999, 2 ** 53 - 1];
  for (const value of [...edges, ...fc.sample(fc.maxSafeInteger(), 200)]) {
    const writer = new ReplyWriter();
    writer.integer(value);
    expect(Buffer.from(writer.take()).toString()).toBe(`:${value}\r\n`);
  }
});
