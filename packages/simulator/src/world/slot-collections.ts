// The collections of simulated clients. Each slot has one, and its type depends on the slot. Each write adds an element that is named by
// the unique number of the write. Commands that remove elements also reply with them, so a client knows which ones it has removed.

import type { Reply } from '@slotmesh/resp';

type Command = readonly string[];

interface CollectionType {
  /** Adds an element. Some elements come with commands that change other things. */
  add(key: string, element: string, number: number): readonly Command[];
  /** Removes an element by its name. Streams have no such command. */
  remove?(key: string, element: string): Command;
  /** Replies with all elements. */
  read(key: string): Command;
  /** Commands that remove some elements and reply with them. */
  take(key: string, spare: string): readonly Command[];
}

/** How long clients wait for an element. */
const PATIENCE_S = '0.3';
const FIELD_MS_MAX = 4000;

const LIST: CollectionType = {
  add: (key, element, number) => [[number % 3 === 0 ? 'LPUSH' : 'RPUSH', key, element]],
  remove: (key, element) => ['LREM', key, '0', element],
  read: (key) => ['LRANGE', key, '0', '-1'],
  take: (key, spare) => [
    ['LPOP', key],
    ['RPOP', key, '3'],
    ['BLPOP', key, PATIENCE_S],
    ['BLMPOP', PATIENCE_S, '1', key, 'RIGHT', 'COUNT', '2'],
    ['BLMOVE', key, spare, 'LEFT', 'RIGHT', PATIENCE_S],
  ],
};

const HASH: CollectionType = {
  add(key, element, number) {
    const commands = [['HSET', key, element, `${number}`]];
    if (number % 4 > 0) return commands;
    const field = `expires-${number}`;
    const forMs = `${1 + ((number * 97) % FIELD_MS_MAX)}`;
    commands.push(['HSET', key, field, ''], ['HPEXPIRE', key, forMs, 'FIELDS', '1', field]);
    return commands;
  },
  remove: (key, element) => ['HDEL', key, element],
  read: (key) => ['HKEYS', key],
  take: () => [],
};

const SET: CollectionType = {
  add: (key, element) => [['SADD', key, element]],
  remove: (key, element) => ['SREM', key, element],
  read: (key) => ['SMEMBERS', key],
  take: (key) => [
    ['SPOP', key],
    ['SPOP', key, '3'],
  ],
};

const SORTED_SET: CollectionType = {
  add: (key, element, number) => [['ZADD', key, `${(number * 7) % 100}`, element]],
  remove: (key, element) => ['ZREM', key, element],
  read: (key) => ['ZRANGE', key, '0', '-1'],
  take: (key) => [
    ['ZPOPMIN', key],
    ['ZPOPMAX', key, '3'],
    ['BZPOPMIN', key, PATIENCE_S],
    ['BZMPOP', PATIENCE_S, '1', key, 'MAX', 'COUNT', '2'],
  ],
};

const STREAM: CollectionType = {
  add(key, element, number) {
    const commands = [['XADD', key, '*', 'element', element]];
    if (number % 3 > 0) return commands;
    const reader = `reader-${number % 2}`;
    commands.push(['XGROUP', 'CREATE', key, 'readers', '0']);
    if (number % 2 === 0) commands.push(['XAUTOCLAIM', key, 'readers', reader, '100', '0']);
    commands.push(['XREADGROUP', 'GROUP', 'readers', reader, 'COUNT', '2', 'STREAMS', key, '>']);
    return commands;
  },
  read: (key) => ['XRANGE', key, '-', '+'],
  take: () => [],
};

const TYPES: readonly CollectionType[] = [LIST, HASH, SET, SORTED_SET, STREAM];
/** Every so many-th element comes with a copy of the collection. */
const ELEMENTS_PER_COPY = 16;
/** Every so many-th element is too long for a page of elements, or makes the collection so large that snapshots read it in slices. */
const ELEMENTS_PER_LONG_ONE = 50;
const ELEMENTS_PER_HUGE_ONE = 200;
const LONG_BYTES = 3000;
const HUGE_BYTES = 70_000;
const SHORT_BYTES_MAX = 100;

/** The name of an element: `7.`, and a padding that depends on the number. */
function elementOf(number: number): string {
  let bytes = (number * 31) % SHORT_BYTES_MAX;
  if (number % ELEMENTS_PER_LONG_ONE === 0) bytes = LONG_BYTES;
  if (number % ELEMENTS_PER_HUGE_ONE === 0) bytes = HUGE_BYTES;
  return `${number}.${'x'.repeat(bytes)}`;
}

const ELEMENT = /^(\d+)\.x*$/;

/** The numbers of the elements in a reply. */
export function elementsIn(reply: Reply): number[] {
  if (Array.isArray(reply)) return reply.flatMap(elementsIn);
  const [, number] = (typeof reply === 'string' && ELEMENT.exec(reply)) || [];
  return number === undefined ? [] : [Number(number)];
}

/** The key of a slot's collection, and a key for copies and leftovers of it, whose elements do not count. */
export const COLLECTION = 'collection';
export const SPARE = 'spare';

/** `tag` is the hash tag of the slot. */
export class SlotCollection {
  readonly #type: CollectionType;
  readonly key: string;
  readonly #spare: string;

  constructor(slot: number, tag: string) {
    this.#type = TYPES[slot % TYPES.length];
    this.key = `${COLLECTION}{${tag}}`;
    this.#spare = `${SPARE}{${tag}}`;
  }

  add(number: number): readonly Command[] {
    const commands = this.#type.add(this.key, elementOf(number), number);
    const isCopied = number % ELEMENTS_PER_COPY === 0;
    return isCopied ? [...commands, ['COPY', this.key, this.#spare, 'REPLACE']] : commands;
  }

  /** Whether {@link remove} works. Only {@link take} removes the entries of streams. */
  get hasRemoval(): boolean {
    return this.#type.remove !== undefined;
  }

  remove(number: number): readonly Command[] {
    const { remove } = this.#type;
    return remove === undefined ? [] : [remove(this.key, elementOf(number))];
  }

  /** Takes some elements or all. `choice` selects how. */
  take(choice: number): readonly Command[] {
    const [key, spare] = [this.key, this.#spare];
    const read = this.#type.read(key);
    const ways: (readonly Command[])[] = [
      [read, ['DEL', key]],
      [read, ['UNLINK', key, spare]],
      [read, ['RENAME', key, spare]],
      ...this.#type.take(key, spare).map((command) => [command]),
    ];
    return ways[choice % ways.length];
  }
}
