// Turns durable writes on or off in all shards, and has a shard that is down continue without writes that are lost.

import { SlotSet } from '@slotmesh/crc16-slots';
import { addressText, type ClusterAccess } from '../../coordinator/cluster-access.ts';
import { errorOf } from '../../coordinator/reply-errors.ts';
import type { Run } from '../../coordinator/run.ts';
import type { ClusterTask } from '../../coordinator/task.ts';
import { briefly } from '../../plan/wording.ts';
import { awaitAgreement, kindOf } from './agreement.ts';
import { durableStateOf, isDurable } from './durable-state.ts';
import { refuse } from './errors.ts';
import { promotion } from './failover.ts';
import { findNode, listOf, type NodeName } from './node-names.ts';
import { type Operation, type Stages, type Step, send } from './steps.ts';
import {
  isLive,
  type LiveNode,
  ownersOf,
  replicasOf,
  type SurveyedNode,
  survey,
  surveyWhole,
} from './survey.ts';

export type DurableRequest =
  | { readonly name: 'durable'; readonly mode: 'on' | 'off' }
  /** The data of this node count from then on. */
  | { readonly name: 'accept-loss'; readonly node: NodeName };

/** The number of nodes that store the record of each shard. */
const KEEPER_COUNT = 3;

export function* switchDurable({ cluster }: Run, mode: 'on' | 'off'): ClusterTask<Operation> {
  // Slots without an owner can only be given to a shard without the mode.
  const read = mode === 'on' ? surveyWhole : survey;
  const nodes = yield* read(cluster);
  if (mode === 'on') requireFit(nodes);
  const missingSteps = mode === 'on' ? stepsToOn : stepsToOff;
  return {
    stages: missingSteps(nodes),
    *replan() {
      return missingSteps(yield* read(cluster));
    },
    remarks:
      mode === 'on' ? priceOf(nodes) : ['Warning: a failover can then lose acknowledged writes.'],
    whenDone: `durable writes are ${mode} already`,
  };
}

function shardOf(nodes: readonly SurveyedNode[], primary: SurveyedNode): SurveyedNode[] {
  return [primary, ...replicasOf(nodes, primary)];
}

/** The primaries check this too, but one of them would refuse when others have switched. */
function requireFit(nodes: readonly SurveyedNode[]): void {
  const isOurs = (node: SurveyedNode) => isLive(node) && kindOf(node).product === 'slotmesh';
  const switching = ownersOf(nodes).filter((primary) => !isDurable(primary));
  for (const node of switching.flatMap((primary) => shardOf(nodes, primary))) {
    if (!isLive(node)) refuse(`${node.name} does not answer. Start it, or remove it`);
    if (!isOurs(node))
      refuse(`${node.name} runs ${kindOf(node).name}, which has no durable writes`);
    const policy = node.report.info.get('maxmemory_policy');
    if (policy === 'noeviction') continue;
    refuse(`${node.name} has maxmemory-policy ${policy}, and durable writes need noeviction`);
  }
  if (switching.length > 0 && nodes.filter(isOurs).length < KEEPER_COUNT) {
    refuse(`durable writes need ${KEEPER_COUNT} nodes, a majority of which knows who has the data`);
  }
}

function priceOf(nodes: readonly SurveyedNode[]): string[] {
  const alone = ownersOf(nodes).filter((primary) => replicasOf(nodes, primary).length === 0);
  return [
    'Replies then wait for the replicas.',
    'A shard whose nodes all crash stays down, unless they have appendfsync always.',
    ...(alone.length === 0 ? [] : [`Warning: there is no replica of ${listOf(alone)}.`]),
  ];
}

function stepsToOn(nodes: readonly SurveyedNode[]): Stages {
  const owners = ownersOf(nodes).filter(isLive);
  const starting = owners.find(({ report }) => durableStateOf(report.info)?.mode !== 'on');
  return [
    owners
      .filter((node) => !isDurable(node))
      .map((node) => send(`Turn durable writes on at ${node.name}`, node, order('ON'))),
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
    owners.map((node) => send(`Turn durable writes off at ${node.name}`, node, order('OFF'))),
    unaware.length === 0 ? [] : [{ kind: 'wait', text: 'Wait until all nodes know it', detail }],
  ];
}

function order(word: string): string[] {
  return ['CLUSTER', 'DURABLE', word];
}

function stallsOf(nodes: readonly SurveyedNode[], primary: SurveyedNode): string {
  const stalls = shardOf(nodes, primary).flatMap(({ name, report }) => {
    const stall = durableStateOf(report?.info, nodes)?.stall;
    return stall ? `${name} says '${stall}'` : [];
  });
  return stalls.join('; ') || `see CLUSTER DURABLE STATUS at ${primary.name}`;
}

export function* acceptLoss({ cluster }: Run, name: NodeName): ClusterTask<Operation> {
  const nodes = yield* survey(cluster);
  const node = yield* findNode(cluster, nodes, name);
  if (!isLive(node)) refuse(`${node.name} does not answer: ${node.silence}`);
  const owned = node.report.view.nodes.reduce((all, { slots }) => all.union(slots), SlotSet.EMPTY);
  const ownerless = SlotSet.ALL.difference(owned);
  if (ownerless.count > 0 && node.slots.count > 0) return abandonment(cluster, node, ownerless);
  if (!isDurable(node)) refuse(`${node.name} has no durable writes`);
  const shard = shardOf(nodes, nodes.find(({ id }) => id === node.primary) ?? node);
  const isServing = shard.some(isLeading);
  if (!isServing) requireBest(node, shard);
  const accept = acceptance(cluster, node, `Continue with the data of ${node.name}`);
  const missingSteps = (now: readonly SurveyedNode[]): Stages => [
    accept(),
    ...takeoverSteps(now, node.id),
  ];
  const absent = shard.filter((one) => !isLive(one));
  return {
    stages: isServing ? [] : missingSteps(nodes),
    *replan() {
      return missingSteps(yield* survey(cluster));
    },
    remarks: [
      `Warning: acknowledged writes that ${node.name} lacks are lost for good.`,
      ...(absent.length === 0 ? [] : [`Warning: ${listOf(absent)} may still have them.`]),
    ],
    whenDone: `the shard of ${node.name} serves`,
  };
}

/** All nodes of a shard have been forgotten. Its record still keeps other shards from taking its slots. */
function abandonment(cluster: ClusterAccess, node: LiveNode, slots: SlotSet): Operation {
  const accept = acceptance(
    cluster,
    node,
    `Give up the keys of slots ${briefly(slots)}, which have no owner`,
  );
  return {
    stages: [accept()],
    *replan() {
      yield* cluster.wait(0);
      return [accept()];
    },
    remarks: ["Afterwards run 'durable ADDRESS off', 'fix' and 'durable ADDRESS on'."],
    whenDone: 'no write was promised',
  };
}

/** Returns a function that lists the step until it has succeeded once. No field of a node tells whether it has. */
function acceptance(
  cluster: ClusterAccess,
  { report: { address } }: LiveNode,
  text: string,
): () => Step[] {
  let isDone = false;
  function* run(): ClusterTask<void> {
    const command = order('ACCEPT-LOSS');
    const [reply] = yield* cluster.send([{ address, command }]);
    const error = errorOf(reply, addressText(address), command);
    if (error !== null) throw error;
    isDone = true;
  }
  return () => (isDone ? [] : [{ kind: 'work', text, run }]);
}

function isLeading({ report }: SurveyedNode): boolean {
  const state = durableStateOf(report?.info);
  return state?.role === 'leader' && !state.isDown;
}

function requireBest(node: LiveNode, shard: readonly SurveyedNode[]): void {
  const isMember = ({ report }: SurveyedNode): boolean =>
    (durableStateOf(report?.info)?.role ?? 'outsider') !== 'outsider';
  const member = shard.find(isMember);
  if (member === undefined || isMember(node)) return;
  refuse(
    `${member.name} has every acknowledged write, and ${node.name} may not. Promote that node`,
  );
}

function takeoverSteps(nodes: readonly SurveyedNode[], id: string): Stages {
  const node = nodes.find((one) => one.id === id);
  if (node === undefined || !isLive(node)) refuse('the node has stopped answering');
  const text = `Wait until ${node.name} serves`;
  return [
    node.primary === null ? [] : [promotion(node, nodes, 'force')],
    isLeading(node) ? [] : [{ kind: 'wait', text, detail: stallsOf(nodes, node) }],
    awaitAgreement(nodes),
  ];
}
