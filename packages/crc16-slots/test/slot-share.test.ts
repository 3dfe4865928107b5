import { describe, expect, it } from 'vitest';
import { SLOT_COUNT } from '../src/index.ts';
import { slotShare } from '../src/internal/index.ts';

describe('slotShare', () => {
  it.each([1, 2, 3, 7, 10, 100])('gives every slot to one of %i nodes, evenly', (count) => {
    let next = 0;
    for (let i = 0; i < count; i++) {
      const { start, end } = slotShare(i, count);
      expect(start).toBe(next);
      expect(Math.abs(end - start + 1 - SLOT_COUNT / count)).toBeLessThanOrEqual(1);
      next = end + 1;
    }
    expect(next).toBe(SLOT_COUNT);
  });
});
