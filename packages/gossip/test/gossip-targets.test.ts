import type { NodeIndex } from '@slotmesh/topology';
import fc from 'fast-check';
import { expect, it } from 'vitest';
import { GossipTargets } from '../src/state/gossip-targets.ts';

it('keeps each row once, in the order in which rows were added, as a Set does', () => {
  const rounds = fc.array(fc.array(fc.nat(40), { maxLength: 30 }), { maxLength: 8 });
  fc.assert(
    fc.property(rounds, (all) => {
      const targets = new GossipTargets();
      for (const rows of all) {
        targets.begin(Math.max(0, ...rows) + 1);
        for (const row of rows) targets.add(row as NodeIndex);
        const picked = Array.from({ length: targets.count }, (_, i) => targets.at(i));
        expect(picked).toEqual([...new Set(rows)]);
      }
    }),
  );
});
