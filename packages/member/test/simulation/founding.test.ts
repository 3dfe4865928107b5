import { SLOT_COUNT } from '@slotmesh/crc16-slots';
import { expect, it } from 'vitest';
import { FOUNDING_WAIT_MS } from '../../src/roster/founding.ts';
import { Judge } from './judge.ts';
import { formed, NO_STORE, until, warningsOf } from './scene.ts';
import { BALANCER, HEADLESS, TIMEOUT_MS, World } from './world.ts';

const LONG_MS = 2 * FOUNDING_WAIT_MS;

it.each([0, BALANCER, HEADLESS])('a single member founds with the seed %s', (seed) => {
  const world = new World(1);
  const single = world.add([seed], NO_STORE);
  world.settle();
  expect([single.core.slots.count, warningsOf(single)]).toEqual([SLOT_COUNT, []]);
});

it.each([BALANCER, HEADLESS])('waits for the expected founders behind a %s service', (seed) => {
  const world = new World(1);
  const seatsAtReady: number[] = [];
  const add = () => {
    const machine = world.add([seed], { ...NO_STORE, expect: 3 });
    machine.onReady = () => seatsAtReady.push(machine.core.agreement.roster?.voters.length ?? 0);
    return machine;
  };
  const early = [add(), add()];
  world.time.advance(LONG_MS);
  expect(early.map(({ core }) => core.agreement.roster)).toEqual([null, null]);
  expect(early.map(warningsOf)).toEqual([['WAITING_FOR_SEEDS'], ['WAITING_FOR_SEEDS']]);
  add();
  world.settle();
  world.time.advance(1);
  expect(seatsAtReady).toEqual([3, 3, 3]);
});

it('no founder warns during the wait', () => {
  const world = new World(1);
  const all = [0, 1, 2].map(() => world.add([0, 1, 2], NO_STORE));
  world.settle();
  expect(all.flatMap(warningsOf)).toEqual([]);
});

it('joins although its first 20 calls of a balancer return to itself', () => {
  const world = formed(3);
  let calls = 0;
  world.balance = (caller) => (calls++ < 20 ? caller : world.running[0]);
  const fresh = world.add([BALANCER], NO_STORE);
  world.settle();
  expect([calls > 20, fresh.core.view.members.length]).toEqual([true, 4]);
});

it.each([
  ['leave', [0]],
  ['kill', [0]],
  ['leave', []],
] as const)(
  'a process that replaces the only seed after %s joins (its seeds: %j)',
  (end, seeds) => {
    const world = new World(1);
    const [first] = [seeds, [0], [0]].map((own) => world.add(own, NO_STORE));
    world.settle();
    first.retire(end);
    world.time.advance(LONG_MS);
    const fresh = world.add(seeds, { ...NO_STORE, host: first.host });
    // It is busy with its own start for longer than the wait.
    world.time.advance(10);
    fresh.process.pause();
    world.time.advance(LONG_MS);
    fresh.process.resume();
    world.settle();
    expect(fresh.core.view.members.length).toBe(3);
  },
);

it('calls a seed again that has lost its power, and answers without knowing the caller', () => {
  const world = new World(1);
  const [seed, caller] = [world.add([0], NO_STORE), world.add([0], NO_STORE)];
  world.time.advance(2 * TIMEOUT_MS);
  seed.kill(false);
  seed.start();
  world.settle();
  expect(caller.core.view.members).toHaveLength(2);
});

it('two processes that replace both seeds at once join', () => {
  const world = new World(1);
  const seeds = [0, 1, 2, 3].map(() => world.add([0, 1], NO_STORE)).slice(0, 2);
  world.settle();
  for (const seed of seeds) seed.retire('leave');
  world.settle();
  for (const { host } of seeds) world.add([0, 1], { ...NO_STORE, host });
  world.settle();
  expect(world.running.map(({ core }) => core.slots.count)).toEqual([4096, 4096, 4096, 4096]);
});

it.each([
  ['shop', 'chat'],
  ['shop', ''],
  ['', 'chat'],
])('the cluster %j keeps out a process named %j, and both say so', (name, other) => {
  const world = formed(1, { ...NO_STORE, name });
  const stranger = world.add([0, 1], { ...NO_STORE, name: other });
  world.time.advance(LONG_MS);
  expect(stranger.core.agreement.roster).toBeNull();
  for (const machine of world.running) expect(warningsOf(machine)).toContain('OTHER_CLUSTER');
});

it('two names with expect found two clusters from one list of seeds', () => {
  const world = new World(1);
  const judges = { blue: world.judge, green: new Judge(world) };
  for (const name of ['blue', 'green', 'blue', 'green'] as const)
    world.add([0, 1, 2, 3], { ...NO_STORE, name, expect: 2, judge: judges[name] });
  until(world, () => world.all.every(({ core }) => core.slots.count === SLOT_COUNT / 2));
  expect(world.all.map(({ core }) => core.view.members.length)).toEqual([2, 2, 2, 2]);
});

it('two healthy clusters both warn when a seed of one leads to the other, and again each minute', () => {
  const world = formed(1);
  const other = world.add([], { ...NO_STORE, judge: new Judge(world) });
  until(world, () => other.isReady);
  world.names.set('0', () => world.all.map(({ host }) => host));
  world.time.advance(80 * TIMEOUT_MS);
  for (const machine of world.all) {
    expect(warningsOf(machine).filter((code) => code === 'OTHER_CLUSTER')).toHaveLength(2);
    expect(machine.core.view.members).toHaveLength(1);
  }
});
