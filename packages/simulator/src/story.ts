// A story is a generator that runs in virtual time: the phases of a run, a client, or a fault with several steps.

import type { RecordedWorld } from './history/history.ts';
import { InvariantError } from './invariants/invariant.ts';
import type { Wait } from './liveness/drill.ts';
import type { World } from './world/contract.ts';

/** Virtual time between two checks of a condition. */
export const LOOK_EVERY_MS = 200;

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

/** Timers that are cancelled together, and what has to be undone then. */
export class Timers {
  isStopped = false;
  readonly #world: World;
  /** Oldest first. */
  readonly #undos = new Set<() => void>();

  constructor(world: World) {
    this.#world = world;
  }

  readonly stop = (): void => {
    this.isStopped = true;
    for (const undo of this.#undos) undo();
  };

  /** Returns a function that calls `undo` before the end. It is called only once: a second call would undo another strike. */
  atStop(undo: () => void): () => void {
    const once = (): void => void (this.#undos.delete(once) && undo());
    this.#undos.add(once);
    return once;
  }

  after(delayMs: number, act: () => void): void {
    this.#world.after(delayMs, () => this.isStopped || act());
  }

  /** Calls a function after each pause, with the number of the call. */
  repeat(pauseMs: () => number, act: (number: number) => void, number = 1): void {
    this.after(pauseMs(), () => {
      act(number);
      this.repeat(pauseMs, act, number + 1);
    });
  }
}
