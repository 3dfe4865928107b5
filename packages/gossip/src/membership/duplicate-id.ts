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
// The id belongs to the process at whose address most witnesses know it (id-witnesses.ts). Without
// such a majority, the process that started later stands aside, but only if a witness confirms the
// other one's address. Otherwise any stranger could take a primary out of service by answering. A
// process that was paused for longer than a node timeout counts as started when it continues.
//
// A process takes the id again when the other one is gone, unless its nodes.conf was written at the
// other one's address. Such a copy lacks the writes, votes and promises of its original.

import type { GossipEntry, PingMessage } from '@slotmesh/cluster-bus';
import type { LinkId, NodeAddress, NodeIndex } from '@slotmesh/topology';
import { announcedAddress, sameAddress, samePlace } from '../addresses/address.ts';
import { identity, isFromThisProcess } from '../messages/process-identity.ts';
import { saysKnownAddress } from '../messages/sightings.ts';
import type { GossipContext } from '../state/context.ts';
import type { Suspect } from '../state/duplicates.ts';
import { DUPLICATE_VALIDITY_MULTIPLIER, SUSPECTS_MAX } from '../state/limits.ts';
import { probeForDuplicate } from './handshake.ts';
import { holderByWitnesses, isWitness } from './id-witnesses.ts';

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
  const suspect = duplicates.suspects.get(keyOf(entry));
  if (suspect === undefined || !isWitness(context, sender)) return;
  // A further witness may decide the question.
  if (!suspect.confirmedMs.has(sender)) suspect.askedMs = Number.NEGATIVE_INFINITY;
  suspect.confirmedMs.set(sender, nowMs);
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
    confirmedMs: new Map(),
    token: null,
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
  const address = announcedAddress(context, link, header);
  // A copy of this machine may announce this node's host.
  const isOwn = samePlace(address, context.topology.addressOf(context.topology.self));
  addSuspect(context, isOwn ? { ...address, host: context.links.remoteHost(link) } : address);
}

/** Asks at the suspected addresses, and drops suspects that were not confirmed for a long time. */
export function checkDuplicates(context: GossipContext): void {
  const { duplicates, options, nowMs } = context;
  const toldMs = nowMs - options.nodeTimeoutMs;
  const answeredMs = nowMs - options.nodeTimeoutMs * DUPLICATE_VALIDITY_MULTIPLIER;
  if (duplicates.answeredMs !== 0 && duplicates.answeredMs < answeredMs) clearDuplicate(context);
  // The original has to learn of its copy also after a long absence.
  if (duplicates.isCopy && duplicates.savedAddress) addSuspect(context, duplicates.savedAddress);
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
  duplicates.isOutvoted = false;
  if (duplicates.standsAside && !duplicates.isCopy) {
    duplicates.standsAside = false;
    duplicates.holder = null;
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
  if (suspect === undefined) addSuspect(context, address);
  const token = entry?.pongReceivedS ?? 0;
  const isNew = duplicates.answeredMs === 0 || (suspect !== undefined && suspect.token !== token);
  if (suspect !== undefined) Object.assign(suspect, { answeredMs: nowMs, token });
  // Of three processes, only the one that this one has yielded to can give the id back.
  if (duplicates.holder !== null && !samePlace(duplicates.holder, address)) return;
  const standsAside = mustStandAside(context, suspect, entry);
  duplicates.answeredMs = nowMs;
  if (standsAside !== duplicates.standsAside) {
    duplicates.standsAside = standsAside;
    if (!standsAside) duplicates.sinceMs = nowMs;
    dirty.state = true;
  } else if (!isNew) return;
  const { savedAddress } = duplicates;
  duplicates.isCopy ||=
    standsAside && savedAddress !== undefined && samePlace(savedAddress, address);
  duplicates.holder = standsAside ? address : null;
  const { isCopy } = duplicates;
  context.notice({ kind: 'twinFound', address, standsAside, ...(isCopy && { isCopy }) });
}

/** `entry`: the identity of the other process. */
function mustStandAside(
  context: GossipContext,
  suspect: Suspect | undefined,
  entry: GossipEntry | undefined,
): boolean {
  const { duplicates } = context;
  if (duplicates.isCopy) return true;
  const holder = suspect === undefined ? 'self' : holderByWitnesses(context, suspect);
  duplicates.isOutvoted = holder === 'other';
  const own = identity(context);
  const isLater =
    entry === undefined ||
    own.sinceS > entry.pingSentS ||
    (own.sinceS === entry.pingSentS && own.token > entry.pongReceivedS);
  return isLater && (duplicates.standsAside || holder !== 'self');
}
