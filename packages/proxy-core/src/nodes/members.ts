// All nodes of the cluster. The slot table lacks some: primaries without slots, and replicas that have received no write yet.

import { encodeCommand, type Reply } from '@slotmesh/resp';
import { fieldsOf } from '@slotmesh/resp/internal';
import type { NodeAddress } from '@slotmesh/router';
import { decodeTextReply } from '../protocol/merge-replies.ts';
import type { Task } from '../runtime/task.ts';
import { callSlot, type Routing } from './call-slot.ts';

const CLUSTER_SHARDS: Uint8Array = encodeCommand(['CLUSTER', 'SHARDS']);

/** A node of the cluster. */
export interface Member extends NodeAddress {
  readonly role: 'primary' | 'emptyPrimary' | 'replica';
  readonly hostname: string;
  readonly hasFailed: boolean;
}

export function addressOf({ host, port }: NodeAddress): string {
  return `${host}:${port}`;
}

/** Asks the owner of a slot for the members. Returns null if it does not tell. */
export function* listMembers(cluster: Routing, slot: number): Task<Member[] | null> {
  const shards = decodeTextReply(yield* callSlot(cluster, slot, CLUSTER_SHARDS));
  if (!Array.isArray(shards)) return null;
  const askedHost = cluster.table.shardOf(slot)?.primary.host ?? '';
  const portField = cluster.network.isTls && shards.some(hasTlsPort) ? 'tls-port' : 'port';
  return shards.flatMap((shard) => membersOf(fieldsOf(shard), askedHost, portField));
}

/** Nodes behind a front that ends TLS have none, and announce the front as their plain port. */
function hasTlsPort(shard: Reply): boolean {
  const nodes = fieldsOf(shard).get('nodes');
  return Array.isArray(nodes) && nodes.some((node) => fieldsOf(node).has('tls-port'));
}

function membersOf(
  shard: ReadonlyMap<string, Reply>,
  askedHost: string,
  portField: string,
): Member[] {
  const [slots, nodes] = [shard.get('slots'), shard.get('nodes')];
  if (!Array.isArray(slots) || !Array.isArray(nodes)) return [];
  const primaryRole = slots.length > 0 ? 'primary' : 'emptyPrimary';
  return nodes.map(fieldsOf).map((node) => ({
    // The same host as in the slot table.
    host: String(node.get(node.get('endpoint') === '?' ? 'ip' : 'endpoint') || askedHost),
    port: Number(node.get(portField) ?? 0),
    hostname: String(node.get('hostname') ?? ''),
    hasFailed: String(node.get('health')).startsWith('fail') || !node.has(portField),
    role: node.get('role') === 'master' ? primaryRole : 'replica',
  }));
}
