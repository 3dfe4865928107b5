// The steward's rules for the number of shards and nodes.

import { planRebalance } from '@slotmesh/slot-migration';
import {
  count,
  isFullCache,
  type MigrationParts,
  moveAll,
} from '@slotmesh/slot-migration/internal';
import { nodeCountOf } from '../admin/cluster-record.ts';
import { replicate } from '../admin/create.ts';
import { discarding } from '../admin/discarding.ts';
import { stepsToOn } from '../admin/durable.ts';
import { isDurable } from '../admin/durable-state.ts';
import { promotion } from '../admin/failover.ts';
import { listOf } from '../admin/node-names.ts';
import { crowdingBeside } from '../admin/places.ts';
import { forgetting } from '../admin/remove-node.ts';
import { harmOfPromotion, harmOfRemoval, requireMovable } from '../admin/service-guards.ts';
import type { Step } from '../admin/steps.ts';
import type { LiveNode } from '../admin/survey.ts';
import { release } from './healing.ts';
import { cheapest, type Rule, type Situation, waitFor } from './situation.ts';

/** For a cluster that has adopted `--join` with `--durable`. */
export const turnDurableOn: Rule = (situation) => {
  if (!situation.record.needsDurable) return [];
  const [orders, waits] = stepsToOn(situation.nodes);
  if (orders.length > 0) return [...orders];
  if (waits.length > 0) return waitFor('durable writes to start');
  return situation.note('Note that durable writes are on', { needsDurable: false });
};

/** How many of the missing shards can get all their nodes. */
function buildableCount(situation: Situation): number {
  const { live, owners, record } = situation;
  const outside = live.filter((node) => !situation.isPlaced(node) && !situation.isLeaving(node));
  const pool = owners.reduce((sum, one) => sum + situation.surplusOf(one), outside.length);
  const complete = Math.floor(pool / (record.replicas + 1));
  return Math.max(0, Math.min(record.shards - owners.length, complete));
}

/** The primaries of the new shards. Those that are furthest along come first, so that the choice stays. */
function newPrimaries(situation: Situation): LiveNode[] {
  const progressOf = (node: LiveNode): number =>
    situation.copiesOf(node).length + Number(isDurable(node));
  const crowding = (node: LiveNode): number => crowdingBeside(node, situation.owners);
  return situation.live
    .filter((node) => node.primary === null && node.slots.count === 0 && !situation.isLeaving(node))
    .sort((a, b) => progressOf(b) - progressOf(a) || crowding(a) - crowding(b))
    .slice(0, buildableCount(situation));
}

/** A new shard gets its replicas before its first slot. */
export const buildShards: Rule = (situation) => {
  const wanted = buildableCount(situation);
  if (wanted === 0) return [];
  const size = situation.record.replicas + 1;
  const primaries = newPrimaries(situation);
  const taken = primaries.flatMap((primary) => situation.copiesOf(primary).slice(0, size));
  const short = primaries.find((primary) => situation.copiesOf(primary).length < size);
  if (short === undefined && primaries.length === wanted) {
    const behind = taken.filter((node) => !situation.hasData(node));
    return behind.length === 0 ? [] : waitFor(`${listOf(behind)} to follow a new primary`);
  }
  const node = cheapest(
    situation.free.filter((one) => !taken.includes(one)),
    (one) => (short ? situation.crowdingIn(one, short) : 0) - situation.crowdingOf(one),
  );
  if (node === undefined) {
    // An earlier shape may have left empty shards, whose primaries are free once they have no replicas.
    const steps = releaseIdleReplicas(situation, taken);
    return steps.length > 0 ? steps : waitFor('a node that is free for a new shard');
  }
  return [short === undefined ? release(node, situation.live) : replicate(node, short)];
};

/** Gives new shards their slots, and empties the surplus ones. Otherwise the slots stay where an operator has put them. */
export function moveSlots(situation: Situation, parts: MigrationParts): Step[] {
  const { owners, record, nodes } = situation;
  const added = newPrimaries(situation);
  const leavingIn = (primary: LiveNode): number =>
    situation.copiesOf(primary).filter((node) => situation.isLeaving(node)).length;
  const emptied = [...owners]
    .sort((a, b) => leavingIn(a) - leavingIn(b) || b.slots.count - a.slots.count)
    .slice(record.shards);
  if (!record.needsBalance) {
    if (added.length + emptied.length === 0) return [];
    return situation.note('Note that slots have to move', { needsBalance: true });
  }
  const all = [...owners, ...added];
  const primaries = all.map((node) => ({ ...node, weight: emptied.includes(node) ? 0 : 1 }));
  const [move] = planRebalance({ primaries }, { strategy: 'even' }).steps;
  if (move === undefined)
    return situation.note('Note that slots are even', { needsBalance: false });
  requireMovable(nodes, [move]);
  const [from, to] = [move.from, move.to].map((id) => all.find((one) => one.id === id) as LiveNode);
  const bytesOf = ({ report }: LiveNode, field: string) => Number(report.info.get(field) ?? 0);
  const movedBytes = (bytesOf(from, 'used_memory_dataset') * move.slots.count) / from.slots.count;
  const neededBytes = Math.ceil(bytesOf(to, 'used_memory') + movedBytes);
  const hasRoom = neededBytes <= (bytesOf(to, 'maxmemory') || Infinity);
  if (!hasRoom && !isFullCache(from.report.info, to.report.info)) {
    const mebibytes = Math.ceil(neededBytes / 2 ** 20);
    return waitFor(`memory for more slots: ${to.name} needs a maxmemory of ${mebibytes}mb`);
  }
  const text = `Move ${count(move.slots.count, 'slot')} from ${from.name} to ${to.name}`;
  return [{ kind: 'work', text, run: () => moveAll({ ...parts, isAtomicOnly: true }, [move]) }];
}

function releaseIdleReplicas(situation: Situation, except: readonly LiveNode[]): Step[] {
  return situation.live
    .filter((node) => node.primary !== null && situation.isIdle(node) && !except.includes(node))
    .map((node) => release(node, situation.live));
}

/** The replicas of a shard that has been emptied become spare nodes. */
export const dissolveEmptyShards: Rule = (situation) => releaseIdleReplicas(situation, []);

/** One node at a time, and only when every shard is complete without those that leave. */
export const retireLeaving: Rule = (situation) => {
  const { live, nodes, record, isStaffed } = situation;
  if (record.leaving.length === 0) return [];
  const leaving = live.filter((node) => situation.isLeaving(node));
  if (leaving.length === 0) return situation.note('Note that the nodes have left', { leaving: [] });
  if (!isStaffed) return waitFor(`nodes to take the place of ${listOf(leaving)}`);
  const primary = leaving.find(({ slots }) => slots.count > 0);
  if (primary !== undefined) {
    const others = situation.owners.filter((one) => one !== primary);
    const heir = cheapest(situation.copiesOf(primary), (one) => crowdingBeside(one, others));
    const harm = harmOfPromotion(heir as LiveNode, nodes);
    return harm
      ? waitFor(`a safe failover: ${harm}`)
      : [promotion(heir as LiveNode, nodes, 'safe')];
  }
  const node = leaving.find((one) => situation.isPlaced(one) || situation.isIdle(one));
  if (node === undefined) return waitFor(`${listOf(leaving)} to become empty`);
  const harm = harmOfRemoval(node, nodes);
  if (harm !== null) return waitFor(`a safe removal: ${harm}`);
  const others = live.filter((one) => one !== node);
  return [
    discarding(`Retire ${node.name}`, node, nodes, ['CLUSTER', 'RESET']),
    ...forgetting(node, others),
  ];
};

/** What the wanted shape lacks, if no rule can supply it. */
export const awaitNodes: Rule = (situation) => {
  const { live, owners, record, isStaffed } = situation;
  const missing = nodeCountOf(record) - live.length;
  if (missing > 0) return waitFor(count(missing, 'more node'));
  const busy = live.filter((node) => !situation.isPlaced(node) && !situation.isIdle(node));
  if (busy.length > 0) return waitFor(`${listOf(busy)} to become empty`);
  return isStaffed && owners.length === record.shards ? [] : waitFor('a node that is free');
};
