import { expect, it } from 'vitest';
import { HeldOutput, UnsentOutput } from '../src/node/unsent-output.ts';

it('stores a message once for all subscribers', () => {
  const unsent = new UnsentOutput();
  const holders = Array.from({ length: 200 }, () => new HeldOutput(() => expect.unreachable()));
  const copies = holders.map((holder) => unsent.hold(holder, new Uint8Array(1_000_000)));
  let hasRoom = false;
  unsent.whenRoom(() => {
    hasRoom = true;
  });
  expect([new Set(copies).size, holders[0].bytes, hasRoom]).toEqual([1, 5000, true]);
  for (const holder of holders.slice(1)) unsent.release(holder);
  expect(holders[0].bytes).toBe(1_000_000);
});
