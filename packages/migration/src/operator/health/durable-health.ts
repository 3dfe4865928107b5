// What is wrong with the durable writes of a cluster.

import { count } from '../../plan/wording.ts';
import { durableStateOf, isDurable } from '../admin/durable-state.ts';
import { listOf } from '../admin/node-names.ts';
import { isLive, ownersOf, type SurveyedNode } from '../admin/survey.ts';
import type { Finding } from './finding.ts';

export function durableFindings(nodes: readonly SurveyedNode[]): Finding[] {
  return [...nodes.flatMap((node) => stallOf(node, nodes)), ...differentModes(nodes)];
}

function stallOf(
  { id, name, primary, report }: SurveyedNode,
  nodes: readonly SurveyedNode[],
): Finding[] {
  const state = durableStateOf(report?.info, nodes);
  if (state === null || state.stall === null) return [];
  const { stall, isDown, role, mode, waitingReplies } = state;
  if (primary !== null) {
    const message = `The replica ${name} cannot take over. ${stall}.`;
    const advice = 'It becomes a member when it has caught up. If this lasts, see its log.';
    const code = 'DURABLE_REPLICA_OUTSIDE';
    return [{ code, severity: 'warning', nodes: [id], message, advice }];
  }
  const what = isDown
    ? 'refuses commands to keep its durable writes'
    : mode === 'starting'
      ? 'is turning durable writes on'
      : `holds back replies to ${count(waitingReplies, 'client')}`;
  const advice =
    role === 'outsider'
      ? "Start a node that has the data. If there is none, run 'durable ADDRESS accept-loss NODE'."
      : 'If this lasts, check those nodes, their disks and the network.';
  const severity = isDown ? 'failure' : 'warning';
  const message = `${name} ${what}. ${stall}.`;
  return [{ code: 'DURABLE_STALL', severity, nodes: [id], message, advice }];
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
      advice: "Run 'durable ADDRESS on' or 'durable ADDRESS off'.",
    },
  ];
}
