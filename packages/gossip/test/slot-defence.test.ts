import { SlotSet } from '@slotmesh/crc16-slots';
import { StatusBit } from '@slotmesh/topology';
import { expect, it } from 'vitest';
import { Bench, ping } from './support.ts';

it('defends its slots against each greater epoch of a claimant that has not heard of it, but not for ever', () => {
  const bench = new Bench();
  const { topology } = bench;
  const slots = SlotSet.of(7);
  const former = bench.member('a');
  bench.member('b', SlotSet.of(1));
  bench.member('c', SlotSet.of(2));
  // As after an election.
  topology.assignSlots(slots, topology.self);
  topology.setConfigEpoch(topology.self, 4);
  topology.setStatus(topology.self, StatusBit.acceptsSlots, true);
  topology.setStatus(former.node, StatusBit.acceptsSlots, false);
  const isKept = [10, 20, 30, 40, 50, 60].map((epoch) => {
    bench.message(former.in, ping('ping', 'a', { slots, currentEpoch: epoch, configEpoch: epoch }));
    return topology.ownerOf(7) === topology.self;
  });
  expect(isKept).toEqual([true, true, true, true, true, false]);
});
