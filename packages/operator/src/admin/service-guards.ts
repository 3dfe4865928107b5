// The checks that keep a command from taking down a shard that serves. Each returns the reason for a refusal, or null.

import { SlotSet } from '@slotmesh/crc16-slots';
import { count } from '@slotmesh/slot-migration/internal';
import { holdsOtherData, isInSync, mayFollow } from './agreement.ts';
import { isDurable, recordOf } from './durable-state.ts';
import { refuse } from './errors.ts';
import { listOf } from './node-names.ts';
import { hasFailingDisk, isLost, outageOf, shardsOf } from './shards.ts';
import type { Step } from './steps.ts';
import {
  isLive,
  isReachedBy,
  isSingleShard,
  type LiveNode,
  ownersOf,
  replicasMinOf,
  replicasOf,
  type SurveyedNode,
} from './survey.ts';

/** @throws AdminError with the reason, if there is one */
export function refuseFor(reason: string | null): void {
  if (reason !== null) refuse(reason);
}

/** Takes the place of all steps if a reason turns up during a run. It may pass, and the run ends with it if it does not. */
export function postponement(reason: string): Step {
  return { kind: 'wait', text: 'Wait until the next step takes no shard down', detail: reason };
}

/** Why the cluster cannot do without `node` now. */
export function harmOfRemoval(node: SurveyedNode, all: readonly SurveyedNode[]): string | null {
  if (!isRunning(node, all)) return null;
  // Also a shard whose primary is silent: its keepers have to elect a successor.
  const witnesses = shardsOf(all)
    .filter(({ primary, slots }) => primary !== node && slots.count > 0)
    .flatMap(({ nodes }) => nodes.filter(isLive).find(isDurable) ?? [])
    .filter((witness) => recordOf(witness)?.keepers.includes(node.id));
  const reasons = [
    harmOfLeaving(node, all),
    ...witnesses.map((witness) => keeperShortage(witness, node, all)),
    unknownKeepers(node, all),
  ];
  return reasons.find((reason) => reason !== null) ?? null;
}

/** Only the nodes of a shard report its keepers. If none of them answers, it may need any other node for its return. */
function unknownKeepers(leaving: SurveyedNode, all: readonly SurveyedNode[]): string | null {
  const lost = shardsOf(all).find((shard) => isLost(shard) && !shard.nodes.includes(leaving));
  if (lost === undefined || !all.some(isDurable)) return null;
  return `no node of the shard of ${lost.primary.name} answers, and ${leaving.name} may be one of its keepers. Start one of them, or run 'recover' first`;
}

/**
 * The primary of `node`, if the only harm of a removal is that its shard has no replica to spare, and another shard can take its slots.
 * A replica that is down or behind counts here: the remedy for that is to bring it back.
 */
export function primaryToEmpty(node: SurveyedNode, all: readonly SurveyedNode[]): LiveNode | null {
  const writers = ownersOf(all)
    .filter(isLive)
    .filter((one) => takesWrites(one, all));
  const primary = writers.find(({ id }) => id === node.primary);
  if (primary === undefined || writers.length < 2 || harmOfRemoval(node, all) === null) return null;
  if (replicaShortage(primary, replicasOf(all, primary).length - 1) === null) return null;
  const emptied = all.map((one) => (one === primary ? { ...one, slots: SlotSet.EMPTY } : one));
  return harmOfRemoval(node, emptied) === null ? primary : null;
}

/** Whether its disk and its replicas let a primary take writes. */
export function takesWrites(primary: LiveNode, all: readonly SurveyedNode[]): boolean {
  return writeObstacle(primary, all) === null;
}

/** Why the shard of `node` cannot do without its copy now. */
export function harmOfLeaving(node: SurveyedNode, all: readonly SurveyedNode[]): string | null {
  const shard = shardsOf(all).find(({ nodes }) => nodes.includes(node));
  if (isLive(node) && shard !== undefined && outageOf(shard, all) !== null) {
    return `the shard of ${node.name} is down, and may need its data. Run 'recover' first`;
  }
  const primary = ownersOf(all).find(({ id }) => id === node.primary);
  if (primary === undefined || !isLive(primary) || !isCopyOf(primary, node, all)) return null;
  const rest = replicasOf(all, primary).filter(
    (one) => one !== node && isLive(one) && isCopyOf(primary, one, all),
  );
  if (rest.length === 0 && hasFailingDisk(primary)) {
    return `${primary.name} cannot write to its disk, and only ${node.name} can take over. Run 'failover' first`;
  }
  const shortage = replicaShortage(primary, rest.length);
  if (shortage !== null) return `without ${node.name}, ${shortage}`;
  // A leader waits for a member until its keepers have agreed to drop it.
  return keeperShortage(primary, null, all);
}

/** Why `replica` would serve the wrong keys, or refuse the writes that its primary takes. */
export function harmOfPromotion(replica: LiveNode, all: readonly SurveyedNode[]): string | null {
  if (holdsOtherData(replica, all)) {
    return `${replica.name} has the data of a node outside of its shard. 'check' says more`;
  }
  const primary = all.find(({ id }) => id === replica.primary);
  if (primary === undefined || !isLive(primary) || writeObstacle(primary, all) !== null)
    return null;
  const followers = [primary, ...replicasOf(all, primary)]
    .filter(isLive)
    .filter((one) => one !== replica && mayFollow(one, replica));
  const obstacle = writeObstacle(replica, all, followers.length);
  return obstacle && `the shard of ${primary.name} would refuse writes: ${obstacle}`;
}

/**
 * Refuses moves to a primary that takes no writes, and between a shard with durable writes and one that has slots without them. An empty
 * target turns them on by itself. @throws AdminError
 */
export function requireMovable(
  nodes: readonly SurveyedNode[],
  moves: readonly { readonly from: string; readonly to: string }[],
): void {
  if (moves.length > 0) requireShardable(nodes);
  for (const move of moves) {
    const [from, to] = [move.from, move.to].map((id) => nodes.find((node) => node.id === id));
    if (from === undefined || to === undefined || !isLive(from) || !isLive(to)) continue;
    const obstacle = writeObstacle(to, nodes);
    if (obstacle !== null) refuse(`the slots would refuse writes at their target: ${obstacle}`);
    if (to.slots.count === 0 || isDurable(from) === isDurable(to)) continue;
    const [on, off] = isDurable(from) ? [from, to] : [to, from];
    refuse(
      `slots cannot move between ${on.name}, which has durable writes, and ${off.name}, which does not. Run 'durable ADDRESS on' or 'durable ADDRESS off' first`,
    );
  }
}

/** For what would make a second shard. @throws AdminError */
export function requireShardable(nodes: readonly SurveyedNode[]): void {
  if (!ownersOf(nodes).some(isSingleShard)) return;
  refuse(
    "the cluster is a single shard, so applications may use commands across slots. 'check' lists them, and 'single-shard ADDRESS off' ends the mode",
  );
}

/** Why the keepers of the shard of `witness` could not change its record, if `leaving` were gone. */
function keeperShortage(
  witness: LiveNode,
  leaving: SurveyedNode | null,
  all: readonly SurveyedNode[],
): string | null {
  const ids = recordOf(witness)?.keepers;
  if (ids === undefined) return null;
  const others = all.filter((one) => one !== leaving && ids.includes(one.id));
  const broken = others.filter((one) => !worksAsKeeper(one, witness));
  if ((others.length - broken.length) * 2 > ids.length) return null;
  const without = leaving === null ? '' : `without ${leaving.name}, `;
  const remedy =
    broken.length === 0 ? 'Add a node' : `Bring back ${listOf(broken)}, or add a node,`;
  return `${without}the shard of ${witness.name} has too few working keepers for its durable writes. ${remedy} and try again`;
}

function worksAsKeeper(keeper: SurveyedNode, witness: LiveNode): boolean {
  if (!isLive(keeper) || keeper.report.info.get('cluster_config_save_error')) return false;
  return keeper === witness || isReachedBy(witness, keeper);
}

/** A node that is silent only for the tool still does its work. */
export function isRunning(node: SurveyedNode, all: readonly SurveyedNode[]): boolean {
  return isLive(node) || all.some((one) => isLive(one) && isReachedBy(one, node));
}

/** Whether `replica` counts for the `min-replicas-to-write` of `primary`. */
function isCopyOf(primary: LiveNode, replica: SurveyedNode, all: readonly SurveyedNode[]): boolean {
  const isMember = recordOf(primary)?.members.includes(replica.id) ?? true;
  return isMember && (isLive(replica) ? isInSync(replica) : isRunning(replica, all));
}

/** Why `node` refuses writes as a primary, with the replicas that run now or with `replicaCount` of them. */
function writeObstacle(
  node: LiveNode,
  all: readonly SurveyedNode[],
  replicaCount: number = replicasOf(all, node).filter((one) => isRunning(one, all)).length,
): string | null {
  if (hasFailingDisk(node)) return `${node.name} cannot write to its disk. 'check' says more`;
  return replicaShortage(node, replicaCount);
}

function replicaShortage(primary: LiveNode, replicaCount: number): string | null {
  const isOff = primary.report.settings?.get('min-replicas-max-lag') === '0' && !isDurable(primary);
  const needed = replicasMinOf(primary);
  if (isOff || replicaCount >= needed) return null;
  return `${primary.name} has ${count(replicaCount, 'replica')}, and its min-replicas-to-write is ${needed}. Add a replica, or lower that`;
}
