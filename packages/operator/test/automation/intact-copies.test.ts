// A node of a store that returns with its files gets no snapshot, unless it has changes that its primary lacks.

import { expect, it } from 'vitest';
import { until } from './joined.ts';
import {
  awaitLoaded,
  awaitWhole,
  fullSyncs,
  ownerOfB,
  send,
  serverOf,
  slowLoads,
  store,
} from './store.ts';

const IN_FLIGHT = [
  'INCR b',
  'PUBLISH news hello',
  'SELECT 3',
  'MULTI',
  'RPUSH list x',
  'INCR other',
  'EXEC',
  "EVAL return(redis.call('INCR','n')+redis.call('INCR','m')) 0",
];

it.each([
  ['the primary', [0]],
  ['the primary and a replica', [0, 1]],
  ['a replica', [1]],
  ['both replicas', [1, 2]],
])(
  'needs no snapshot after a power failure, if the last writes have reached the disk of %s',
  (_, ahead) => {
    const { site, primary, shard } = store();
    send(site, primary, 'INCR b', 'SET brief 1 PX 5000');
    const mends = shard.filter((_, i) => !ahead.includes(i)).map((node) => site.hangDisk(node));
    send(site, primary, ...IN_FLIGHT);
    site.kill(...shard);
    for (const mend of mends) mend();
    // The best copy loads last.
    slowLoads(
      site,
      Object.fromEntries(shard.map((node, i) => [node, ahead.includes(i) ? 15_000 : 2000])),
    );
    site.start(...shard);
    awaitLoaded(site, shard);
    until(site, () => site.ask('GET', 'b') === '2', 3000);
    awaitWhole(site, shard);
    expect(fullSyncs(site, shard)).toBe(0);
    expect(ownerOfB(site) === primary).toBe(ahead.includes(0));

    site.kill(...shard);
    site.start(...shard);
    awaitWhole(site, shard);
    expect([site.ask('GET', 'b'), fullSyncs(site, shard)]).toEqual(['2', 0]);
  },
);

it('sends a replica only those writes of a batch that it lacks', () => {
  const { site, primary, replicas, shard } = store();
  const mend = site.hangDisk(primary);
  for (const node of replicas) {
    for (let i = 0; i < 5; i++) send(site, primary, 'INCR b');
    site.servers.nodes[node].pause();
  }
  for (let i = 0; i < 5; i++) send(site, primary, 'INCR b');
  mend();
  site.servers.advance(10);
  site.kill(...shard);
  site.start(...shard);
  awaitWhole(site, shard);
  expect([site.ask('GET', 'b'), fullSyncs(site, shard)]).toEqual(['15', 0]);
});

it('sends the writes of several slots in a cluster of two shards', () => {
  const { site, primary, replicas, shard } = store(2);
  for (const node of replicas) site.servers.nodes[node].pause();
  send(site, primary, 'INCR b', 'INCR f', 'INCR j');
  site.kill(...shard);
  site.start(...shard);
  awaitWhole(site, shard);
  expect(fullSyncs(site, shard)).toBe(0);
  const slot = String(site.call(primary, 'CLUSTER', 'KEYSLOT', 'f'));
  expect(site.call(replicas[0], 'CLUSTER', 'GETKEYSINSLOT', slot, '9')).toEqual(['f']);
});

it('continues with replicas that are ahead by marks alone', () => {
  const { site, primary, replicas, shard } = store();
  const mend = site.hangDisk(primary);
  site.servers.advance(2500);
  site.kill(...shard);
  mend();
  site.start(...shard);
  expect(serverOf(site, replicas[0]).replication.offset).toBeGreaterThan(
    serverOf(site, primary).replication.offset,
  );
  awaitWhole(site, shard);
  expect([ownerOfB(site), fullSyncs(site, shard)]).toEqual([primary, 0]);
});

it('continues with a replica that has missed more messages than the backlog holds', () => {
  const { site, primary, replicas, shard } = store(1, { 'repl-backlog-size': '16384' });
  const before = fullSyncs(site, [primary]);
  site.kill(replicas[0]);
  for (let i = 0; i < 40; i++)
    site.call(primary, 'EVAL', "redis.call('PUBLISH', 'news', ARGV[1])", '0', 'x'.repeat(4000));
  for (let i = 0; i < 900; i++) site.call(primary, 'GET', 'b');
  site.start(replicas[0]);
  awaitWhole(site, shard);
  expect(fullSyncs(site, [primary])).toBe(before);
});

it.each([
  ['no change', 'GET b', 0],
  ['a write', 'INCR b', 1],
  ['an expiry', 'GET brief', 1],
])('takes back a crashed primary whose stream has gone on with %s', (_, command, snapshots) => {
  const { site, primary, replicas, shard } = store();
  site.call(primary, 'SET', 'brief', '1', 'EX', '500');
  site.call(primary, 'SET', 'briefer', '1', 'EX', '5');
  for (const node of replicas) site.servers.nodes[node].pause();
  if (command === 'GET brief') site.servers.nodes[primary].moveClock(600_000);
  send(site, primary, command);
  site.servers.advance(900);
  site.kill(...shard);
  site.start(...replicas);
  until(site, () => replicas.some((node) => site.call(node, 'GET', 'b') === '0'));
  expect(site.ask('PERSIST', 'brief')).toBe(1);
  site.servers.advance(5000);
  site.start(primary);
  awaitWhole(site, shard);
  expect(fullSyncs(site, shard)).toBe(snapshots);
});

it.each(['a snapshot', 'a rewrite and a restart'])(
  'continues with a replica whose primary has lost the marks in between by %s',
  (how) => {
    const {
      site,
      primary,
      replicas: [away, heir],
      shard,
    } = store();
    const isMember = () => serverOf(site, heir).cluster?.durable?.isMember === true;
    site.kill(away);
    site.servers.advance(3000);
    if (how === 'a snapshot') {
      site.kill(heir);
      const { files } = site.servers.nodes[heir].disk;
      for (const path of files.keys()) if (path.includes('appendonly')) files.delete(path);
    } else {
      site.call(heir, 'BGREWRITEAOF');
      site.servers.advance(1000);
      site.kill(heir);
    }
    site.start(heir);
    site.servers.advance(3000);
    until(site, isMember);
    expect(site.call(heir, 'CLUSTER', 'FAILOVER')).toBe('OK');
    until(site, () => ownerOfB(site) !== primary);
    site.start(away);
    awaitWhole(site, shard);
    expect([ownerOfB(site), fullSyncs(site, [heir])]).toEqual([heir, 0]);
  },
);
