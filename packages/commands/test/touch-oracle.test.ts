// The keys that routing is told of are the keys that a command touches: every one, and no other. A keyspace that writes
// down what it is asked for is held against COMMAND GETKEYS, for random arguments of every command with keys.

import type { Database } from '@slotmesh/keyspace';
import { MemoryKeyspace } from '@slotmesh/keyspace';
import { dumpPayload } from '@slotmesh/rdb';
import fc from 'fast-check';
import { expect, test } from 'vitest';
import { CommandProcessor } from '../src/index.ts';
import { SERVED_COMMANDS } from '../src/served-commands.ts';
import { TestNode } from './support/test-node.ts';

/** Every method that takes a key, with the place of the key's range among its arguments. */
const KEYED = new Set([
  'find',
  'setString',
  'setValue',
  'setCollection',
  'createCollection',
  'copyFound',
  'detach',
  'attach',
  'reshape',
  'setExpiry',
  'delete',
]);

function recording(database: Database, touched: Set<string>): Database {
  return new Proxy(database, {
    get(target, name) {
      const value = Reflect.get(target, name);
      if (typeof value !== 'function') return value;
      return (...args: unknown[]) => {
        if (KEYED.has(String(name))) {
          const [, bytes, start, end] = args as [number, Uint8Array, number, number];
          touched.add(Buffer.from(bytes.subarray(start, end)).toString('latin1'));
        }
        return Reflect.apply(value, target, args);
      };
    },
    set: (target, name, value) => Reflect.set(target, name, value),
  });
}

const REFUSED_TO_CLIENTS = ['xcfgset', 'xidmprecord'];
const commands = SERVED_COMMANDS.table.all.filter(
  ({ keys, fullName }) =>
    !REFUSED_TO_CLIENTS.includes(fullName) &&
    keys.length > 0 &&
    !keys.some(({ flags }) => flags === 'not_key'),
);
const NUMBERS = ['0', '1', '5', '-1', '100', '#1'];
const WORDS =
  'NX XX GET EX PX KEEPTTL PERSIST GT LT AND OR NOT SET INCRBY OVERFLOW SAT i8 u5 BIT LEN IDX DB REPLACE';
/** What RESTORE takes: arguments are texts here, so it must be a payload without bytes above 127. */
const PAYLOAD = (() => {
  for (let i = 0; ; i++) {
    const bytes = Buffer.from(`value ${i}`);
    const payload = dumpPayload({ type: 'string', bytes, start: 0, end: bytes.length });
    if (payload.every((byte) => byte < 0x80)) return Buffer.from(payload).toString('latin1');
  }
})();
const argument = fc.oneof(
  { weight: 1, arbitrary: fc.constant(PAYLOAD) },
  { weight: 3, arbitrary: fc.constantFrom('k1', 'k2', 'k3', 'list', 'stream') },
  { weight: 3, arbitrary: fc.constantFrom(...NUMBERS) },
  { weight: 2, arbitrary: fc.constantFrom(...WORDS.split(' ')) },
  { weight: 1, arbitrary: fc.string({ maxLength: 3 }) },
);
const anyArguments = fc.array(argument, { minLength: 1, maxLength: 6, size: 'max' });
/** Commands on fields that expire need several words in the right places. */
const fieldArguments = fc
  .constantFrom('k3 FIELDS 1 f', 'k3 100 FIELDS 1 f', 'k3 FIELDS 1 f v')
  .map((line) => line.split(' '));
const argumentList = fc.oneof(
  { weight: 40, arbitrary: anyArguments },
  { weight: 1, arbitrary: fieldArguments },
);

const node = new TestNode();
const touched = new Set<string>();
{
  const plain = new MemoryKeyspace({ databases: 16, bySlot: false, hashKey: { low: 3, high: 4 } });
  const databases = plain.databases.map((database) => recording(database, touched));
  const keyspace = new Proxy(plain, {
    get(target, name) {
      if (name === 'databases') return databases;
      const value = Reflect.get(target, name);
      return typeof value === 'function' ? value.bind(target) : value;
    },
    set: (target, name, value) => Reflect.set(target, name, value),
  });
  Object.assign(node, { processor: new CommandProcessor({ ...node.ports, keyspace }) });
}
const READ_KEY = "return redis.call('GET', KEYS[1])";
const READ_KEY_SHA = node.connect().run('SCRIPT', 'LOAD', READ_KEY).split('\r\n')[1];
node.connect().run(
  ...['FUNCTION', 'LOAD'],
  `#!lua name=test
redis.register_function{function_name='read', callback=function(KEYS) ${READ_KEY} end, flags={'no-writes'}}`,
);

/** Keys that were touched, and keys that COMMAND GETKEYS declares; null where the command was refused. */
function keysOf(
  name: string,
  args: readonly string[],
): { touched: string[]; declared: string[] } | null {
  const client = node.connect();
  const other = node.connect();
  try {
    client.run('FLUSHALL');
    client.run('MSET', 'k1', '5', 'k2', 'five', '0', '7');
    client.run('ZADD', 'zset', '1', 'a');
    client.run('XGROUP', 'CREATE', 'stream', 'g', '0', 'MKSTREAM');
    client.run('RPUSH', 'list', 'a');
    client.run('PFADD', 'hll', 'a');
    touched.clear();
    const reply = client.run(...name.split('|'), ...args);
    if (reply.startsWith('-')) return null;
    const found = [...touched];
    const declared = other
      .run('COMMAND', 'GETKEYS', ...name.split('|'), ...args)
      .split('\r\n')
      .slice(2, -1)
      .filter((_, i) => i % 2 === 0);
    return { touched: found, declared };
  } finally {
    // The first one may wait for a key.
    for (const { session } of [client, other]) node.processor.disconnect(session);
  }
}

test('keys touched are keys declared', () => {
  expect(commands.length).toBeGreaterThan(50);
  let compared = 0;
  fc.assert(
    fc.property(fc.constantFrom(...commands), argumentList, ({ fullName }, args) => {
      const keys = keysOf(fullName, args);
      if (keys === null) return;
      for (const key of keys.touched) expect(keys.declared).toContain(key);
      compared++;
    }),
    { numRuns: 10_000 },
  );
  expect(compared).toBeGreaterThan(1000);
});

/** Commands with words that random arguments hardly ever have in the right places. */
const EXAMPLES: readonly string[] = [
  `evalsha ${READ_KEY_SHA} 1 k1`,
  `evalsha_ro ${READ_KEY_SHA} 1 k1`,
  'fcall read 1 k1',
  'fcall_ro read 1 k1',
  'blmove list k3 LEFT RIGHT 0',
  'lmovem list k3 LEFT RIGHT',
  'blmovem list k3 LEFT RIGHT 0',
  'zmove zset k3 MIN',
  'bzmove zset k3 MIN 0',
  'zmovemember zset k3 MEMBERS 1 a',
  'blmpop 0 2 k3 list LEFT',
  'pfdebug ENCODING hll',
  'linsert list BEFORE a b',
  'lmove list k3 LEFT RIGHT',
  'lmpop 2 k3 list LEFT',
  'lset list 0 b',
  'zmpop 2 k3 k4 MIN',
  'bzmpop 1 2 k3 k4 MIN',
  'zunion 2 k3 k4',
  'zinter 2 k3 k4',
  'zdiff 2 k3 k4',
  'zintercard 2 k3 k4',
  'zlexcount k3 - +',
  'zrangebylex k3 - +',
  'zrevrangebylex k3 + -',
  'zremrangebylex k3 - +',
  'geoadd k3 1 1 a',
  'geosearch k3 FROMLONLAT 1 1 BYRADIUS 1 m',
  'geosearchstore k3 k4 FROMLONLAT 1 1 BYRADIUS 1 m',
  'georadius k3 1 1 1 m STORE k4',
  'georadius_ro k3 1 1 1 m',
  'georadiusbymember k3 x 1 m STOREDIST k4',
  'georadiusbymember_ro k3 x 1 m',
  'xadd stream * a b',
  'xautoclaim stream g c 0 0',
  'xclaim stream g c 0 1',
  'xgroup|create stream h 0',
  'xgroup|createconsumer stream g c',
  'xgroup|delconsumer stream g c',
  'xgroup|destroy stream g',
  'xgroup|setid stream g 0',
  'xinfo|consumers stream g',
  'xinfo|groups stream',
  'xinfo|stream stream',
  'xpending stream g',
  'xread STREAMS stream 0',
  'xreadgroup GROUP g c STREAMS stream >',
  'xsetid stream 5',
  'xtrim stream MAXLEN 5',
  'xdelex stream IDS 1 1',
  'xackdel stream g IDS 1 1',
  'xnack stream g FAIL IDS 1 1',
  'msetex 2 k1 a k2 b',
];

/** A command need not look at every key each time: COPY without REPLACE, for one, where there is nothing to copy. */
test('keys declared are keys touched, for some arguments of every command', () => {
  const untouched = commands.filter(({ fullName }) => {
    const isComplete = (args: readonly string[]): boolean => {
      const keys = keysOf(fullName, args);
      return keys !== null && new Set(keys.declared).size === keys.touched.length;
    };
    // Most commands need few samples.
    const isExample = EXAMPLES.some((line) => {
      const [name, ...args] = line.split(' ');
      return name === fullName && isComplete(args);
    });
    return !isExample && !fc.sample(argumentList, { numRuns: 1000, seed: 1 }).some(isComplete);
  });
  expect(untouched.map(({ fullName }) => fullName)).toEqual([]);
});
