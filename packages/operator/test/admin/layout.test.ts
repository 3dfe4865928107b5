import { SlotSet } from '@slotmesh/crc16-slots';
import { expect, it } from 'vitest';
import { layOut } from '../../src/admin/layout.ts';
import type { LiveNode } from '../../src/admin/survey.ts';

/** `a b/8.8`: a node on host a, and one of Redis 8.8 on host b. */
function shardsOf(nodes: string, shardCount: number): string[][] {
  const all = nodes.split(' ').map((name) => {
    const [host, version = '7.0'] = name.split('/');
    const report = { info: new Map([['redis_version', version]]) };
    return { name, host, slots: SlotSet.EMPTY, report } as unknown as LiveNode;
  });
  return layOut(all, shardCount).map(({ primary, replicas }) =>
    [primary, ...replicas].map(({ name }) => name),
  );
}

it.each([
  ['a a b b c c', 3],
  ['a b c a b c', 3],
  ['a a a b b b', 3],
  ['a a a b b b c c c', 3],
  ['a b c d d d', 3],
  ['a a b b c c d d e e f f', 4],
  ['a a b b c c d', 3],
])('puts the nodes of each shard on different hosts: %s', (nodes, shardCount) => {
  const shards = shardsOf(nodes, shardCount);
  expect(shards.flat().sort()).toEqual(nodes.split(' ').sort());
  for (const shard of shards) expect(new Set(shard).size).toBe(shard.length);
  const hosts = new Set(nodes.split(' ')).size;
  expect(new Set(shards.map(([primary]) => primary)).size).toBe(Math.min(hosts, shardCount));
});

it('gives no replica a primary whose snapshots it cannot read', () => {
  expect(shardsOf('a/8.8 b c d/8.8', 2)).toEqual([
    ['a/8.8', 'd/8.8'],
    ['b', 'c'],
  ]);
  expect(shardsOf('a/8.8 b', 1)).toEqual([['b', 'a/8.8']]);
});

/** `x1`: a node with an address of its own, in zone x on machine x1. */
function placesOf(nodes: string, shardCount: number): string[][] {
  const all = nodes.split(' ').map((name, i) => {
    const info = new Map(Object.entries({ availability_zone: name[0], machine_name: name }));
    return { name, host: `${i}`, slots: SlotSet.EMPTY, report: { info } } as unknown as LiveNode;
  });
  return layOut(all, shardCount).map(({ primary, replicas }) =>
    [primary, ...replicas].map(({ name }) => name),
  );
}

it.each([
  ['x1 y1 z1 x2 y2 z2', 3],
  ['x1 x2 y1 y2 z1 z2', 3],
  ['x1 x2 x3 y1 y2 y3', 3],
  ['x1 y1 z1 x2 y2 z2 x3 y3 z3', 3],
  ['x1 x1 x2 y1 y1 y2 z1 z1 z2', 3],
  ['x1 y1 z1 x2 y2 z2 x3 y3 z3 x4 y4 z4', 4],
  ['x1 y1 z1 x2 y2 z2 x3 y3 z3 x4 y4 z4', 6],
])('spreads each shard, and the primaries, over the zones: %s in %i', (nodes, shardCount) => {
  const shards = placesOf(nodes, shardCount);
  const zonesOf = (names: string[]) => new Set(names.map((name) => name[0])).size;
  for (const shard of shards) expect(zonesOf(shard)).toBe(shard.length);
  expect(zonesOf(shards.map(([primary]) => primary))).toBe(zonesOf(nodes.split(' ')));
});

it('spreads each shard over the machines of one zone', () => {
  for (const shard of placesOf('x1 x2 x3 x1 x2 x3', 3)) expect(new Set(shard).size).toBe(2);
});
