// An operator moves the slots of books to another shard. Each story returns the two primaries, or none if nothing has moved.

import type { Dice } from '../random.ts';
import { play, type Story } from '../story.ts';
import { isPrimary } from '../tables.ts';
import type { SimulatedNode } from '../world/simulated-node.ts';
import type { Book } from './books.ts';
import type { Scene } from './scene.ts';

const MIGRATE_MS_MAX = '1000';

/** The primaries that run, if all running nodes agree on the owner of the slot. The owner is the first. */
function primariesFor({ auditor, world }: Scene, book: Book): SimulatedNode[] {
  const owner = auditor.agreedOwner(book);
  const others = world.nodes.filter((node) => node !== owner && node.isServing && isPrimary(node));
  return owner === undefined ? [] : [owner, ...others];
}

export function* moveAtomically(scene: Scene, dice: Dice): Story<SimulatedNode[]> {
  const book = scene.auditor.books.find(({ movement }) => movement === 'atomic') as Book;
  const [source, ...others] = primariesFor(scene, book);
  if (others.length === 0) return [];
  const target = dice.pick(others);
  const range = ['SLOTSRANGE', `${book.slot}`, `${book.slot}`];
  const reply = yield* scene.call(source, 'CLUSTER', 'MIGRATESLOTS', ...range, 'NODE', target.id);
  return reply === 'OK' ? [source, target] : [];
}

export function* moveKeyByKey(scene: Scene, dice: Dice): Story<SimulatedNode[]> {
  const book = scene.auditor.books.find(({ movement }) => movement === 'keyByKey') as Book;
  const [source, ...others] = primariesFor(scene, book);
  if (others.length === 0 || scene.world.history.isResharding) return [];
  const target = dice.pick(others);
  scene.world.history.isResharding = true;
  play(scene.world, reshard(scene, book, target, dice));
  yield dice.logarithmic(1, 300);
  return [source, target];
}

/** The steps of redis-cli. After a failure they begin again, with the primaries that the two shards have then. */
function* reshard(scene: Scene, book: Book, towards: SimulatedNode, dice: Dice): Story {
  const slot = `${book.slot}`;
  function* succeeds(node: SimulatedNode, ...words: string[]): Story<boolean> {
    const reply = yield* scene.call(node, ...words);
    yield dice.logarithmic(1, 100);
    return reply === 'OK' || reply === 'NOKEY';
  }
  const set = (node: SimulatedNode, ...state: string[]) =>
    succeeds(node, 'CLUSTER', 'SETSLOT', slot, ...state);
  for (; ; yield 300) {
    const primaries = primariesFor(scene, book);
    const [source] = primaries;
    const target = primaries.find((node) => scene.auditor.shardOf(towards).includes(node));
    if (target === undefined) continue;
    if (source === target) break;
    const lives = [source.life, target.life].join();
    const { host, port } = target.place;
    const migrate = ['MIGRATE', host, `${port}`, book.logKey, '0', MIGRATE_MS_MAX, 'REPLACE'];
    const isMoved =
      (yield* set(target, 'IMPORTING', source.id)) &&
      (yield* set(source, 'MIGRATING', target.id)) &&
      (yield* succeeds(source, ...migrate));
    // A tool notices a restart by its broken connection.
    if (!isMoved || [source.life, target.life].join() !== lives) continue;
    if (yield* set(target, 'NODE', target.id)) yield* set(source, 'NODE', target.id);
  }
  scene.world.history.isResharding = false;
}
