// Brings back all shards that are down. The plan fixes which copy each shard continues with, and which slots lose their keys.
// The steps never go beyond that: if the cluster changes so that more would be lost, the run ends.

import type { ClusterTask } from '@slotmesh/slot-migration';
import type { Run } from '@slotmesh/slot-migration/internal';
import { awaitAgreement, isServing } from '../admin/agreement.ts';
import { hasSteward } from '../admin/cluster-record.ts';
import { stallsOf, withholdsReplies } from '../admin/durable.ts';
import { durableStateOf, recordOf } from '../admin/durable-state.ts';
import { refuse } from '../admin/errors.ts';
import { surveyLoaded } from '../admin/loads.ts';
import {
  haveLostTable,
  knowNoCluster,
  refuseNoCluster,
  requireJoined,
} from '../admin/no-cluster.ts';
import { findNode, listOf, type NodeName } from '../admin/node-names.ts';
import {
  hasFailingDisk,
  hasKeepers,
  isCountedAsFailed,
  isLost,
  outageOf,
  type SurveyedShard,
  shardsOf,
} from '../admin/shards.ts';
import type { Operation, Stages, Step } from '../admin/steps.ts';
import {
  hasJoinList,
  isLive,
  type LiveNode,
  ownersOf,
  replicasMinOf,
  type SurveyedNode,
  survey,
} from '../admin/survey.ts';
import { lossLines, lossOf, lossStages } from './lost-slots.ts';
import { planRescue, rescueSteps } from './rescue.ts';

export interface RecoverRequest {
  readonly name: 'recover';
  /** The shards of these nodes continue with their data. Other shards continue with their best copy. */
  readonly keep?: readonly NodeName[];
  /** The data of these nodes may be lost, although they are better than those that are kept. */
  readonly discard?: readonly NodeName[];
}

/** With `isOnlyKept`, shards without a node in `keep` stay as they are. @throws AdminError */
export function* recover(
  run: Run,
  { keep = [], discard = [] }: Omit<RecoverRequest, 'name'>,
  isOnlyKept = false,
): ClusterTask<Operation> {
  const { cluster } = run;
  const nodes = yield* surveyLoaded(run);
  requireJoined(nodes);
  const views = nodes.filter(isLive).map(({ report }) => report.view);
  // Without any answer all slots would look lost.
  if (views.length === 0) refuse(`${nodes[0].name} does not answer: ${nodes[0].silence}`);
  if (knowNoCluster(views) || haveLostTable(views)) refuseNoCluster(nodes[0].name);
  const [kept, discarded]: string[][] = [[], []];
  for (const name of discard)
    discarded.push((yield* findNode(cluster, nodes, name, 'node', false)).id);
  for (const name of keep) {
    const node = yield* findNode(cluster, nodes, name);
    if (!isLive(node)) refuse(`${node.name} does not answer: ${node.silence}`);
    if (discarded.includes(node.id)) refuse(`${node.name} cannot be both kept and discarded`);
    kept.push(node.id);
  }
  const rescues = shardsOf(nodes)
    .filter((shard) => !isLost(shard) && outageOf(shard, nodes) !== null)
    .filter(
      (shard) =>
        !lacksOnlyDisk(shard, nodes) || shard.nodes.some(({ id }) => discarded.includes(id)),
    )
    .filter((shard) => !isOnlyKept || shard.nodes.some(({ id }) => kept.includes(id)))
    .map((shard) => planRescue(shard, nodes, kept, discarded));
  const loss = isOnlyKept ? null : lossOf(nodes);
  const isIdle = rescues.length === 0 && loss === null;
  /** The primaries that have to serve in the end. */
  const dueIn = (now: readonly SurveyedNode[]): LiveNode[] =>
    ownersOf(now)
      .filter(isLive)
      .filter(({ id }) => !isOnlyKept || kept.includes(id));
  if (isIdle) requireNoStall(dueIn(nodes), nodes);
  const missingSteps = (now: readonly SurveyedNode[]): Stages => {
    const steps = rescues.map((rescue) => rescueSteps(rescue, now));
    const givenUp = (loss && lossOf(now)?.nodes) ?? [];
    const owners = ownersOf(now).filter(isLive);
    return [
      awaitFailure([...steps.flatMap(({ silent }) => silent), ...givenUp], now),
      steps.flatMap(({ contact }) => contact),
      steps.flatMap(({ acceptance }) => acceptance),
      steps.flatMap(({ promotion }) => promotion),
      ...(loss === null ? [] : lossStages(run, loss.slots, now)),
      [...steps.flatMap(({ service }) => service), ...awaitCommands(dueIn(now), now)].slice(0, 1),
      awaitAgreement(now, isOnlyKept ? [] : owners),
    ];
  };
  const isUp =
    isIdle &&
    (isOnlyKept ||
      (ownersOf(nodes).filter(isLive).every(isServing) &&
        awaitCommands(dueIn(nodes), nodes).length === 0));
  return {
    preamble: [...rescues.flatMap(({ lines }) => lines), ...(loss === null ? [] : lossLines(loss))],
    stages: isUp ? [] : missingSteps(nodes),
    *replan() {
      const now = yield* survey(cluster);
      const stages = missingSteps(now);
      if (stages.flat().length === 0) requireNoStall(dueIn(now), now);
      return stages;
    },
    remarks: loss?.slots.count
      ? ["Afterwards 'add-node' and 'rebalance' even out the shards."]
      : [],
    whenDone: isOnlyKept ? 'the shard has a primary' : 'no shard is down',
  };
}

/** A node that only the tool cannot reach, or that is busy with a script, is still serving clients. */
function awaitFailure(silent: readonly SurveyedNode[], all: readonly SurveyedNode[]): Step[] {
  const doubtful = [...new Set(silent)].filter((node) => !isCountedAsFailed(node, all));
  if (doubtful.length === 0) return [];
  const text = 'Wait until the cluster counts the silent nodes as failed';
  return [{ kind: 'wait', text, detail: `other nodes still reach ${listOf(doubtful)}` }];
}

/** The primary leads, and no member with a working disk could replace it. */
function lacksOnlyDisk({ primary, nodes }: SurveyedShard, all: readonly SurveyedNode[]): boolean {
  const record = recordOf(primary);
  if (record?.cause !== 'disk' || record.role !== 'leader' || !hasKeepers(primary, all))
    return false;
  return !nodes.some((one) => recordOf(one)?.role === 'member' && !hasFailingDisk(one));
}

/** A new primary does not help a shard that lacks a working disk, or nodes that could be its replicas. */
function needsRepair(node: LiveNode, all: readonly SurveyedNode[]): boolean {
  const record = recordOf(node);
  if (record?.cause === 'disk') return record.isDown;
  const isSpare = (one: LiveNode): boolean =>
    hasSteward(all) && hasJoinList(one) && one.primary === null && one.slots.count === 0;
  const candidates = all.filter(isLive).filter((one) => one.primary === node.id || isSpare(one));
  return record?.cause === 'min-replicas' && candidates.length < replicasMinOf(node);
}

/** A leader refuses commands until its members have confirmed its stream. */
function awaitCommands(primaries: readonly LiveNode[], all: readonly SurveyedNode[]): Step[] {
  const down = primaries.find((node) => withholdsReplies(node) && !needsRepair(node, all));
  if (down === undefined) return [];
  return [{ kind: 'wait', text: 'Wait until the shards serve', detail: stallsOf(all, down) }];
}

function requireNoStall(primaries: readonly LiveNode[], all: readonly SurveyedNode[]): void {
  const node = primaries.find((one) => needsRepair(one, all));
  if (node === undefined) return;
  const { name, report } = node;
  const addition = hasJoinList(node)
    ? 'Start another node with --join, if need be with an empty folder'
    : "Start a replica, or add one with 'add-node'";
  const advice =
    recordOf(node)?.cause === 'disk'
      ? "'check' says what to do"
      : `${addition}: the shard then serves by itself. To serve with fewer copies, lower min-replicas-to-write with CONFIG SET`;
  const stall = durableStateOf(report.info, all)?.stall;
  refuse(`${name} has its data, and refuses commands. ${stall}. ${advice}`);
}
