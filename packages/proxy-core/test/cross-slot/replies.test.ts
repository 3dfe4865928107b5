// With the option, random commands in several slots and databases get the replies of one plain server.

import { seededRandom } from '@slotmesh/machine';
import { MemoryServers } from '@slotmesh/memory-host';
import { expect, it } from 'vitest';
import { shown } from '../support/operator.ts';
import { VirtualClient, VirtualProxy } from '../support/virtual-proxy.ts';

/** K stands for a random key. */
const QUEUED = [
  ...['SET K 1', 'INCR K', 'GET K', 'RPUSH K x y', 'LPOP K', 'ZADD K 1 m', 'XADD K 1-* f v'],
  ...['DEL K K K', 'MGET K K', 'MSET K 1 K 2', 'EXISTS K K', 'PING', 'PUBLISH K x', 'SPUBLISH K x'],
  "EVAL return(redis.call('exists',KEYS[1])) 1 K",
];
const OTHERS = [
  ...['SELECT 0', 'SELECT 1', 'SELECT 15', 'SELECT 16', 'FLUSHDB', 'FLUSHDB now', 'UNWATCH'],
  ...['BLPOP K K K 0.01', 'BRPOP K K 0.01', 'BLPOP K K -1', 'BLPOP K K soon', 'BZPOPMIN K 0.01'],
  ...[
    'LMPOP 1 K LEFT',
    'XREAD STREAMS K 0',
    'KEYS *',
    'DBSIZE',
    'KEYS [ab]',
    'WATCH K K',
    'WATCH K',
  ],
];
const KEYS = ['a', 'b', 'c', '{a}x'];

it.each([
  ['2', true],
  ['3', true],
  ['3', false],
])('in RESP%s, with prefixes: %s', (protocol, prefixDatabases) => {
  const random = seededRandom(Number(protocol));
  const pick = (list: readonly string[]) => list[random.below(list.length)];
  const plain = new MemoryServers(1);
  plain.nodes[0].start();
  plain.advance(100);
  const directives = prefixDatabases ? {} : { 'cluster-databases': '16' };
  const ours = new VirtualProxy(
    { crossSlot: true, prefixDatabases },
    { replicas: 0, directives },
  ).connect();
  const theirs = new VirtualClient(plain, plain.nodes[0]);
  const compare = (line: string): void => {
    // A watch cannot follow the client into another database of the nodes.
    if (!prefixDatabases && line.startsWith('SELECT')) compare('UNWATCH');
    const args = line.split(' ').map((word) => (word === 'K' ? pick(KEYS) : word));
    const [seen, expected] = [ours, theirs].map((client) => shown(client.call(...args)));
    if (args[0] === 'KEYS')
      expect((seen as string[]).sort()).toEqual((expected as string[]).sort());
    else expect(seen, args.join(' ')).toEqual(expected);
  };
  for (const client of [ours, theirs]) client.call('HELLO', protocol);
  for (let i = 0; i < 600; i++) {
    compare(pick([...OTHERS, ...QUEUED]));
    if (random.below(3) > 0) continue;
    compare('MULTI');
    for (let count = random.below(6); count > 0; count--) compare(pick(QUEUED));
    compare('EXEC');
  }
});

it('SCAN, DBSIZE, FLUSHDB and RESET know the database', () => {
  const client = new VirtualProxy({ crossSlot: true }, { replicas: 0 }).connect();
  const scan = (...options: string[]) => {
    const keys: string[] = [];
    let cursor = '0';
    do {
      const [next, found] = client.call('SCAN', cursor, ...options) as [string, string[]];
      keys.push(...found);
      cursor = next;
    } while (cursor !== '0');
    return keys.sort();
  };
  client.call('MSET', 'a', '0', 'z', '0');
  client.call('SELECT', '1');
  client.call('MSET', 'a', '1', 'b', '1', 'c', '1');
  expect([scan(), scan('COUNT', '5', 'MATCH', '[ab]')]).toEqual([
    ['a', 'b', 'c'],
    ['a', 'b'],
  ]);
  expect(client.call('DBSIZE')).toBe(3);
  expect(client.call('CLIENT', 'INFO')).toContain(' db=1 ');
  expect(shown(client.call('RANDOMKEY'))).toContain('database 0 only');
  client.call('RESET');
  expect(scan()).toEqual(['a', 'z']);
  client.call('FLUSHDB');
  expect(scan()).toEqual([]);
  client.call('SELECT', '1');
  expect(client.call('GET', 'a')).toBe('1');
});

it('the patterns of SORT lead to keys of the same database', () => {
  const client = new VirtualProxy({ crossSlot: true }, { replicas: 0 }).connect();
  client.call('SET', '{l}:1', 'of database 0');
  client.call('SELECT', '1');
  client.call('SET', '{l}:1', 'of database 1');
  client.call('RPUSH', '{l}', '1');
  expect(client.call('SORT', '{l}', 'GET', '#', 'GET', '{l}:*')).toEqual(['1', 'of database 1']);
});
