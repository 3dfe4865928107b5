// No timer takes a long load or synchronization of a store for a failure, or for proof.

import { formatManifest, parseManifest, planRestore, type RestorePlan } from '@slotmesh/aof';
import { keySlot } from '@slotmesh/crc16-slots';
import { expect, it } from 'vitest';
import type { Site } from '../admin/site.ts';
import { field, range, tableOf, until, wipe } from './joined.ts';
import { awaitLoaded, awaitWhole, ownerOfB, serverOf, slowLoads, store } from './store.ts';

const epochs = (site: Site, nodes: number[]) =>
  nodes.map((node) => tableOf(site, node).currentEpoch);

it.each(['loads for long', 'is cut off after its start'])(
  'leaves the slots to the successor of a primary that %s',
  (how) => {
    const { site, primary, replicas, shard } = store();
    site.kill(primary);
    site.servers.advance(5000);
    const [successor, [epoch]] = [ownerOfB(site), epochs(site, replicas)];
    if (how === 'loads for long') slowLoads(site, { [primary]: 20_000 });
    else for (const node of replicas) site.servers.setCut(primary, node, true);
    site.start(primary);
    for (let i = 1; i < 100; i++) {
      expect(site.call(successor, 'INCR', 'b')).toBe(i);
      site.servers.advance(250);
      if (i === 50) site.servers.mendCuts();
    }
    awaitWhole(site, shard);
    expect(epochs(site, shard)).toEqual([epoch, epoch, epoch]);
  },
);

it.each([0, 20_000])('keeps a primary whose replicas return after a load of %i ms', (loadMs) => {
  const { site, primary, replicas, shard } = store();
  const before = epochs(site, shard);
  site.kill(...replicas);
  site.servers.advance(10_000);
  slowLoads(site, { [replicas[0]]: loadMs, [replicas[1]]: loadMs });
  site.start(...replicas);
  awaitWhole(site, shard);
  expect([ownerOfB(site), epochs(site, shard)]).toEqual([primary, before]);
});

it('replaces a primary that loads, if its replicas have kept running', () => {
  const { site, primary, replicas } = store();
  slowLoads(site, { [primary]: 100_000 });
  site.kill(primary);
  site.start(primary);
  until(site, () => replicas.some((node) => site.call(node, 'SET', 'b', '1') === 'OK'));
  expect(serverOf(site, primary).state).toBe('starting');
});

it.each([0, 1])(
  'serves after a power failure without node %i of the shard, whose load hangs',
  (i) => {
    const { site, shard } = store();
    slowLoads(site, { [shard[i]]: Infinity });
    site.kill(...shard);
    site.start(...shard);
    until(site, () => shard.some((node) => site.call(node, 'GET', 'b') === '0'));
    expect(serverOf(site, shard[i]).state).toBe('starting');
  },
);

it('stops waiting for a replica that crashes in each load', () => {
  const { site, primary, replicas, shard } = store();
  slowLoads(site, { [replicas[0]]: 100_000 });
  site.kill(...shard);
  site.start(...shard);
  for (let i = 0; i < 6; i++) {
    site.servers.advance(4000);
    site.kill(replicas[0]);
    site.start(replicas[0]);
  }
  expect(site.call(primary, 'GET', 'b')).toBe('0');
});

/** What `slotmesh aof restore --until` makes of a stopped node's folder. */
function rollBack(site: Site, node: number, timeMs: number) {
  const { files } = site.servers.nodes[node].disk;
  const path = (name: string) => `/appendonlydir/${name}`;
  const read = (name: string) => files.get(path(name)) as Uint8Array;
  const plan = planRestore(
    parseManifest(read('appendonly.aof.manifest')),
    {
      sizeOf: (name) => read(name)?.length ?? null,
      read: (name, start, end) => [read(name).slice(start, end)],
    },
    { until: { timeMs }, stem: 'appendonly.aof', nowMs: 0, seed: 1 },
  ) as RestorePlan;
  for (const { name, sizeBytes } of plan.copies)
    files.set(path(name), read(name).slice(0, sizeBytes));
  files.set(path(plan.lastFile.name), new Uint8Array(Buffer.concat(plan.lastFile.pieces)));
  files.set(
    path('appendonly.aof.manifest'),
    formatManifest({ ...plan.manifest, isRollback: true }),
  );
}

it.each([
  'the snapshot takes long',
  'the replicas start late',
  'the primary loads last',
  'the primary freezes in its load',
  'the primary crashes in its load',
  'the primary crashes in the snapshot',
  'the primary restarts before the replicas start',
])('goes back in time although %s', (how) => {
  const { site, primary, replicas, shard } = store();
  site.call(primary, 'MSET', ...range(15).flatMap((i) => [`key${i}`, 'x']));
  const timeMs = site.servers.nodes[primary].wallMs;
  site.servers.advance(1000);
  site.call(primary, 'FLUSHALL');
  site.kill(...shard);
  rollBack(site, primary, timeMs);
  site.servers.nodes[primary].configure({ 'rdb-key-save-delay': '1000000' });
  if (/loads last|its load/.test(how)) slowLoads(site, { [primary]: 10_000 });
  const restart = () => {
    site.servers.advance(10_000);
    site.kill(primary);
    site.servers.advance(10_000);
    site.start(primary);
  };
  site.start(primary);
  if (how.includes('restarts')) restart();
  site.servers.advance(how.endsWith('start late') ? 30_000 : 100);
  site.start(...replicas);
  if (how.endsWith('its load')) site.servers.advance(2000);
  if (how.includes('freezes')) site.servers.nodes[primary].pause();
  if (how === 'the primary crashes in its load') site.kill(primary);
  if (how.endsWith('its load')) site.servers.advance(30_000);
  if (how.includes('freezes')) site.servers.nodes[primary].resume();
  if (how === 'the primary crashes in its load') site.start(primary);
  if (how.endsWith('crashes in the snapshot')) restart();
  site.servers.advance(20_000);
  awaitWhole(site, shard);
  expect(site.ask('GET', 'key7')).toBe('x');
});

it('reports a primary that loads as a failure, and one that was replaced as a reason to wait', () => {
  const { site, primary, replicas, shard } = store();
  slowLoads(site, { [primary]: 30_000 });
  site.seed = replicas[0];
  site.kill(...shard);
  site.start(...shard);
  site.servers.advance(5000);
  const failures = () => site.findings().filter(({ severity }) => severity === 'failure');
  expect(failures().map(({ message }) => message)).toContainEqual(
    expect.stringContaining('is loading its files, and serves no key'),
  );
  awaitLoaded(site, shard);
  awaitWhole(site, shard);
  site.kill(primary);
  site.servers.advance(3000);
  site.start(primary);
  site.servers.advance(5000);
  expect(serverOf(site, primary).state).toBe('starting');
  expect(failures()).toEqual([]);
  expect(
    site
      .findings()
      .map(({ advice }) => advice)
      .join(),
  ).not.toMatch(/'fix'|'recover'/);
});

it('slows the load of a base by key-load-delay', () => {
  const { site, replicas } = store();
  const [node] = replicas;
  site.ask('MSET', ...range(3000).flatMap((i) => [`key${i}`, `${i ** 5}`]));
  site.call(node, 'BGREWRITEAOF');
  site.servers.advance(1000);
  site.kill(node);
  site.servers.nodes[node].configure({ 'key-load-delay': '5000' });
  site.start(node);
  site.servers.advance(5000);
  expect(serverOf(site, node).state).toBe('starting');
  awaitLoaded(site, [node]);
});

it('keeps a primary while its replicas synchronize for long', () => {
  const { site, primary, replicas, shard } = store();
  site.call(primary, 'MSET', ...range(20).flatMap((i) => [`key${i}`, 'x']));
  site.call(primary, 'CONFIG', 'SET', 'rdb-key-save-delay', '1000000');
  const before = epochs(site, shard);
  site.call(primary, 'DEBUG', 'CHANGE-REPL-ID');
  site.call(primary, 'CLIENT', 'KILL', 'TYPE', 'replica');
  site.servers.advance(15_000);
  expect(site.call(replicas[0], 'INFO', 'replication')).toContain('master_link_status:down');
  awaitWhole(site, shard);
  expect(epochs(site, shard)).toEqual(before);
});

it('gives no slots to a node that has lost only its nodes.conf', () => {
  const { site, primary, replicas, shard } = store();
  const keys = new Map<number, string>();
  for (let i = 0; keys.size < 16_384; i++) keys.set(keySlot(`${i}`), `${i}`);
  site.call(primary, 'MSET', ...[...keys.values()].flatMap((key) => [key, 'old']));
  site.kill(primary);
  site.servers.nodes[primary].disk.files.delete('/nodes.conf');
  site.start(primary);
  awaitLoaded(site, [primary]);
  site.servers.advance(8000);
  expect(site.call(primary, 'GET', 'b')).toMatch(/^-CLUSTERDOWN/);
  expect(tableOf(site, primary).assignedSlotCount).toBe(0);
  expect(field(site, primary, 'join_waits_for')).toContain('move its folder away');
  site.seed = replicas[0];
  expect(site.findings()[0].advice).toContain("run 'check' with that address");
  site.seed = primary;
  expect(site.findings()[0].advice).toContain('start with an empty folder');
  expect(() => site.operate({ name: 'recover' })).toThrow('start with an empty folder');
  wipe(site, primary);
  site.start(primary);
  awaitWhole(site, shard);
});
