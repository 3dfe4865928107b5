// The judge fails a scene at a second roster of any version, which a second cluster would have, and at a second owner.

import { expect, it } from 'vitest';
import { formed, NO_STORE, until, warningsOf } from './scene.ts';
import { BALANCER, HEADLESS, type Settings, TIMEOUT_MS, World } from './world.ts';

/** Replaces all members by new ones at new addresses, `surge` at a time. Old ones end in the instant in which the new ones are ready. */
function deploy(world: World, surge: number, end: 'kill' | 'leave', add: () => World['all'][0]) {
  const old = world.dice.sample(world.running, world.running.length);
  while (old.length > 0) {
    const victims = old.splice(0, surge);
    const fresh = victims.map(add);
    until(world, () => {
      world.judge.write(1);
      return fresh.every(({ isReady }) => isReady);
    });
    for (const victim of victims) victim.retire(end);
    until(world, () => victims.every(({ isRunning }) => !isRunning));
  }
}

function started(count: number, settings: Settings) {
  const world = new World(count);
  const add = (seed = HEADLESS) => world.add([seed], { name: 'shop', expect: count, ...settings });
  const first = Array.from({ length: count }, () => add());
  until(world, () => first.every(({ isReady }) => isReady));
  return { world, add };
}

it('30 rolling deploys of three members leave one cluster', () => {
  const { world, add } = started(3, NO_STORE);
  for (let round = 0; round < 30; round++)
    deploy(world, 1, round % 3 === 0 ? 'leave' : 'kill', () =>
      add(round % 2 ? BALANCER : HEADLESS),
    );
  world.settle();
  expect([world.all.length, world.running.length]).toEqual([93, 3]);
  expect(world.judge.counts).toMatchObject({ evictions: 60, departures: 30 });
});

it.each([
  [1, 1],
  [2, 1],
  [2, 2],
  [3, 3],
  [4, 1],
  [5, 2],
  [5, 3],
  [7, 7],
])('%i members survive deploys that kill %i at a time', (count, surge) => {
  const { world, add } = started(count, NO_STORE);
  for (let round = 0; round < 2; round++) deploy(world, surge, 'kill', () => add());
  world.settle();
  expect(world.judge.counts.evictions).toBe(2 * count);
});

it.each([
  [4, 3, 'newest'],
  [5, 3, 'newest'],
  [5, 3, 'oldest'],
  [9, 8, 'newest'],
  [9, 9, 'oldest'],
])('%i members and %i more survive the end of as many of the %s', (count, more, side) => {
  const { world, add } = started(count, NO_STORE);
  const fresh = Array.from({ length: more }, () => add());
  until(world, () => fresh.every(({ isReady }) => isReady));
  for (const victim of side === 'newest' ? fresh : world.running.slice(0, more))
    victim.retire('kill');
  world.settle();
  expect(world.judge.counts.evictions).toBe(more);
});

it('has five voters while a member runs an earlier release', () => {
  const { world, add } = started(7, NO_STORE);
  const seatsAtRest = () => {
    world.settle();
    world.time.advance(TIMEOUT_MS);
    return world.running[0].core.agreement.roster?.voters.length;
  };
  const earlier = add();
  world.distort = (message) =>
    message.kind === 'status' && message.profile.id === earlier.id
      ? { ...message, seatsMax: 5 }
      : message;
  expect(seatsAtRest()).toBe(5);
  earlier.retire('leave');
  expect(seatsAtRest()).toBe(7);
});

it('a deploy in which the members leave loses no key', () => {
  const { world, add } = started(3, {});
  deploy(world, 1, 'leave', () => add());
  world.settle();
  expect([world.judge.checkKeys(), world.judge.counts.evictions]).toEqual([0, 0]);
});

it.each([0, 1, 2])('three that are ready survive the crash of number %i', (index) => {
  const world = new World(index);
  const all = [0, 1, 2].map(() => world.add([0, 1, 2], NO_STORE));
  until(world, () => all.every(({ isReady }) => isReady));
  all[index].retire('kill');
  expect(() => world.settle()).not.toThrow();
});

it('is not ready while it cannot reach a voter, and says so', () => {
  const world = formed(5);
  const fresh = world.add([HEADLESS], NO_STORE);
  const voter = world.running.find(({ id }) => id === world.running[0].core.view.members[4].id);
  const heal = world.cut(voter ? [[fresh, voter]] : []);
  world.time.advance(8 * TIMEOUT_MS);
  expect([fresh.isReady, warningsOf(fresh).at(-1)]).toEqual([false, 'NOT_READY']);
  heal();
  world.settle();
});
