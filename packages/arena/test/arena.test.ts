import { expect, test } from 'vitest';
import { Arena, BLOCK_UNITS_MAX, UNIT_BITS, UNIT_BYTES, UNIT_MASK } from '../src/index.ts';

test('a large block has memory of its own, and its number is used again', () => {
  const arena = new Arena();
  const units = BLOCK_UNITS_MAX + 1;
  const large = arena.allocateAny(units);
  expect(large).not.toBe(0);
  expect(large & UNIT_MASK).toBe(0);
  expect(arena.unitsAt(large)).toBe(units);
  expect(arena.bytes[large >>> UNIT_BITS]).toHaveLength(units * UNIT_BYTES);
  const small = arena.allocateAny(4);
  expect(arena.usedBytes).toBe((units + 4) * UNIT_BYTES);
  expect(arena.heldBytes).toBeGreaterThan(arena.usedBytes);
  arena.free(large);
  expect(arena.usedBytes).toBe(4 * UNIT_BYTES);
  expect(arena.bytes[large >>> UNIT_BITS]).toHaveLength(0);
  expect(arena.allocateAny(units + 1)).toBe(large);
  arena.free(large);
  arena.free(small);
  expect(arena.usedBytes).toBe(0);
});

test('the unused block of reference 0 is no room for compaction, which would never end', () => {
  const arena = new Arena();
  const segments = [1, 2, 3].map(() => arena.allocate(BLOCK_UNITS_MAX) >>> UNIT_BITS);
  expect(segments).toEqual([0, 0, 1]);
  expect([arena.freeBeside(0), arena.freeBeside(1), arena.surplusSegments]).toEqual([2, 0, 0]);
});
