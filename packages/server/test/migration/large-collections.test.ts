// Large collections that move with their slot while clients change them.

import { type Random, seededRandom } from '@slotmesh/machine';
import { describe, expect, it } from 'vitest';
import { keyOf, Moving, plain, SOURCE, TARGET } from '../support/moving.ts';

const SEEDS = Number(process.env.SLOTMESH_SEEDS ?? 6);
const STEPS = 60;
const REPLICA_OF_TARGET = 4;
const ELEMENTS = 3000;
const FUTURE_MS = 4_102_444_800_000;
/** Long enough that a collection of them is large. */
const element = (i: number): string => `element ${i} ${'x'.repeat(20)}`;
const elements = Array.from({ length: ELEMENTS }, (_, i) => element(i));

const [LIST, SET, SORTED_SET, HASH, STREAM] = ['list', 'set', 'zset', 'hash', 'stream'].map(
  (name) => keyOf(0, 0) + name,
);
/** Smaller keys of the same slot, that commands use together with the large ones. */
const [OTHER_LIST, OTHER_SET, OTHER_SORTED_SET, TEXT] = ['list 2', 'set 2', 'zset 2', 'text'].map(
  (name) => keyOf(0, 0) + name,
);
const KEYS = [LIST, SET, SORTED_SET, HASH, STREAM, OTHER_LIST, OTHER_SET, OTHER_SORTED_SET, TEXT];

/** A key that takes long to copy, so that the migration does not end too early. */
const LAST = keyOf(1, 0);

/** 0: no limit. */
function setRate(moving: Moving, bytesPerSecond: number): void {
  moving.call(SOURCE, 'CONFIG', 'SET', 'slotmesh-slot-migration-rate', `${bytesPerSecond}`);
}

/** Creates the large collections, and begins a migration that takes seconds. */
function begin(): Moving {
  const moving = new Moving(1, 2);
  for (const key of [...KEYS.slice(0, 5), LAST]) send(moving, SOURCE, creation(key));
  moving.call(SOURCE, 'PEXPIREAT', SET, `${FUTURE_MS}`);
  for (let i = 0; i < ELEMENTS; i += 100) {
    moving.call(SOURCE, 'HPEXPIREAT', HASH, `${FUTURE_MS + i}`, 'FIELDS', '1', element(i));
  }
  setRate(moving, 200_000);
  expect(moving.migrate(1)).toBe('OK');
  return moving;
}

function creation(key: string): readonly (readonly string[])[] {
  const numbered = elements.flatMap((text, i) => [`${i / 4}`, text]);
  if (key === LIST) return [['RPUSH', key, ...elements]];
  if (key === SET) return [['SADD', key, ...elements]];
  if (key === SORTED_SET) return [['ZADD', key, ...numbered]];
  if (key === HASH) return [['HSET', key, ...numbered.toReversed()]];
  if (key === LAST) return [['RPUSH', key, ...Array(20).fill('x'.repeat(200_000))]];
  const entries = elements.map((text) => ['XADD', key, '*', 'field', text]);
  // Some of the pending entries are no longer in the stream.
  const read = ['XREADGROUP', 'GROUP', 'group', 'first', 'COUNT', '9', 'STREAMS', key, '>'];
  return [
    ...entries,
    ['XGROUP', 'CREATE', key, 'group', '0'],
    read,
    ['XTRIM', key, 'MAXLEN', `${ELEMENTS - 5}`],
  ];
}

/** Sends commands to a node together, and returns the replies. */
function send(moving: Moving, node: number, commands: readonly (readonly string[])[]): unknown[] {
  const client = moving.cluster.connect(node);
  const replies: unknown[] = [];
  for (const command of commands) client.send(command, (reply) => replies.push(plain(reply)));
  while (replies.length < commands.length) moving.cluster.advance(1);
  client.close();
  return replies;
}

/** Everything that a node tells about the keys. */
function stateOf(moving: Moving, node: number): unknown {
  const questions = KEYS.flatMap((key) => [
    ['DEBUG', 'DIGEST-VALUE', key],
    ['OBJECT', 'ENCODING', key],
    ['PEXPIRETIME', key],
  ]);
  questions.push(['HPEXPIRETIME', HASH, 'FIELDS', `${ELEMENTS}`, ...elements]);
  questions.push(['XINFO', 'GROUPS', STREAM]);
  const pending = ['XPENDING', STREAM, 'group', '-', '+', '1000'];
  const [, entries, ...replies] = send(moving, node, [['READONLY'], pending, ...questions]);
  return {
    // Without the time since they were delivered.
    pending:
      Array.isArray(entries) && entries.map(([id, consumer, , count]) => [id, consumer, count]),
    facts: questions.map((question, i) => [question.slice(0, 3).join(' '), replies[i]]),
  };
}

/** Waits for the end of the migration without further writes. The target and its replica must have the same keys as the source had. */
function expectSame(moving: Moving): void {
  const before = stateOf(moving, SOURCE);
  expect(moving.latest(SOURCE).state).toMatch(/ing$/);
  setRate(moving, 0);
  expect(moving.until('success', 'failed')).toMatchObject({ state: 'success', message: '' });
  moving.cluster.agree();
  expect(stateOf(moving, TARGET)).toEqual(before);
  expect(stateOf(moving, REPLICA_OF_TARGET)).toEqual(before);
}

it('large collections arrive in parts, with all that they have', () => {
  const moving = begin();
  moving.cluster.advance(500);
  expectSame(moving);
});

it('parts whose confirmation is lost are not added twice', () => {
  const moving = begin();
  for (let i = 0; i < 4; i++) {
    moving.cluster.advance(300);
    moving.call(SOURCE, 'HINCRBY', HASH, 'counter', '1');
    moving.cluster.setCut(SOURCE, TARGET, true);
    moving.cluster.advance(15_000);
    moving.cluster.setCut(SOURCE, TARGET, false);
  }
  expectSame(moving);
});

/** Commands that change the keys, each of them in a way that depends on what was there before. */
function changes(random: Random): readonly (readonly string[])[] {
  const i = random.below(ELEMENTS);
  const text = element(i);
  const number = `${random.below(ELEMENTS)}`;
  const later = `${FUTURE_MS + i}`;
  return [
    ['HSET', HASH, text, number],
    ['HDEL', HASH, text, element(i + 1)],
    ['HINCRBY', HASH, 'counter', number],
    ['HPEXPIREAT', HASH, later, 'FIELDS', '1', text],
    ['HPERSIST', HASH, 'FIELDS', '1', text],
    ['SREM', SET, text],
    ['SPOP', SET, '3'],
    ['SMOVE', SET, OTHER_SET, text],
    ['SMOVE', OTHER_SET, SET, text],
    ['SDIFFSTORE', OTHER_SET, SET, OTHER_SET],
    ['ZINCRBY', SORTED_SET, number, text],
    ['ZPOPMIN', SORTED_SET],
    ['ZRANGESTORE', OTHER_SORTED_SET, SORTED_SET, '0', '5'],
    ['LSET', LIST, '-1', number],
    ['LINSERT', LIST, 'BEFORE', text, number],
    ['LREM', LIST, '1', text],
    ['LPUSH', LIST, text],
    ['LMOVE', LIST, OTHER_LIST, 'LEFT', 'RIGHT'],
    ['RPOPLPUSH', OTHER_LIST, LIST],
    ['XADD', STREAM, 'MAXLEN', '~', '2000', '*', 'field', number],
    ['XADD', STREAM, 'MAXLEN', '~', '100', 'LIMIT', '200', '*', 'field', number],
    ['XREADGROUP', 'GROUP', 'group', number, 'COUNT', '5', 'STREAMS', STREAM, '>'],
    ['XAUTOCLAIM', STREAM, 'group', 'claims', '0', '0', 'COUNT', '3'],
    ['XTRIM', STREAM, 'MAXLEN', '1000'],
    ['XTRIM', STREAM, 'MAXLEN', '2500', 'ACKED'],
    ['XADD', STREAM, 'DELREF', 'MAXLEN', '2900', '*', 'field', number],
    ['XREADGROUP', 'GROUP', 'group', 'claims', 'STREAMS', STREAM, '0'],
    [
      'XREADGROUP',
      'GROUP',
      'group',
      number,
      'CLAIM',
      '0',
      'COUNT',
      '2',
      'NOACK',
      'STREAMS',
      STREAM,
      '>',
    ],
    ['ZUNIONSTORE', OTHER_SORTED_SET, '2', SORTED_SET, SET, 'AGGREGATE', 'COUNT'],
    ['APPEND', TEXT, number],
    ['PEXPIREAT', HASH, later],
    ['PERSIST', SET],
  ];
}

/** Commands after which a key is another one. */
const REPLACEMENTS: readonly (readonly string[])[] = [
  ['RENAME', SET, OTHER_SET],
  ['RENAME', OTHER_SET, SET],
  ['COPY', SORTED_SET, OTHER_SORTED_SET, 'REPLACE'],
  ['DEL', LIST, OTHER_LIST],
  ['UNLINK', HASH],
  ['SET', HASH, 'a string'],
  ['PEXPIRE', SORTED_SET, '1'],
  ['CLUSTER', 'FLUSHSLOT', '0'],
  ['CLUSTER', 'FLUSHSLOT', '1'],
];

const CALL_ALL = `for _, call in ipairs(cjson.decode(ARGV[1])) do redis.pcall(unpack(call)) end`;
/** The replicas of the source are not told of the last change. */
const CALL_SECRETLY = `${CALL_ALL} redis.set_repl(redis.REPL_NONE) redis.pcall('HSET', KEYS[1], 'secret', ARGV[1])`;

/** Changes the keys in one of the ways in which clients do that. */
function change(moving: Moving, random: Random): void {
  const some = Array.from({ length: 1 + random.below(4) }, () => {
    const all = changes(random);
    return all[random.below(all.length)];
  });
  switch (random.below(4)) {
    case 0:
      send(moving, SOURCE, [['MULTI'], ...some, ['EXEC']]);
      break;
    case 1: {
      const script = random.below(3) === 0 ? CALL_SECRETLY : CALL_ALL;
      moving.call(SOURCE, 'EVAL', script, '1', HASH, JSON.stringify(some));
      break;
    }
    default:
      send(moving, SOURCE, some);
  }
}

describe('large collections are the same at the target', () => {
  it.each(Array.from({ length: SEEDS }, (_, seed) => seed))('seed %i', (seed) => {
    const random = seededRandom(seed);
    const moving = begin();
    for (let step = 0; step < STEPS; step++) {
      if (random.below(5) === 0) setRate(moving, random.below(2) === 0 ? 50_000 : 1_000_000);
      change(moving, random);
      if (random.below(15) === 0) moving.breakConnection();
      if (random.below(15) === 0) {
        const replacement = REPLACEMENTS[random.below(REPLACEMENTS.length)];
        const created = KEYS.slice(0, 5).filter(() => random.below(3) === 0);
        send(moving, SOURCE, [replacement, ...[...created, LAST].flatMap(creation)]);
      }
      moving.cluster.advance(random.below(100));
    }
    expectSame(moving);
  });
});
