// L8. Three states must never be permanent: a shard that is not served although a copy of its data exists, a node that does not
// return to its cluster, and keys that are lost although a replica had them. Each ordeal starts in a cluster at rest, and no
// operator repairs anything, so all trouble afterwards is caused by the rules. Killed nodes stay down until the others have
// recovered.

import { NO_NODE, StatusBit } from '@slotmesh/topology';
import { replicasOf } from '../durable-writes/shards.ts';
import { apart, holdRoutes } from '../faults/cuts.ts';
import type { Verdict } from '../invariants/invariant.ts';
import { firstFault } from '../invariants/invariant.ts';
import type { Dice } from '../random.ts';
import { isPrimary, isVoter } from '../tables.ts';
import type { Connection, SimNode, World } from '../world/contract.ts';
import { edgeSlots, replacementBoundMs, unserved, victims, type Wait } from './drill.ts';
import { disagreement } from './quiescence.ts';

type Ordeal = (world: World, dice: Dice) => Generator<Wait, void>;

/** The time limit of an ordeal. Elections are repeated every four node timeouts. */
function peaceMs({ options, nodes }: World): number {
  const { nodeTimeoutMs } = options.cluster;
  return 2 * replacementBoundMs(options, nodes.length, nodes.length) + 20 * nodeTimeoutMs + 30_000;
}

/** A replica of a failed primary without slots, which has lost its shard. */
function stragglers({ nodes }: World): Verdict {
  return firstFault(nodes, (node) => {
    const { index, isUp, topology } = node;
    if (!isUp || isPrimary(node)) return null;
    const primary = topology.primaryOf(topology.self);
    const isLost =
      primary === NO_NODE || (topology.isFail(primary) && topology.slotsOf(primary).count === 0);
    return isLost && `node ${index} follows a dead primary without slots`;
  });
}

/** valkey#573: one connection is delayed during a handover, and the former primary dies. */
function* lateConnection(world: World, dice: Dice): Generator<Wait, void> {
  const [former] = victims(world, dice);
  const [successor, ...siblings] = dice.shuffle(replicasOf(world, former));
  const { nodeTimeoutMs } = world.options.cluster;
  const isBetween = ({ channel, from, to }: Connection): boolean =>
    channel === 'bus' && from === successor && siblings.includes(to);
  const late = world.network.connections().filter(isBetween);
  for (const connection of late) world.network.stall(connection, 'to');
  yield dice.fraction() * nodeTimeoutMs;
  const slots = edgeSlots(former);
  successor.execute({ kind: 'failover', mode: 'force' });
  const ask = (): Verdict => (isPrimary(successor) ? null : 'a forced failover has not happened');
  yield { withinMs: 20 * nodeTimeoutMs + 20_000, ask };
  yield dice.logarithmic(1, 100);
  for (const connection of late) world.network.resume(connection, 'to');
  yield dice.logarithmic(1, 20);
  former.stop('killed', dice);
  const isOver = (): Verdict => unserved(world, slots) ?? stragglers(world);
  // The condition may hold until the failure is noticed, and must hold afterwards.
  yield 3 * nodeTimeoutMs + 3000;
  yield { withinMs: peaceMs(world), ask: isOver };
}

/**
 * A primary that a majority has forgotten is marked as failed late. Its replicas cannot know earlier that it accepts no more
 * writes, so with a small cluster-replica-validity-factor their data are too old by then.
 */
function isFoundLate({ core, topology }: SimNode, victim: SimNode, deadSinceMs: number): boolean {
  const { replicaValidityFactor, nodeTimeoutMs } = core.options;
  const row = topology.find(victim.id);
  if (replicaValidityFactor === 0 || row === NO_NODE || !topology.isFail(row)) return false;
  return topology.failTimeMs(row) - deadSinceMs > (replicaValidityFactor + 1) * nodeTimeoutMs;
}

/** A primary dies, and during the election an operator forgets it, or another primary. */
function* forgotten(world: World, dice: Dice): Generator<Wait, void> {
  const { nodeTimeoutMs, blacklistTtlS } = world.options.cluster;
  const [victim] = victims(world, dice);
  const slots = edgeSlots(victim);
  const replicas = replicasOf(world, victim);
  const deadSince = new Map(replicas.map((node) => [node, node.clockMs]));
  victim.stop('killed', dice);
  yield dice.fraction() * 4 * nodeTimeoutMs;
  // A replica does not forget its primary, and gossips about it after the ban. A node without replicas would stay away.
  const known = world.nodes.filter((node) => replicasOf(world, node).some(({ isUp }) => isUp));
  // The only replica may have won already.
  if (known.length === 0) return;
  const target = known.includes(victim) && dice.chance(0.6) ? victim : dice.pick(known);
  const others = world.nodes.filter((node) => node !== target && node.isUp);
  // Of three voters, one is dead and one is banned. The third cannot mark the dead one as failed until the ban ends.
  const leavesNoMajority = isVoter(target) && others.filter(isVoter).length === 1;
  dice.pick(others).execute({ kind: 'forget', id: target.id });
  yield blacklistTtlS * 1000;
  const isGivenUp = (): boolean =>
    (target === victim || leavesNoMajority) &&
    [...deadSince].every(([replica, sinceMs]) => isFoundLate(replica, victim, sinceMs));
  const ask = (): Verdict => (isGivenUp() ? null : unserved(world, slots));
  yield { withinMs: peaceMs(world) + blacklistTtlS * 1000, ask };
}

/** valkey#974: a primary gets a new config epoch while it is cut off, and returns after it was replaced. */
function* cutOffEpoch(world: World, dice: Dice): Generator<Wait, void> {
  const { network, nodes } = world;
  const [former] = victims(world, dice);
  const [inside, ...outside] = replicasOf(world, former);
  const island = outside.length > 0 && dice.chance(0.5) ? [former, inside] : [former];
  const slots = edgeSlots(former);
  const mainland = nodes.filter((node) => !island.includes(node));
  const release = holdRoutes(network, apart(island, mainland));
  if (island.length > 1) inside.execute({ kind: 'failover', mode: 'takeover' });
  else for (let i = dice.between(1, 3); i > 0; i--) former.execute({ kind: 'bumpEpoch' });
  const isReplaced = (): Verdict => unserved({ nodes: mainland }, slots);
  yield { withinMs: peaceMs(world), ask: isReplaced };
  yield dice.fraction() * 5000;
  release();
  yield { withinMs: peaceMs(world), ask: () => disagreement(world) ?? isReplaced() };
}

/** Several primaries restart without their data, which their replicas have. */
function* withoutData(world: World, dice: Dice): Generator<Wait, void> {
  const { nodes, options } = world;
  const replaceable = nodes.filter((node) => isPrimary(node) && replicasOf(world, node).length > 0);
  const keys = (): number => nodes.filter(isPrimary).reduce((sum, { data }) => sum + data.size, 0);
  const before = keys();
  const victims = dice.sample(replaceable, dice.between(1, replaceable.length));
  for (const node of victims) {
    node.stop('killed', dice);
    node.loseDataFile();
  }
  yield dice.chance(0.5) ? 0 : dice.fraction() * 2 * options.cluster.nodeTimeoutMs;
  for (const node of victims) node.start();
  yield { withinMs: peaceMs(world), ask: () => disagreement(world) };
  const left = keys();
  const ask = (): Verdict => (left === before ? null : `${left} of ${before} keys are left`);
  yield { withinMs: 0, ask };
}

export const ORDEALS: readonly { readonly name: string; readonly run: Ordeal }[] = [
  { name: 'late-connection', run: lateConnection },
  { name: 'forgotten', run: forgotten },
  { name: 'cut-off-epoch', run: cutOffEpoch },
  { name: 'without-data', run: withoutData },
];

/** Null if no ordeal is drawn, the cluster has no primary to spare, or its options do not promise to recover. */
export function ordealOf(world: World, dice: Dice): (typeof ORDEALS)[number] | null {
  const { nodes, options } = world;
  const { cluster, ordeal = dice.chance(0.5) ? dice.pick(ORDEALS).name : 'none' } = options;
  if (!cluster.lease || cluster.stallGuard === false) return null;
  const mayStand = nodes.every(
    ({ topology }) => !topology.hasStatus(topology.self, StatusBit.noFailover),
  );
  const isServed = nodes[0].topology.clusterState === 'ok';
  if (!isServed || !mayStand || victims(world, dice).length === 0) return null;
  return ORDEALS.find(({ name }) => name === ordeal) ?? null;
}
