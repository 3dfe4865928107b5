// Cuts the power at each system call of a rewrite, and of the start that follows a crash, while clients write.

import { expect, test } from 'vitest';
import { type Scene, sceneOf } from '../../src/disk-runs/scene.ts';
import { turnOffAndOn } from '../../src/disk-runs/strikes.ts';
import { optionsOf } from '../../src/settings.ts';
import { Simulation } from '../../src/simulation.ts';
import { play, type Story } from '../../src/story.ts';

/** Each seed is another configuration, and another outcome of each loss of power. */
const SEEDS = Number(process.env.SLOTMESH_SEEDS ?? 1);

/** Calls `begin` where the system calls start to count. */
type Procedure = (scene: Scene, begin: () => void) => Story;

const SCENES: Readonly<Record<string, Procedure>> = {
  *BGREWRITEAOF(scene, begin) {
    const [node] = scene.world.nodes;
    begin();
    yield* scene.call(node, 'BGREWRITEAOF');
    while (/in_progress:1/.test(String(yield* scene.call(node, 'INFO', 'persistence')))) yield 10;
  },
  'CONFIG SET appendonly': (scene, begin) => {
    let switches = 0;
    return turnOffAndOn(scene, scene.world.nodes[0], 20, () => switches++ === 0 && begin());
  },
  *'the start after a loss of power'(scene, begin) {
    const [node] = scene.world.nodes;
    node.losePower(scene.world.dice('first loss'));
    begin();
    node.start();
    yield* scene.until(() => node.hasLoaded || !node.isUp, 5000);
  },
};

/** Returns whether the procedure has lasted for the given number of system calls. */
function isCutAt(
  step: number,
  procedure: Procedure,
  seed: number,
  appendfsync: 'always' | 'everysec',
): boolean {
  const disk = { minMs: 1, meanMs: 2 };
  const run = new Simulation(
    optionsOf(seed, { judge: 'disk', nodes: 1, appendfsync, disk, faults: [], faultyMs: 0 }),
  );
  const scene = sceneOf(run.world);
  let isCut = false;
  function* faults(): Story {
    scene.isReserved = true;
    yield 400;
    const [node] = scene.world.nodes;
    const act = () => {
      isCut = true;
      node.losePower(run.world.dice(`loss/${step}`));
    };
    yield* procedure(scene, () => scene.traps.set(node, { left: step, act }));
    scene.traps.clear();
    scene.isReserved = false;
  }
  play(run.world, faults());
  expect(run.run().failure, `seed ${seed}, step ${step}`).toBeNull();
  return isCut;
}

const CASES = Object.keys(SCENES).flatMap((name) => {
  return (['always', 'everysec'] as const).map((policy) => [name, policy] as const);
});

test.each(CASES)(
  'the power fails at each step of %s, under %s',
  (name, policy) => {
    for (let seed = 1; seed <= SEEDS; seed++) {
      let steps = 0;
      while (isCutAt(steps, SCENES[name], seed, policy)) steps++;
      expect(steps).toBeGreaterThanOrEqual(name.includes('start') ? 4 : 20);
    }
  },
  60_000 * SEEDS,
);
