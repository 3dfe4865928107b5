// Through the proxy, a single shard answers as one plain server does.

import { seededRandom } from '@slotmesh/machine';
import { MemoryServers } from '@slotmesh/memory-host';
import { expect, it } from 'vitest';
import { shown } from '../support/operator.ts';
import { last, oneShard, replies } from '../support/single-shard.ts';
import { VirtualClient } from '../support/virtual-proxy.ts';

/** K stands for a random key, and N for a database. */
const QUEUED = [
  ...['SET K 1', 'INCR K', 'GET K', 'RPUSH K 1 2', 'ZADD K 1 m', 'SADD K m', 'XADD K 1-* f v'],
  ...['DEL K K', 'MGET K K', 'MSET K 1 K 2', 'MSETNX K 1 K 2', 'RENAME K K', 'PUBLISH K x'],
  ...['LMOVE K K LEFT RIGHT', 'ZUNIONSTORE K 2 K K', 'SORT K BY w* GET w*', 'MSET w1 2 w2 1'],
  ...['SELECT N', 'SELECT N', 'SELECT 16', 'MOVE K N', 'COPY K K DB N', 'SWAPDB N N', 'FLUSHDB'],
  ...['DBSIZE', 'KEYS a', 'UNWATCH', 'PING', 'SCRIPT EXISTS 0', 'PUBSUB NUMSUB x'],
  ...['BLPOP K K K 0.01', 'BZPOPMIN K K 0.01', 'LMPOP 2 K K LEFT', 'XREAD STREAMS K K 0 0'],
  "EVAL return(redis.call('exists',KEYS[1],KEYS[2],'c')) 2 K K",
  "EVAL return(#redis.call('keys','*')) 0",
  "EVAL redis.call('select',1);return(redis.call('dbsize')) 1 K",
];
const OTHERS = [
  'WATCH K K',
  'WATCH K',
  'XREAD BLOCK 10 STREAMS K K $ $',
  "EVAL return(redis.call('flushall')) 0",
];
const KEYS = ['a', 'b', 'c', 'd'];

it.each([
  ['2', {}],
  ['3', { crossSlot: true, splitWrites: false }],
])('random commands in RESP%s with %o', (protocol, settings) => {
  const random = seededRandom(Number(protocol));
  const pick = (list: readonly string[]) => list[random.below(list.length)];
  const plain = new MemoryServers(1);
  plain.nodes[0].start();
  plain.advance(100);
  const scene = oneShard('ON', settings);
  // The two clients share their connections to the node.
  const pairs = [0, 1].map(() => [scene.connect(), new VirtualClient(plain, plain.nodes[0])]);
  const compare = (pair: readonly VirtualClient[], line: string): void => {
    const args = line
      .split(' ')
      .map((word) => (word === 'K' ? pick(KEYS) : word === 'N' ? pick(['0', '1', '15']) : word));
    const [seen, expected] = pair.map((client) => shown(client.call(...args)));
    expect(seen, args.join(' ')).toEqual(expected);
  };
  for (const client of pairs.flat()) client.call('HELLO', protocol);
  for (let i = 0; i < 800; i++) {
    const pair = pairs[random.below(2)];
    const line = pick([...OTHERS, ...OTHERS, ...QUEUED]);
    // A watch cannot follow the client into another database.
    if (line.startsWith('SELECT')) compare(pair, 'UNWATCH');
    compare(pair, line);
    if (random.below(3) > 0) continue;
    compare(pair, 'MULTI');
    for (let count = random.below(6); count > 0; count--) compare(pair, pick(QUEUED));
    compare(pair, 'EXEC');
  }
});

it('serves the first commands whole, which arrive before the proxy knows a node', () => {
  const scene = oneShard('ON', { crossSlot: true });
  const lines = ['SELECT 1', 'MSET a 1 b 2', 'RENAME a c', 'RANDOMKEY'];
  expect(replies(scene.connect(), ...lines)).toEqual([
    'OK',
    'OK',
    'OK',
    expect.stringMatching(/^[bc]$/),
  ]);
  const info = new TextDecoder().decode(scene.cluster.call(0, 'INFO', 'everything') as Uint8Array);
  expect(info).toContain('cmdstat_mset:calls=1,');
  expect(info.match(/^db\d+:keys=\d+/gm)).toEqual(['db1:keys=2']);
});

it('wakes a client that is blocked on many keys', () => {
  const scene = oneShard('ON');
  const [waiter, other] = [scene.connect(), scene.connect()];
  waiter.send('BZPOPMIN', 'a', 'b', 'c', '0');
  scene.cluster.advance(3000);
  other.call('ZADD', 'c', '1', 'm');
  expect(waiter.next()).toEqual(['c', 'm', '1']);
});

it('continues a scan inside and outside of transactions', () => {
  const client = oneShard('ON').connect();
  const keys = Array.from({ length: 200 }, (_, i) => `key${i}`);
  client.call('MSET', ...keys.flatMap((key) => [key, 'x']));
  const found: string[] = [];
  let cursor = '0';
  let steps = 0;
  do {
    const line = `SCAN ${cursor}`;
    const [reply] =
      steps++ % 2 ? replies(client, line) : (last(client, 'MULTI', line, 'EXEC') as []);
    const [next, some] = reply as [string, string[]];
    found.push(...some);
    cursor = next;
  } while (cursor !== '0');
  expect(steps).toBeGreaterThan(5);
  expect(found.sort()).toEqual(keys.sort());
});
