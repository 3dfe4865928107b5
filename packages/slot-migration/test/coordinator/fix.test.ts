// Repairs, and what is read for plans.

import { keyForSlot, SlotSet } from '@slotmesh/crc16-slots';
import { ReplyError } from '@slotmesh/resp';
import { expect, it } from 'vitest';
import { MigrationCoordinator, planFix } from '../../src/index.ts';
import { FakeCluster } from './fake-cluster.ts';

const SLOTS = SlotSet.parse('0-3');
const KEYS = [...SLOTS].flatMap((slot) => ['x', 'y'].map((name) => keyForSlot(slot, name)));

const coordinator = () => new MigrationCoordinator({ seeds: [{ host: '127.0.0.1', port: 2 }] });

/** Slot 0 has no owner, slot 1 is importing on one node and migrating on none, slot 2 was moving, and slot 3 is in order. */
function brokenCluster(): FakeCluster {
  const cluster = new FakeCluster(['a', 'b'], SLOTS);
  const [a, b] = [cluster.node('a'), cluster.node('b')];
  for (const [i, key] of KEYS.entries()) (i % 2 === 0 || i > 5 ? a : b).keys.set(key, 'value');
  for (const node of cluster.nodes) node.owners.delete(0);
  b.importing.set(1, 'a');
  a.migrating.set(2, 'b');
  b.importing.set(2, 'a');
  return cluster;
}

function expectRepaired(cluster: FakeCluster, when: string): void {
  cluster.gossip();
  for (const key of KEYS) expect(cluster.get(key), `${key} ${when}`).toBe('value');
  expect(cluster.openSlots, when).toBe('');
}

it('repairs what planFix finds', () => {
  const cluster = brokenCluster();
  expect(planFix(cluster.run(coordinator().readViews())).steps).toHaveLength(4);
  const { outcome, progress } = cluster.run(coordinator().fix());
  expect(outcome).toBe('done');
  expect(progress).toMatchObject({ slotsDone: 3, slotsLeft: 0, keysDone: 3, keysLeft: 0 });
  expectRepaired(cluster, 'afterwards');
  expect(planFix(cluster.run(coordinator().readViews())).steps).toEqual([]);
});

it('plans again if a command is refused, at each step', () => {
  const commands = brokenCluster();
  commands.run(coordinator().fix());
  for (const [n, line] of commands.log.entries()) {
    if (/CLUSTER (NODES|COUNTKEYSINSLOT)/.test(line)) continue;
    const cluster = brokenCluster();
    cluster.before = () =>
      cluster.log.length === n + 1 ? new ReplyError('CLUSTERDOWN The cluster is down') : undefined;
    cluster.run(coordinator().fix());
    expectRepaired(cluster, `command ${n}: ${line}`);
  }
});

it('does not touch slots that a node may have that does not answer', () => {
  const cluster = brokenCluster();
  cluster.node('b').isUp = false;
  expect(() => cluster.run(coordinator().fix())).toThrow('connection refused');
  const seeds = [{ host: '127.0.0.1', port: 1 }];
  expect(() => cluster.run(new MigrationCoordinator({ seeds }).fix())).toThrow(
    expect.objectContaining({
      code: 'NOT_REPAIRABLE',
      message: expect.stringMatching(/^slots 0.* cannot be repaired, because b does not answer/),
    }),
  );
});

it('reads the keys of each slot, and the bytes where all nodes tell them', () => {
  const cluster = new FakeCluster(['a', 'b'], SLOTS);
  for (const key of KEYS.slice(1)) cluster.node('a').keys.set(key, 'value');
  const counted = cluster.run(coordinator().readLoads());
  expect([...(counted.keys?.slice(0, 5) ?? [])]).toEqual([1, 2, 2, 2, 0]);
  expect(counted.bytes).toBeUndefined();

  cluster.before = (line, { id }) => {
    if (!line.includes('SLOT-STATS')) return undefined;
    return id === 'a' ? [[1, ['key-count', 7, 'memory-bytes', 900]]] : [];
  };
  const { keys, bytes } = cluster.run(coordinator().readLoads());
  expect([keys?.[1], bytes?.[1], bytes?.[2]]).toEqual([7, 900, 0]);
});
