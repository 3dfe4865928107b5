import { expect, test } from 'vitest';
import { TextCache } from './text-cache.ts';

test('texts that differ in one byte, or only in their length, are told apart', () => {
  const cache = new TextCache();
  for (let fill = 0; fill < 256; fill += 17) {
    const bytes = new Uint8Array(70).fill(fill);
    const wrong: number[] = [];
    const read = (start: number): void => {
      const text = cache.textOf(bytes, start, bytes.length);
      if (text !== String.fromCharCode(...bytes.subarray(start))) wrong.push(start);
    };
    for (let start = 0; start < bytes.length; start++) {
      for (let at = start; at < bytes.length; at++) {
        read(start);
        read(start);
        bytes[at]++;
        read(start);
        bytes[at]--;
      }
    }
    expect(wrong).toEqual([]);
  }
});
