import { SlotSet } from '@slotmesh/crc16-slots';
import { expect, it } from 'vitest';
import { Bench, OPTIONS, ping } from './support.ts';

it('a replica imports a slot until its primary claims it', () => {
  const bench = new Bench();
  const { topology } = bench;
  const [source, primary] = [bench.member('a'), bench.member('b')];
  topology.setReplicaOf(topology.self, primary.node);
  topology.setImporting(7, source.node);
  // SETSLOT NODE in the replication stream.
  topology.assignSlots(SlotSet.of(7), primary.node);
  bench.message(primary.in, ping('ping', 'b', { slots: SlotSet.EMPTY }));
  expect(topology.importingSlots.has(7)).toBe(true);
  bench.message(primary.in, ping('ping', 'b', { slots: SlotSet.of(7) }));
  expect(topology.importingSlots.has(7)).toBe(false);
});

it('a primary without slots pings all voters for its lease, whatever gossip says of them', () => {
  const bench = new Bench();
  const { topology } = bench;
  const voters = [...'abcdef123456'].map((name, slot) => {
    const { node } = bench.member(name);
    topology.assignSlots(SlotSet.of(slot), node);
    return node;
  });
  for (const node of voters) topology.setPingSent(node, 0);
  for (let ms = 0; ms <= OPTIONS.nodeTimeoutMs / 4; ms += 100) {
    for (const node of voters) topology.setPongReceived(node, bench.nowMs);
    bench.run(100);
  }
  expect(voters.filter((node) => topology.pingSentMs(node) === 0)).toEqual([]);
});
