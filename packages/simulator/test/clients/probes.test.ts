import { expect, test } from 'vitest';
import { probeReplicas } from '../../src/judge/probes.ts';

function nodeOf(index, keys, isActive) {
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
    server: { processor: { moves: { leavingSlots: { isActive } } } },
    send: (_, answered) => answered(keys),
  };
}

test.each([
  ['is still saving the keys of a lost slot', true, []],
  ['has no such keys', false, ['C17']],
])('a replica lists a further key, and its primary %s', (_, isActive, expected) => {
  const nodes = [nodeOf(0, [], isActive), nodeOf(1, ['app:lost'], false)];
  const broken = [];
  const world = { nodes, nowMs: 0, liveNodes: () => nodes };
  const slot = { keys: { slot: 0, byDatabase: new Map([[0, []]]) } };
  probeReplicas({ world, fail: (rule) => broken.push(rule) }, slot, []);
  expect(broken).toEqual(expected);
});
