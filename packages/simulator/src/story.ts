// A story is a generator that runs in virtual time: the phases of a run, a client, or a fault with several steps.

import type { RecordedWorld } from './history/history.ts';
import { InvariantError } from './invariants/invariant.ts';
import type { Wait } from './liveness/drill.ts';

/** Virtual time between two checks of a condition. */
const LOOK_EVERY_MS = 200;

/** Yields a pause, a condition, or a function that calls back. */
export type Story<T = void> = Generator<Wait | ((resume: () => void) => void), T>;

/** Executes the next step of a story now, and schedules the others. */
export function play(world: RecordedWorld, story: Story<unknown>): void {
  const { done, value } = story.next();
  if (done) return;
  const resume = (): void => play(world, story);
  if (typeof value === 'number') world.after(Math.ceil(value), resume);
  else if (typeof value === 'function') value(() => world.after(0, resume));
  else {
    const { withinMs, ask, rule = 'L8' } = value;
    world.history.tally.arm(rule);
    const endMs = world.nowMs + withinMs;
    const look = (): void => {
      const verdict = ask();
      if (verdict === null) resume();
      else if (world.nowMs < endMs) world.after(LOOK_EVERY_MS, look);
      else throw new InvariantError(rule, -1, `no agreement within ${withinMs} ms: ${verdict}`);
    };
    look();
  }
}
