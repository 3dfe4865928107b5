import { SlotSet } from '@slotmesh/crc16-slots';
import { Topology } from '@slotmesh/topology';
import { expect, it } from 'vitest';
import { SavePace } from '../../src/cluster/save-pace.ts';

function savedTable(size: number): { topology: Topology; pace: SavePace } {
  const row = (i: number) => ({
    id: String(i).padStart(40, '0'),
    address: { host: '10.0.0.1', port: 7000 + i, altPort: 0, busPort: 17_000 + i },
    createdMs: 0,
  });
  const topology = new Topology(row(0));
  for (let i = 1; i < size; i++) topology.addNode(row(i));
  const pace = new SavePace(topology);
  pace.noteSave(1000);
  return { topology, pace };
}

it('saves a small table at each change, and a large one after a pause', () => {
  expect(savedTable(32).pace.defers(1000)).toBe(false);
  expect(savedTable(1000).pace.defers(5000)).toBe(false);
  const { pace } = savedTable(100);
  expect([1000, 2999, 3000].map((nowMs) => pace.defers(nowMs))).toEqual([true, true, false]);
});

it.each<[string, (topology: Topology) => void]>([
  ['slots', (topology) => topology.assignSlots(SlotSet.of(1), topology.self)],
  ['config epoch', (topology) => topology.setConfigEpoch(topology.self, 9)],
  [
    'primary',
    (topology) => topology.setReplicaOf(topology.self, topology.find('1'.padStart(40, '0'))),
  ],
])('saves a large table at once for a change of the own %s', (_, change) => {
  const { topology, pace } = savedTable(500);
  change(topology);
  expect(pace.defers(1000)).toBe(false);
});
