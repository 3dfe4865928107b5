import { SlotSet } from '@slotmesh/crc16-slots';
import { type NodeIndex, slotsView, Topology } from '@slotmesh/topology';
import { expect, it, vi } from 'vitest';
import { recordOf } from '../../../durability/test/fixtures.ts';
import { doubtedPrimaries } from '../../src/cluster/doubted-primaries.ts';

/** Durable shards of two slots, with a primary and a replica each. This node is the third keeper of all. */
function cluster(shards: number) {
  const idOf = (i: number) => i.toString(16).padStart(40, '0');
  const entry = (i: number) => {
    const address = { host: '10.0.0.1', port: 7000 + i, altPort: 0, busPort: 17_000 + i };
    return { id: idOf(i), address, createdMs: 1 };
  };
  const topology = new Topology({ ...entry(0), shardId: idOf(0) });
  const pairs: [NodeIndex, NodeIndex][] = [];
  const records = Array.from({ length: shards }, (_, i) => {
    const [primary, replica] = [1, 2].map((k) => topology.addNode(entry(2 * i + k)));
    const slots = SlotSet.of(2 * i, 2 * i + 1);
    topology.assignSlots(slots, primary);
    topology.setReplicaOf(replica, primary);
    pairs.push([primary, replica]);
    const keepers = [2 * i + 1, 2 * i + 2, 0].map(idOf);
    return { ...recordOf({ slots }), leader: keepers[0], keepers };
  });
  return { topology, pairs, records };
}

it('doubts a primary with a lost replica, if it is lost too or that replica has a follower', () => {
  const { topology, pairs, records } = cluster(4);
  const [lost, followed, served, [, follower]] = pairs;
  for (const node of [...lost, followed[1], served[1]]) topology.markPfail(node);
  topology.setReplicaOf(follower, followed[1]);
  expect([...doubtedPrimaries(topology, records)]).toEqual([
    [lost[0], [lost[1]]],
    [followed[0], [followed[1]]],
  ]);
});

it('doubts a primary whose slots are still in the record of another leader', () => {
  const { topology, pairs, records } = cluster(2);
  topology.assignSlots(SlotSet.of(1), pairs[1][0]);
  topology.markPfail(pairs[1][1]);
  expect([...doubtedPrimaries(topology, records).keys()]).toEqual([pairs[1][0]]);
});

it('reads each row once, however many replicas are lost', () => {
  const { topology, pairs, records } = cluster(200);
  for (const [, replica] of pairs) topology.markPfail(replica);
  const reads = vi.spyOn(topology, 'primaryOf');
  expect(doubtedPrimaries(topology, records).size).toBe(0);
  expect(reads).toHaveBeenCalledTimes(topology.size);
});

it('names the whole shard of a doubted primary that has just been promoted', () => {
  const { topology, pairs } = cluster(2);
  const { self } = topology;
  for (const node of pairs[0]) topology.setShardId(node, topology.shardIdOf(self));
  topology.assignSlots(SlotSet.of(0, 1), self);
  const ports = (doubted) => slotsView(topology, { doubted })[0].nodes.map(({ port }) => port);
  expect(ports(new Map())).toEqual([7000]);
  expect(ports(new Map([[self, self]]))).toEqual([7000, 7001, 7002]);
});
