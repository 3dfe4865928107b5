// CLUSTER's looks at the table: NODES, SLOTS, SHARDS, INFO, LINKS and the single facts.

import { keySlotOfRange } from '@slotmesh/crc16-slots';
import type { InfoField } from '@slotmesh/metrics';
import { type Arguments, ReplyWriter } from '@slotmesh/resp';
import {
  clusterInfoFields,
  clusterNodesText,
  clusterReplicaLines,
  linksView,
  NO_NODE,
  type NodeIndex,
  type ShardNode,
  type SlotsEntry,
  type SlotsNode,
  shardsView,
  slotsView,
  type Topology,
  type ViewOptions,
} from '@slotmesh/topology';
import { latin1Of, printedOf } from '../../bytes/bytes.ts';
import { CLUSTER_DISABLED } from '../../data/errors.ts';
import type { CommandHandler } from '../../engine/command-handler.ts';
import type { CommandContext } from '../../engine/context.ts';
import { endpointOptions } from '../../engine/routing.ts';
import type { ClusterPort } from '../../ports/cluster-port.ts';
import { SectionFormatter } from '../../services/statistics/info-text.ts';

/** A handler that is given the cluster. */
export type ClusterHandler = (
  cluster: ClusterPort,
  context: CommandContext,
  args: Arguments,
  reply: ReplyWriter,
) => void;

/** Makes a handler of one that needs the cluster; without cluster mode it answers the error for that. */
export function inCluster(handler: ClusterHandler): CommandHandler {
  return (context, args, reply) => {
    const { cluster } = context.server.ports;
    if (cluster === null) {
      context.error(CLUSTER_DISABLED);
      return;
    }
    const { session } = context;
    session.knowsCluster = true;
    // A node that is killed must not come back and show an older table than this reply shows.
    if (session.awaitsSave === 'nothing') session.awaitsSave = 'shown';
    handler(cluster, context, args, reply);
  };
}

function viewOptions(cluster: ClusterPort, context: CommandContext): ViewOptions {
  return { selfOffset: cluster.replicationOffset, ...endpointOptions(cluster, context.session) };
}

export const clusterNodesCommand: CommandHandler = inCluster((cluster, context, _args, reply) => {
  const nodeClient = cluster.automation?.isOfSteward(context.session) ?? false;
  const options = { ...viewOptions(cluster, context), nodeClient };
  reply.verbatim('txt', clusterNodesText(cluster.topology, options));
});

const infoFormatter = new SectionFormatter('');

export const clusterInfoCommand: CommandHandler = inCluster((cluster, _context, _args, reply) => {
  reply.verbatim('txt', infoFormatter.format(clusterInfo(cluster)));
});

export function clusterInfo(cluster: ClusterPort): InfoField[] {
  const { topology } = cluster;
  const fields: InfoField[] = clusterInfoFields(topology, {
    messageCounts: cluster.messageCounts(),
    linksBufferLimitExceeded: cluster.linksBufferLimitExceeded,
    refusesWrites: topology.isVoter(topology.self) && cluster.mayWrite?.() === false,
    ...(cluster.byteCounts && { byteCounts: cluster.byteCounts }),
  });
  fields.push(...(cluster.definitions?.fields() ?? []));
  const { saveError = null } = cluster;
  // A line of our own, there only when an operator has to do something.
  return saveError === null ? fields : [...fields, ['cluster_config_save_error', saveError]];
}

export const clusterMyidCommand: CommandHandler = inCluster(({ topology }, _c, _args, reply) => {
  reply.text(topology.idOf(topology.self));
});

export const clusterMyshardidCommand: CommandHandler = inCluster(
  ({ topology }, _context, _args, reply) => {
    reply.text(topology.shardIdOf(topology.self));
  },
);

/** Works without cluster mode too, as in Valkey. */
export const clusterKeyslotCommand: CommandHandler = (_context, args, reply) => {
  reply.integer(keySlotOfRange(args.buffer, args.starts[2], args.ends[2]));
};

/** The last reply of each node, and all that it depends on. Every client asks for it after a change of the cluster. */
const slotsReplies = new WeakMap<Topology, { inputs: readonly unknown[]; bytes: Uint8Array }>();

export const clusterSlotsCommand: CommandHandler = inCluster((cluster, context, _args, reply) => {
  const { topology, cutOff } = cluster;
  const refusal = cutOff?.slotsRefusal(context.session) ?? null;
  if (refusal !== null) {
    context.error(refusal);
    return;
  }
  const { protocol } = reply;
  const options = viewOptions(cluster, context);
  const doubted = cutOff?.doubtedFor(context.session);
  if (doubted !== undefined && doubted.size > 0) {
    reply.raw(encodeSlots(slotsView(topology, { ...options, doubted }), protocol));
    return;
  }
  const { endpointType, tlsClient, ipv6Client, selfOffset } = options;
  const inputs = [
    topology.revision,
    protocol,
    endpointType,
    tlsClient,
    ipv6Client,
    selfOffset === 0,
  ];
  let last = slotsReplies.get(topology);
  if (!last?.inputs.every((input, i) => input === inputs[i])) {
    last = { inputs, bytes: encodeSlots(slotsView(topology, options), protocol) };
    slotsReplies.set(topology, last);
  }
  reply.raw(last.bytes);
});

function encodeSlots(entries: readonly SlotsEntry[], protocol: 2 | 3): Uint8Array {
  const reply = new ReplyWriter(protocol);
  reply.array(entries.length);
  // The ranges of one primary share its nodes. There may be thousands of ranges, so the nodes are written once.
  const written = new Map<readonly SlotsNode[], Uint8Array>();
  const writer = new ReplyWriter(protocol);
  for (const { start, end, nodes } of entries) {
    let bytes = written.get(nodes);
    if (bytes === undefined) {
      for (const node of nodes) writeSlotsNode(writer, node);
      bytes = writer.take();
      written.set(nodes, bytes);
    }
    reply.array(2 + nodes.length);
    reply.integer(start);
    reply.integer(end);
    reply.raw(bytes);
  }
  return reply.read((bytes, start, end) => bytes.slice(start, end));
}

function writeSlotsNode(reply: ReplyWriter, node: SlotsNode): void {
  reply.array(4);
  if (node.endpoint === null) reply.null();
  else reply.text(node.endpoint);
  reply.integer(node.port);
  reply.text(node.id);
  writeFields(reply, [...node.metadata, ...zoneField(node)]);
}

function zoneField({ availabilityZone }: SlotsNode | ShardNode): [name: string, value: string][] {
  return availabilityZone === undefined ? [] : [['availability-zone', availabilityZone]];
}

export const clusterShardsCommand: CommandHandler = inCluster((cluster, context, _args, reply) => {
  const shards = shardsView(cluster.topology, viewOptions(cluster, context));
  reply.array(shards.length);
  for (const shard of shards) {
    reply.map(3);
    reply.text('slots');
    reply.array(shard.slots.length * 2);
    for (const { start, end } of shard.slots) {
      reply.integer(start);
      reply.integer(end);
    }
    reply.text('nodes');
    reply.array(shard.nodes.length);
    for (const node of shard.nodes) writeShardNode(reply, node);
    reply.text('id');
    reply.text(shard.id || shard.nodes[0].id);
  }
});

function writeShardNode(reply: ReplyWriter, node: ShardNode): void {
  const fields: [name: string, value: string | number][] = [['id', node.id]];
  if (node.port !== 0) fields.push(['port', node.port]);
  if (node.tlsPort !== 0) fields.push(['tls-port', node.tlsPort]);
  fields.push(['ip', node.ip], ['endpoint', node.endpoint]);
  if (node.hostname !== '') fields.push(['hostname', node.hostname]);
  fields.push(['role', node.role], ['replication-offset', node.replicationOffset]);
  fields.push(['health', node.health], ...zoneField(node));
  writeFields(reply, fields);
}

export function writeFields(
  reply: ReplyWriter,
  fields: readonly (readonly [name: string, value: string | number])[],
): void {
  reply.map(fields.length);
  for (const [name, value] of fields) {
    reply.text(name);
    if (typeof value === 'number') reply.integer(value);
    else reply.text(value);
  }
}

export const clusterLinksCommand: CommandHandler = inCluster((cluster, _context, _args, reply) => {
  const links = linksView(cluster.topology, (link) => cluster.linkFacts(link));
  reply.array(links.length);
  for (const link of links) {
    writeFields(reply, [
      ['direction', link.direction],
      ['node', link.node],
      ['create-time', link.createTime],
      ['events', link.events],
      ['send-buffer-allocated', link.sendBufferAllocated],
      ['send-buffer-used', link.sendBufferUsed],
    ]);
  }
});

/** The node that argument 2 names; {@link NO_NODE}: the client has been told that there is none. */
function nodeNamed(cluster: ClusterPort, context: CommandContext, args: Arguments): NodeIndex {
  const node = cluster.topology.find(latin1Of(args, 2));
  if (node === NO_NODE) context.error(`ERR Unknown node ${printedOf(args, 2)}`);
  return node;
}

export const clusterReplicasCommand: CommandHandler = inCluster((cluster, context, args, reply) => {
  const node = nodeNamed(cluster, context, args);
  if (node === NO_NODE) return;
  if (cluster.topology.isReplica(node)) {
    context.error('ERR The specified node is not a master');
    return;
  }
  const lines = clusterReplicaLines(cluster.topology, node, viewOptions(cluster, context));
  reply.array(lines.length);
  for (const line of lines) reply.text(line);
});

/** The old name. */
export const clusterSlavesCommand: CommandHandler = clusterReplicasCommand;

export const clusterCountFailureReportsCommand: CommandHandler = inCluster(
  (cluster, context, args, reply) => {
    const node = nodeNamed(cluster, context, args);
    if (node !== NO_NODE) reply.integer(cluster.failureReportCount(node));
  },
);
