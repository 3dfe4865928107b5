// CLUSTER: cluster clients see one node that owns every slot. So they send everything to the proxy.

import type { ReplyWriter } from '@slotmesh/resp';
import { integerAt } from '../protocol/arguments.ts';
import type { Client, CommandRule, CommandRules } from './rule.ts';

const SLOT_MAX = 16_383;

/** The command concerns the slot that is argument 2. */
const ofSlot: CommandRule = {
  kind: 'slot',
  slotOf(args) {
    const slot = integerAt(args, 2);
    return slot !== null && slot >= 0 && slot <= SLOT_MAX ? slot : null;
  },
};
/** Any node can answer. */
const ofAnyNode: CommandRule = { kind: 'slot', slotOf: () => null };

export const CLUSTER_RULES: CommandRules = {
  'cluster|slots': { kind: 'local', run: (client, _args, reply) => writeSlots(client, reply) },
  'cluster|shards': { kind: 'local', run: (client, _args, reply) => writeShards(client, reply) },
  'cluster|nodes': {
    kind: 'local',
    run(client, _args, reply) {
      const { host, port } = endpointOf(client);
      const { nodeId } = client.proxy;
      // The proxy has no bus. The line needs a bus port, so it gets the usual one.
      const address = `${host}:${port}@${port + 10_000}`;
      const line = `${nodeId} ${address} myself,master - 0 0 1 connected 0-${SLOT_MAX}\n`;
      reply.verbatim('txt', line);
    },
  },
  'cluster|info': { kind: 'local', run: (_client, _args, reply) => reply.verbatim('txt', INFO) },
  'cluster|myid': {
    kind: 'local',
    run: ({ proxy }, _args, reply) => reply.text(proxy.nodeId),
  },
  'cluster|links': { kind: 'local', run: (_client, _args, reply) => reply.array(0) },
  'cluster|keyslot': ofAnyNode,
  'cluster|help': ofAnyNode,
  'cluster|countkeysinslot': ofSlot,
  'cluster|getkeysinslot': ofSlot,
  'cluster|flushslot': ofSlot,
  'cluster|*': { kind: 'refused', reason: 'concerns a node, and the proxy hides the nodes' },
};

const INFO = [
  'cluster_state:ok',
  `cluster_slots_assigned:${SLOT_MAX + 1}`,
  `cluster_slots_ok:${SLOT_MAX + 1}`,
  'cluster_slots_pfail:0',
  'cluster_slots_fail:0',
  'cluster_known_nodes:1',
  'cluster_size:1',
  'cluster_current_epoch:1',
  'cluster_my_epoch:1',
  '',
].join('\r\n');

/** Where this client has connected to. */
function endpointOf({ connection }: Client): { readonly host: string; readonly port: number } {
  // An IPv4 client of an IPv6 socket.
  const host = connection.localAddress.replace(/^::ffff:/, '');
  return { host, port: connection.localPort };
}

function writeSlots(client: Client, reply: ReplyWriter): void {
  const { host, port } = endpointOf(client);
  reply.array(1);
  reply.array(3);
  reply.integer(0);
  reply.integer(SLOT_MAX);
  reply.array(4);
  reply.text(host);
  reply.integer(port);
  reply.text(client.proxy.nodeId);
  reply.array(0);
}

function writeShards(client: Client, reply: ReplyWriter): void {
  const { host, port } = endpointOf(client);
  reply.array(1);
  reply.map(2);
  reply.text('slots');
  reply.array(2);
  reply.integer(0);
  reply.integer(SLOT_MAX);
  reply.text('nodes');
  reply.array(1);
  const texts = {
    id: client.proxy.nodeId,
    ip: host,
    endpoint: host,
    role: 'master',
    health: 'online',
  };
  reply.map(Object.keys(texts).length + 2);
  for (const [name, value] of Object.entries(texts)) {
    reply.text(name);
    reply.text(value);
  }
  reply.text(client.connection.tls === undefined ? 'port' : 'tls-port');
  reply.integer(port);
  reply.text('replication-offset');
  reply.integer(0);
}
