// Turns durable writes on or off in all shards.

import { type ClusterTask, openSlotsOf } from '@slotmesh/slot-migration';
import { briefly, type ClusterAccess, errorOf, type Run } from '@slotmesh/slot-migration/internal';
import { kindOf, PRIMARIES_FOR_FAILOVER } from './agreement.ts';
import { durableStateOf, isDurable, KEEPER_COUNT, recordOf } from './durable-state.ts';
import { refuse } from './errors.ts';
import { requireJoined } from './no-cluster.ts';
import { listOf } from './node-names.ts';
import { outageOf, shardsOf } from './shards.ts';
import { callTo, independent, type Operation, type Stages, send } from './steps.ts';
import {
  isLive,
  type LiveNode,
  ownersOf,
  replicasOf,
  type SurveyedNode,
  survey,
  surveyWhole,
} from './survey.ts';

export interface DurableRequest {
  readonly name: 'durable';
  readonly mode: 'on' | 'off';
}

/** The directives that the mode needs, with their values. */
const REQUIRED_SETTINGS = [
  ['maxmemory-policy', 'noeviction'],
  ['replica-read-only', 'yes'],
  ['replica-ignore-maxmemory', 'yes'],
  ['import-mode', 'no'],
] as const;

export function* switchDurable({ cluster }: Run, mode: 'on' | 'off'): ClusterTask<Operation> {
  // Slots without an owner can only be given to a shard without the mode.
  const read = mode === 'on' ? surveyWhole : survey;
  const nodes = yield* read(cluster);
  requireJoined(nodes);
  if (mode === 'on') {
    const switching = ownersOf(nodes).filter((primary) => !isDurable(primary));
    yield* requireFit(
      cluster,
      switching.flatMap((primary) => shardOf(nodes, primary)),
      nodes,
    );
  } else requireNoOutage(nodes);
  const missingSteps = mode === 'on' ? stepsToOn : stepsToOff;
  return {
    stages: missingSteps(nodes),
    *replan() {
      return missingSteps(yield* read(cluster));
    },
    remarks: mode === 'on' ? priceOf(nodes) : risksOfOff(nodes),
    whenDone: `durable writes are ${mode} already`,
  };
}

function shardOf(nodes: readonly SurveyedNode[], primary: SurveyedNode): SurveyedNode[] {
  return [primary, ...replicasOf(nodes, primary)];
}

/** The primaries check this too, but one of them would refuse when others have switched. `switching`: the nodes that get the mode. */
export function* requireFit(
  cluster: ClusterAccess,
  switching: readonly SurveyedNode[],
  all: readonly SurveyedNode[],
): ClusterTask<void> {
  if (switching.length === 0) return;
  const able = yield* ableNodes(cluster, all);
  for (const node of switching) {
    if (!isLive(node)) refuse(`${node.name} does not answer. Start it, or remove it`);
    if (!able.includes(node)) {
      const { product, name } = kindOf(node);
      refuse(
        `${node.name} runs ${product === 'slotmesh' ? 'an older slotmesh' : name}, which has no durable writes`,
      );
    }
    requireSettings(node);
  }
  if (able.length < KEEPER_COUNT) {
    refuse(`durable writes need ${KEEPER_COUNT} nodes, a majority of which knows who has the data`);
  }
  const open = openSlotsOf(all.filter(isLive).map(({ report }) => report.view));
  if (open.count > 0) refuse(`slots ${briefly(open)} are moving. Wait, or run 'fix'`);
}

/** The nodes that have CLUSTER DURABLE. Their version does not tell. */
function* ableNodes(cluster: ClusterAccess, all: readonly SurveyedNode[]): ClusterTask<LiveNode[]> {
  const ours = all.filter(isLive).filter((node) => kindOf(node).product === 'slotmesh');
  const command = durableOrder('STATUS');
  const replies = yield* cluster.send(ours.map((node) => callTo(node, command)));
  return ours.filter(({ name }, i) => {
    const error = errorOf(replies[i], name, command);
    if (error !== null && error.code !== 'COMMAND_REFUSED') throw error;
    return error === null;
  });
}

function requireSettings({ name, report: { info, settings } }: LiveNode): void {
  const mayEvict = ['slotmesh-durable-eviction', 'slotmesh-disposable'].some(
    (directive) => settings?.get(directive) === 'yes',
  );
  for (const [directive, needed] of REQUIRED_SETTINGS) {
    const isPolicy = directive === 'maxmemory-policy';
    if (isPolicy && mayEvict) continue;
    const remedy = isPolicy ? ', or slotmesh-durable-eviction yes' : '';
    const value = settings?.get(directive) ?? info.get(directive.replaceAll('-', '_')) ?? needed;
    if (value !== needed)
      refuse(`${name} has ${directive} ${value}, and durable writes need ${needed}${remedy}`);
  }
  const error = info.get('cluster_config_save_error');
  if (error) refuse(`${name} cannot save nodes.conf: ${error}`);
}

/** Only a leader can end the mode, so the other shards would lose it for nothing. */
function requireNoOutage(nodes: readonly SurveyedNode[]): void {
  if (!nodes.some(isDurable)) return;
  for (const shard of shardsOf(nodes)) {
    const outage = outageOf(shard, nodes);
    if (outage !== null) refuse(`a shard is down: ${outage}. Run 'recover' first`);
  }
}

export const PRICE: readonly string[] = [
  'Replies then wait for the replicas.',
  "A shard whose nodes all crash stays down until 'recover', unless they have appendfsync always.",
];

function priceOf(nodes: readonly SurveyedNode[]): string[] {
  const alone = ownersOf(nodes).filter((primary) => replicasOf(nodes, primary).length === 0);
  return [
    ...PRICE,
    ...(alone.length === 0 ? [] : [`Warning: there is no replica of ${listOf(alone)}.`]),
  ];
}

function risksOfOff(nodes: readonly SurveyedNode[]): string[] {
  const owners = ownersOf(nodes);
  const hasReplicas = owners.some((primary) => replicasOf(nodes, primary).length > 0);
  const noFailover = `Warning: no replica can then take over by itself, because an election needs ${PRIMARIES_FOR_FAILOVER} primaries, and the cluster has ${owners.length}.`;
  return [
    'Warning: a failover can then lose acknowledged writes.',
    ...(hasReplicas && owners.length < PRIMARIES_FOR_FAILOVER ? [noFailover] : []),
  ];
}

export function stepsToOn(nodes: readonly SurveyedNode[]): Stages {
  const owners = ownersOf(nodes).filter(isLive);
  const starting = owners.find(({ report }) => durableStateOf(report.info)?.mode !== 'on');
  return [
    owners
      .filter((node) => !isDurable(node))
      .map((node) => send(`Turn durable writes on at ${node.name}`, node, durableOrder('ON')))
      .map(independent),
    starting === undefined
      ? []
      : [
          {
            kind: 'wait',
            text: 'Wait until the replicas are members',
            detail: stallsOf(nodes, starting),
          },
        ],
  ];
}

/** A successor does not know of the order, so it is repeated until the mode is off. */
function stepsToOff(nodes: readonly SurveyedNode[]): Stages {
  const owners = ownersOf(nodes).filter(isLive).filter(isDurable);
  const unaware = nodes.filter(isDurable);
  const detail = `${listOf(unaware)} still has durable writes`;
  return [
    owners
      .map((node) => send(`Turn durable writes off at ${node.name}`, node, durableOrder('OFF')))
      .map(independent),
    unaware.length === 0 ? [] : [{ kind: 'wait', text: 'Wait until all nodes know it', detail }],
  ];
}

export function durableOrder(word: string): string[] {
  return ['CLUSTER', 'DURABLE', word];
}

export function stallsOf(nodes: readonly SurveyedNode[], primary: SurveyedNode): string {
  const stalls = shardOf(nodes, primary).flatMap(({ name, report }) => {
    const stall = durableStateOf(report?.info, nodes)?.stall;
    return stall ? `${name} says '${stall}'` : [];
  });
  return stalls.join('; ') || `see CLUSTER DURABLE STATUS at ${primary.name}`;
}

/** Whether durable writes keep this primary from answering. It reports that it is down only after a timeout. */
export function withholdsReplies(primary: SurveyedNode): boolean {
  const record = recordOf(primary);
  if (record?.mode !== 'on') return record?.isDown ?? false;
  return record.isDown || record.role !== 'leader' || record.cause === 'min-replicas';
}
