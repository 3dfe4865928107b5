// Messages of other parts of the server. They travel as those of a module, and only to nodes of this project.

import type { ModuleMessage } from '@slotmesh/cluster-bus';
import { type LinkId, NO_LINK, type NodeIndex } from '@slotmesh/topology';
import type { GossipContext } from '../state/context.ts';
import { ProofSupport } from '../state/peer-proofs.ts';
import { buildHeader } from './header.ts';

/** What the sender of such a message chooses. */
export type ModuleContent = Pick<ModuleMessage, 'moduleId' | 'type' | 'payload'>;

/** Redis and Valkey do not prove their links. */
export function reachesOwnKind(context: GossipContext, node: NodeIndex): boolean {
  const link = context.topology.outboundLink(node);
  if (link === NO_LINK || !context.links.isUp(link)) return false;
  return context.isMember(node) && context.proofs.support(node) === ProofSupport.yes;
}

/** `onAnyLink`: without a link of its own, this node uses the one that the member has opened and proven. */
function linkTo(context: GossipContext, node: NodeIndex, onAnyLink: boolean): LinkId {
  const { topology, proofs } = context;
  const mayUseInbound = onAnyLink && proofs.support(node) === ProofSupport.yes;
  const inbound = mayUseInbound ? topology.inboundLink(node) : NO_LINK;
  return reachesOwnKind(context, node) ? topology.outboundLink(node) : inbound;
}

/** Sends to a member, or on a link whose peer need not be proven. */
export function sendModule(
  context: GossipContext,
  to: NodeIndex | { readonly link: LinkId },
  content: ModuleContent,
  onAnyLink: boolean,
): void {
  const link = typeof to === 'object' ? to.link : linkTo(context, to, onAnyLink);
  if (link === NO_LINK) return;
  const message: ModuleMessage = { kind: 'module', header: buildHeader(context), ...content };
  context.send(link, message);
}
