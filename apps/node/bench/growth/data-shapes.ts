// The shapes of data. Each is given its size in items: a million items are a million keys or elements, or 200 MB of large values.

import type { Extent } from './template.ts';
import * as walks from './walks.ts';

export interface DataShape {
  readonly name: string;
  readonly extent: (items: number) => Extent;
  /** Templates that create the data. */
  readonly fill: readonly string[];
  readonly walks: readonly string[];
  /** Commands about the first key whose replies must survive every step. */
  readonly counts: readonly string[];
  /** Lets all data expire soon. */
  readonly expire?: string;
  /** Valkey lacks the type. */
  readonly isOwn?: boolean;
}

type Type = Omit<DataShape, 'name' | 'extent'>;

const BYTES_PER_ITEM = 200;
const MEDIUM_ELEMENTS = 1000;
const valueBytes = 20;

const huge = (items: number): Extent => ({ keys: 1, elements: items, valueBytes });
const many = (items: number): Extent => {
  const elements = Math.min(items, MEDIUM_ELEMENTS);
  return { keys: items / elements, elements, valueBytes };
};
/** The values grow, and their number stays. */
const values = (keys: number, elements: number, share = 1) => {
  return (items: number): Extent => {
    return { keys, elements, valueBytes: (items * BYTES_PER_ITEM * share) / keys / elements };
  };
};

const STRING: Type = { fill: ['SET $key $v'], walks: walks.STRING_WALKS, counts: ['STRLEN $key'] };
const LIST: Type = { fill: ['RPUSH $key [$m]'], walks: walks.LIST_WALKS, counts: ['LLEN $key'] };
const HASH: Type = { fill: ['HSET $key [$m $v]'], walks: walks.HASH_WALKS, counts: ['HLEN $key'] };
const STREAM: Type = {
  fill: ['[XADD $key $id f $v]'],
  walks: walks.STREAM_WALKS,
  counts: ['XLEN $key'],
};

const BLOOM: Type = {
  fill: ['BF.MADD $key [$m]'],
  walks: walks.BLOOM_WALKS,
  counts: ['BF.DEBUG $key', 'BF.SCANDUMP $key 1'],
  isOwn: true,
};

const COLLECTIONS: Readonly<Record<string, Type>> = {
  list: LIST,
  hash: HASH,
  set: { fill: ['SADD $key [$m]'], walks: walks.SET_WALKS, counts: ['SCARD $key'] },
  zset: { fill: ['ZADD $key [$i $m]'], walks: walks.SORTED_SET_WALKS, counts: ['ZCARD $key'] },
  stream: STREAM,
  bloom: BLOOM,
  json: {
    fill: ['JSON.SET $key $ $array', 'JSON.ARRAPPEND $key $ [$object]'],
    walks: walks.JSON_WALKS,
    counts: ['JSON.GET $key'],
    isOwn: true,
  },
  'expiring-fields': {
    fill: [...HASH.fill, 'HEXPIREAT $key 9999999999 FIELDS $n [$m]'],
    walks: walks.FIELD_EXPIRY_WALKS,
    counts: [...HASH.counts, 'HEXPIRETIME $key FIELDS 1 $m'],
    expire: 'HPEXPIRE $key 500 FIELDS $n [$m]',
  },
};

export const DATA_SHAPES: readonly DataShape[] = [
  {
    name: 'keys',
    extent: huge,
    fill: ['MSET [$k $v]'],
    walks: walks.KEY_WALKS,
    counts: ['STRLEN $k'],
    expire: '[PEXPIRE $k 500]',
  },
  { name: 'one-string', extent: values(1, 1, 1 / 2), ...STRING },
  { name: 'large-strings', extent: values(100, 1), ...STRING },
  {
    name: 'large-elements',
    extent: values(1, 100),
    ...LIST,
    fill: ['RPUSH $key [$v]'],
    walks: LIST.walks.slice(0, 1),
  },
  { name: 'one-element', extent: values(1, 1, 1 / 2), ...HASH },
  {
    name: 'one-bloom',
    // At this rate, a filter takes 100 bytes for each item of its capacity.
    extent: huge,
    ...BLOOM,
    fill: ['BF.RESERVE $key 1e-167 $n', 'BF.ADD $key $m'],
    walks: ['BF.SCANDUMP $key 1', 'BF.ADD $copy new'],
  },
  ...Object.entries(COLLECTIONS).flatMap(([name, type]) => [
    { name: `huge-${name}`, extent: huge, ...type },
    { name: `many-${name}`, extent: many, ...type },
  ]),
  {
    name: 'pending',
    extent: huge,
    fill: [...STREAM.fill, 'XGROUP CREATE $key g 0', 'XREADGROUP GROUP g c STREAMS $key >'],
    walks: walks.PENDING_WALKS,
    counts: [...STREAM.counts, 'XPENDING $key g'],
  },
  {
    name: 'groups',
    // Half of the items are groups, and half are consumers.
    extent: (items) => huge(items / 2),
    fill: [
      'XGROUP CREATE $key g 0 MKSTREAM',
      '[XGROUP CREATE $key $m 0]',
      '[XGROUP CREATECONSUMER $key g $m]',
    ],
    walks: walks.GROUP_WALKS,
    counts: ['XINFO GROUPS $key'],
  },
];
