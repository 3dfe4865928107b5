// Removes a node: moves its slots and replicas to the other primaries, resets it, and has all others forget it.
//
// The reset comes before FORGET. A node that still knows the cluster would gossip itself back after a minute, and a
// second run finds a node by its id only while the cluster lists it.

import { type ClusterTask, openSlotsOf, planRebalance } from '@slotmesh/slot-migration';
import {
  addressText,
  briefly,
  count,
  moveAll,
  type Run,
  readSlotLoads,
  readsKeysOf,
  requireRoom,
  retry,
} from '@slotmesh/slot-migration/internal';
import { awaitAgreement, kindOf } from './agreement.ts';
import { hasSteward, requireNoSteward } from './cluster-record.ts';
import { replicate } from './create.ts';
import { discarding } from './discarding.ts';
import { isDurable, KEEPER_COUNT } from './durable-state.ts';
import { refuse } from './errors.ts';
import { neediestPrimary } from './layout.ts';
import { requireJoined } from './no-cluster.ts';
import { findId, findNode, listOf, type NodeName } from './node-names.ts';
import {
  harmOfRemoval,
  postponement,
  primaryToEmpty,
  refuseFor,
  requireMovable,
  takesWrites,
} from './service-guards.ts';
import { callTo, type Operation, type Stages, type Step, send } from './steps.ts';
import {
  inspect,
  isLive,
  knows,
  type LiveNode,
  ownersOf,
  replicasOf,
  type SurveyedNode,
  survey,
  surveyWhole,
} from './survey.ts';

export function* removeNode(run: Run, name: NodeName): ClusterTask<Operation> {
  const { cluster } = run;
  const nodes = yield* survey(cluster);
  requireJoined(nodes);
  const found = yield* findId(cluster, nodes, name);
  const whenDone = `${name.text} is not in the cluster`;
  if (found !== null && !nodes.some(({ id }) => id === found)) {
    return { stages: [], replan: () => missingSteps(run, found), whenDone };
  }
  const node = yield* findNode(cluster, nodes, name);
  const others = nodes.filter((one) => one !== node);
  if (node.slots.count > 0 && !isLive(node)) {
    refuse(`${node.name} has slots and does not answer. Start it, or run 'recover'`);
  }
  if (node.slots.count > 0) requireNoSteward(nodes);
  const emptied = hasSteward(nodes) ? null : primaryToEmpty(node, nodes);
  if (emptied === null) refuseFor(harmOfRemoval(node, nodes));
  if (!others.some((one) => isLive(one) && one.primary === null)) {
    refuse(`${node.name} is the last primary`);
  }
  const isSeed = (one: SurveyedNode) => isLive(one) && cluster.seeds.includes(one.report.address);
  if (isSeed(node) && !others.some(isSeed)) {
    const other = addressText((others.find(isLive) as LiveNode).report.address);
    refuse(
      `${node.name} will forget the cluster. Give the address of another node first: ${other}`,
    );
  }
  const silent = others.filter((one) => !isLive(one));
  return {
    stages: yield* missingSteps(run, node.id, emptied?.id),
    *replan() {
      const stages = yield* missingSteps(run, node.id, emptied?.id);
      return isLive(node) && stages.flat().length === 0 ? [yield* newIdSteps(run, node)] : stages;
    },
    remarks: [
      ...(emptied === null
        ? []
        : [
            `Warning: without ${node.name}, ${emptied.name} has too few replicas for min-replicas-to-write, so its slots move away first. To keep the shard, add a replica before.`,
          ]),
      ...(silent.length === 0
        ? []
        : [
            `Warning: no answer from ${listOf(silent)}. If one returns, remove ${node.name} again.`,
          ]),
      ...(others.some(isDurable) && others.length < KEEPER_COUNT
        ? [`Warning: with fewer than ${KEEPER_COUNT} nodes, durable writes outlast no failure.`]
        : []),
    ],
    whenDone,
  };
}

/** `emptiedId`: the node's primary, if the operator has seen in the plan that it loses its slots. */
function* missingSteps(run: Run, id: string, emptiedId?: string): ClusterTask<Stages> {
  let nodes = yield* survey(run.cluster);
  if (ownersOf(nodes).some((one) => one.id === id || one.id === emptiedId))
    nodes = yield* surveyWhole(run.cluster);
  const node = nodes.find((one) => one.id === id);
  if (node === undefined) return [];
  const primary = primaryToEmpty(node, nodes);
  const source = primary !== null && primary.id === emptiedId ? primary : node;
  const harm = harmOfRemoval(node, nodes);
  if (harm !== null && source === node) return [[postponement(harm)]];
  const others = nodes.filter(isLive).filter((one) => one !== node);
  const isKnowing = isLive(node) && node.report.view.nodes.length > 1;
  return [
    yield* emptyingSteps(
      run,
      source,
      nodes.filter(isLive).filter((one) => one !== source),
    ),
    adoptionSteps(node, others),
    // A node that has missed the move would be left with slots without an owner.
    awaitAgreement(others),
    isKnowing ? [discarding(`Reset ${node.name}`, node, nodes, ['CLUSTER', 'RESET', 'SOFT'])] : [],
    forgetting(node, others),
  ];
}

/** The step that has those of `others` that know `node` forget it. */
export function forgetting(node: SurveyedNode, others: readonly LiveNode[]): Step[] {
  const calls = others
    .filter((one) => knows(one, node))
    .map((one) => callTo(one, ['CLUSTER', 'FORGET', node.id]));
  const text = `Make the other nodes forget ${node.name}`;
  return calls.length === 0 ? [] : [{ kind: 'send', text, calls }];
}

function* emptyingSteps(
  run: Run,
  node: SurveyedNode,
  others: readonly LiveNode[],
): ClusterTask<Step[]> {
  const { cluster } = run;
  // An open slot may have keys on this node, which the reset would refuse or delete.
  const open = openSlotsOf(cluster.views.values());
  if (open.count > 0 && isLive(node)) {
    const text = `Finish the interrupted migration of slots ${briefly(open)}`;
    return [{ kind: 'work', text, run: () => moveAll(run, []) }];
  }
  if (node.slots.count === 0) return [];
  const all = others.filter(({ primary }) => primary === null);
  const writers = all.filter((one) => takesWrites(one, others));
  const candidates = writers.length > 0 ? writers : all;
  // In a mixed cluster, not every server can read the keys of this one.
  const readers = candidates.filter(
    (one) => isLive(node) && readsKeysOf(kindOf(one), kindOf(node)),
  );
  const receivers = readers.length > 0 ? readers : candidates;
  const primaries = [...receivers, { ...node, weight: 0 }];
  const { steps } = planRebalance({ primaries, loads: yield* readSlotLoads(cluster) });
  const moves = steps.filter(({ from }) => from === node.id);
  requireMovable([node, ...others], moves);
  // A target without room must not show up when the others have got their slots.
  yield* retry(run, () => requireRoom(run, moves));
  return moves.map((move) => ({
    kind: 'work',
    text: `Move ${count(move.slots.count, 'slot')} from ${node.name} to ${cluster.nameOf(move.to)}: ${briefly(move.slots)}`,
    run: () => moveAll(run, [move]),
  }));
}

/** Replicas usually follow the last slot of their primary by themselves. */
function adoptionSteps(node: SurveyedNode, others: readonly LiveNode[]): Step[] {
  if (node.slots.count > 0 && replicasOf(others, node).length > 0) {
    const text = `Leave the replicas of ${node.name} to other primaries`;
    return [{ kind: 'wait', text, detail: 'it has slots' }];
  }
  let planned = others;
  return replicasOf(others, node).map((replica) => {
    const primary = neediestPrimary(replica, planned);
    if (primary === null) {
      refuse(`the replica ${replica.name} cannot follow any other primary. Remove it first`);
    }
    planned = planned.map((one) => (one === replica ? { ...one, primary: primary.id } : one));
    return replicate(replica, primary);
  });
}

/** The others refuse a forgotten id for a minute. With a new one, the node can join again at once. */
function* newIdSteps({ cluster }: Run, node: LiveNode): ClusterTask<Step[]> {
  const [current] = yield* inspect(cluster, [node.report.address]);
  if (current.id !== node.id) return [];
  return [send(`Give ${node.name} a new node id`, current, ['CLUSTER', 'RESET', 'HARD'])];
}
