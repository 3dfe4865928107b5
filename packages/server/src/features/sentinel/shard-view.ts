// The shard as this node shows it to Sentinel clients: the cluster's table, checked against the reports of the nodes.

import {
  clientAddress,
  clientPort,
  NO_NODE,
  type NodeIndex,
  preferredEndpoint,
} from '@slotmesh/topology';
import type { SentinelParts } from './parts.ts';
import type { Report, Reports } from './reports.ts';
import { announcedSentinelPort } from './settings.ts';

/** One node at one moment. */
export interface Instance {
  readonly id: string;
  /** For clients of IPv4 and of IPv6. Empty while a node that is alone does not know its own address. */
  readonly hosts: readonly [ipv4: string, ipv6: string];
  /** Its port for data. */
  readonly port: number;
  /** Null if it has sent none. */
  readonly report: Report | null;
  readonly reportAgeMs: number;
  /** Its report still counts. */
  readonly isHeard: boolean;
  readonly isSelf: boolean;
  readonly configEpoch: number;
  readonly offset: number;
}

export interface ShardView {
  /** The owner of the slots in this node's table. Null unless the cluster is a single shard. */
  readonly primary: Instance | null;
  /** The primary has reported that it serves. Only then may clients be sent there. */
  readonly isServing: boolean;
  /** With a former primary that has not returned yet. */
  readonly replicas: readonly Instance[];
  /** The other nodes that have a Sentinel port. */
  readonly sentinels: readonly Instance[];
  /** A majority of the shard's nodes. */
  readonly quorum: number;
  /** How many of the shard's nodes this node hears, with itself. */
  readonly heardCount: number;
}

export const NO_SHARD: ShardView = {
  ...{ primary: null, isServing: false, replicas: [], sentinels: [] },
  ...{ quorum: 1, heardCount: 0 },
};

export function servesReads({ isHeard, report }: Instance): boolean {
  return isHeard && (report?.state === 'replica' || report?.state === 'unlinked');
}

/** What this node says about itself, once it has started. */
export function ownReport(parts: SentinelParts, reports: Reports): Report {
  const { config } = parts.server;
  return {
    port: announcedSentinelPort(config),
    state: ownState(parts, reports),
    runId: parts.cluster.runId,
    priority: config.number('replica-priority'),
    isAnnounced: config.isOn('replica-announced'),
  };
}

function ownState(parts: SentinelParts, reports: Reports): Report['state'] {
  const { processor, replication } = parts.server;
  const { isLoading, isComparing, isFounding, isReplica } = processor.availability;
  if (isLoading || isComparing || isFounding) return 'down';
  if (!isReplica) return servesWrites(parts, reports) ? 'primary' : 'down';
  if (replication.isTorn) return 'down';
  return replication.isLinkUp ? 'replica' : 'unlinked';
}

function servesWrites({ cluster }: SentinelParts, reports: Reports): boolean {
  const { topology, core, durable } = cluster;
  if (topology.ownerOf(0) !== topology.self || topology.clusterState !== 'ok') return false;
  if (core.withholdsData) return false;
  if (durable === null || !core.reliesOnKeepers) return true;
  if (durable.isDown || !durable.machine.isLeading) return false;
  // An idle leader notices late that it is cut off. The keepers that it does not hear can elect another one.
  const keepers = (durable.machine.record?.keepers ?? []).map((id) => topology.find(id));
  const isHeard = (node: NodeIndex): boolean =>
    node === topology.self || (node !== NO_NODE && reports.isCurrent(node));
  return 2 * keepers.filter(isHeard).length > keepers.length;
}

export function viewOf(parts: SentinelParts, reports: Reports, own: Report | null): ShardView {
  const { topology, singleShard } = parts.cluster;
  const owner = topology.ownerOf(0);
  if (owner === NO_NODE || !singleShard?.isOn) return NO_SHARD;
  const primary = instanceOf(parts, reports, own, owner);
  const replicas: Instance[] = [];
  const sentinels = primary.isSelf ? [] : [primary];
  for (const node of topology.nodes()) {
    if (node === owner) continue;
    const instance = instanceOf(parts, reports, own, node);
    const isOfShard =
      topology.primaryOf(node) === owner || topology.shardIdOf(node) === topology.shardIdOf(owner);
    if (isOfShard) replicas.push(instance);
    if (!instance.isSelf) sentinels.push(instance);
  }
  const shard = [primary, ...replicas];
  return {
    primary,
    isServing: primary.isHeard && primary.report?.state === 'primary',
    replicas,
    sentinels: sentinels.filter(({ report }) => report !== null && report.port !== 0),
    quorum: Math.floor(shard.length / 2) + 1,
    heardCount: shard.filter(({ isHeard }) => isHeard).length,
  };
}

function instanceOf(
  { cluster, server }: SentinelParts,
  reports: Reports,
  own: Report | null,
  node: NodeIndex,
): Instance {
  const { topology, endpointType, tlsCluster } = cluster;
  const options = {
    endpointType,
    tlsCluster,
    tlsClient: server.config.isOn('slotmesh-sentinel-tls'),
  };
  const hostFor = (ipv6Client: boolean): string => {
    const endpoint = preferredEndpoint(topology, node, { ...options, ipv6Client });
    // Sentinel clients know neither of the cluster's words for an unknown endpoint.
    if (endpoint !== '' && endpoint !== '?') return endpoint;
    return clientAddress(topology, node, { ...options, ipv6Client }).host;
  };
  const isSelf = node === topology.self;
  return {
    id: topology.idOf(node),
    hosts: [hostFor(false), hostFor(true)],
    port: clientPort(clientAddress(topology, node, options), options),
    report: isSelf ? own : reports.lastOf(node),
    reportAgeMs: isSelf ? 0 : reports.ageMsOf(node),
    isHeard: isSelf ? own !== null : reports.isCurrent(node),
    isSelf,
    configEpoch: topology.configEpochOf(node),
    offset: isSelf ? cluster.replicationOffset : topology.offsetOf(node),
  };
}
