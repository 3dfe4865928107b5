// A restarted primary waits for the offsets of its replicas before it leads.

import { SlotSet } from '@slotmesh/crc16-slots';
import { expect, it } from 'vitest';
import { Bench, notices, OPTIONS } from './support.ts';

it.each([
  ['waits for', 'a better copy', 1, false],
  ['gives up', 'a worse copy', -1, true],
  ['gives up', 'no copy', null, true],
])('it %s a replica that is silent on the bus and has offered %s', (_, __, order, hasEnded) => {
  const facts = { keyCountInSlot: () => 0, replicationOffset: () => 10, compareCopy: () => order };
  const bench = new Bench({}, { facts });
  const { topology, gossip } = bench;
  topology.assignSlots(SlotSet.ALL, topology.self);
  topology.setReplicaOf(bench.member('a').node, topology.self);
  gossip.compareOffsets(bench.nowMs + 10 * OPTIONS.nodeTimeoutMs);
  const effects = bench.run(3 * OPTIONS.nodeTimeoutMs);
  expect(notices(effects).includes('offsetsCompared')).toBe(hasEnded);
});
