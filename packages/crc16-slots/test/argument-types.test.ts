// Calls with wrong argument types, which only plain JavaScript can make.

import { expect, test } from 'vitest';
import * as slots from '../src/index.ts';

// biome-ignore lint/suspicious/noExplicitAny: the types would refuse these calls
const { crc16, hashTag, keyForSlot, keySlot, keySlotOfRange, SlotSet, sameSlot } = slots as any;

test.each<[string, () => unknown]>([
  ['a key must be a string or a Uint8Array, not number', () => keySlot(42)],
  ['a key must be a string or a Uint8Array, not undefined', () => keySlot(undefined)],
  ['a key must be a string or a Uint8Array, not an array', () => keySlot(['a'])],
  ['a key must be a Uint8Array, not string', () => keySlotOfRange('key', 0, 3)],
  ['a key must be a Uint8Array, not number', () => hashTag(42)],
  ['keys must be a list of keys, not string', () => sameSlot('abc')],
  ['what is summed must be a Uint8Array, not string', () => crc16('text')],
  ['a prefix must be a string, not number', () => keyForSlot(5, 7)],
  [
    'SlotSet has no public constructor: use SlotSet.from or SlotSet.parse',
    () => new SlotSet([1, 2]),
  ],
  ['a list of slots must be a string, not number', () => SlotSet.parse(5)],
  ['a slot bitmap must be a Uint8Array, not an array', () => SlotSet.fromBitmap([1, 2])],
  ['the other set must be a SlotSet, not an array', () => SlotSet.of(5).union([6])],
  ['the other set must be a SlotSet, not an array', () => SlotSet.of(5).intersects([5])],
  ['the other set must be a SlotSet, not an array', () => SlotSet.of(5).equals([5])],
])('%s', (message, call) => {
  expect(call).toThrow(new TypeError(message));
});

test.each<[string, () => unknown]>([
  ['not string: SlotSet.parse takes text', () => SlotSet.from('0-5')],
  ['not an array: SlotSet.parse takes text, SlotSet.from an array', () => SlotSet.of([1, 2])],
  ['a range must be { start, end }', () => SlotSet.fromRanges([[0, 5]])],
])('names the right form: %s', (text, call) => {
  expect(call).toThrow(
    expect.objectContaining({ code: 'SLOT_OUT_OF_RANGE', message: expect.stringContaining(text) }),
  );
});
