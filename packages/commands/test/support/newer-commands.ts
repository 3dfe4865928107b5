// Generated commands with the options that came after Redis 7.0, for the server that has them. Times are absolute or far away.

import { grownFrom } from './compare-with-redis.ts';
import { STREAM_QUESTIONS } from './stream-state.ts';
import type { TestCommand } from './transcript.ts';

const POOLS = {
  KEY: ['a', 'b', 'c', 'a', 'b', 'c', 'list'],
  VALUE: ['1', '-7', '2.5', 'w', '', 'a longer value: \xff\x00\x80', '9223372036854775807'],
  // Of `w`, in both cases, and of nothing that is stored.
  HASH: ['aceee8f5de193e29', 'ACEEE8F5DE193E29', '0000000000000000'],
  COMPARE: ['IFEQ', 'IFNE'],
  DCOMPARE: ['IFDEQ', 'IFDNE'],
  PRESENCE: ['NX', 'XX'],
  SECONDS: ['4102444800', '4102448400', '4102531200', '0', 'x'],
  WHOLE: ['0', '1', '-3', '10', '100', '9223372036854775807', '-9223372036854775808', 'x'],
  FLOAT: ['0.1', '-2.5', '3', '1e3', '-1e3', 'inf', 'x'],
  BITS: ['DIFF', 'DIFF1', 'ANDOR', 'ONE', 'AND', 'OR', 'XOR', 'NOT'],
  ZSET: ['y', 'z', 'out', 'set', 'none'],
  MEMBER: ['m', 'n', 'o', 'p', 'q'],
  SCORE: ['0', '1', '2.5', '-4', 'inf'],
  JOIN: ['COUNT', 'COUNT', 'SUM', 'MAX'],
  DEGREES: ['-3', '-1.25', '0.5', '1', '2.75', '4', '9'],
  FIELD: ['f', 'g', 'h'],
  ORDER: ['GT', 'LT'],
  STREAM: ['s', 's', 's', 't'],
  GROUP_: ['g', 'g', 'h'],
  CONSUMER: ['alice', 'bob'],
  POLICY: ['KEEPREF', 'DELREF', 'ACKED', 'ACKED'],
  MODE: ['SILENT', 'FAIL', 'FATAL'],
  FEW: ['1', '2', '4', '12'],
  ID: Array.from({ length: 30 }, (_, i) => `1-${i}`),
};

const STRINGS_OF_BOTH = [
  'SET KEY VALUE',
  'SET KEY VALUE EXAT SECONDS',
  'DEL KEY',
  'RPUSH list a',
  'SET KEY VALUE IFEQ VALUE',
  'SET KEY VALUE IFEQ VALUE GET KEEPTTL',
  'SET KEY VALUE EXAT SECONDS IFEQ VALUE',
  'MSETEX 2 KEY VALUE KEY VALUE',
  'MSETEX 2 KEY VALUE KEY VALUE PRESENCE EXAT SECONDS',
  'MSETEX 1 KEY VALUE KEEPTTL PRESENCE',
  'MSETEX 1 KEY VALUE KEEPTTL EXAT SECONDS',
  'GET KEY',
  'EXPIRETIME KEY',
];
const STREAMS_READ = [
  'XADD STREAM 1-* a b',
  'XADD STREAM 1-* a b',
  'XGROUP CREATE STREAM GROUP_ 0 MKSTREAM',
  'XREADGROUP GROUP GROUP_ CONSUMER COUNT FEW STREAMS STREAM >',
  'XACK STREAM GROUP_ ID ID ID ID',
  'XPENDING STREAM GROUP_',
  'XPENDING STREAM GROUP_ - + 100',
  'XINFO GROUPS STREAM',
];
const STREAMS_DELETE = [
  'XADD STREAM POLICY MAXLEN 12 1-* a b',
  'XADD STREAM MINID ID POLICY 1-* a b',
  'XTRIM STREAM MAXLEN FEW POLICY',
  'XTRIM STREAM POLICY MINID ID',
  'XDELEX STREAM POLICY IDS 2 ID ID',
  'XDELEX STREAM IDS FEW ID',
  'XACKDEL STREAM GROUP_ POLICY IDS 3 ID ID ID',
  'XACKDEL STREAM GROUP_ IDS 1 ID POLICY',
  'XRANGE STREAM - +',
];
const STREAMS_RELEASE = [
  'XNACK STREAM GROUP_ MODE IDS 2 ID ID',
  'XNACK STREAM GROUP_ MODE IDS 1 ID FORCE',
  'XNACK STREAM GROUP_ MODE RETRYCOUNT WHOLE IDS FEW ID',
  'XCLAIM STREAM GROUP_ CONSUMER 999999 ID ID',
  'XAUTOCLAIM STREAM GROUP_ CONSUMER 999999 0 COUNT 1',
  'XINFO CONSUMERS STREAM GROUP_',
];

/** Templates by topic. A word that names a pool stands for any of its words. */
export const OF_REDIS = {
  strings: [
    ...STRINGS_OF_BOTH,
    'SET KEY VALUE COMPARE VALUE GET',
    'SET KEY VALUE PRESENCE COMPARE VALUE',
    'SET KEY VALUE DCOMPARE HASH',
    'SET KEY VALUE DCOMPARE VALUE',
    'DELEX KEY',
    'DELEX KEY COMPARE VALUE',
    'DELEX KEY DCOMPARE HASH',
    'DELEX KEY VALUE VALUE',
    'DELEX KEY COMPARE',
    'DIGEST KEY',
    'BITOP BITS KEY KEY',
    'BITOP BITS KEY KEY KEY',
    'BITOP BITS KEY KEY KEY KEY KEY',
  ],
  counters: [
    'SET KEY WHOLE',
    'DEL KEY',
    'RPUSH list a',
    'INCREX KEY',
    'INCREX KEY BYINT WHOLE UBOUND WHOLE',
    'INCREX KEY BYINT WHOLE LBOUND WHOLE UBOUND WHOLE SATURATE',
    'INCREX KEY SATURATE BYINT WHOLE EXAT SECONDS',
    'INCREX KEY ENX EXAT SECONDS',
    'INCREX KEY PXAT 1',
    'INCREX KEY PERSIST',
    'INCREX KEY PERSIST ENX',
    'INCREX KEY BYFLOAT FLOAT',
    'INCREX KEY LBOUND FLOAT BYFLOAT FLOAT',
    'INCREX KEY BYFLOAT FLOAT UBOUND FLOAT SATURATE',
    'GET KEY',
    'EXPIRETIME KEY',
  ],
  'sorted sets': [
    'ZADD y SCORE MEMBER',
    'ZADD z SCORE MEMBER SCORE MEMBER',
    'ZREM z MEMBER MEMBER',
    'SADD set MEMBER',
    'ZUNIONSTORE out 2 ZSET ZSET AGGREGATE JOIN',
    'ZINTERSTORE out 2 ZSET ZSET AGGREGATE COUNT WEIGHTS SCORE SCORE AGGREGATE JOIN',
    'ZUNION 3 ZSET ZSET ZSET WEIGHTS SCORE SCORE 1 AGGREGATE COUNT WITHSCORES',
    'ZINTER 2 ZSET ZSET AGGREGATE COUNT WITHSCORES',
    'ZRANK ZSET MEMBER WITHSCORE',
    'ZREVRANK ZSET MEMBER WITHSCORE',
    'ZRANK ZSET MEMBER MEMBER',
    'WAITAOF WHOLE 0 0',
    "EVAL return{redis.call('wait',1,0),redis.call('waitaof',0,1,0)} 0",
  ],
  'removed entries': [...STREAMS_READ, ...STREAMS_READ, ...STREAMS_DELETE],
  'released entries': [...STREAMS_READ, ...STREAMS_RELEASE],
} as const;

export const OF_VALKEY = {
  strings: [
    ...STRINGS_OF_BOTH,
    'DELIFEQ KEY VALUE',
    'MSETEX WHOLE KEY VALUE',
    'SET KEY VALUE IFEQ VALUE PRESENCE',
    'SET KEY VALUE EXAT 1',
  ],
  polygons: [
    'GEOADD y DEGREES DEGREES MEMBER',
    'GEOSEARCH y BYPOLYGON 3 DEGREES DEGREES DEGREES DEGREES DEGREES DEGREES WITHDIST',
    'GEOSEARCH y BYPOLYGON 4 -5 -5 DEGREES 10 10 DEGREES 10 -5 DESC COUNT 3',
    'GEOSEARCH y BYPOLYGON WHOLE 1 1 2 2 3 3',
    'GEOSEARCH y FROMLONLAT 1 1 BYPOLYGON 3 1 1 2 2 3 3',
    'GEOSEARCH y BYPOLYGON 3 1 1 2 2 3 3 BYRADIUS 1 m',
    'GEOSEARCHSTORE out ZSET BYPOLYGON 4 -5 -5 DEGREES 10 10 DEGREES 10 -5',
  ],
  fields: [
    'HSET hash FIELD VALUE',
    'DEL hash',
    'HSETEX hash PRESENCE FIELDS 1 FIELD VALUE',
    'HSETEX hash PRESENCE FNX EXAT 4102444800 FIELDS 2 FIELD VALUE FIELD VALUE',
    'HSETEX hash KEEPTTL FIELDS 1 FIELD VALUE',
    'HEXPIREAT hash 4102448400 XX ORDER FIELDS 2 FIELD FIELD',
    'HEXPIREAT hash 4102531200 FIELDS 1 FIELD',
    'HGETEX hash EXAT 4102444800 FIELDS 1 FIELD',
    'HGETEX hash PERSIST FIELDS 1 FIELD',
    'HGETDEL hash FIELDS 1 FIELD',
    'HINCRBYFLOAT hash FIELD 0.5',
    'HEXPIRETIME hash FIELDS 3 f g h',
  ],
} as const;

/** Commands whose replies depend on the clock or on what we do not keep. Only their effects are compared. */
export const CLAIMS_AND_TRIMS: readonly string[] = [
  ...STREAMS_READ,
  ...STREAMS_READ,
  ...STREAMS_RELEASE,
  'XREADGROUP GROUP GROUP_ CONSUMER CLAIM 0 COUNT FEW STREAMS STREAM >',
  'XREADGROUP GROUP GROUP_ CONSUMER CLAIM 999999 NOACK STREAMS STREAM >',
  'XADD STREAM POLICY MAXLEN ~ 12 1-* a b',
  'XTRIM STREAM MAXLEN ~ FEW LIMIT 12 POLICY',
  'XACKDEL STREAM GROUP_ IDS 1 ID',
];
export const PRODUCERS: readonly string[] = [
  'XADD u IDMP CONSUMER MEMBER * a b',
  'XADD u IDMPAUTO CONSUMER MAXLEN 12 * a MEMBER',
  'XCFGSET u IDMP-MAXSIZE FEW',
  'XADD s 1-* a b',
  'XIDMPRECORD s CONSUMER MEMBER ID',
];

export const grow = (templates: readonly string[], seed: number, count = 300): TestCommand[] =>
  grownFrom(templates, POOLS, { seed, count });

/** The questions for everything that the commands write, except fields that expire, which Redis 7.0 does not have. */
export const QUESTIONS: readonly TestCommand[] = [
  ...['a', 'b', 'c', 'list'].flatMap((key) => [
    ['GET', key],
    ['PEXPIRETIME', key],
  ]),
  ...['y', 'z', 'out'].map((key) => ['ZRANGE', key, '0', '-1', 'WITHSCORES']),
  ['HMGET', 'hash', ...POOLS.FIELD],
  ...STREAM_QUESTIONS,
];

/**
 * Leaves out what Redis 8.8 keeps from its replicas: an XDELEX that only takes a deleted entry off the lists of pending entries, and
 * consumers that are created by claiming nothing.
 */
export function replicatedByRedis(command: TestCommand): TestCommand[] {
  const [name, key, group, consumer] = command;
  if (/^XDELEX,.*DELREF/.test(command.join())) return [];
  const isClaim = /^X(AUTO)?CLAIM$/.test(String(name));
  return isClaim ? [['XGROUP', 'CREATECONSUMER', key, group, consumer], command] : [command];
}
