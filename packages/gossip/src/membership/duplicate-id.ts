// Two live processes with the same node id. It happens if a copy of a node's files is started
// elsewhere, or if a process continues after a long pause in which it was replaced. Both would
// serve the same slots, and the other nodes would alternate between their addresses. Redis and
// Valkey do not notice. Here one of the two stands aside: it serves nothing, and on the bus it
// talks only to the other process.
//
// How the processes find each other:
//
// 1. Other nodes tell a node at which other addresses they have seen its id (sightings.ts).
// 2. The node starts a handshake with such an address.
// 3. A process with the same id answers with its start time and a random token, in a gossip entry
//    about itself.
// 4. If the token is the node's own, the node has two addresses. If there is no answer, or another id,
//    there is no duplicate.
//
// An answer is valid for two node timeouts and is requested again every half node timeout.
//
// The process that started later stands aside, but only if a voter confirms the other one's
// address. Otherwise any stranger could take a primary out of service by answering. A process that
// was paused for longer than a node timeout counts as started when it continues.

import type { GossipEntry, PingMessage } from '@slotmesh/cluster-bus';
import type { LinkId, NodeAddress, NodeIndex } from '@slotmesh/topology';
import { announcedAddress, sameAddress } from '../addresses/address.ts';
import { identity, isFromThisProcess } from '../messages/process-identity.ts';
import { saysKnownAddress } from '../messages/sightings.ts';
import type { GossipContext } from '../state/context.ts';
import type { Suspect } from '../state/duplicates.ts';
import { DUPLICATE_VALIDITY_MULTIPLIER, SUSPECTS_MAX } from '../state/limits.ts';
import { probeForDuplicate } from './handshake.ts';

/**
 * Handles a gossip entry about this node itself: the sender has seen this node's id at that
 * address.
 */
export function onEntryAboutSelf(
  context: GossipContext,
  sender: NodeIndex,
  entry: GossipEntry,
): void {
  const { topology, duplicates, nowMs } = context;
  if (!saysKnownAddress(entry)) {
    if (!sameAddress(entry, topology.addressOf(topology.self))) addSuspect(context, entry);
    return;
  }
  // The entry is for a process that speaks from another address than the known one. This node's own
  // row may still have the address of the process whose files it copied, so it is not compared.
  addSuspect(context, entry);
  // A member without slots may be a stranger that has just joined.
  if (!topology.isVoter(sender) && hasOtherVoters(context)) return;
  const suspect = duplicates.suspects.get(keyOf(entry));
  if (suspect !== undefined) suspect.confirmedMs = nowMs;
}

function hasOtherVoters({ topology }: GossipContext): boolean {
  return topology.census.voters > (topology.isVoter(topology.self) ? 1 : 0);
}

/** Remembers an address at which a duplicate of this node may run. */
function addSuspect(context: GossipContext, address: NodeAddress): void {
  const { duplicates, nowMs } = context;
  const { host, port, altPort, busPort } = address;
  if (host === '' || busPort === 0) return;
  const key = keyOf(address);
  const known = duplicates.suspects.get(key);
  if (known !== undefined) {
    known.toldMs = nowMs;
    return;
  }
  if (duplicates.suspects.size >= SUSPECTS_MAX) {
    context.ignore('limit');
    return;
  }
  duplicates.suspects.set(key, {
    address: { host, port, altPort, busPort },
    toldMs: nowMs,
    answeredMs: Number.NEGATIVE_INFINITY,
    confirmedMs: Number.NEGATIVE_INFINITY,
    askedMs: Number.NEGATIVE_INFINITY,
    isSelf: false,
  });
}

function keyOf({ host, busPort }: NodeAddress): string {
  return `${host} ${busPort}`;
}

/**
 * Handles a PING with this node's own id: from a duplicate, or from this process by another of its
 * addresses.
 */
export function onOwnIdPing(context: GossipContext, link: LinkId, message: PingMessage): void {
  const { header, gossip } = message;
  if (gossip.some((entry) => isFromThisProcess(context, entry))) return;
  addSuspect(context, announcedAddress(context, link, header));
}

/** Asks at the suspected addresses, and drops suspects that were not confirmed for a long time. */
export function checkDuplicates(context: GossipContext): void {
  const { duplicates, options, nowMs } = context;
  const toldMs = nowMs - options.nodeTimeoutMs;
  const answeredMs = nowMs - options.nodeTimeoutMs * DUPLICATE_VALIDITY_MULTIPLIER;
  if (duplicates.answeredMs !== 0 && duplicates.answeredMs < answeredMs) clearDuplicate(context);
  for (const [key, suspect] of duplicates.suspects) {
    if (suspect.toldMs < toldMs && suspect.answeredMs < answeredMs) duplicates.suspects.delete(key);
    else if (!suspect.isSelf && nowMs - suspect.askedMs >= options.nodeTimeoutMs / 2) {
      suspect.askedMs = nowMs;
      probeForDuplicate(context, suspect.address);
    }
  }
}

function clearDuplicate(context: GossipContext): void {
  const { duplicates, dirty, nowMs } = context;
  duplicates.answeredMs = 0;
  if (duplicates.standsAside) {
    duplicates.standsAside = false;
    duplicates.sinceMs = nowMs;
    dirty.state = true;
  }
  context.notice({ kind: 'twinGone' });
}

/**
 * Handles an answer with this node's own id on a link that this node opened. `entries` is the
 * gossip section. A process that does not identify itself there runs other software on a copy of
 * this node's files; this node yields to it.
 */
export function onOwnIdAnswer(
  context: GossipContext,
  address: NodeAddress,
  entries: readonly GossipEntry[],
): void {
  const { topology, duplicates, dirty, nowMs } = context;
  const suspect = duplicates.suspects.get(keyOf(address));
  if (entries.some((one) => isFromThisProcess(context, one))) {
    if (suspect !== undefined) suspect.isSelf = true;
    return;
  }
  const id = topology.idOf(topology.self);
  const entry = entries.find(({ node }) => node === id);
  const own = identity(context);
  if (suspect === undefined) addSuspect(context, address);
  else suspect.answeredMs = nowMs;
  const isNew = duplicates.answeredMs === 0;
  const isLater =
    entry === undefined ||
    own.sinceS > entry.pingSentS ||
    (own.sinceS === entry.pingSentS && own.token > entry.pongReceivedS);
  const standsAside = isLater && (duplicates.standsAside || isConfirmed(context, suspect));
  duplicates.answeredMs = nowMs;
  if (standsAside !== duplicates.standsAside) {
    duplicates.standsAside = standsAside;
    if (!standsAside) duplicates.sinceMs = nowMs;
    dirty.state = true;
  } else if (!isNew) return;
  context.notice({ kind: 'twinFound', address, standsAside });
}

function isConfirmed({ options, nowMs }: GossipContext, suspect: Suspect | undefined): boolean {
  if (suspect === undefined) return false;
  return nowMs - suspect.confirmedMs <= options.nodeTimeoutMs * DUPLICATE_VALIDITY_MULTIPLIER;
}
