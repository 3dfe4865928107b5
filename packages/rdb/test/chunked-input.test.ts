import { expect, test } from 'vitest';
import { ChunkedInput } from '../src/decoding/chunked-input.ts';

test('an item that announces a few bytes at a time is copied a few times only', () => {
  const input = new ChunkedInput();
  const chunk = new Uint8Array(1000);
  let copiedBytes = 0;
  for (let i = 0; i < 300; i++) {
    input.push(chunk);
    for (let hasMore = true; hasMore; ) {
      const { bytes, end } = input;
      hasMore = input.more(end + 16);
      if (input.bytes !== bytes) copiedBytes += end;
    }
  }
  expect(input.end).toBe(300_000);
  expect(copiedBytes).toBeLessThan(4 * input.end);
});
