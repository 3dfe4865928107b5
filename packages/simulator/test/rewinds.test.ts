import { expect, test } from 'vitest';
import { optionsOf } from '../src/index.ts';
import { rewindSomeKeys } from '../src/recommended-runs/rewinds.ts';
import { Scene } from '../src/recommended-runs/scene.ts';
import { ClusterWorld } from '../src/world/cluster-world.ts';

test('a rewind amid faults waits for the synchronizations that its writes may need', () => {
  const workMs = 200_000;
  const world = new ClusterWorld({ options: { ...optionsOf(1, { beyond: [] }), workMs } });
  const { value: wait } = rewindSomeKeys(new Scene(world), world.dice('test'), 0).next();
  expect(wait.rule).toBe('S7');
  expect(wait.withinMs).toBeGreaterThan(2 * workMs);
});
