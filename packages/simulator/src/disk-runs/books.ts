// The data of a run. A book is the keys of one hash tag. Each write appends its number to the book's log, so a value names the
// writes that it consists of, in their order. A transaction or a script also changes two more keys, which shows whether it is whole.
// A transaction adds to the list, hash, set, sorted set or stream of the slot as well.

import { keyForSlot, SLOT_COUNT } from '@slotmesh/crc16-slots';
import { latin1 } from '@slotmesh/resp';
import type { Server } from '@slotmesh/server';
import { bytesOf, type Commands } from '../applications/line.ts';
import type { World } from '../world/contract.ts';
import { type Database, digestOfFound } from '../world/element-reader.ts';
import { collectionOf } from '../world/keys.ts';
import { COLLECTION } from '../world/slot-collections.ts';

/** Enough keys that a snapshot takes several slices. */
const PAGES = 24;
const SCRIPT = `redis.call('APPEND', KEYS[1], ARGV[1])
redis.call('SET', KEYS[2], ARGV[2])
return redis.call('APPEND', KEYS[3], ARGV[1])`;

export type WriteForm = 'command' | 'transaction' | 'script';
/** How a book's slot changes its shard. One that moves key by key has only its log, because its keys would be apart for a while. */
export type Movement = 'none' | 'atomic' | 'keyByKey';

export class Book {
  readonly name: string;
  readonly slot: number;
  readonly database: number;
  readonly movement: Movement;
  readonly logKey: string;
  readonly #unitsKey: string;

  constructor(slot: number, database: number, movement: Movement) {
    this.name = `{${keyForSlot(slot)}}`;
    this.slot = slot;
    this.database = database;
    this.movement = movement;
    this.logKey = `log${this.name}`;
    this.#unitsKey = `units${this.name}`;
  }

  #pageKey(id: number): string {
    return `page${id % PAGES}${this.name}`;
  }

  commandsOf(id: number, form: WriteForm): Commands {
    const entry = `${id},`;
    const keys = [this.logKey, this.#pageKey(id), this.#unitsKey];
    if (form === 'command') return [['APPEND', this.logKey, entry]];
    if (form === 'script') return [['EVAL', SCRIPT, '3', ...keys, entry, pageOf(id)]];
    return [
      ['MULTI'],
      ['APPEND', keys[0], entry],
      ['SET', keys[1], pageOf(id)],
      ...collectionOf(this.slot).add(id + 1),
      ['APPEND', keys[2], entry],
      ['EXEC'],
    ];
  }

  /** The writes in the memory of a server. */
  logAt(server: Server): number[] {
    return idsIn(this.#valueAt(server, this.logKey));
  }

  /** The last two of them. */
  endAt(server: Server): number[] {
    return idsIn(this.#valueAt(server, this.logKey, 16)).slice(-2);
  }

  /** Why the other keys do not fit the log; null if they do. */
  mismatchAt(server: Server, formOf: (id: number) => WriteForm): string | null {
    const units = this.logAt(server).filter((id) => formOf(id) !== 'command');
    const elements = new Set<number>();
    const found = this.#find(server, COLLECTION + this.name);
    if (found) digestOfFound(server.keyspace.collections, found, elements);
    const hasAll = units.every((id) => formOf(id) === 'script' || elements.delete(id + 1));
    if (!hasAll || elements.size > 0) return `the collection does not fit ${this.logKey}`;
    const expected = new Map([[this.#unitsKey, units.map((id) => `${id},`).join('')]]);
    for (let page = 0; page < PAGES; page++) {
      const id = units.findLast((one) => one % PAGES === page);
      expected.set(this.#pageKey(page), id === undefined ? '' : pageOf(id));
    }
    const wrong = [...expected].find(([key, value]) => this.#valueAt(server, key) !== value);
    return wrong === undefined ? null : `${wrong[0]} does not fit ${this.logKey}`;
  }

  /** The database, if it has found the key. */
  #find({ keyspace, cluster }: Server, key: string): Database | null {
    const database = keyspace.databases[this.database];
    return database.find(cluster ? this.slot : 0, bytesOf(key), 0, key.length, 0) ? database : null;
  }

  /** '' for a missing key. */
  #valueAt(server: Server, key: string, lastBytes = Infinity): string {
    const database = this.#find(server, key);
    if (database === null) return '';
    const { foundBytes, foundStart, foundEnd } = database;
    return latin1(foundBytes, Math.max(foundStart, foundEnd - lastBytes), foundEnd);
  }
}

/** Each shard gets a book that stays, and the first one gets two that move. A single server has two, in different databases. */
export function booksOf(world: World): Book[] {
  const { standalone, voters } = world.options;
  // The slot decides the type of the collection.
  const first = world.dice('books').between(1, 5);
  if (standalone) return [0, 1].map((i) => new Book(first + i, i, 'none'));
  const slots = Array.from(
    { length: voters },
    (_, i) => first + Math.ceil((i * SLOT_COUNT) / voters),
  );
  const moving = [new Book(first + 1, 0, 'atomic'), new Book(first + 2, 0, 'keyByKey')];
  return [...slots.map((slot) => new Book(slot, 0, 'none')), ...moving];
}

export function idsIn(log: string): number[] {
  return log.split(',').slice(0, -1).map(Number);
}

/** Mostly short. Every fifth spans sectors, so that a power loss can leave a hole inside a value. */
function pageOf(id: number): string {
  return `${id}:`.repeat(id % 5 === 0 ? 200 + (id % 300) : 1 + (id % 7));
}
