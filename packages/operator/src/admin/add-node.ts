// Adds an empty node to a cluster, as a primary without slots or as a replica.

import type { ClusterTask, NodeAddress } from '@slotmesh/slot-migration';
import {
  addressText,
  type ClusterAccess,
  compareLibraries,
  type Run,
} from '@slotmesh/slot-migration/internal';
import {
  awaitAgreement,
  awaitSync,
  introduction,
  isInSync,
  isServing,
  meetings,
  mixWarnings,
} from './agreement.ts';
import { replicate, requireEmpty, requireNoOtherCluster } from './create.ts';
import { stallsOf } from './durable.ts';
import { recordOf } from './durable-state.ts';
import { refuse } from './errors.ts';
import { neediestPrimary } from './layout.ts';
import { findNode, type NodeName } from './node-names.ts';
import { harmOfLeaving, postponement, refuseFor } from './service-guards.ts';
import { type Operation, type Stages, type Step, send } from './steps.ts';
import { inspect, isLive, type LiveNode, ownersOf, type SurveyedNode, survey } from './survey.ts';

export interface AddNodeRequest {
  readonly name: 'add-node';
  readonly address: NodeAddress;
  /** A node of the shard that it joins as a replica. `any`: the shard with the fewest replicas. Null: it becomes a primary. */
  readonly replicaOf: NodeName | 'any' | null;
}

export function* addNode({ cluster }: Run, request: AddNodeRequest): ClusterTask<Operation> {
  const { address, replicaOf } = request;
  const nodes = yield* survey(cluster);
  const [node] = yield* inspect(cluster, [address]);
  if (ownersOf(nodes).length === 0) {
    const seed = addressText(cluster.seeds[0]);
    refuse(
      `${seed} is in no cluster with slots. The address of the cluster comes first, and that of the new node second`,
    );
  }
  if (!nodes.some(({ id }) => id === node.id)) requireNoOtherCluster(node, nodes);
  const isSettled = replicaOf === null && nodes.some(({ id }) => id === node.id);
  if (!isSettled) requireEmpty(node);
  const shard = yield* shardToJoin(cluster, nodes, node, replicaOf);
  refuseFor(harmOfChange(nodes, node, shard));
  return {
    stages: missingSteps(nodes, node, shard),
    *replan() {
      const members = yield* survey(cluster);
      const [newcomer] = yield* inspect(cluster, [address]);
      if (newcomer.id !== node.id) refuse(`another node has the address ${node.name} by now`);
      const harm = harmOfChange(members, newcomer, shard);
      return harm === null ? missingSteps(members, newcomer, shard) : [[postponement(harm)]];
    },
    remarks: [
      ...(shard === null ? [`${node.name} will have no slots: 'rebalance' gives it some.`] : []),
      ...mixWarnings([...nodes.filter(isLive), node]),
    ],
    whenDone: `${node.name} is a ${node.primary === null ? 'primary' : 'replica'} in the cluster already`,
  };
}

/** The id of a node of that shard. Null for a primary. */
function* shardToJoin(
  cluster: ClusterAccess,
  nodes: readonly SurveyedNode[],
  node: LiveNode,
  replicaOf: AddNodeRequest['replicaOf'],
): ClusterTask<string | null> {
  if (replicaOf === null) return null;
  if (replicaOf === 'any') {
    const primary = node.primary ?? neediestPrimary(node, nodes)?.id;
    return primary ?? refuse(`${node.name} cannot read the data of any primary that answers`);
  }
  const named = yield* findNode(cluster, nodes, replicaOf);
  if (named.id === node.id) refuse(`${node.name} cannot be its own replica`);
  return named.id;
}

/** A replica that joins another shard leaves its own. */
function harmOfChange(
  nodes: readonly SurveyedNode[],
  { id }: LiveNode,
  shard: string | null,
): string | null {
  const node = nodes.find((one) => one.id === id);
  if (shard === null || node === undefined || node.primary === null) return null;
  return node.primary === primaryIdOf(nodes, shard) ? null : harmOfLeaving(node, nodes);
}

function primaryIdOf(nodes: readonly SurveyedNode[], shard: string): string {
  return nodes.find(({ id }) => id === shard)?.primary ?? shard;
}

function missingSteps(
  nodes: readonly SurveyedNode[],
  node: LiveNode,
  shard: string | null,
): Stages {
  const others = nodes.filter(isLive).filter(({ id }) => id !== node.id);
  const calls = meetings(node, others);
  const all = [...others, node];
  const joining = introduction(`Introduce ${node.name} to the cluster`, calls, all);
  const agreement = awaitAgreement(all, others.every(isServing) ? [node] : []);
  if (shard === null) return [...joining, librarySteps(node, others), agreement];
  const primaryId = primaryIdOf(nodes, shard);
  const primary = others.find(({ id }) => id === primaryId);
  if (primary === undefined) refuse('the primary of that shard does not answer');
  const role = node.primary === primary.id ? [] : [replicate(node, primary)];
  return [...joining, role, awaitSync([node]), agreement, awaitMembership(node, primary)];
}

/** With durable writes, only a member can take over, and counts for `min-replicas-to-write`. */
function awaitMembership(node: LiveNode, primary: LiveNode): Step[] {
  const record = recordOf(node);
  if (record?.role !== 'outsider' || record.cause === 'setting' || !isInSync(node)) return [];
  const detail = stallsOf([primary, node], primary);
  return [{ kind: 'wait', text: `Wait until ${node.name} is a member`, detail }];
}

/** A replica gets the libraries with its data. */
function librarySteps(node: LiveNode, others: readonly LiveNode[]): Step[] {
  const present = node.report.libraries;
  if (node.primary !== null || present === null) return [];
  const wanted = new Map(ownersOf(others).flatMap(({ report }) => [...(report.libraries ?? [])]));
  return compareLibraries(wanted, present).missing.map((name) => {
    const text = `Copy the function library ${name} to ${node.name}`;
    return send(text, node, ['FUNCTION', 'LOAD', wanted.get(name) as Uint8Array]);
  });
}
