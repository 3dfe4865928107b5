// Lets servers in memory found a cluster with the shape, machines and zones that pods would give them.

import assert from 'node:assert/strict';
import { MemoryServers } from '@slotmesh/memory-host';
import { infoOf, textOf } from '@slotmesh/resp/internal';
import type { ContainerSpec } from '../containers.ts';

const SECONDS_MAX = 120;
const TAKEN_OVER = [
  'slotmesh-shards',
  'slotmesh-replicas',
  'slotmesh-preset',
  'slotmesh-durable',
  'repl-diskless-sync-delay',
  'cluster-node-timeout',
];

/** The machines of each shard's nodes, once all nodes are ready. */
export function machinesOfShards(pods: readonly ContainerSpec[], seed: number): string[][] {
  const servers = new MemoryServers(pods.length, { seed });
  const seeds = servers.nodes.slice(0, 3).map(({ address, port }) => `${address}:${port}`);
  for (const [i, { args, env }] of pods.entries()) {
    const given = TAKEN_OVER.filter((name) => args.includes(`--${name}`));
    servers.nodes[i].configure({
      ...Object.fromEntries(given.map((name) => [name, args[args.indexOf(`--${name}`) + 1]])),
      'cluster-enabled': 'yes',
      'slotmesh-join': seeds.join(','),
      'cluster-announce-hostname': env.SLOTMESH_HOSTNAME,
      'cluster-announce-machine': env.SLOTMESH_MACHINE,
      'availability-zone': env.SLOTMESH_ZONE,
    });
    servers.nodes[i].start(assert.ifError);
  }
  const field = (i: number, name: string) => infoOf(servers.call(i, 'INFO', 'slotmesh')).get(name);
  do {
    assert(servers.time.nowMs < SECONDS_MAX * 1000, `seed ${seed}: the nodes do not become ready`);
    servers.advance(1000);
  } while (pods.some((_, i) => field(i, 'join_ready') !== '1'));
  const shards = new Map<string, string[]>();
  for (const [i, { env }] of pods.entries()) {
    const [, id, primary] =
      /^(\w+) \S+ myself\S+ (\S+)/m.exec(textOf(servers.call(i, 'CLUSTER', 'NODES'))) ?? [];
    const shard = primary === '-' ? id : primary;
    shards.set(shard, [...(shards.get(shard) ?? []), env.SLOTMESH_MACHINE]);
  }
  return [...shards.values()];
}
