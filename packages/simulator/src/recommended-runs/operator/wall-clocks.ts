// Somebody sets the wall clocks of machines, and corrects them later.

import type { Dice } from '../../random.ts';
import type { SimulatedNode } from '../../world/simulated-node.ts';
import type { Scene } from '../scene.ts';

/** Less than the history's length. A clock that is further ahead makes a node remove its history. */
const ERROR_MS_MAX = 2 * 3_600_000;

export function wallMsOf({ server }: SimulatedNode): number {
  return server.clocks.wallMs();
}

/** Ahead or behind, by more than the half second that a primary notices. Half of them are so small that a clock soon shows the same times again. */
export function drawClockError(dice: Dice): number {
  const sizeMs = dice.logarithmic(700, dice.pick([3000, ERROR_MS_MAX]));
  return dice.pick([-1, 1]) * Math.round(sizeMs);
}

export function setClocks(
  { world }: Scene,
  nodes: readonly SimulatedNode[],
  errorMs: number,
): void {
  for (const { clock } of nodes) clock.wallOffsetMs = errorMs;
  world.note(
    'incident',
    `the clocks of ${nodes.map(({ index }) => index)} are off by ${errorMs} ms`,
  );
}

/** Sets the clocks of some machines in half of the calls. Returns whether it has. */
export function disturbClocks(scene: Scene, dice: Dice): boolean {
  const { all } = scene.pods;
  if (dice.chance(0.5)) return false;
  setClocks(scene, dice.sample(all, dice.between(1, all.length)), drawClockError(dice));
  return true;
}

/** Returns whether one was wrong. */
export function correctClocks(scene: Scene): boolean {
  const wrong = scene.pods.all.filter(({ clock }) => clock.wallOffsetMs !== 0);
  if (wrong.length > 0) setClocks(scene, wrong, 0);
  return wrong.length > 0;
}
