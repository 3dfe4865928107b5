import { FoundKeys } from '@slotmesh/command-table';
import { keySlot, sameSlot } from '@slotmesh/crc16-slots';
import fc from 'fast-check';
import { expect, it } from 'vitest';
import { CommandBuffer } from '../bytes/command-buffer.ts';
import { commonSlot } from './routing.ts';

it('finds the slot that keys have in common, with and without hash tags', () => {
  const part = fc.string({ unit: fc.constantFrom('{', '}', 'a', 'b'), maxLength: 5 });
  fc.assert(
    fc.property(part, fc.array(part, { minLength: 1, maxLength: 3 }), (start, ends) => {
      const keys = ends.map((end) => start + end);
      const args = new CommandBuffer().begin('MGET');
      const found = new FoundKeys();
      for (const key of keys) found.add(args.word(key).count - 1, 'RO');
      expect(commonSlot(args, found)).toBe(sameSlot(keys) ? keySlot(keys[0]) : -1);
    }),
    { numRuns: 2000 },
  );
});
