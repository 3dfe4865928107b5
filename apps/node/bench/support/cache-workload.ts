// The workload of the cache benchmark: phases in which an application caches another type and size of values. All of it follows from a seed.

type Command = (string | number)[];

/** What an application caches. Each item has a name, a size, one command that reads it, and commands that store it. */
export interface ItemKind {
  readonly name: string;
  /** The bytes of an item's elements. Sizes are spread evenly over the orders of magnitude between these two. */
  readonly bytes: readonly [min: number, max: number];
  read(key: string): Command;
  write(key: string, bytes: number, text: (length: number) => string): Command[];
}

export interface Item {
  readonly kind: ItemKind;
  readonly key: string;
  readonly bytes: number;
}

const TINY_KEYS = 32;
const tinyKeys = (key: string): string[] => times(TINY_KEYS, (i) => `${key}:${i}`);
const times = <T>(count: number, make: (i: number) => T): T[] =>
  Array.from({ length: Math.ceil(count) }, (_, i) => make(i));

const strings = (name: string, min: number, max: number): ItemKind => ({
  name,
  bytes: [min, max],
  read: (key) => ['GET', key],
  write: (key, bytes, text) => [['SET', key, text(bytes), 'EX', 86_400]],
});

const hashes = (name: string, min: number, max: number, valueBytes: number): ItemKind => ({
  name,
  bytes: [min, max],
  read: (key) => ['HGET', key, 'f0'],
  write: (key, bytes, text) => [
    ['HSET', key, ...times(bytes / valueBytes, (i) => [`f${i}`, text(valueBytes)]).flat()],
  ],
});

/** Neighbours need different memory: small and large blocks, entries and trees, buffers of their own. */
export const KINDS: readonly ItemKind[] = [
  strings('strings of 1 to 8 KB', 1000, 8000),
  hashes('hashes of 20 to 400 KB', 20_000, 400_000, 300),
  strings('strings of 100 KB to 2 MB', 100_000, 2_000_000),
  {
    name: 'strings of 60 to 130 bytes',
    bytes: [60 * TINY_KEYS, 130 * TINY_KEYS],
    read: (key) => ['MGET', ...tinyKeys(key)],
    write: (key, bytes, text) => [
      ['MSET', ...tinyKeys(key).flatMap((one) => [one, text(Math.floor(bytes / TINY_KEYS))])],
    ],
  },
  {
    name: 'lists of 10 to 300 KB',
    bytes: [10_000, 300_000],
    read: (key) => ['LINDEX', key, 0],
    write: (key, bytes, text) => [['RPUSH', key, ...times(bytes / 500, () => text(500))]],
  },
  strings('strings of 10 to 80 KB', 10_000, 80_000),
  {
    name: 'sorted sets of 20 to 200 KB',
    bytes: [20_000, 200_000],
    read: (key) => ['ZRANGE', key, 0, 0],
    write: (key, bytes, text) => [
      ['ZADD', key, ...times(bytes / 300, (i) => [i, i + text(200)]).flat()],
    ],
  },
  hashes('hashes with values of 5 KB', 10_000, 100_000, 5000),
  {
    name: 'sets of 20 to 200 KB',
    bytes: [20_000, 200_000],
    read: (key) => ['SRANDMEMBER', key],
    write: (key, bytes, text) => [['SADD', key, ...times(bytes / 250, (i) => i + text(250))]],
  },
  {
    name: 'streams of 10 to 100 KB',
    bytes: [10_000, 100_000],
    read: (key) => ['XRANGE', key, '-', '+', 'COUNT', 1],
    write: (key, bytes, text) => times(bytes / 1500, () => ['XADD', key, '*', 'f', text(1500)]),
  },
];

/** The items of a phase take this many times the cache, and it reads this many times the cache. */
const ITEMS_PER_CACHE = 4;
const READS_PER_CACHE = 3;
/** The share of the bytes that are read from the phase before. Its popular items stay, between the new ones. */
const OLD_SHARE = 0.1;
/** A random number to this power chooses the item: half of the reads go to 6 % of the items. */
const SKEW = 4;
const TEXT_BYTES: number = 4 * 1024 * 1024;

/** A number from 0 to 1 that depends only on `seed`. */
function fraction(seed: number): number {
  let word = Math.imul(seed ^ (seed >>> 16), 0x45d9f3b);
  word = Math.imul(word ^ (word >>> 16), 0x45d9f3b);
  return ((word ^ (word >>> 16)) >>> 0) / 2 ** 32;
}

export class CacheWorkload {
  /** The bytes of the items that one phase reads. */
  readonly phaseBytes: number;
  readonly #cacheBytes: number;
  readonly #text: string;
  #draws = 0;

  constructor(cacheBytes: number) {
    this.#cacheBytes = cacheBytes;
    this.phaseBytes = cacheBytes * READS_PER_CACHE;
    const letters = Buffer.alloc(TEXT_BYTES).map((_, i) => 97 + fraction(i) * 26);
    this.#text = Buffer.from(letters).toString('latin1');
  }

  /** The next items that a phase reads, with about this many bytes. No item is among them twice. */
  nextItems(phase: number, bytes: number): Item[] {
    const items = new Map<string, Item>();
    const add = (from: number, wanted: number): void => {
      // Rounds at random, because one item may be larger than all that is wanted.
      const count = Math.floor(wanted / meanBytes(kindOf(from)) + this.#random());
      for (let i = 0; i < count; i++) {
        const item = this.#draw(from);
        items.set(item.key, item);
      }
    };
    add(phase, bytes * (1 - OLD_SHARE));
    add(Math.max(0, phase - 1), bytes * OLD_SHARE);
    return [...items.values()];
  }

  /** The commands that store an item. */
  commandsOf({ kind, key, bytes }: Item): Command[] {
    let seed = bytes;
    return kind.write(key, bytes, (length) => {
      const start = Math.floor(fraction(seed++) * (TEXT_BYTES - length));
      return this.#text.slice(start, start + length);
    });
  }

  #draw(phase: number): Item {
    const kind = kindOf(phase);
    const count = (this.#cacheBytes * ITEMS_PER_CACHE) / meanBytes(kind);
    const number = Math.floor(count * this.#random() ** SKEW);
    const [min, max] = kind.bytes;
    const bytes = Math.round(min * (max / min) ** fraction(number * 64 + phase));
    return { kind, key: `${phase}:${number}`, bytes };
  }

  #random(): number {
    return fraction(++this.#draws);
  }
}

export function kindOf(phase: number): ItemKind {
  return KINDS[phase % KINDS.length];
}

function meanBytes({ bytes: [min, max] }: ItemKind): number {
  return (max - min) / Math.log(max / min);
}
