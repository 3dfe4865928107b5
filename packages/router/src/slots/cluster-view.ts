// What one node says about its cluster, read from CLUSTER SLOTS or CLUSTER SHARDS (Redis 3.0 and 7.0 on, Valkey).

import type { Reply } from '@slotmesh/resp';
import { textOf } from '@slotmesh/resp/internal';
import { fieldsOf, listOf } from '../reply-fields.ts';

/** Where a node accepts clients. */
export interface NodeAddress {
  readonly host: string;
  readonly port: number;
  /** The hostname that the node announces, for TLS. */
  readonly hostname?: string;
}

/** Name of an address, for maps. */
export function addressOf({ host, port }: NodeAddress): string {
  return `${host}:${port}`;
}

/** A node as another node describes it. */
export interface NodeView extends NodeAddress {
  /** Node id. Empty with Redis 3. */
  readonly id: string;
  /** The announced hostname, which a TLS certificate may contain. Empty if there is none. */
  readonly hostname: string;
  /** Its `availability-zone`, if it announces one. */
  readonly zone?: string;
}

/** A range of slots, including both ends, and the nodes that serve it. */
export interface SlotsView {
  readonly start: number;
  readonly end: number;
  readonly primary: NodeView;
  /** Replicas that can serve reads. */
  readonly replicas: readonly NodeView[];
  /** Where views name different owners, the highest rank wins. It is 0 by default, like that of a slot without an owner. */
  readonly rank?: number;
}

/** Slots without an owner are missing. Nodes without slots as well. */
export type ClusterView = readonly SlotsView[];

/** The connection on which a reply was received. */
export interface ViewSource {
  /** The host of the node. Nodes that announce no host have the same one. */
  readonly host: string;
  /** Whether the connection uses TLS. CLUSTER SHARDS lists both ports. */
  readonly tls?: boolean;
}

/**
 * Reads the reply to CLUSTER SLOTS or CLUSTER SHARDS, of either protocol. Replicas that have failed or are still loading
 * are left out.
 * @throws RouterError `ERROR_REPLY`, `UNEXPECTED_REPLY`
 */
export function readClusterView(reply: Reply, source: ViewSource): ClusterView {
  return listOf(reply).flatMap((entry) =>
    Array.isArray(entry) && typeof entry[0] === 'number'
      ? readSlotsEntry(entry, source)
      : readShard(entry, source),
  );
}

/** An entry of CLUSTER SLOTS: start, end, the primary, the replicas. */
function readSlotsEntry([start, end, ...nodes]: readonly Reply[], source: ViewSource): SlotsView[] {
  const [primary, ...replicas] = nodes.map((node): NodeView => {
    // Redis 7.0 added the metadata, and Redis 4.0 the id.
    const [endpoint, port, id, metadata = []] = listOf(node);
    const names = fieldsOf(metadata);
    return {
      id: textOf(id),
      host: hostOf(endpoint, names, source),
      port: Number(port),
      ...namesOf(names),
    };
  });
  if (primary === undefined || !isReachable(primary)) return [];
  return [
    { start: Number(start), end: Number(end), primary, replicas: replicas.filter(isReachable) },
  ];
}

/** An entry of CLUSTER SHARDS: a map with all ranges of a primary, and its nodes. */
function readShard(entry: Reply, source: ViewSource): SlotsView[] {
  const shard = fieldsOf(entry);
  const bounds = listOf(shard.get('slots')).map(Number);
  const nodes = listOf(shard.get('nodes')).map(fieldsOf);
  const isOnline = (node: ReadonlyMap<string, Reply>) => textOf(node.get('health')) === 'online';
  const primaries = nodes.filter((node) => textOf(node.get('role')) === 'master');
  // After a failover the shard may still contain the former primary. If no primary is online, the slots belong to the
  // failed one until a replica has replaced it.
  const head = primaries.find(isOnline) ?? primaries[0];
  if (head === undefined) return [];
  const primary = readShardNode(head, source);
  if (!isReachable(primary)) return [];
  const replicas = nodes
    .filter((node) => !primaries.includes(node) && isOnline(node))
    .map((node) => readShardNode(node, source))
    .filter(isReachable);
  const ranges: SlotsView[] = [];
  for (let i = 0; i + 1 < bounds.length; i += 2) {
    ranges.push({ start: bounds[i], end: bounds[i + 1], primary, replicas });
  }
  return ranges;
}

function readShardNode(node: ReadonlyMap<string, Reply>, source: ViewSource): NodeView {
  const [port, other] = source.tls ? ['tls-port', 'port'] : ['port', 'tls-port'];
  return {
    id: textOf(node.get('id')),
    host: hostOf(node.get('endpoint'), node, source),
    port: Number(node.get(port) ?? node.get(other) ?? 0),
    ...namesOf(node),
  };
}

function namesOf(fields: ReadonlyMap<string, Reply>): Pick<NodeView, 'hostname' | 'zone'> {
  const zone = textOf(fields.get('availability-zone'));
  return { hostname: textOf(fields.get('hostname')), ...(zone !== '' && { zone }) };
}

/**
 * The host of a node. A null or empty endpoint means the host of the connection (`cluster-preferred-endpoint-type
 * unknown-endpoint`, or a node that does not know its own address yet). `?` is a missing hostname: then the IP address
 * among the other `names` of the node is used.
 */
function hostOf(
  endpoint: Reply | undefined,
  names: ReadonlyMap<string, Reply>,
  source: ViewSource,
): string {
  const host = textOf(endpoint);
  return (host === '?' ? textOf(names.get('ip')) : host) || source.host;
}

/** A node without a port has not introduced itself yet. */
function isReachable({ port }: NodeView): boolean {
  return port > 0;
}
