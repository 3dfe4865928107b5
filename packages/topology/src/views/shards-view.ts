// CLUSTER SHARDS, with the fields of Valkey 9.1. Nodes are grouped by shard id. Those of Redis 7.0
// have none, and are grouped by primary.

import { type SlotRange, SlotSet } from '@slotmesh/crc16-slots';
import { StatusBit } from '../columns.ts';
import type { NodeIndex } from '../node.ts';
import { topPrimaryOf } from '../top-primary.ts';
import type { Topology } from '../topology.ts';
import {
  clientAddress,
  clientPorts,
  preferredEndpoint,
  readViewOptions,
  shownOffset,
  type ViewOptions,
} from './endpoint.ts';
import { nodesInOrder } from './order.ts';

/**
 * One node of a shard. The reply is a map of these fields in this order, without those that are 0
 * or ''.
 */
export interface ShardNode {
  readonly id: string;
  /** The TCP port for clients, 0 = none. */
  readonly port: number;
  /** `tls-port`, 0 = none. */
  readonly tlsPort: number;
  readonly ip: string;
  /** In the reply even if it is '' (unknown), like `ip`. */
  readonly endpoint: string;
  /** '' = none. */
  readonly hostname: string;
  readonly role: 'master' | 'replica';
  /** `replication-offset` in bytes; always in the reply. */
  readonly replicationOffset: number;
  /** `loading`: a replica without data. */
  readonly health: 'online' | 'fail' | 'loading';
  /** `availability-zone`. Missing if the node announces none. */
  readonly availabilityZone?: string;
}

/** A shard in the reply of CLUSTER SHARDS. */
export interface ShardView {
  /** The shard id; '' = unknown. The reply has the id of the first node then. */
  readonly id: string;
  /** The reply has one flat array with the start and the end of each range. */
  readonly slots: readonly SlotRange[];
  /** The primary first, then the replicas by id. */
  readonly nodes: readonly ShardNode[];
}

/**
 * The shards by their first slot, followed by those without slots. Nodes in handshake are left out.
 */
export function shardsView(topology: Topology, given: ViewOptions = {}): ShardView[] {
  const options = readViewOptions(given);
  const shards = new Map<string, { id: string; slots: SlotSet; nodes: ShardNode[] }>();
  for (const node of nodesInOrder(topology)) {
    if (topology.hasStatus(node, StatusBit.handshake)) continue;
    // During a change of roles a replica may have another shard id than its primary.
    const head = topPrimaryOf(topology, node);
    const id = topology.shardIdOf(head);
    const key = id === '' ? `node ${topology.idOf(head)}` : id;
    let shard = shards.get(key);
    if (shard === undefined) {
      shard = { id, slots: SlotSet.EMPTY, nodes: [] };
      shards.set(key, shard);
    }
    shard.slots = shard.slots.union(topology.slotsOf(node));
    shard.nodes.push(shardNode(topology, node, options));
  }
  return [...shards.values()].map(({ id, slots, nodes }) => ({ id, slots: slots.ranges(), nodes }));
}

function shardNode(topology: Topology, node: NodeIndex, options: ViewOptions): ShardNode {
  const address = clientAddress(topology, node, options);
  const { hostname, availabilityZone } = topology.labelsOf(node);
  const ports = clientPorts(address, options);
  const isReplica = topology.isReplica(node);
  const replicationOffset = shownOffset(topology, node, options);
  const isLoading = isReplica && replicationOffset === 0;
  return {
    id: topology.idOf(node),
    port: ports.tcp,
    tlsPort: ports.tls,
    ip: address.host,
    endpoint: preferredEndpoint(topology, node, options),
    hostname,
    role: isReplica ? 'replica' : 'master',
    replicationOffset,
    health: topology.isFail(node) ? 'fail' : isLoading ? 'loading' : 'online',
    ...(availabilityZone !== '' && { availabilityZone }),
  };
}
