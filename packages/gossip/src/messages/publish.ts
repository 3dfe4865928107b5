// Hot path: per PUBLISH. A published message goes to all members; a sharded one only to the nodes
// of the same shard.

import type { PublishMessage } from '@slotmesh/cluster-bus';
import { NO_LINK, NO_NODE, type NodeIndex } from '@slotmesh/topology';
import type { GossipContext } from '../state/context.ts';
import type { GossipInput } from '../state/contract.ts';
import { buildHeader } from './header.ts';

/** Sends a message that a client published here to the nodes that may have subscribers. */
export function publish(
  context: GossipContext,
  { sharded, channel, message, isNumbered }: Extract<GossipInput, { kind: 'publish' }>,
): void {
  const kind = sharded ? 'publishShard' : 'publish';
  const light = marked<PublishMessage>({ kind, header: null, channel, message }, isNumbered);
  let full: PublishMessage | undefined;
  const { topology } = context;
  const primary = shardPrimary(context);
  for (let i = 0; i < topology.indexLimit; i++) {
    const node = i as NodeIndex;
    if (node === topology.self || !context.isMember(node)) continue;
    if (sharded && node !== primary && topology.primaryOf(node) !== primary) continue;
    if (takesLight(context, node)) context.send(topology.outboundLink(node), light);
    else {
      full ??= { ...light, header: buildHeader(context) };
      context.send(topology.outboundLink(node), full);
    }
  }
}

/** Valkey closes a link that brings a light header from a node that it does not know. A member with a link to this node knows it. */
function takesLight({ topology, links, options }: GossipContext, node: NodeIndex): boolean {
  if (!options.shortMessages || topology.inboundLink(node) === NO_LINK) return false;
  return links.readsLight(topology.outboundLink(node));
}

function shardPrimary(context: GossipContext): NodeIndex {
  const { topology } = context;
  const primary = topology.primaryOf(topology.self);
  return primary === NO_NODE ? topology.self : primary;
}

/** Delivers a message from another member to the subscribers here. */
export function deliver(context: GossipContext, message: PublishMessage): void {
  const { kind, channel } = message;
  const sharded = kind === 'publishShard';
  const effect = { kind: 'deliver', sharded, channel, message: message.message } as const;
  context.push(marked(effect, message.isNumbered));
}

function marked<Message>(message: Message, isNumbered: boolean | undefined): Message {
  return isNumbered ? { ...message, isNumbered } : message;
}
