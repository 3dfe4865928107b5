import { keySlot, SlotSet } from '@slotmesh/crc16-slots';
import { expect, test } from 'vitest';
import { probeReplicas } from '../../src/judge/probes.ts';

function nodeOf(index, keys, slots) {
  const isPrimary = index === 0;
  return {
    ...{ index, id: `id ${index}`, isUp: true, isPaused: false },
    position: { id: 'history', offset: 1 },
    replication: { isLinkUp: true },
    topology: {
      self: index,
      primaryOf: () => (isPrimary ? -1 : 0),
      idOf: (node) => `id ${node}`,
      isPrimary: () => isPrimary,
      isReplica: () => !isPrimary,
      ownerOf: () => -1,
    },
    server: { processor: { moves: { leavingSlots: { slots } } } },
    send: (_, answered) => answered(keys),
  };
}

test.each([
  ['is still saving the keys of its slot', SlotSet.of(keySlot('app:lost')), []],
  ['is still saving the keys of another slot', SlotSet.of(keySlot('app:other')), ['C17']],
  ['has no such keys', SlotSet.EMPTY, ['C17']],
])('a replica lists a further key, and its primary %s', (_, slots, expected) => {
  const nodes = [nodeOf(0, [], slots), nodeOf(1, ['app:lost'], SlotSet.EMPTY)];
  const broken = [];
  const excused = [];
  const history = { tally: { excuse: (_rule, name) => excused.push(name) } };
  const world = { nodes, nowMs: 0, liveNodes: () => nodes, history };
  const slot = { keys: { slot: 0, byDatabase: new Map([[0, []]]) } };
  probeReplicas({ world, fail: (rule) => broken.push(rule) }, slot, []);
  expect(broken).toEqual(expected);
  expect(excused).toEqual(expected.length === 0 ? ['leaving-keys'] : []);
});
