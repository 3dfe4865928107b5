// Brings back all shards that are down. The plan fixes which copy each shard continues with, and which slots lose their keys.
// The steps never go beyond that: if the cluster changes so that more would be lost, the run ends.

import type { ClusterTask } from '@slotmesh/slot-migration';
import type { Run } from '@slotmesh/slot-migration/internal';
import { awaitAgreement, isServing } from '../admin/agreement.ts';
import { stallsOf } from '../admin/durable.ts';
import { durableStateOf, recordOf } from '../admin/durable-state.ts';
import { refuse } from '../admin/errors.ts';
import { haveLostTable, knowNoCluster, refuseNoCluster } from '../admin/no-cluster.ts';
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
import { isLive, ownersOf, type SurveyedNode, survey } from '../admin/survey.ts';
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
  const nodes = yield* survey(cluster);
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
  if (isIdle && !isOnlyKept) requireNoStall(nodes);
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
      [...steps.flatMap(({ service }) => service), ...(isOnlyKept ? [] : awaitCommands(now))].slice(
        0,
        1,
      ),
      awaitAgreement(now, isOnlyKept ? [] : owners),
    ];
  };
  const isUp =
    isIdle &&
    (isOnlyKept ||
      (ownersOf(nodes).filter(isLive).every(isServing) && awaitCommands(nodes).length === 0));
  return {
    preamble: [...rescues.flatMap(({ lines }) => lines), ...(loss === null ? [] : lossLines(loss))],
    stages: isUp ? [] : missingSteps(nodes),
    *replan() {
      return missingSteps(yield* survey(cluster));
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

/** A new primary does not help a shard that lacks replicas or a working disk. */
function needsRepair(node: SurveyedNode): boolean {
  const cause = recordOf(node)?.cause;
  return cause === 'min-replicas' || cause === 'disk';
}

/** A leader refuses commands until its members have confirmed its stream. */
function awaitCommands(nodes: readonly SurveyedNode[]): Step[] {
  const down = ownersOf(nodes).find((node) => recordOf(node)?.isDown && !needsRepair(node));
  if (down === undefined) return [];
  return [{ kind: 'wait', text: 'Wait until the shards serve', detail: stallsOf(nodes, down) }];
}

function requireNoStall(nodes: readonly SurveyedNode[]): void {
  for (const { name, report } of ownersOf(nodes).filter(isLive).filter(needsRepair)) {
    const state = durableStateOf(report.info, nodes);
    if (!state?.isDown) continue;
    refuse(`${name} has its data, and refuses commands. ${state.stall}. 'check' says what to do`);
  }
}
