import { expect, it } from 'vitest';
import { HeldValue } from '../src/index.ts';

it('holds a value against the keyspace of another copy of the package', async () => {
  const path = '../src/snapshots/held-value.ts?copy';
  const Other: typeof HeldValue = (await import(path)).HeldValue;
  expect(Other).not.toBe(HeldValue);
  const [buffer, meter] = [new Uint8Array(100), { heldBytes: 0 }];
  const held = new HeldValue(buffer, buffer.length, meter);
  Other.beforeChange(buffer, 0, 1);
  buffer[0] = 1;
  expect([held.part(0, 1)[0], Other.isHeld(buffer)]).toEqual([0, true]);
  Other.dropped(buffer);
  expect(meter.heldBytes).toBe(200);
  held.release();
  expect([meter.heldBytes, Other.isHeld(buffer)]).toEqual([0, false]);
});
