// Cuts the power at each system call of a rewrite, and of the start that follows a crash, while clients write.

import { expect, test } from 'vitest';
import { DiskRun } from '../../src/durability/disk-run.ts';
import type { DiskWorld, Story } from '../../src/durability/disk-world.ts';
import { turnOffAndOn } from '../../src/durability/strikes.ts';
import { optionsOf } from '../../src/settings.ts';

/** Each seed is another configuration, and another outcome of each loss of power. */
const SEEDS = Number(process.env.SLOTMESH_SEEDS ?? 1);

/** Calls `begin` where the system calls start to count. */
type Scene = (world: DiskWorld, begin: () => void) => Story;

const SCENES: Readonly<Record<string, Scene>> = {
  *BGREWRITEAOF(world, begin) {
    const [machine] = world.machines;
    begin();
    yield* world.call(machine, 'BGREWRITEAOF');
    while (/in_progress:1/.test(String(yield* world.call(machine, 'INFO', 'persistence'))))
      yield 10;
  },
  'CONFIG SET appendonly': (world, begin) => {
    let switches = 0;
    return turnOffAndOn(world, world.machines[0], 20, () => switches++ === 0 && begin());
  },
  *'the start after a loss of power'(world, begin) {
    const [machine] = world.machines;
    machine.stop('powerLost');
    begin();
    machine.start();
    yield* world.until(() => machine.state !== 'starting', 5000);
  },
};

/** Returns whether the scene has lasted for the given number of system calls. */
function isCutAt(
  step: number,
  scene: Scene,
  seed: number,
  appendfsync: 'always' | 'everysec',
): boolean {
  let isCut = false;
  function* faults(world: DiskWorld): Story {
    const [machine] = world.machines;
    yield 400;
    yield* scene(world, () =>
      machine.afterOperations(step, () => {
        isCut = true;
        machine.stop('powerLost');
      }),
    );
    machine.faults.beforeOperation = null;
    machine.start();
  }
  const disk = { minMs: 1, meanMs: 2 };
  const run = new DiskRun(
    optionsOf(seed, { judge: 'disk', nodes: 1, appendfsync, disk }),
    undefined,
    faults,
  );
  while (run.advance(10_000));
  expect(run.result().failure, `seed ${seed}, step ${step}`).toBeNull();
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
