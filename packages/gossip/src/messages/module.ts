// Messages of other parts of the server. They travel as those of a module, and only to nodes of this project.

import type { ModuleMessage } from '@slotmesh/cluster-bus';
import { NO_LINK, type NodeIndex } from '@slotmesh/topology';
import type { GossipContext } from '../context.ts';
import { ProofSupport } from '../links/peer-proofs.ts';
import { buildHeader } from './header.ts';

/** What the sender of such a message chooses. */
export type ModuleContent = Pick<ModuleMessage, 'moduleId' | 'type' | 'payload'>;

/** Redis and Valkey do not prove their links. */
export function reachesOwnKind(context: GossipContext, node: NodeIndex): boolean {
  const link = context.topology.outboundLink(node);
  if (link === NO_LINK || !context.links.isUp(link)) return false;
  return context.isMember(node) && context.proofs.support(node) === ProofSupport.yes;
}

export function sendModule(context: GossipContext, node: NodeIndex, content: ModuleContent): void {
  if (!reachesOwnKind(context, node)) return;
  const message: ModuleMessage = { kind: 'module', header: buildHeader(context), ...content };
  context.send(context.topology.outboundLink(node), message);
}
