// What applications ask of a shard, with the settings that they usually have. Keys are skewed, and values have many sizes.

export type Command = readonly (string | number)[];

export interface Workload {
  readonly directives: readonly string[];
  readonly perSecond: number;
  /** The commands that make the data before the load. */
  readonly fillCount: number;
  fill(i: number): Command;
  /** The load draws evenly from all of these. */
  readonly reads: readonly (() => Command)[];
  readonly writes: readonly (() => Command)[];
  readonly feature?: 'durable' | 'tls' | 'proxy';
  /** Our nodes get this preset, and `directives` give Valkey the same settings. */
  readonly preset?: 'store' | 'cache';
}

const KEYS = 200_000;
const STREAMS = 20;
const TEXT = JSON.stringify(
  Array.from({ length: 3000 }, (_, id) => ({ id, token: Math.random().toString(36), ok: true })),
);

/** Half of the draws go to an eighth of the numbers. */
const popular = (count: number): number => Math.floor(count * Math.random() ** 3);

/** Lengths are spread evenly over the orders of magnitude. */
function text(lengthMin: number, lengthMax: number): string {
  const start = Math.floor(Math.random() * (TEXT.length - lengthMax));
  return TEXT.slice(start, start + lengthMin * (lengthMax / lengthMin) ** Math.random());
}

const cache: Workload = {
  directives: ['--maxmemory', '200mb', '--maxmemory-policy', 'allkeys-lru'],
  perSecond: 4000,
  fillCount: KEYS / 4,
  fill: (i) => ['SET', `page:${i}`, text(100, 30_000), 'EX', 3600],
  reads: Array(3).fill(() => ['GET', `page:${popular(KEYS)}`]),
  writes: [() => cache.fill(popular(KEYS))],
};

const sessions: Workload = {
  directives: ['--appendonly', 'yes'],
  perSecond: 4000,
  fillCount: KEYS,
  fill: (i) => ['HSET', `session:${i}`, 'user', i, 'seen', Date.now(), 'cart', text(20, 600)],
  reads: Array(2).fill(() => ['HGETALL', `session:${popular(KEYS)}`]),
  writes: [() => sessions.fill(popular(KEYS)), () => ['EXPIRE', `session:${popular(KEYS)}`, 1800]],
};

const event = (i: number): Command => [
  ...`XADD log:${i} MAXLEN ~ 10000 * body`.split(' '),
  text(100, 2000),
];

const streams: Workload = {
  directives: ['--appendonly', 'yes'],
  perSecond: 3000,
  fillCount: KEYS,
  fill: (i) =>
    i < STREAMS ? `XGROUP CREATE log:${i} all $ MKSTREAM`.split(' ') : event(i % STREAMS),
  reads: [],
  writes: [
    () => event(popular(STREAMS)),
    () => `XREADGROUP GROUP all worker COUNT 2 NOACK STREAMS log:${popular(STREAMS)} >`.split(' '),
  ],
};

export const WORKLOADS: Readonly<Record<string, Workload>> = {
  cache,
  sessions,
  streams,
  durable: { ...sessions, feature: 'durable' },
  tls: { ...sessions, feature: 'tls' },
  proxy: { ...sessions, feature: 'proxy' },
};

export const PRESET_WORKLOADS: Readonly<Record<string, Workload>> = {
  store: {
    ...sessions,
    directives: [...sessions.directives, '--appendfsync', 'always'],
    feature: 'durable',
    preset: 'store',
  },
  cache: { ...cache, feature: 'durable', preset: 'cache' },
};
