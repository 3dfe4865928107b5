import { expect, it, vi } from 'vitest';
import { formed, NO_STORE, warningsOf } from './scene.ts';
import { type Machine, PORT, TIMEOUT_MS, World } from './world.ts';

const eventsAbout = ({ events }: Machine, { id }: Machine) =>
  events.flatMap((event) =>
    'value' in event && 'id' in event.value && event.value.id === id ? event.kind : [],
  );
const lossesOf = ({ events }: Machine) =>
  events.reduce((sum, event) => sum + (event.kind === 'slots' ? event.value.lost.count : 0), 0);

it.each([0, 1, 2])(
  'replaces member %i within two node timeouts, and interrupts no other',
  (index) => {
    const world = formed(3);
    world.machines[index].kill();
    world.settle(2 * TIMEOUT_MS);
    world.time.advance(2 * TIMEOUT_MS);
    for (const other of world.running) {
      expect(eventsAbout(other, world.machines[index])).toEqual(['join', 'suspect', 'fail']);
      expect([lossesOf(other), warningsOf(other)]).toEqual([0, ['FEW_VOTERS']]);
    }
  },
);

it.each([false, true])('moves only the share of a fourth member (stores: %s)', (hasStores) => {
  const world = formed(3, hasStores ? {} : NO_STORE);
  world.add([0]);
  world.settle();
  expect(world.machines.map(lossesOf).sort()).toEqual([0, 1365, 1365, 1366]);
});

it.each([
  ['kill', 'fail'],
  ['leave', 'leave'],
] as const)('gives all slots to the standby after %s', (end, event) => {
  const world = formed(3, {});
  const [primary, other] = world.machines;
  const standby = world.add([0], { standbyFor: `${primary.host}:${PORT}` });
  world.settle();
  const slots = String(primary.core.slots);
  expect(standby.core.slots.count).toBe(0);
  primary[end]();
  world.settle();
  world.judge.write();
  expect([String(standby.core.slots), eventsAbout(other, primary).at(-1)]).toEqual([slots, event]);
});

it('owns nothing without a majority, says so, and continues when either voter returns', () => {
  const world = formed(3);
  const [a, b, c] = world.machines;
  a.kill();
  world.settle();
  b.kill();
  world.time.advance(3 * TIMEOUT_MS);
  expect([c.core.slots.count, warningsOf(c).at(-1)]).toEqual([0, 'NO_MAJORITY']);
  a.start();
  world.settle();
});

it('keeps slots and data when all leave at once, and start again', () => {
  const world = formed(3, {});
  for (const machine of world.machines) machine.leave();
  world.time.advance(TIMEOUT_MS);
  expect(world.machines.map(({ isRunning, error }) => isRunning || error)).toEqual([
    null,
    null,
    null,
  ]);
  for (const machine of world.machines) machine.start();
  world.settle();
  world.judge.write();
  expect(world.judge.counts.evictions).toBe(0);
});

it('waits for its seed, however late that starts', () => {
  const world = new World(1);
  const early = world.add([1], { store: undefined });
  world.time.advance(10 * TIMEOUT_MS);
  expect([early.core.slots.count, warningsOf(early)]).toEqual([0, ['WAITING_FOR_SEEDS']]);
  world.add([], { store: undefined });
  world.settle();
});

it('keeps the data at the source while the store of the target fails', () => {
  const world = formed(1, {});
  const target = world.add([0]);
  const set = vi
    .spyOn(target.store as NonNullable<Machine['store']>, 'set')
    .mockImplementation(() => {
      throw new Error('full');
    });
  world.time.advance(5 * TIMEOUT_MS);
  expect(warningsOf(target)).toContain('STORE_FAILED');
  const [source] = world.machines;
  source.leave();
  world.time.advance(7 * TIMEOUT_MS);
  expect([source.error?.code, source.store?.slots.size]).toEqual(['LEAVE_FAILED', 64]);
  set.mockRestore();
});

it.each(['leave', 'kill'] as const)('values keep their class after %s and a return', (end) => {
  const world = formed(3, {});
  const [source] = world.machines;
  const slot = source.core.slots.first;
  const values = { buffer: Buffer.of(1), plain: Uint8Array.of(2) };
  for (const [key, value] of Object.entries(values)) source.store?.set(slot, key, value);
  source[end]();
  world.settle();
  source.start();
  world.settle();
  const store = world.running.find(({ core }) => core.slots.has(slot))?.store;
  for (const [key, value] of Object.entries(values)) {
    expect(store?.get(slot, key)).not.toBe(value);
    expect(store?.get(slot, key)).toStrictEqual(value);
  }
});

it('gives no vote that it cannot save', () => {
  const world = formed(3);
  const [a, b, c] = world.machines;
  a.kill();
  b.isDiskFull = true;
  world.time.advance(4 * TIMEOUT_MS);
  expect([c.core.view.members.length, warningsOf(b)]).toEqual([3, ['SAVE_FAILED']]);
  b.isDiskFull = false;
  world.settle();
});

it('does not report success for a leaver that was evicted meanwhile', () => {
  const world = formed(3);
  const [leaver] = world.machines;
  leaver.leave();
  leaver.process.pause();
  world.time.advance(2 * TIMEOUT_MS);
  expect(leaver.core.slots.count).toBe(0);
  leaver.process.resume();
  world.settle();
  expect(leaver.error?.message).toMatch('declared it failed');
});
