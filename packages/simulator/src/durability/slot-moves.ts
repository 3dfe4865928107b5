// An operator moves the slots of books to another shard. Each story returns the two primaries, or none if nothing has moved.

import type { Dice } from '../random.ts';
import type { Book } from './books.ts';
import type { DiskWorld, Story } from './disk-world.ts';
import type { Machine } from './machine.ts';

const MIGRATE_MS_MAX = '1000';

function idOf({ server }: Machine): string {
  const topology = server.cluster?.topology;
  return topology?.idOf(topology.self) ?? '';
}

/** The primaries, if all machines run and agree on who owns the slot. The owner is the first. */
function primariesFor(world: DiskWorld, { slot }: Book): Machine[] | null {
  if (world.running().length < world.machines.length) return null;
  const primaries = world.machines.filter(({ isPrimary }) => isPrimary);
  const owners = primaries.filter((machine) => machine.owns(slot));
  if (primaries.length !== world.options.voters || owners.length !== 1) return null;
  const agrees = ({ server: { cluster } }: Machine): boolean => {
    const owner = cluster?.topology.ownerOf(slot);
    return owner !== undefined && owner >= 0 && cluster?.topology.idOf(owner) === idOf(owners[0]);
  };
  if (!world.machines.every(agrees)) return null;
  return [owners[0], ...primaries.filter((machine) => machine !== owners[0])];
}

function bookThatMoves(world: DiskWorld, how: Book['movement']): Book {
  return world.books.find(({ movement }) => movement === how) as Book;
}

export function* moveAtomically(world: DiskWorld, dice: Dice): Story<Machine[]> {
  const book = bookThatMoves(world, 'atomic');
  const [source, ...others] = primariesFor(world, book) ?? [];
  if (others.length === 0) return [];
  const target = dice.pick(others);
  const range = ['SLOTSRANGE', `${book.slot}`, `${book.slot}`];
  const reply = yield* world.call(
    source,
    'CLUSTER',
    'MIGRATESLOTS',
    ...range,
    'NODE',
    idOf(target),
  );
  return reply === 'OK' ? [source, target] : [];
}

export function* moveKeyByKey(world: DiskWorld, dice: Dice): Story<Machine[]> {
  const book = bookThatMoves(world, 'keyByKey');
  const [source, ...others] = primariesFor(world, book) ?? [];
  if (others.length === 0 || world.reshardsTo !== null) return [];
  const target = dice.pick(others);
  world.reshardsTo = target;
  world.play(reshard(world, book, target, dice));
  yield dice.logarithmic(1, 300);
  return [source, target];
}

/** The steps of redis-cli. After a failure they begin again, with the primaries that the two shards have then. */
function* reshard(world: DiskWorld, book: Book, towards: Machine, dice: Dice): Story {
  const slot = `${book.slot}`;
  function* succeeds(machine: Machine, ...words: string[]): Story<boolean> {
    const reply = yield* world.call(machine, ...words);
    yield dice.logarithmic(1, 100);
    return reply === 'OK' || reply === 'NOKEY';
  }
  const set = (machine: Machine, ...state: string[]) =>
    succeeds(machine, 'CLUSTER', 'SETSLOT', slot, ...state);
  for (; ; yield 300) {
    const primaries = primariesFor(world, book) ?? [];
    const [source] = primaries;
    const target = primaries.find((machine) => world.shardOf(towards).includes(machine));
    if (target === undefined) continue;
    if (source === target) break;
    const lives = [source.life, target.life].join();
    const { host, port } = target.place;
    const migrate = ['MIGRATE', host, `${port}`, book.logKey, '0', MIGRATE_MS_MAX, 'REPLACE'];
    const isMoved =
      (yield* set(target, 'IMPORTING', idOf(source))) &&
      (yield* set(source, 'MIGRATING', idOf(target))) &&
      (yield* succeeds(source, ...migrate));
    // A tool notices a restart by its broken connection.
    if (!isMoved || [source.life, target.life].join() !== lives) continue;
    if (yield* set(target, 'NODE', idOf(target))) yield* set(source, 'NODE', idOf(target));
  }
  world.reshardsTo = null;
}
