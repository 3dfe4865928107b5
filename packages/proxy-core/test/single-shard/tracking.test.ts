// CLIENT TRACKING through the proxy: a client keeps no stale value.

import { MemoryBudget, seededRandom } from '@slotmesh/machine';
import type { Reply } from '@slotmesh/resp';
import { expect, it } from 'vitest';
import { mapWorkOf } from '../../../../scripts/testing/map-work.ts';
import type { Cluster } from '../../src/nodes/cluster.ts';
import { type CacheHolder, TrackingTable } from '../../src/pubsub/tracking-table.ts';
import { utf8Bytes, utf8Text } from '../../src/runtime/bytes.ts';
import { addEmptyPrimary, failOver, moveSlotOf, shown } from '../support/operator.ts';
import { last, oneShard, promote, replies } from '../support/single-shard.ts';
import { VirtualClient, VirtualProxy } from '../support/virtual-proxy.ts';

/** The keys of an invalidation, null for all keys, and undefined for a reply. */
const keysOf = (reply: Reply) =>
  (reply as { items?: [string, string[] | null] } | null)?.items?.[1];

function tracking(scene: VirtualProxy, options = ''): VirtualClient {
  const client = scene.connect();
  expect(last(client, 'HELLO 3', `CLIENT TRACKING ON ${options}`.trim())).toBe('OK');
  return client;
}

function heard({ cluster }: VirtualProxy, client: VirtualClient, forMs = 20): Reply[] {
  cluster.advance(forMs);
  return client.received.splice(0).map(shown);
}

// `>` marks a command of another client.
it.each([
  'ON, GET a, >SET a 1, >SET a 2, MGET a b, >SET b 1, >SET c 1, SET a 3, GET a, >DEL a',
  'ON, MULTI, GET a, EXEC, >SET a 1 PX 50, GET a, PING, PING, >GET a, GET b, BLPOP c 0, >SET b 1',
  'ON, WATCH a, MULTI, GET b, EXEC, >SET b 1, GET a, CLIENT TRACKING OFF, >SET a 1, CLIENT GETREDIR',
  'ON OPTIN, GET a, CLIENT CACHING YES, CLIENT TRACKINGINFO, MULTI, GET b, EXEC, GET c, >MSET a 1 b 1 c 1',
  'ON OPTOUT, CLIENT CACHING NO, GET a, GET b, >MSET a 1 b 1, CLIENT CACHING YES, CLIENT TRACKING ON OPTIN',
  'ON BCAST PREFIX a PREFIX b, >MSET a1 1 a2 1 c 1, CLIENT TRACKINGINFO, CLIENT TRACKING ON BCAST PREFIX ab',
  'ON BCAST, >SET c 1, CLIENT TRACKING ON, RESET, >SET c 2, CLIENT TRACKINGINFO, CLIENT CACHING NO',
  'ON PREFIX a, CLIENT TRACKING ON REDIRECT 9999, CLIENT TRACKING ON REDIRECT, CLIENT TRACKING MAYBE',
])('answers as a node does: CLIENT TRACKING %s', (story) => {
  const [proxied, direct] = [true, false].map((isProxied) => {
    const scene = oneShard('ON');
    const place = isProxied ? scene.proxy : scene.cluster.nodes[0];
    const [client, other] = [0, 1].map(() => new VirtualClient(scene.cluster, place));
    replies(client, 'HELLO 3', 'DBSIZE');
    return `CLIENT TRACKING ${story}`.split(', ').flatMap((line) => {
      (line[0] === '>' ? other : client).send(...line.replace('>', '').split(' '));
      // The invalidation for a client's own write may precede its reply.
      const rankOf = (reply: Reply) => Number(keysOf(reply) !== undefined);
      return [line, ...heard(scene, client).sort((a, b) => rankOf(a) - rankOf(b))];
    });
  });
  expect(proxied).toEqual(direct);
});

it('redirects to a subscriber of RESP2, without the prefix of an emulated database', () => {
  const scene = new VirtualProxy({ crossSlot: true }, { replicas: 0 });
  const [subscriber, client, writer] = [0, 1, 2].map(() => scene.connect());
  const [id] = replies(subscriber, 'CLIENT ID', 'SUBSCRIBE __redis__:invalidate');
  replies(client, `CLIENT TRACKING ON REDIRECT ${id}`, 'SELECT 1', 'MGET a b');
  replies(writer, 'SELECT 1', 'SET a 1');
  expect(heard(scene, subscriber)).toEqual([['message', '__redis__:invalidate', ['a']]]);
  subscriber.call('QUIT');
  client.call('HELLO', '3');
  scene.cluster.advance(20);
  writer.call('SET', 'b', '1');
  expect(heard(scene, client)).toMatchObject([{ items: ['tracking-redir-broken', id] }]);
});

it.each(['kill', 'pause'] as const)(
  'invalidates all keys after a %s, and tracks the successor',
  (fault) => {
    const scene = oneShard('ON');
    const client = tracking(scene);
    client.call('GET', 'a');
    scene.cluster.nodes[0][fault]();
    // By name: a message for all keys can leave a stale value in node-redis.
    expect(heard(scene, client, 2100).map(keysOf)).toEqual([['a']]);
    promote(scene, 1, 'TAKEOVER');
    heard(scene, client, 5000);
    expect(client.call('GET', 'a')).toBeNull();
    scene.cluster.call(1, 'SET', 'a', '1');
    expect(heard(scene, client, 3000).map(keysOf)).toEqual([['a']]);
  },
);

// A message for all keys can leave a stale value in node-redis.
it.each<[string, (scene: VirtualProxy) => void]>([
  ['FLUSHALL of another client', (scene) => scene.connect().call('FLUSHALL')],
  ['a move of its slot', (scene) => moveSlotOf(scene, 'a', 0)],
])('invalidates a key by name after %s', (_what, change) => {
  const scene = new VirtualProxy();
  const client = tracking(scene);
  client.call('GET', 'a');
  change(scene);
  expect(heard(scene, client, 500).map(keysOf)).toEqual([['a']]);
});

it.each(['', 'BCAST'])(
  'leaves no stale value while reads and writes race, and slots move: %s',
  (options) => {
    const scene = new VirtualProxy({ reads: 'preferReplica' }, { delayMs: 2 });
    const { cluster } = scene;
    const [client, writer] = [tracking(scene, options), scene.connect()];
    const random = seededRandom(1);
    const cache = new Map<string, Reply>();
    const asked: string[] = [];
    let checked = 0;
    for (let round = 0; round < 60; round++) {
      if (round === 15) failOver(scene, 'b');
      if (round === 30) moveSlotOf(scene, 'c', addEmptyPrimary(scene));
      // The replies of other shards wait behind those of this one.
      if (round % 2 === 0) cluster.nodes[2].pause();
      for (let i = 0; i < 8; i++) {
        const key = 'abc'[random.below(3)];
        if (random.below(2) === 0) writer.send('INCR', key);
        else client.send('GET', asked[asked.push(key) - 1]);
        cluster.advance(random.below(3));
      }
      if (round % 2 === 0) cluster.nodes[2].resume();
      for (const reply of heard(scene, client, 200)) {
        const keys = keysOf(reply);
        if (keys === undefined) cache.set(String(asked.shift()), reply);
        else for (const key of keys ?? cache.keys()) cache.delete(key);
      }
      for (const [key, value] of cache) {
        const stored = cluster.call(scene.ownerOf(key), 'GET', key);
        expect([round, key, value]).toEqual([round, key, stored && utf8Text(stored as Uint8Array)]);
        checked++;
      }
    }
    expect(checked).toBeGreaterThan(30);
  },
);

it('names what it cannot do, and costs the nodes nothing after the last client', () => {
  const scene = oneShard('ON');
  const info = () => utf8Text(scene.cluster.call(0, 'INFO', 'clients') as Uint8Array);
  const clients = [tracking(scene), tracking(scene)];
  expect(info()).toContain('tracking_clients:1');
  for (const client of clients) client.connection.destroy();
  scene.cluster.advance(2000);
  expect(info()).toContain('tracking_clients:0');
  scene.cluster.call(0, 'ACL', 'SETUSER', 'default', '-client|tracking');
  const client = scene.connect();
  for (let i = 0; i < 2; i++)
    expect(last(client, 'CLIENT TRACKING ON')).toMatch(/node-user.*NOPERM/);
  expect(last(client, 'CLIENT TRACKING ON NOLOOP')).toMatch(/^-ERR NOLOOP is not available/);
});

it('invalidates the oldest keys when its table is full, and returns all memory', () => {
  const budget = new MemoryBudget(800_000);
  const table = new TrackingTable({} as Cluster, budget, utf8Text);
  const invalidated: string[] = [];
  const holder: CacheHolder = {
    cached: new Set(),
    invalidate: (names) => void invalidated.push(...(names ?? [])),
    prefixes: [],
  };
  const names = Array.from({ length: 1000 }, (_, i) => `${i}`);
  for (const name of names) {
    const key = table.use(utf8Bytes(name));
    if (key === null) throw new Error('no room');
    table.remember(holder, key);
    table.release(key);
    expect(budget.leftBytes).toBeGreaterThanOrEqual(700_000);
  }
  expect([...invalidated, ...Array.from(holder.cached, ({ name }) => name)]).toEqual(names);
  table.leave(holder);
  expect(budget.leftBytes).toBe(800_000);
});

it('does the same work for a write, however many clients have prefixes of other keys', () => {
  const options = Array.from({ length: 40 }, (_, i) => `PREFIX table${i}:`).join(' ');
  const [few, many] = [2, 40].map((count) => {
    const scene = oneShard('ON');
    const clients = Array.from({ length: count }, () => tracking(scene, `BCAST ${options}`));
    const { searches } = mapWorkOf(() => {
      for (let i = 0; i < 100; i++) scene.cluster.call(0, 'SET', `other:key:${i}`, '1');
      scene.cluster.advance(20);
    });
    scene.cluster.call(0, 'SET', 'table7:a', '1');
    for (const client of clients) expect(heard(scene, client).map(keysOf)).toEqual([['table7:a']]);
    return searches;
  });
  expect(many).toBeLessThan(1.5 * few);
});

it('names a key once to each client with a prefix of it, until that client stops', () => {
  const scene = oneShard('ON');
  const clients = ['a', 'a', 'ab', 'abcd', 'b'].map((one) =>
    tracking(scene, `BCAST PREFIX ${one}`),
  );
  expect(last(clients[0], 'CLIENT TRACKING OFF', 'CLIENT TRACKING ON BCAST PREFIX c')).toBe('OK');
  expect(last(clients[4], 'CLIENT TRACKING ON BCAST')).toBe('OK');
  scene.cluster.call(0, 'MSET', 'a', '1', 'abc', '1', 'b', '1');
  const names = clients.map((client) => heard(scene, client).flatMap(keysOf).sort());
  expect(names).toEqual([[], ['a', 'abc'], ['abc'], [], ['a', 'abc', 'b']]);
});
