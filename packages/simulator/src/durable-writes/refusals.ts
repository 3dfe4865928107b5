// Refusals that lie: the links of a node close and its port refuses, while its process runs and clients still reach it.

import { apart, type Route } from '../faults/cuts.ts';
import { type Fault, namesOf, timeouts } from '../faults/fault.ts';
import type { Dice } from '../random.ts';
import type { Connection, SimNode, World } from '../world/contract.ts';
import { shardFault } from './faults.ts';
import { machineOf, nodesWithIds, replicasOf } from './shards.ts';

function reject(
  { network }: World,
  routes: readonly Route[],
  channel?: Connection['channel'],
): () => void {
  const undos = routes.map(([from, to]) => network.reject(from, to, channel));
  return () => {
    for (const undo of undos) undo();
  };
}

/** No connection between this node and any other one opens. Returns a function that ends this. */
export function wallIn(world: World, node: SimNode, channel?: Connection['channel']): () => void {
  const others = world.nodes.filter((one) => one !== node);
  return reject(world, apart([node], others), channel);
}

/** Breaks the link between a primary and one of its replicas or keepers. Null if it has none. */
export function breakLink(
  world: World,
  primary: SimNode,
  dice: Dice,
): { readonly what: string; readonly undo: () => void } | null {
  const keepers = nodesWithIds(world, machineOf(primary).record?.keepers ?? []);
  const others = [...replicasOf(world, primary), ...keepers].filter((one) => one !== primary);
  const [other] = dice.sample(others, 1);
  if (other === undefined) return null;
  const channel = dice.pick([undefined, undefined, 'bus'] as const);
  const undo = reject(world, apart([primary], [other]), channel);
  return { what: `${namesOf([primary, other])}, ${channel ?? 'all'}`, undo };
}

export const REFUSALS: readonly Fault[] = [
  shardFault(
    'firewall',
    'a firewall rejects connections to a node of a shard, and often those from it',
    ({ world, dice, primary, replicas }) => {
      const node = dice.pick([primary, primary, ...replicas]);
      const others = world.nodes.filter((one) => one !== node);
      const peers = dice.chance(0.6) ? others : dice.sample(others, dice.between(1, others.length));
      const isMutual = dice.chance(0.7);
      const routes = apart([node], peers).filter(([, to]) => isMutual || to === node);
      const what = `${node.index} ${isMutual ? 'and' : 'for'} ${namesOf(peers)}`;
      return { what, forMs: timeouts(world, dice, 0.05, 3), undo: reject(world, routes) };
    },
  ),

  shardFault(
    'sidecar',
    'the sidecars of the nodes of a shard restart, one after the other',
    ({ world, dice, timers, primary, replicas }) => {
      const nodes = [primary, ...dice.sample(replicas, dice.between(0, replicas.length))];
      const downMs = dice.logarithmic(5, 500);
      const apartMs = dice.logarithmic(10, 1000);
      for (const [i, node] of nodes.entries()) {
        timers.after(i * apartMs, () => timers.after(downMs, timers.atStop(wallIn(world, node))));
      }
      return { what: namesOf(nodes), forMs: (nodes.length - 1) * apartMs + downMs };
    },
  ),

  shardFault(
    'broken-link',
    'a primary and one other node reject each other',
    ({ world, dice, primary }) => {
      const broken = breakLink(world, primary, dice);
      return broken && { ...broken, forMs: timeouts(world, dice, 0.1, 4) };
    },
  ),
];
