// Whether the nodes have the same picture of their cluster, and the steps that wait for it.

import {
  briefly,
  canFollow,
  ownEntryOf,
  type ServerKind,
  serverKindOf,
} from '@slotmesh/slot-migration/internal';
import { BUS_PORT_OFFSET } from '@slotmesh/topology/internal';
import { type Call, callTo, type Stages, type Step } from './steps.ts';
import { isLive, knows, type LiveNode, ownersOf, type SurveyedNode } from './survey.ts';

/** With fewer primaries, the loss of one leaves no majority. Shards with durable writes then fail over by their keepers. */
export const PRIMARIES_FOR_FAILOVER = 3;

/** What `observer` has wrong about the first node of which it has a wrong picture. Each node is the authority on itself. */
export function misconceptionOf(observer: LiveNode, nodes: readonly SurveyedNode[]): string | null {
  const entries = new Map(observer.report.view.nodes.map((entry) => [entry.id, entry]));
  for (const node of nodes) {
    const entry = entries.get(node.id);
    const subject = `${observer.name} does not know`;
    if (entry === undefined) return `${subject} ${node.name}`;
    if (!isLive(node)) continue;
    if (entry.primary !== node.primary) return `${subject} the role of ${node.name}`;
    if (entry.slots.equals(node.slots)) continue;
    const wrong = entry.slots.difference(node.slots).union(node.slots.difference(entry.slots));
    return `${observer.name} and ${node.name} differ on the owner of slots ${briefly(wrong)}`;
  }
  return null;
}

export function isServing({ report }: LiveNode): boolean {
  return report.info.get('cluster_state') === 'ok';
}

/** Waits until all nodes that answer agree about each other, and until those of `mustServe` accept commands. */
export function awaitAgreement(
  nodes: readonly SurveyedNode[],
  mustServe: readonly LiveNode[] = [],
): Step[] {
  const live = nodes.filter(isLive);
  const down = mustServe.find((node) => !isServing(node));
  const detail =
    live.map((node) => misconceptionOf(node, live)).find((text) => text !== null) ??
    (down && `${down.name} has cluster_state:fail`);
  return detail ? [{ kind: 'wait', text: 'Wait until all nodes agree', detail }] : [];
}

export function isInSync({ report }: LiveNode): boolean {
  return report.info.get('master_link_status') === 'up';
}

/** Whether a replica has copied a node outside of its shard, as Redis does when another node gets the address of its primary. */
export function holdsOtherData(replica: LiveNode, nodes: readonly SurveyedNode[]): boolean {
  const primary = nodes.find(({ id }) => id === replica.primary);
  if (primary === undefined || !isLive(primary)) return holdsOtherShard(replica, nodes);
  // The two were not read at one moment, so either may have begun a new history since.
  const continues = ({ report: { info } }: LiveNode, earlier: LiveNode): boolean =>
    [info.get('master_replid'), info.get('master_replid2')].includes(
      earlier.report.info.get('master_replid'),
    );
  return isInSync(replica) && !continues(replica, primary) && !continues(primary, replica);
}

/** The certain case of that: the primary of other slots has the same replication history. */
export function holdsOtherShard(replica: LiveNode, nodes: readonly SurveyedNode[]): boolean {
  const history = replica.report.info.get('master_replid');
  const primary = nodes.find(({ id }) => id === replica.primary);
  if (history === undefined || primary === undefined || primary.slots.count === 0) return false;
  return ownersOf(nodes).some(
    ({ slots, report }) =>
      !slots.intersects(primary.slots) && report?.info.get('master_replid') === history,
  );
}

/** A full synchronization is being transferred or loaded. */
export function isSyncing({ report: { info } }: LiveNode): boolean {
  return ['master_sync_in_progress', 'loading'].some((field) => info.get(field) === '1');
}

/** Waits until these nodes are replicas with the data of their primaries. */
export function awaitSync(replicas: readonly LiveNode[]): Step[] {
  const behind = replicas.filter((node) => !isInSync(node));
  if (behind.length === 0) return [];
  const reason = behind[0].report.info.get('master_link_stall_reason');
  const cause =
    reason ??
    (isSyncing(behind[0])
      ? 'its synchronization makes no progress'
      : 'see its log, and check masterauth if the nodes have a password');
  return [
    {
      kind: 'wait',
      text: 'Wait until the replicas have the data',
      detail: `${behind[0].name} cannot follow its primary (${cause})`,
    },
  ];
}

export function kindOf({ report }: LiveNode): ServerKind {
  return serverKindOf(report.info);
}

export function mayFollow(replica: LiveNode, primary: LiveNode): boolean {
  return canFollow(kindOf(replica), kindOf(primary));
}

/** Valkey mistakes a field that Redis 8 sends on the bus for an address. */
export function mixWarnings(nodes: readonly LiveNode[]): string[] {
  const kinds = nodes.map(kindOf);
  const hasRedis8 = kinds.some(({ product, version }) => product === 'Redis' && version >= 800);
  if (!hasRedis8 || kinds.every(({ product }) => product !== 'Valkey')) return [];
  return ['Warning: Valkey gives clients a wrong address for each node of Redis 8.'];
}

/** A node meets at most this many others. It learns of the rest by gossip, which takes seconds. */
const MEETS_MAX = 12;

/** The MEETs with which `node` introduces itself to those of `others` that it lacks, or that lack it. */
export function meetings(node: LiveNode, others: readonly LiveNode[]): Call[] {
  return others
    .slice(0, MEETS_MAX)
    .filter((other) => !knows(node, other) || !knows(other, node))
    .map(({ host, port, report }) => {
      const { busPort = port + BUS_PORT_OFFSET } = ownEntryOf(report.view);
      const command = ['CLUSTER', 'MEET', host, String(port), String(busPort)];
      return callTo(node, command);
    });
}

const CHECK_BUS = "check that the nodes can reach each other's bus ports";

/** Sends the MEETs, and then waits until each of `nodes` knows all the others. */
export function introduction(
  text: string,
  calls: readonly Call[],
  nodes: readonly LiveNode[],
): Stages {
  const meet: Step = { kind: 'send', text, calls, detail: CHECK_BUS };
  return [calls.length === 0 ? [] : [meet], awaitAcquaintance(nodes)];
}

function awaitAcquaintance(nodes: readonly LiveNode[]): Step[] {
  for (const observer of nodes) {
    const stranger = nodes.find((node) => !knows(observer, node));
    if (stranger === undefined) continue;
    const detail = `${observer.name} does not know ${stranger.name}; ${CHECK_BUS}`;
    return [{ kind: 'wait', text: 'Wait until the nodes know each other', detail }];
  }
  return [];
}
