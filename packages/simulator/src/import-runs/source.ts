// The servers that are imported, an unrelated one beside them, and the addresses at which the tool reaches them.

import type { ClusterWorld } from '../world/cluster-world.ts';
import type { Place } from '../world/contract.ts';
import type { SimulatedNode } from '../world/simulated-node.ts';
import { Side } from './side.ts';

/** The kind, the nodes and the shards. */
// biome-ignore format: a table
const SHAPES = [
  ['standalone', 1, 1], ['standalone', 2, 1], ['standalone', 2, 1], ['standalone', 3, 1],
  ['single shard', 2, 1], ['single shard', 3, 1],
  ['cluster', 2, 2], ['cluster', 4, 2], ['cluster', 4, 3],
] as const;
/** It forwards one port to each standalone server, as the host of containers does. */
const GATEWAY = '10.203.0.1';
const FIRST_PORT = 30_000;
export const NOWHERE: Place = { host: '10.204.0.1', port: 1 };

export function isFenced({ server: { config } }: SimulatedNode): boolean {
  return config.number('min-replicas-to-write') > 0 && config.number('min-replicas-max-lag') > 0;
}

/** What is left below `maxmemory`, without the buffers of clients. */
export function roomOf({ server: { keyspace } }: SimulatedNode): number {
  return (keyspace.memoryLimit.maxMemoryBytes || Infinity) - (keyspace.countedBytes ?? 0);
}

export class Source extends Side {
  readonly unrelated: Side;
  /** Where the address that a replica announces leads from the tool's machine. */
  replicasLeadTo: Place | null = null;
  /** Nodes that are down, and whose addresses the unrelated server has got. */
  readonly displaced: Set<SimulatedNode> = new Set();
  /** It has had a failover or a crash, which can lose writes. */
  mayHaveLost = false;

  constructor(world: ClusterWorld, hasOneShard: boolean) {
    const dice = world.dice('source');
    const [kind, length, shards] = dice.pick(SHAPES.filter((one) => !hasOneShard || one[2] === 1));
    const nodes = Array.from({ length }, () => world.createStranger());
    super(kind, nodes, shards, {
      appendonly: kind !== 'standalone' || dice.chance(0.3) ? 'yes' : 'no',
      'min-replicas-max-lag': dice.pick(['10', '10', '0']),
      'maxmemory-policy': dice.pick(['allkeys-lru', 'noeviction']),
    });
    this.unrelated = new Side('standalone', [world.createStranger()], 1, { appendonly: 'no' });
  }

  /** What the operator gives to `--from`. */
  addressOf({ index, place }: SimulatedNode): Place {
    return this.kind === 'standalone' ? { host: GATEWAY, port: FIRST_PORT + index } : place;
  }

  /** The node that has this port for data, or is mapped to it. */
  nodeAt({ host, port }: Place): SimulatedNode | undefined {
    const isMeant = (one: Place): boolean => one.host === host && one.port === port;
    return this.nodes.find((node) => isMeant(node.place) || isMeant(this.addressOf(node)));
  }

  /** Where a connection of the tool ends. Until it `hasPlan`, the tool cannot know whom the operator has meant. */
  route(to: Place, hasPlan: boolean): Place {
    const node = this.nodeAt(to);
    if (node === undefined) return to;
    if (hasPlan && !node.isUp && this.displaced.has(node)) return this.unrelated.nodes[0].place;
    if (to.host === GATEWAY) return node.place;
    const isExposed = hasPlan || this.kind === 'standalone';
    return (isExposed && this.replicas.includes(node) && this.replicasLeadTo) || to;
  }
}
