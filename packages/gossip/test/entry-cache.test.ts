import type { NodeIndex } from '@slotmesh/topology';
import fc from 'fast-check';
import { expect, it } from 'vitest';
import { EntryCache } from '../src/state/entry-cache.ts';

const PLACE = { node: 'a', host: '10.0.0.1', port: 7000, altPort: 0, busPort: 17_000 };

it('returns the cached entry while its values and all names are the same', () => {
  const facts = fc.record({
    row: fc.nat(40),
    isRenamed: fc.boolean(),
    pingSentS: fc.nat(1),
    pongReceivedS: fc.nat(1),
    flags: fc.nat(1),
  });
  fc.assert(
    fc.property(fc.array(facts), (all) => {
      const cache = new EntryCache();
      const latest = new Map<number, unknown>();
      let nameRevision = 0;
      for (const { row, isRenamed, ...numbers } of all) {
        if (isRenamed) {
          nameRevision++;
          latest.clear();
        }
        cache.begin(nameRevision);
        const index = row as NodeIndex;
        const { pingSentS, pongReceivedS, flags } = numbers;
        const entry = cache.find(index, pingSentS, pongReceivedS, flags);
        const former = latest.get(row);
        const wanted = { ...PLACE, ...numbers };
        if (JSON.stringify(former) === JSON.stringify(wanted)) expect(entry).toBe(former);
        else {
          expect(entry).toBeUndefined();
          expect(cache.set(index, wanted)).toBe(wanted);
          latest.set(row, wanted);
        }
        cache.prefetch(Int32Array.of(row, 1000), 2);
      }
    }),
  );
});
