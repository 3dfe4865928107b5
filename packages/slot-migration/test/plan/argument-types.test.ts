// Calls that only plain JavaScript can make.

import { SlotSet } from '@slotmesh/crc16-slots';
import { expect, test } from 'vitest';
import { planRebalance } from '../../src/index.ts';

const primaries = [
  { id: 'a', slots: SlotSet.ALL },
  { id: 'b', slots: SlotSet.EMPTY },
];
const moved = (input: object, options: object = {}) =>
  planRebalance({ primaries, ...input }, options).movedSlots;

const loads = { bytes: () => 10 };

test.each([
  [{}, { maxSlots: 30 }],
  [{ slotsMax: 30 }, {}],
  [{ loads }, { maxBytes: 300 }],
  [{}, { loads, bytesMax: 300 }],
])('keeps to a limit under another name or in the other argument: %o, %o', (input, options) => {
  expect(moved(input, options)).toBe(30);
});

test('takes one object as both arguments, and other names', () => {
  const both = { slotsMax: 30, loads: {}, other: 1 };
  expect(moved(both, both)).toBe(30);
});

test.each([['0-3'], [[0, 1, 2, 3]]])('takes %j as the slots of a primary', (slots) => {
  expect(moved({ primaries: [{ id: 'a', slots }, primaries[1]] })).toBe(2);
});
