// Forms a cluster of empty nodes.

import { SLOT_COUNT, SlotSet } from '@slotmesh/crc16-slots';
import { slotShare } from '@slotmesh/crc16-slots/internal';
import { type ClusterTask, keyCountOf } from '@slotmesh/slot-migration';
import { briefly, count, ownEntryOf, type Run } from '@slotmesh/slot-migration/internal';
import { type Place, sharesMachine, sharesZone } from '@slotmesh/topology/internal';
import {
  awaitAgreement,
  awaitSync,
  introduction,
  kindOf,
  mayFollow,
  meetings,
  mixWarnings,
  PRIMARIES_FOR_FAILOVER,
} from './agreement.ts';
import { PRICE, requireFit, stepsToOn } from './durable.ts';
import { refuse } from './errors.ts';
import { layOut, type Shard } from './layout.ts';
import { placeOf } from './places.ts';
import { foundingSteps } from './settings.ts';
import { requireSupport, stepsToMode } from './single-shard.ts';
import { callTo, independent, type Operation, type Stages, type Step, send } from './steps.ts';
import { inspect, isSingleShard, knows, type LiveNode, ownersOf } from './survey.ts';

export interface CreateRequest {
  readonly name: 'create';
  readonly replicas: number;
  readonly durable?: boolean;
  /** The cluster promises to stay one shard, and serves commands across slots. */
  readonly singleShard?: boolean;
}

const GROUP_SIZE_MIN = 25;
const GROUPS_MAX = 8;

/** The nodes are the seeds of the run. Those that are left over become further replicas. */
export function* create(
  { cluster }: Run,
  { replicas, durable: isDurable = false, singleShard = false }: CreateRequest,
): ClusterTask<Operation> {
  const nodes = yield* inspect(cluster, cluster.seeds);
  const shardCount = Math.floor(nodes.length / (replicas + 1));
  if (shardCount === 0) {
    refuse(`${count(replicas, 'replica')} per primary need at least ${replicas + 1} nodes`);
  }
  if (singleShard && shardCount > 1) {
    refuse(`a single shard of ${count(nodes.length, 'node')} has ${nodes.length - 1} replicas`);
  }
  if (singleShard) requireSupport(nodes);
  requireDistinct(nodes);
  const shards = layOut(nodes, shardCount);
  if (isDurable) yield* requireFit(cluster, nodes, nodes);
  const durableSteps = (now: readonly LiveNode[]): Stages => (isDurable ? stepsToOn(now) : []);
  const modeSteps = (now: readonly LiveNode[]): Stages =>
    singleShard ? stepsToMode(now, true) : [];
  const isFormed = ownersOf(nodes).length > 0;
  const storingSteps = (now: readonly LiveNode[]): Stages =>
    isFormed ? [] : foundingSteps(cluster, now);
  const later: Step = { kind: 'wait', text: 'Turn durable writes on', detail: 'no node has slots' };
  return {
    stages: [
      ...missingSteps(nodes, shardCount),
      ...storingSteps(nodes),
      ...modeSteps(nodes),
      ...(isDurable && !isFormed ? [[later]] : durableSteps(nodes)),
    ],
    *replan() {
      const now = yield* inspect(cluster, cluster.seeds);
      return [
        ...missingSteps(now, shardCount),
        ...storingSteps(now),
        ...modeSteps(now),
        ...durableSteps(now),
      ];
    },
    remarks: [...warningsOf(shards, isDurable), ...(isDurable ? PRICE : []), ...mixWarnings(nodes)],
    whenDone: 'the nodes are a cluster already',
  };
}

function missingSteps(nodes: readonly LiveNode[], shardCount: number): Stages {
  const shards = layOut(nodes, shardCount);
  for (const node of nodes) requireNoOtherCluster(node, nodes);
  // Slots may have moved and replicas may have taken over since the cluster was formed.
  const isFormed = hasAllSlots(nodes) && nodes.every((node) => knows(node, nodes[0]));
  const owners = ownersOf(nodes);
  if (isFormed && owners.length !== shardCount) {
    refuse(`the nodes are a cluster of ${count(owners.length, 'primary', 'primaries')} already`);
  }
  const followers = shards.flatMap(({ replicas }) => replicas);
  return [
    isFormed ? [] : [...slotSteps(shards), ...epochSteps(nodes)],
    ...introductions(nodes),
    shards.flatMap((shard) => replicaSteps(shard, nodes)).map(independent),
    awaitSync(nodes.filter((node) => isFollower(node, followers))),
    awaitAgreement(nodes, nodes),
  ];
}

/**
 * A large cluster forms in groups. If all links were opened at once, nodes that share a machine would answer too late, and be marked as
 * failed. Each node meets the nodes just before it, so that no node gets the MEETs of all.
 */
function introductions(nodes: readonly LiveNode[]): Stages {
  const order = loopbackLast(nodes);
  const size = Math.max(GROUP_SIZE_MIN, Math.ceil(order.length / GROUPS_MAX));
  return Array.from({ length: Math.ceil(order.length / size) }).flatMap((_, group) => {
    const start = group * size;
    const joined = order.slice(0, start + size);
    const calls = joined
      .slice(start)
      .flatMap((node, i) => meetings(node, loopbackLast(order.slice(0, start + i).reverse())));
    const whom = joined.length < order.length ? `first ${joined.length} nodes` : 'nodes';
    return introduction(`Introduce the ${whom} to each other`, calls, joined);
  });
}

function isFollower(node: LiveNode, planned: readonly LiveNode[]): boolean {
  return node.primary !== null || (node.slots.count === 0 && planned.includes(node));
}

function hasAllSlots(nodes: readonly LiveNode[]): boolean {
  return nodes.reduce((sum, { slots }) => sum + slots.count, 0) === SLOT_COUNT;
}

/** Other machines cannot meet a node at a loopback address, so that node has to meet them. */
function loopbackLast(nodes: readonly LiveNode[]): LiveNode[] {
  return [...nodes].sort((a, b) => Number(isLoopback(a)) - Number(isLoopback(b)));
}

function isLoopback({ host }: LiveNode): boolean {
  return /^127\.|^::1$/.test(host);
}

function slotSteps(shards: readonly Shard[]): Step[] {
  return shards.flatMap(({ primary, replicas }, i) => {
    const { start, end } = slotShare(i, shards.length);
    const share = SlotSet.fromRanges([{ start, end }]);
    for (const replica of replicas) requireEmpty(replica);
    if (primary.slots.equals(share)) return [];
    requireEmpty(primary);
    const command = ['CLUSTER', 'ADDSLOTSRANGE', String(start), String(end)];
    return [send(`Give slots ${share} to ${primary.name}`, primary, command)];
  });
}

/** Nodes with equal config epochs would have to settle that by gossip first, which takes seconds. */
function epochSteps(nodes: readonly LiveNode[]): Step[] {
  const calls = nodes.flatMap((node, i) => {
    const { view } = node.report;
    const isNew = view.nodes.length === 1 && ownEntryOf(view).configEpoch === 0;
    return isNew ? [callTo(node, ['CLUSTER', 'SET-CONFIG-EPOCH', String(i + 1)])] : [];
  });
  return calls.length === 0 ? [] : [{ kind: 'send', text: 'Give each node a config epoch', calls }];
}

function replicaSteps({ primary, replicas }: Shard, nodes: readonly LiveNode[]): Step[] {
  const leader = nodes.find(({ id }) => id === primary.primary) ?? primary;
  return replicas
    .filter((node) => node.primary === null && node.slots.count === 0)
    .map((node) => replicate(node, leader));
}

/** @throws AdminError if the replica could not load the primary's data */
export function replicate(replica: LiveNode, primary: LiveNode): Step {
  if (isSingleShard(primary)) requireSupport([replica]);
  if (!mayFollow(replica, primary)) {
    const [follower, leader] = [replica, primary].map((one) => `${one.name} (${kindOf(one).name})`);
    refuse(`${follower} cannot be a replica of ${leader}, whose data it cannot read`);
  }
  const text = `Make ${replica.name} a replica of ${primary.name}`;
  return send(text, replica, ['CLUSTER', 'REPLICATE', primary.id]);
}

function requireDistinct(nodes: readonly LiveNode[]): void {
  for (const node of nodes) {
    const first = nodes.find(({ id }) => id === node.id) as LiveNode;
    if (first !== node) refuse(`${first.name} and ${node.name} have the same node id`);
  }
}

/** @throws AdminError if `node` knows a node outside of `members` */
export function requireNoOtherCluster(node: LiveNode, members: readonly { id: string }[]): void {
  const isMember = (id: string) => id === node.id || members.some((one) => one.id === id);
  const other = node.report.view.nodes.find(
    ({ id, flags }) => !flags.includes('handshake') && !isMember(id),
  );
  if (other === undefined) return;
  refuse(
    `${node.name} is in another cluster, with ${other.host}:${other.port}. Remove it from that one first, or start it with an empty directory`,
  );
}

/** @throws AdminError if the node has slots or keys */
export function requireEmpty({ name, slots, primary, report }: LiveNode): void {
  const keys = primary === null ? keyCountOf(report.info) : 0;
  if (slots.count === 0 && keys === 0) return;
  const content = slots.count > 0 ? `slots ${briefly(slots)}` : count(keys, 'key');
  refuse(
    `${name} has ${content}, but a new node must be empty. Start it with an empty directory, and keep its files if they may have the only copy of some keys`,
  );
}

function warningsOf(shards: readonly Shard[], isDurable: boolean): string[] {
  const gathered = (where: string, shares: (a: Place, b: Place) => boolean): string[] => {
    const { length } = shards.filter(
      ({ primary, replicas }) =>
        replicas.length > 0 && replicas.every((one) => shares(placeOf(one), placeOf(primary))),
    );
    return length === 0
      ? []
      : [`Warning: ${length} of ${count(shards.length, 'shard')} will be ${where}.`];
  };
  const hasReplicas = shards.some(({ replicas }) => replicas.length > 0);
  return [
    ...gathered('on a single host', sharesMachine),
    ...gathered('in a single zone', sharesZone),
    ...(hasReplicas && !isDurable && shards.length < PRIMARIES_FOR_FAILOVER
      ? [
          `Warning: an automatic failover needs at least ${PRIMARIES_FOR_FAILOVER} primaries, or --durable.`,
        ]
      : []),
  ];
}
