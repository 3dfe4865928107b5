import { expect, it } from 'vitest';
import { sameWords, viewOf, writeBytes, writeWords } from '../src/index.ts';

/** Beyond the longest range that a loop copies. */
const LENGTHS = Array.from({ length: 170 }, (_, length) => length);
const SOURCE = Uint8Array.from({ length: 200 }, (_, i) => i + 1);

it('copies ranges of every length, and nothing beside them', () => {
  for (const length of LENGTHS) {
    const expected = new Uint8Array(200);
    expected.set(SOURCE.subarray(3, 3 + length), 6);
    const [byBytes, byWords] = [new Uint8Array(200), new Uint8Array(200)];
    writeBytes(byBytes, 6, SOURCE, 3, 3 + length);
    writeWords(byWords, viewOf(byWords), 6, SOURCE, viewOf(SOURCE), 3, 3 + length);
    expect([byBytes, byWords]).toEqual([expected, expected]);
  }
});

it('notices a difference in any byte of a range, and none beside it', () => {
  for (const length of LENGTHS.slice(0, 20)) {
    const differing = LENGTHS.slice(0, 30).filter((at) => {
      const other = SOURCE.slice(2);
      other[at] = 0;
      return !sameWords(viewOf(SOURCE), 3, viewOf(other), 1, length);
    });
    expect(differing).toEqual(LENGTHS.slice(1, 1 + length));
  }
});

it('gives each buffer its own view, and keeps the views of buffers that are used often', () => {
  const [first, second] = [SOURCE.subarray(1), SOURCE.subarray(2)];
  const kept = [viewOf(first), viewOf(second)];
  for (let i = 3; i < 20; i++) {
    expect(viewOf(SOURCE.subarray(i)).getUint8(0)).toBe(i + 1);
    expect([viewOf(first).getUint8(0), viewOf(second).getUint8(0)]).toEqual([2, 3]);
    // The views of other tests are replaced in the first rounds.
    if (i < 6) kept.splice(0, 2, viewOf(first), viewOf(second));
  }
  expect(viewOf(first)).toBe(kept[0]);
  expect(viewOf(second)).toBe(kept[1]);
});
