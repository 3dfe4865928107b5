import { expect, test } from 'vitest';
import { optionsOf } from '../src/index.ts';
import { rewindSomeKeys, strike } from '../src/recommended-runs/rewinds.ts';
import { Scene } from '../src/recommended-runs/scene.ts';
import { ClusterWorld } from '../src/world/cluster-world.ts';

test('a rewind amid faults waits for the synchronizations that its writes may need', () => {
  const workMs = 200_000;
  const world = new ClusterWorld({ options: { ...optionsOf(1, { beyond: [] }), workMs } });
  const { value: wait } = rewindSomeKeys(new Scene(world), world.dice('test'), 0).next();
  expect(wait.rule).toBe('S7');
  expect(wait.withinMs).toBeGreaterThan(2 * workMs);
});

test('the faults of a rewind leave one node with its history', () => {
  const wiped = [];
  const nodes = [0, 1, 2].map((index) => ({ index, isUp: true, stop: () => undefined }));
  const scene = { pods: { wipe: ({ index }) => wiped.push(index) }, world: { after: () => 0 } };
  const dice = { chance: () => true, pick: ([first]) => first, logarithmic: () => 1 };
  const holders = new Set(nodes);
  for (const node of [...nodes, nodes[0]]) strike(scene, dice, node, holders);
  expect(wiped).toEqual([0, 1, 0]);
});
