// What an operator tells a cluster that runs itself: `scale` and `automation`. Both only change the record, and the steward does the work.

import type { ClusterTask } from '@slotmesh/slot-migration';
import { count, type Run } from '@slotmesh/slot-migration/internal';
import { isSyncing, PRIMARIES_FOR_FAILOVER } from '../admin/agreement.ts';
import {
  type ClusterRecord,
  compareNames,
  lastingNameOf,
  newestRecord,
  nodeCountOf,
  recording,
  type Shape,
  shapeProblem,
} from '../admin/cluster-record.ts';
import { isDurable } from '../admin/durable-state.ts';
import { refuse } from '../admin/errors.ts';
import { requireShardable } from '../admin/service-guards.ts';
import type { Operation, Stages, Step } from '../admin/steps.ts';
import { isLive, replicasMinOf, type SurveyedNode, survey } from '../admin/survey.ts';
import { requireFirstPods } from './pod-names.ts';
import { isMovingSlots, Situation } from './situation.ts';

export interface ScaleRequest extends Partial<Shape> {
  readonly name: 'scale';
  /** False: it ends when the nodes have saved the wanted shape. True by default. */
  readonly waits?: boolean;
}

export interface AutomationRequest {
  readonly name: 'automation';
  readonly mode: 'pause' | 'resume';
}

function requireRecord(nodes: readonly SurveyedNode[]): ClusterRecord {
  const record = newestRecord(nodes);
  if (record !== null && record.version > 0 && nodes.some(({ slots }) => slots.count > 0)) {
    return record;
  }
  const [first] = nodes.flatMap((node) => waitOf(node) ?? []);
  const cause = first ? `it waits for ${first}` : 'start all its nodes with --join';
  return refuse(`this is no cluster that runs itself yet: ${cause}`);
}

/** What the automation of a node waits for; null if nothing. */
export function waitOf({ report }: SurveyedNode): string | null {
  return report?.info.get('join_waits_for') || null;
}

export function* switchAutomation(
  { cluster }: Run,
  { mode }: AutomationRequest,
): ClusterTask<Operation> {
  const isPaused = mode === 'pause';
  function* replan(): ClusterTask<Stages> {
    const nodes = yield* survey(cluster);
    const record = requireRecord(nodes);
    const version = record.version + Number(record.isPaused !== isPaused);
    const text = `${isPaused ? 'Pause' : 'Resume'} the automation`;
    return [recording(text, { ...record, version, isPaused }, nodes)];
  }
  return {
    stages: yield* replan(),
    replan,
    remarks: isPaused ? ['Failovers continue. Blank nodes wait, and do not become ready.'] : [],
    whenDone: `the automation is ${isPaused ? 'paused' : 'running'} already`,
  };
}

function labelOf({ hostname, host, port }: SurveyedNode): string {
  return `${hostname ?? host}:${port}`;
}

function isListed({ report }: SurveyedNode): boolean {
  return report?.info.get('join_listed') === '1';
}

/** The names that sort last leave, because a StatefulSet removes its highest numbers. */
function chooseLeaving(nodes: readonly SurveyedNode[], shape: Shape): string[] {
  const rankOf = (node: SurveyedNode): number => Number(node.hostname === null && !isListed(node));
  const sorted = [...nodes].sort(
    (a, b) => rankOf(a) - rankOf(b) || compareNames(labelOf(a), labelOf(b)),
  );
  const leaving = [...new Set(sorted.map(lastingNameOf))].slice(nodeCountOf(shape));
  const silent = nodes.find((node) => !isLive(node) && !leaving.includes(lastingNameOf(node)));
  if (silent !== undefined && leaving.length > 0) {
    refuse(`${labelOf(silent)} would stay, but does not answer. Start it, or run 'remove-node'`);
  }
  const listed = nodes.filter(isListed);
  if (listed.length > 0 && listed.every((node) => leaving.includes(lastingNameOf(node)))) {
    refuse('all nodes in the list of --join would leave. Add a node to it that stays');
  }
  return leaving;
}

function withShape(
  record: ClusterRecord,
  shape: Shape,
  nodes: readonly SurveyedNode[],
): ClusterRecord {
  if (shape.shards === record.shards && shape.replicas === record.replicas) return record;
  const problem = shapeProblem(shape, nodes.some(isDurable));
  if (problem !== null) refuse(problem);
  if (shape.shards > 1) requireShardable(nodes);
  const strict = nodes.filter(isLive).find((node) => replicasMinOf(node) > shape.replicas);
  if (strict)
    refuse(`${strict.name} has min-replicas-to-write ${replicasMinOf(strict)}. Lower that`);
  const version = record.version + 1;
  const growth = nodeCountOf(shape) - nodeCountOf(record);
  return {
    ...{ ...record, ...shape, version },
    grownAt: growth > 0 ? version : record.grownAt,
    leaving: growth < 0 || record.leaving.length > 0 ? chooseLeaving(nodes, shape) : [],
  };
}

/** The text changes with each piece of progress, which restarts the time limit of the wait. */
function awaitShape(situation: Situation): Step[] {
  const { record, owners, live, isStaffed } = situation;
  const isEven = owners.length === record.shards && !record.needsBalance;
  if (isEven && isStaffed && record.leaving.length === 0) return [];
  const steward = owners.find(({ slots }) => slots.has(0));
  const cause = steward === undefined ? 'a primary of slot 0' : (waitOf(steward) ?? 'nothing');
  const shards = count(owners.length, 'shard');
  return [
    {
      kind: 'wait',
      text: `Wait for that shape, at ${shards} and ${count(live.length, 'node')}`,
      detail: `the cluster waits for ${cause}`,
      isProgressing: live.some((node) => isSyncing(node) || isMovingSlots(node)),
    },
  ];
}

/** The operator stops nodes by their addresses, and a new node may have taken one of those meanwhile. */
function refuseNamesakes(leaving: readonly SurveyedNode[], now: readonly SurveyedNode[]): void {
  const labels = leaving.map(labelOf);
  const namesake = now
    .filter(isLive)
    .find((node) => labels.includes(labelOf(node)) && !leaving.some(({ id }) => id === node.id));
  if (namesake === undefined) return;
  refuse(
    `${labelOf(namesake)} is another node now, and must keep running. Stop only nodes whose join_state is retired`,
  );
}

export function* scale({ cluster }: Run, request: ScaleRequest): ClusterTask<Operation> {
  const nodes = yield* survey(cluster);
  const before = requireRecord(nodes);
  const { shards = before.shards, replicas = before.replicas, waits = true } = request;
  const wanted = withShape(before, { shards, replicas }, nodes);
  const shapeText = `${count(shards, 'shard')} with ${count(replicas, 'replica')} each`;
  const missing = nodeCountOf(wanted) - nodes.filter(isLive).length;
  const leaving = nodes.filter((node) => wanted.leaving.includes(lastingNameOf(node)));
  const isWaiting = waits && (missing <= 0 || leaving.length > 0);
  const isShrinking = nodeCountOf(wanted) < nodeCountOf(before) || before.leaving.length > 0;
  const checkPods = (now: readonly SurveyedNode[]): void => {
    const staying = now.filter((node) => !wanted.leaving.includes(lastingNameOf(node)));
    requireFirstPods(staying, nodeCountOf(wanted), isShrinking);
  };
  if (waits) checkPods(nodes);
  const stagesOf = (now: readonly SurveyedNode[]): Stages => {
    const newest = requireRecord(now);
    const record = newest.version < wanted.version ? wanted : newest;
    if (record.shards !== shards || record.replicas !== replicas) {
      refuse('another operator has changed the wanted shape meanwhile');
    }
    const wait = isWaiting ? awaitShape(new Situation(record, now)) : [];
    if (record.isPaused && wait.length > 0) refuse("the automation is paused: 'resume' it first");
    if (isWaiting && wait.length === 0) refuseNamesakes(leaving, now);
    // A pod that was pending may have joined meanwhile.
    if (isWaiting && isShrinking && wait.length === 0)
      checkPods(now.filter((node) => node.primary !== null || node.slots.count > 0));
    return [recording(`Set the wanted shape to ${shapeText}`, record, now), wait];
  };
  const names = [...new Set(leaving.map(labelOf))].sort(compareNames).join(', ');
  const when = waits ? 'when this command has ended' : 'when their join_state is retired';
  const lacksVotes = replicas > 0 && shards < PRIMARIES_FOR_FAILOVER && !nodes.some(isDurable);
  const start = `Start ${count(missing, 'more node')} with --join`;
  return {
    stages: stagesOf(nodes),
    *replan() {
      return stagesOf(yield* survey(cluster));
    },
    remarks: [
      ...(names === '' ? [] : [`These nodes may stop ${when}: ${names}.`]),
      ...(missing > 0 ? [`${start}. Retired nodes that still run return by themselves.`] : []),
      ...(lacksVotes
        ? [`Warning: a failover needs ${PRIMARIES_FOR_FAILOVER} shards, or durable writes.`]
        : []),
    ],
    whenDone: `the wanted shape is ${shapeText} already${missing > 0 ? `. ${start}` : ''}`,
  };
}
