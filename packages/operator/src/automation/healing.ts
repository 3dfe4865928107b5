// The steward's rules for nodes that come and go.

import { briefly } from '@slotmesh/slot-migration/internal';
import { meetings, misconceptionOf } from '../admin/agreement.ts';
import { automationOrder, lastingNameOf } from '../admin/cluster-record.ts';
import { replicate } from '../admin/create.ts';
import { discarding } from '../admin/discarding.ts';
import { listOf } from '../admin/node-names.ts';
import { forgetting } from '../admin/remove-node.ts';
import { harmOfLeaving, isRunning } from '../admin/service-guards.ts';
import { isCountedAsFailed, lostSlotsOf, outageOf, shardsOf } from '../admin/shards.ts';
import { type Step, send } from '../admin/steps.ts';
import { knows, type LiveNode, type SurveyedNode } from '../admin/survey.ts';
import { cheapest, isMovingSlots, type Rule, type Situation, waitFor } from './situation.ts';

/** A node that runs, but does not answer the steward, may be of another make or release, or may just have failed. */
export const awaitAnswers: Rule = ({ absent, nodes }) => {
  const node = absent.find((one) => isRunning(one, nodes));
  return node === undefined ? [] : waitFor(`an answer of ${node.name}: ${node.silence}`);
};

/** A node that lacks another one meets it, which also ends the ban of a forgotten node that has returned. */
export const introduce: Rule = ({ live }) => {
  const calls = live.flatMap((node) => {
    const known = new Set(node.report.view.nodes.map(({ id }) => id));
    const unknown = live.filter(({ id }) => !known.has(id));
    return meetings(node, unknown);
  });
  return calls.length === 0 ? [] : [{ kind: 'send', text: 'Introduce the new nodes', calls }];
};

/** Any copy may be the last one while a shard is down, so nothing changes then. */
export const awaitService: Rule = (situation) => {
  const { nodes, live } = situation;
  const shards = shardsOf(nodes).filter(({ slots }) => slots.count > 0);
  for (const shard of shards) {
    const outage = outageOf(shard, nodes);
    if (outage === null) continue;
    return waitFor(`the shard of slots ${briefly(shard.slots)}, or for 'recover': ${outage}`);
  }
  const lost = lostSlotsOf(shards);
  if (lost.count > 0) return waitFor(`an owner of slots ${briefly(lost)}, or for 'recover'`);
  // Nodes that have forgotten a dead primary cannot learn who still follows it.
  const knowable = live.filter((node) => situation.headOf(node) !== undefined);
  for (const node of live) {
    const difference = misconceptionOf(node, knowable);
    if (difference !== null) return waitFor(`the nodes to agree: ${difference}`);
  }
  return [];
};

function isNewcomer({ report }: LiveNode): boolean {
  return report.info.get('join_state') === 'joining';
}

/** Gives a replica to a shard with the fewest. A newcomer goes at once; a spare node waits for absent nodes to return. */
export const fillShards: Rule = (situation) => {
  const { owners, record, awaited, nodes } = situation;
  const sizeOf = (primary: LiveNode): number => situation.copiesOf(primary).length;
  const sizeMin = Math.min(...owners.map(sizeOf));
  if (sizeMin > record.replicas) return [];
  const { free } = situation;
  const newcomers = free.filter(isNewcomer);
  const others = free.filter((node) => awaited.length === 0 || situation.isPlaced(node));
  // Without any of those, a shard that has no replica borrows one from a shard that has two.
  const lent = owners
    .map((primary) => situation.replicasOf(primary).filter((node) => situation.hasData(node)))
    .filter(({ length }) => length > 1 && sizeMin === 1)
    .filter(() => awaited.length === 0 && record.leaving.length === 0)
    .flatMap((replicas) => replicas.filter((node) => harmOfLeaving(node, nodes) === null));
  const candidates = [newcomers, others, lent].find(({ length }) => length > 0) ?? [];
  const moves = owners
    .filter((primary) => sizeOf(primary) === sizeMin)
    .flatMap((primary) => candidates.map((node) => ({ node, primary })));
  const best = cheapest(
    moves,
    ({ node, primary }) => situation.crowdingIn(node, primary) - situation.crowdingOf(node),
  );
  return best === undefined ? [] : [replicate(best.node, best.primary)];
};

/** The absent nodes whose work another node does by now. */
function replacedNodes(situation: Situation): SurveyedNode[] {
  const { absent, live, isStaffed } = situation;
  const succeeds = (node: LiveNode, gone: SurveyedNode): boolean =>
    lastingNameOf(node) === lastingNameOf(gone) && situation.hasData(node);
  return absent.filter(
    (gone) => isStaffed || situation.isLeaving(gone) || live.some((node) => succeeds(node, gone)),
  );
}

/** Forgetting deletes nothing: a node that returns with its folder is taken back. */
export const forgetReplaced: Rule = (situation) => {
  const { nodes, live, owners, hasAbsentKeeper } = situation;
  if (live.some(isMovingSlots)) return [];
  // A shard replaces a keeper once it has failed, which takes a majority of primaries that still know it.
  const canFail = (gone: SurveyedNode): boolean =>
    2 * owners.filter((primary) => knows(primary, gone)).length > owners.length;
  return replacedNodes(situation)
    .filter((gone) => !hasAbsentKeeper || !canFail(gone))
    .filter((gone) => gone.slots.count === 0 && isCountedAsFailed(gone, nodes))
    .flatMap((gone) => {
      const orphans = situation.replicasOf(gone);
      return orphans.length > 0
        ? orphans.map((node) => release(node, live))
        : forgetting(gone, live);
    });
};

/** Makes a replica a spare node. */
export function release(node: LiveNode, nodes: readonly LiveNode[]): Step {
  return discarding(`Make ${node.name} a spare node`, node, nodes, [
    'CLUSTER',
    'REPLICATE',
    'NO',
    'ONE',
  ]);
}

/** A newcomer becomes ready when the cluster could lose the next node. */
export const admitNewcomers: Rule = (situation) => {
  if (situation.hasAbsentKeeper || replacedNodes(situation).length > 0) return [];
  const hasAllCopies = situation.owners.every(
    (primary) =>
      situation.replicasOf(primary).filter((node) => situation.hasData(node)).length >=
      situation.record.replicas,
  );
  // A node that leaves takes no place. A supervisor that starts one node at a time would wait for it, and never start the one that does.
  const isSpared = (node: LiveNode): boolean =>
    situation.isLeaving(node) ? hasAllCopies : situation.isStaffed;
  return situation.live
    .filter(isNewcomer)
    .filter((node) => (situation.isPlaced(node) ? situation.hasData(node) : isSpared(node)))
    .map((node) => send(`Declare ${node.name} ready`, node, automationOrder('ADMIT')));
};

/** The shape changes only while nothing else does. */
export const awaitQuiet: Rule = (situation) => {
  const { live, awaited, hasAbsentKeeper } = situation;
  const moving = live.find(isMovingSlots);
  if (moving !== undefined) {
    const { migrating, importing } = moving.report.view;
    const advice =
      migrating.size + importing.size > 0 ? ", or for 'fix' if it was interrupted" : '';
    return waitFor(`the migration at ${moving.name} to end${advice}`);
  }
  const behind = live.find((node) => situation.isPlaced(node) && !situation.hasData(node));
  if (behind !== undefined) return waitFor(`${behind.name} to get the data of its primary`);
  const replaced = replacedNodes(situation);
  if (replaced.length > 0) return waitFor(`all nodes to count ${listOf(replaced)} as failed`);
  if (awaited.length > 0) return waitFor(`${listOf(awaited)} to return, or for a blank node`);
  return hasAbsentKeeper ? waitFor('the absent keepers of durable writes to be replaced') : [];
};
