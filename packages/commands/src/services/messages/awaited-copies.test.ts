import { expect, it } from 'vitest';
import { AwaitedCopies } from './awaited-copies.ts';

it('takes a copy once, and no message that differs from it anywhere', () => {
  const copies = new AwaitedCopies();
  const [channel, text] = [Buffer.from('news'), Buffer.alloc(1000, 'a')];
  copies.expect(channel, text);
  const others = [...text.keys()].map((at) => Buffer.from(text).fill('b', at, at + 1));
  expect(others.filter((other) => copies.take(channel, other))).toEqual([]);
  expect(copies.take(Buffer.from('newsa'), text.subarray(1))).toBe(false);
  expect([copies.take(channel, text), copies.take(channel, text)]).toEqual([true, false]);
});
