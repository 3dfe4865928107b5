// WALKS=5000 searches for longer.

import { describe, expect, it } from 'vitest';
import { FAULTS, World } from './model.ts';

const WALKS = Number(process.env.WALKS ?? 60);
const STEPS = 1500;

describe('a random walk', () => {
  it('loses no acknowledged write, answers no stale read, and recovers while a member has its data', () => {
    const totals = { writes: 0, reads: 0, leaders: 0, changes: 0, keeperChanges: 0 };
    for (let seed = 1; seed <= WALKS; seed++) {
      const world = new World(seed);
      expect(() => world.run(STEPS), `seed ${seed}`).not.toThrow();
      if (world.hasMember) expect(world.heal() || !world.hasMember, `seed ${seed}`).toBe(true);
      for (const name of Object.keys(totals) as (keyof typeof totals)[]) {
        totals[name] += world.counts[name];
      }
    }
    // The walk has to get somewhere.
    for (const count of Object.values(totals)) expect(count).toBeGreaterThan(WALKS);
  }, 600_000);

  it('keeps the promise with two keepers, of which one may have a proposal alone', () => {
    let leaders = 0;
    for (let seed = 1; seed <= WALKS; seed++) {
      const world = new World(seed, null, 2);
      expect(() => world.run(STEPS), `seed ${seed}`).not.toThrow();
      if (world.hasMember) expect(world.heal() || !world.hasMember, `seed ${seed}`).toBe(true);
      leaders += world.counts.leaders;
    }
    expect(leaders).toBeGreaterThan(WALKS);
  }, 600_000);

  it.each(FAULTS)(
    'finds the fault: %s',
    (fault) => {
      const search = (): void => {
        for (let seed = 1; seed <= 400; seed++) new World(seed, fault).run(STEPS);
      };
      expect(search).toThrow(/stale data|lacks a write|two leaders|disagree|broken a promise/);
    },
    600_000,
  );
});
