// Members that were absent. The judge fails a scene in which a member drops the only copy of a key.

import { expect, it, vi } from 'vitest';
import { MapStore } from '../map-store.ts';
import { formed, until, warningsOf } from './scene.ts';
import { type Machine, type Settings, TIMEOUT_MS, type World } from './world.ts';

const storeOf = ({ store }: Machine) => store as MapStore;
const ownerOf = (world: World, slot: number) =>
  world.running.find(({ core }) => core.slots.has(slot)) as Machine;
const textAt = (world: World, slot: number, key: string) => {
  const value = storeOf(ownerOf(world, slot)).get(slot, key);
  return value && String(Buffer.from(value));
};

/** Three members, of which one is paused and evicted with the keys `a` and `b` in `slot`. */
function evicted(settings: Settings = {}) {
  const world = formed(3, settings);
  const [absent] = world.machines;
  const slot = absent.core.slots.first;
  for (const key of ['a', 'b']) storeOf(absent).set(slot, key, Buffer.from('old'));
  absent.process.pause();
  until(world, () => ownerOf(world, slot) !== undefined && ownerOf(world, slot) !== absent);
  return { world, absent, slot };
}

it('a pause just below the node timeout evicts no member, whenever it begins', () => {
  const world = formed(3);
  for (let i = 0; i < 30; i++) {
    const { process } = world.machines[i % 3];
    process.pause();
    world.time.advance(0.98 * TIMEOUT_MS);
    process.resume();
    world.time.advance(TIMEOUT_MS + 13 * i);
  }
  expect(world.judge.counts.evictions).toBe(0);
});

it.each<[string, (absent: Machine, world: World) => void]>([
  ['resumes', ({ process }) => process.resume()],
  [
    'restarts, and again as soon as it has joined',
    (absent, world) => {
      absent.kill();
      absent.start();
      until(
        world,
        () => absent.core.agreement.entry !== undefined && !absent.core.agreement.unsaved(),
      );
      absent.kill();
      absent.start();
    },
  ],
  [
    'has lost its folder',
    (absent, world) => {
      const store = storeOf(absent);
      absent.store = undefined;
      absent.retire('kill');
      world.add([1], { store });
    },
  ],
  [
    'resumes only to leave',
    (absent) => {
      absent.leave();
      absent.process.resume();
    },
  ],
])('an evicted member that %s offers its keys', (_, comeBack) => {
  const { world, absent, slot } = evicted();
  const heir = ownerOf(world, slot);
  const large = Buffer.alloc(1_000_000, 'x');
  storeOf(absent).set(slot, '\ud800', large);
  storeOf(heir).set(slot, 'b', Buffer.from('new'));
  comeBack(absent, world);
  world.settle();
  expect(['a', 'b'].map((key) => textAt(world, slot, key))).toEqual(['old', 'new']);
  expect(textAt(world, slot, '\ud800')?.length).toBe(large.length);
  expect([world.judge.checkKeys(), absent.error]).toEqual([0, null]);
  expect(warningsOf(heir)).toContain('DATA_CONFLICT');
});

it('merge decides about each offered key', () => {
  const { world, absent, slot } = evicted({
    merge: ({ key, offered, current }) =>
      key === 'a' ? undefined : Buffer.concat([offered, current ?? Buffer.of()]),
  });
  storeOf(ownerOf(world, slot)).set(slot, 'b', Buffer.from('new'));
  absent.process.resume();
  world.settle();
  expect(['a', 'b'].map((key) => textAt(world, slot, key))).toEqual([undefined, 'oldnew']);
});

it('keeps what the owners refuse, also in slots that move to it, and offers it again', () => {
  const merge = vi.fn<NonNullable<Settings['merge']>>(() => {
    throw new Error('not now');
  });
  const { world, absent } = evicted({ merge });
  absent.process.resume();
  until(world, () => absent.core.slots.count > 5000);
  expect(warningsOf(absent)).toContain('DATA_KEPT');
  merge.mockImplementation(({ offered }) => offered);
  world.settle();
  expect(world.judge.checkKeys()).toBe(0);
});

it('keeps the copy of a move whose source crashes', () => {
  const world = formed(1, {});
  const [source] = world.machines;
  const target = world.add([0]);
  until(world, () => storeOf(target).slots.size > 0);
  const [slot] = storeOf(target).slots.keys();
  source.kill();
  world.judge.noteLostStore(source);
  source.store = new MapStore();
  source.start();
  world.settle();
  expect(textAt(world, slot, 'key')).toBeDefined();
});

it('does not offer the leftovers of a move after a restart, so a deleted key stays deleted', () => {
  const world = formed(3, {});
  const [restarted, other] = world.machines;
  const slot = other.core.slots.first;
  restarted.kill();
  storeOf(restarted).set(slot, 'deleted', Buffer.from('old'));
  restarted.start();
  world.settle();
  expect(textAt(world, slot, 'deleted')).toBeUndefined();
});
