// What is wrong with the durable writes of a cluster.

import { briefly, count } from '@slotmesh/slot-migration/internal';
import { durableStateOf, isDurable, recordOf } from '../admin/durable-state.ts';
import { listOf } from '../admin/node-names.ts';
import {
  hasFailingDisk,
  hasKeepers,
  isLost,
  outageOf,
  type SurveyedShard,
  shardsOf,
  strandedRecords,
} from '../admin/shards.ts';
import { isLive, ownersOf, type SurveyedNode } from '../admin/survey.ts';
import { ADVICE, about } from './advice.ts';
import type { Finding } from './finding.ts';

export function durableFindings(nodes: readonly SurveyedNode[]): Finding[] {
  const shards = shardsOf(nodes).filter((shard) => !isLost(shard));
  return [...shards.flatMap((shard) => shardFindings(shard, nodes)), ...differentModes(nodes)];
}

function shardFindings(shard: SurveyedShard, nodes: readonly SurveyedNode[]): Finding[] {
  const isDown = outageOf(shard, nodes) !== null;
  return shard.nodes.flatMap((node) =>
    node.primary === null
      ? (stallOf(node, nodes, isDown) ?? dangerOf(node, nodes))
      : outsiderOf(node, nodes, isDown),
  );
}

function outsiderOf(
  node: SurveyedNode,
  nodes: readonly SurveyedNode[],
  isShardDown: boolean,
): Finding[] {
  const stall = durableStateOf(node.report?.info, nodes)?.stall;
  if (!stall) return [];
  const outage = hasFailingDisk(node) ? ADVICE.saveFailing : ADVICE.shardDown;
  const otherwise = isShardDown ? outage : ADVICE.replicaOutside;
  return [
    {
      code: 'DURABLE_REPLICA_OUTSIDE',
      severity: 'warning',
      nodes: [node.id],
      message: `The replica ${node.name} cannot take over. ${stall}.`,
      advice: recordOf(node)?.cause === 'setting' ? ADVICE.replicaUnfit : otherwise,
    },
  ];
}

function stallOf(
  node: SurveyedNode,
  nodes: readonly SurveyedNode[],
  isShardDown: boolean,
): Finding[] | null {
  const { id, name, report } = node;
  const state = durableStateOf(report?.info, nodes);
  if (state === null || state.stall === null) return null;
  const { stall, isDown, mode, waitingReplies } = state;
  const what = isDown
    ? 'refuses commands to keep its durable writes'
    : mode === 'starting'
      ? 'is turning durable writes on'
      : `holds back replies to ${count(waitingReplies, 'client')}`;
  const cause = recordOf(node)?.cause;
  const otherwise = cause === 'min-replicas' ? about(ADVICE.shardShort, name) : ADVICE.shardWaiting;
  const lacksPrimaries = cause === 'lease' && !ownersOf(nodes).every(isLive);
  const outage = cause === 'disk' ? ADVICE.shardDisk : ADVICE.shardDown;
  const advice = isShardDown || lacksPrimaries ? outage : otherwise;
  const severity = isDown ? 'failure' : 'warning';
  const message = `${name} ${what}. ${stall}.`;
  return [{ code: 'DURABLE_STALL', severity, nodes: [id], message, advice }];
}

/** What a primary does not report as a stall: its keepers are lost, or the other shard of its move is. */
function dangerOf(node: SurveyedNode, nodes: readonly SurveyedNode[]): Finding[] {
  const finding = { code: 'DURABLE_STALL', nodes: [node.id], advice: ADVICE.shardDown } as const;
  if (!hasKeepers(node, nodes)) {
    const message = `Most keepers of ${node.name} do not answer, so its shard outlasts no further failure.`;
    return [{ ...finding, severity: 'warning', message }];
  }
  const moving = recordOf(node)?.movingSlots;
  if (!moving?.count || strandedRecords(node, nodes).length === 0) return [];
  const message = `${node.name} holds back commands on slots ${briefly(moving)}, because the other shard of their move is down.`;
  return [{ ...finding, severity: 'failure', message }];
}

function differentModes(nodes: readonly SurveyedNode[]): Finding[] {
  const owners = ownersOf(nodes).filter(isLive);
  const off = owners.filter((node) => !isDurable(node));
  if (off.length === 0 || off.length === owners.length) return [];
  return [
    {
      code: 'DURABLE_MODES_DIFFER',
      severity: 'warning',
      nodes: off.map(({ id }) => id),
      message: `Other shards have durable writes, but they are off at ${listOf(off)}.`,
      advice: ADVICE.modesDiffer,
    },
  ];
}
