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

it('a replica keeps a migrating slot if a message from before the election of its primary comes late', () => {
  const bench = new Bench();
  const { topology } = bench;
  const slots = SlotSet.of(7);
  const [target, primary] = [bench.member('a'), bench.member('b', slots)];
  const elected = { currentEpoch: 2, configEpoch: 2, slots };
  const candidate = {
    ...elected,
    configEpoch: 1,
    replicaOf: topology.idOf(topology.self),
    flags: 2,
  };
  bench.message(primary.out, ping('pong', 'b', elected));
  topology.setReplicaOf(topology.self, primary.node);
  topology.setMigrating(7, target.node);
  bench.message(primary.in, ping('ping', 'b', candidate));
  bench.message(primary.in, ping('ping', 'b', elected));
  expect(topology.ownerOf(7)).toBe(primary.node);
  expect(topology.migratingSlots.get(7)).toBe(target.node);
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
