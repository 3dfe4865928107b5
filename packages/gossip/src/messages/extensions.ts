// Ping extensions, in both directions: names, addresses for clients, the zone, the machine, the shard id, and nodes that an
// operator had the sender forget.

import { MessageFlag, type PingExtension, type PingMessage } from '@slotmesh/cluster-bus';
import { NO_LABELS, NO_NODE, type NodeIndex, type NodeLabels, StatusBit } from '@slotmesh/topology';
import type { GossipContext } from '../state/context.ts';
import { BLACKLIST_TTL_S_MAX } from '../state/limits.ts';
import { ProofSupport } from '../state/peer-proofs.ts';
import { digestExtension } from './digest.ts';
import { machineExtension, machineNameIn } from './machine-name.ts';

/** Takes over the sender's extensions. A name that is missing is no longer set. */
export function processExtensions(
  context: GossipContext,
  sender: NodeIndex,
  { header, extensions }: PingMessage,
): void {
  const { topology } = context;
  // A sender with this flag has a shard id at least. It sends nothing if it does not know yet that this node reads extensions.
  const mayWithhold = (header.messageFlags & MessageFlag.extensionData) !== 0;
  if (extensions.length === 0 && (mayWithhold || topology.labelsOf(sender) === NO_LABELS)) {
    inheritShardId(context, sender);
    return;
  }
  let shardId = '';
  const labels: Writable<NodeLabels> = { ...NO_LABELS };
  for (const extension of extensions) {
    if (extension.kind === 'shardId') shardId = extension.shardId;
    else if (extension.kind === 'forgottenNode') {
      onForgottenNode(context, sender, extension.node, extension.ttlS);
    } else readLabel(labels, extension);
  }
  if (!sameLabels(labels, topology.labelsOf(sender))) {
    topology.setLabels(sender, sameLabels(labels, NO_LABELS) ? NO_LABELS : labels);
    context.dirty.save = true;
  }
  if (shardId === '') inheritShardId(context, sender);
  else setShardId(context, sender, shardId);
  // This node may have become a replica before it knew the shard id of its primary.
  if (topology.primaryOf(topology.self) === sender && topology.isVoter(sender)) {
    inheritShardId(context, topology.self);
  }
}

type Writable<T> = { -readonly [K in keyof T]: T[K] };

function readLabel(labels: Writable<NodeLabels>, extension: PingExtension): void {
  switch (extension.kind) {
    case 'hostname':
      labels.hostname = extension.hostname;
      break;
    case 'nodename':
      labels.nodename = extension.nodename;
      break;
    case 'clientIpv4':
      labels.clientIpv4 = extension.address;
      break;
    case 'clientIpv6':
      labels.clientIpv6 = extension.address;
      break;
    case 'clientPort':
      labels.clientPort = extension.port;
      break;
    case 'clientTlsPort':
      labels.clientTlsPort = extension.port;
      break;
    case 'availabilityZone':
      labels.availabilityZone = extension.zone;
      break;
    case 'unknown': {
      const machine = machineNameIn(extension);
      if (machine !== null) labels.machine = machine;
      break;
    }
    default:
      break; // Not ours to keep: secrets, and what later versions may send.
  }
}

export function sameLabels(a: NodeLabels, b: NodeLabels): boolean {
  return (
    a.hostname === b.hostname &&
    a.nodename === b.nodename &&
    a.clientIpv4 === b.clientIpv4 &&
    a.clientIpv6 === b.clientIpv6 &&
    a.clientPort === b.clientPort &&
    a.clientTlsPort === b.clientTlsPort &&
    a.availabilityZone === b.availabilityZone &&
    (a.machine ?? '') === (b.machine ?? '')
  );
}

/**
 * A replica belongs to the shard of its primary. A replica that sends no shard id gets it from
 * there.
 */
function inheritShardId(context: GossipContext, node: NodeIndex): void {
  const { topology } = context;
  const primary = topology.primaryOf(node);
  if (primary !== NO_NODE) setShardId(context, node, topology.shardIdOf(primary));
}

function setShardId(context: GossipContext, node: NodeIndex, shardId: string): void {
  const { topology, dirty } = context;
  if (shardId === '' || topology.shardIdOf(node) === shardId) return;
  topology.setShardId(node, shardId);
  dirty.save = true;
}

/** Handles a forgotten-node extension: bans the node here for the rest of the ban. */
function onForgottenNode(
  context: GossipContext,
  sender: NodeIndex,
  id: string,
  ttlS: number,
): void {
  const { topology, blacklist, nowMs, dirty } = context;
  const node = topology.find(id);
  // Ignored for this node, for its primary, and for the sender, whose message is still being
  // handled.
  if (node === topology.self || node === sender) return;
  if (node !== NO_NODE && topology.primaryOf(topology.self) === node) return;
  if (blacklist.isPardoned(id, nowMs)) {
    context.ignore('forgottenNode');
    return;
  }
  blacklist.add(id, nowMs + Math.min(ttlS, BLACKLIST_TTL_S_MAX) * 1000);
  if (node === NO_NODE) return;
  context.removeNode(node);
  dirty.save = true;
  context.notice({ kind: 'nodeForgotten', id });
}

const NO_EXTENSIONS: readonly PingExtension[] = [];

/**
 * The extensions for a message to `receiver`, if it has said that it reads them. Only types 0 to 3
 * mean the same to Redis and Valkey: Redis 8 would take a client address for its internal secret.
 */
export function extensionsFor(
  context: GossipContext,
  receiver: NodeIndex,
): readonly PingExtension[] {
  const { topology, blacklist, agreements } = context;
  if (receiver === NO_NODE || !topology.hasStatus(receiver, StatusBit.extensionsSupported)) {
    return NO_EXTENSIONS;
  }
  if (!agreements.readsDigests(receiver)) return commonExtensions(context, receiver);
  const digest = agreements.own.current;
  // A ban's time to live changes by the second, and a node is not told of its own ban.
  if (blacklist.size > 0) return [...commonExtensions(context, receiver), digestExtension(digest)];
  const [labels, shardId] = [topology.labelsOf(topology.self), topology.shardIdOf(topology.self)];
  const last = context.lastExtensions;
  if (last?.digest === digest && last.labels === labels && last.shardId === shardId)
    return last.all;
  const all = [...commonExtensions(context, receiver), digestExtension(digest)];
  context.lastExtensions = { digest, labels, shardId, all };
  return all;
}

function commonExtensions(context: GossipContext, receiver: NodeIndex): PingExtension[] {
  const { topology, blacklist, nowMs } = context;
  const labels = topology.labelsOf(topology.self);
  const { hostname, nodename } = labels;
  const extensions: PingExtension[] = [];
  if (hostname !== '') extensions.push({ kind: 'hostname', hostname });
  if (nodename !== '') extensions.push({ kind: 'nodename', nodename });
  for (const { id, ttlS } of blacklist.active(nowMs)) {
    if (id !== topology.idOf(receiver)) extensions.push({ kind: 'forgottenNode', node: id, ttlS });
  }
  const shardId = topology.shardIdOf(topology.self);
  if (shardId !== '') extensions.push({ kind: 'shardId', shardId });
  if (!topology.hasStatus(receiver, StatusBit.valkeyExtensions)) return extensions;
  addClientLabels(extensions, labels);
  // Valkey logs each extension that it skips. In doubt the name is sent, because one of our nodes would drop it otherwise.
  if (labels.machine && context.proofs.support(receiver) !== ProofSupport.no) {
    extensions.push(machineExtension(labels.machine));
  }
  return extensions;
}

function addClientLabels(extensions: PingExtension[], labels: NodeLabels): void {
  const { clientIpv4, clientIpv6, clientPort, clientTlsPort, availabilityZone: zone } = labels;
  if (clientIpv4 !== '') extensions.push({ kind: 'clientIpv4', address: clientIpv4 });
  if (clientIpv6 !== '') extensions.push({ kind: 'clientIpv6', address: clientIpv6 });
  if (clientPort !== 0) extensions.push({ kind: 'clientPort', port: clientPort });
  if (clientTlsPort !== 0) extensions.push({ kind: 'clientTlsPort', port: clientTlsPort });
  if (zone !== '') extensions.push({ kind: 'availabilityZone', zone });
}
