// A node whose machine has stopped closes no link. Each member would notice that only at its next PING, and the node timeout would
// begin seconds later at most of them. So the first member that misses an answer warns all others, and they send their PINGs at once.
//
// A warning accuses no node. Each member still waits for a whole node timeout after its own PING.
//
// On overloaded machines all answers are late, and warnings would add to the load without end. So a node that gets late answers of two
// members neither sends nor follows warnings for a node timeout.

import type { GossipEntry } from '@slotmesh/cluster-bus';
import type { LinkId, NodeIndex } from '@slotmesh/topology';
import { extensionsFor } from '../messages/extensions.ts';
import { buildHeader } from '../messages/header.ts';
import { addressEntry } from '../messages/sightings.ts';
import type { GossipContext } from '../state/context.ts';
import { sendPing } from './ping.ts';

/** In the flags of a gossip entry, between nodes with short messages: the node owes the sender an answer. */
const LATE_FLAG = 0x8000;
/** An answer is late after this fraction of the node timeout ... */
const LATE_DIVISOR = 20;
/** ... and not before this time. */
const LATE_MS_MIN = 200;

/** Whether the other members have to be warned of a node. Where its link has closed, theirs have closed too. */
export function needsWarning(context: GossipContext, node: NodeIndex): boolean {
  const { topology, links, options, warned, nowMs } = context;
  const sentMs = topology.pingSentMs(node);
  if (!options.shortMessages || sentMs === 0 || warned.get(node) === sentMs) return false;
  const silentMs = nowMs - Math.max(sentMs, topology.dataReceivedMs(node));
  if (silentMs < lateMs(context) || nowMs < context.lateness.quietUntilMs) return false;
  return (
    !topology.isPfail(node) && !topology.isFail(node) && links.isUp(topology.outboundLink(node))
  );
}

function lateMs({ options }: GossipContext): number {
  return Math.max(options.nodeTimeoutMs / LATE_DIVISOR, LATE_MS_MIN);
}

/** To be called with each answer, before its PING is cleared. The time without a link does not count, so a restart is no lateness. */
export function noteLateness(context: GossipContext, link: LinkId, node: NodeIndex): void {
  const { topology, links, lateness, options, nowMs } = context;
  const sentMs = topology.pingSentMs(node);
  if (sentMs === 0 || nowMs - Math.max(sentMs, links.createdMs(link)) < lateMs(context)) return;
  if (node !== lateness.node && nowMs - lateness.atMs < options.nodeTimeoutMs) {
    lateness.quietUntilMs = nowMs + options.nodeTimeoutMs;
  }
  lateness.node = node;
  lateness.atMs = nowMs;
}

/** Warns all members with short messages. */
export function warnOf(context: GossipContext, late: readonly NodeIndex[]): void {
  const { topology, agreements, warned } = context;
  for (const node of late) warned.set(node, topology.pingSentMs(node));
  const gossip = late.map((node) => {
    const entry = addressEntry(context, node, topology.addressOf(node));
    return { ...entry, flags: entry.flags | LATE_FLAG };
  });
  const header = buildHeader(context);
  const isLate = new Set(late);
  for (const node of topology.nodes()) {
    if (!agreements.readsDigests(node) || isLate.has(node)) continue;
    const extensions = extensionsFor(context, node);
    context.send(topology.outboundLink(node), { kind: 'pong', header, gossip, extensions });
  }
}

/** The sender does not suspect the node of such an entry yet. */
export function isWarning(context: GossipContext, sender: NodeIndex, entry: GossipEntry): boolean {
  return (entry.flags & LATE_FLAG) !== 0 && context.agreements.readsDigests(sender);
}

/** All members have got the warning, so this node does not repeat it. */
export function onWarning(context: GossipContext, node: NodeIndex): void {
  const { topology } = context;
  if (node === topology.self || !context.isMember(node)) return;
  if (context.nowMs < context.lateness.quietUntilMs) return;
  if (topology.pingSentMs(node) === 0) sendPing(context, topology.outboundLink(node), 'ping');
  context.warned.set(node, topology.pingSentMs(node));
}
