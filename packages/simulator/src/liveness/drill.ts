// L2, L3 and L4. In a cluster at rest, some primaries with replicas are killed together, and a majority is left. Their slots must
// be served again within the time limit, after a limited number of elections.

import type { Verdict } from '../invariants/invariant.ts';
import { firstFault } from '../invariants/invariant.ts';
import type { SimulationOptions } from '../options.ts';
import type { Dice } from '../random.ts';
import { isVoter, majorityOf, ownerOf, ownSlots, routeAt } from '../tables.ts';
import type { SimNode, World } from '../world/contract.ts';
import { slowest } from './bounds.ts';

/**
 * A pause in virtual ms, or a condition that must hold in time. If it does not, the run fails with the name of the rule; default: L8.
 */
export type Wait =
  | number
  | { readonly withinMs: number; readonly ask: () => Verdict; readonly rule?: string };

/** The first and the last slot of each range that a node owns. */
export function edgeSlots(node: SimNode): number[] {
  return ownSlots(node)
    .ranges()
    .flatMap(({ start, end }) => [start, end]);
}

/** L4: elections for one failed primary, if no message is lost. */
const ELECTIONS_MAX = 5;

/**
 * L4, for primaries with so many replicas each. Replicas with equal data have equal ranks, and start their election after a
 * random delay (valkey#762). If two delays are nearly equal, the votes are split, and each further replica also asks in vain.
 * This costs one round and is no livelock, so each further replica allows one more election.
 */
export function electionsMax(replicas: readonly number[]): number {
  return replicas.reduce((sum, count) => sum + ELECTIONS_MAX + Math.max(count - 1, 0), 0);
}

/**
 * Primaries to kill; none if the cluster cannot spare any. A replica that loses an election tries again after four node
 * timeouts. With cluster-replica-validity-factor 1 its data are too old by then, so there must be no competitor.
 */
export function victims(
  { nodes, options }: Pick<World, 'nodes' | 'options'>,
  dice: Dice,
): SimNode[] {
  const standsOnce = options.cluster.replicaValidityFactor === 1;
  const voters = nodes.filter(isVoter);
  const replaceable = voters.filter(({ topology }) => {
    const { length } = topology.replicasOf(topology.self);
    return length > 0 && (length === 1 || !standsOnce);
  });
  const spared = voters.length - majorityOf(voters.length);
  const most = Math.min(spared, replaceable.length, standsOnce ? 1 : Number.POSITIVE_INFINITY);
  if (most < 1) return [];
  return dice.sample(replaceable, dice.chance(0.5) ? 1 : dice.between(1, most));
}

/** L2, and L3 for several primaries: from their end until all slots are served again, virtual ms. */
export function replacementBoundMs(
  options: SimulationOptions,
  killed: number,
  replicas: number,
): number {
  const { nodeTimeoutMs } = options.cluster;
  // Suspicion, agreement on the failure, the delay of the election, ten ticks, and a second for each rank.
  const oneMs = 1.5 * nodeTimeoutMs + nodeTimeoutMs + 1000 + 1000 + 1000 * replicas;
  // Elections of several shards collide, and so do replicas of one shard with equal data (valkey#762).
  const collisions = Math.ceil(Math.log2(Math.max(killed, 1))) + (replicas > 1 ? 2 : 0);
  return slowest(options, oneMs + 4 * Math.max(nodeTimeoutMs, 1000) * collisions);
}

/** The first slot that no node serves, or that its owner does not serve for writes. */
export function unserved({ nodes }: Pick<World, 'nodes'>, slots: readonly number[]): Verdict {
  return firstFault(slots, (slot) => {
    const owner = ownerOf({ nodes: nodes.filter(({ isUp }) => isUp) }, slot);
    if (owner === undefined) return `no node has taken over slot ${slot}`;
    const { kind } = routeAt(owner, { slot, write: true });
    return kind !== 'serve' && `node ${owner.index} does not serve slot ${slot}: ${kind}`;
  });
}
