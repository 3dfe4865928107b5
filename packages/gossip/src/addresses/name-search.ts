// Finds a member by its host name (`cluster-announce-hostname`). If all nodes come back at new addresses, as pods do, no node knows
// a valid address, and none can notify the others of its own.
//
// A member that does not answer gets a PING on an extra link, to its host name. That link belongs to no member: it carries no
// token, and only the id in the answer is read. So a stale or shared name cannot replace an address or speak for the member.
//
// The member may just have restarted, and its name may lead to another of its addresses, such as 127.0.1.1. So the first answer only
// makes this node try the known address again. The second is a claim that the member has moved (relocation.ts).
//
// Members may also have got each other's addresses. So one without an address, or one that has long been silent, is looked for at the
// addresses that members have had, at each until some node answers there. nodes.conf keeps these addresses, because it has none for such a member.

import type { BusMessage } from '@slotmesh/cluster-bus';
import {
  type LinkId,
  NO_LINK,
  NO_NODE,
  type NodeAddress,
  type NodeIndex,
  StatusBit,
} from '@slotmesh/topology';
import type { GossipContext, NameSearch } from '../state/context.ts';
import { NAME_SEARCHES_MAX, RECONNECT_PAUSE_MS_MAX, RELOCATION_DIVISOR } from '../state/limits.ts';
import { announcedAddress, loseAddress, noteFormerAddress, samePlace } from './address.ts';
import { isGone, noteClaim } from './relocation.ts';

const HOST_NAME = /^[A-Za-z0-9.-]+$/;
/** A false claim can leave an address where nothing answers. For this many node timeouts only the name is tried, which usually helps. */
const SILENT_TIMEOUTS = 5;

/** Starts and ends searches. Called once a second. */
export function searchByName(context: GossipContext): void {
  const { topology, nameSearches } = context;
  let running = 0;
  for (const [node, search] of nameSearches) {
    if (!isMissing(context, node)) context.endNameSearch(node);
    else if (isRunning(context, search)) running++;
  }
  for (let i = 0; i < topology.indexLimit; i++) {
    const node = i as NodeIndex;
    if (isWanted(context, node) && !nameSearches.has(node)) {
      nameSearches.set(node, {
        link: NO_LINK,
        dueMs: 0,
        wasFound: false,
        triedMs: new WeakMap(),
        former: null,
      });
    }
  }
  if (nameSearches.size === 0) return;
  const due = [...nameSearches]
    .filter(([node]) => isWanted(context, node))
    .filter(([, { link, dueMs }]) => !context.links.has(link) && dueMs <= context.nowMs)
    .sort(([, a], [, b]) => a.dueMs - b.dueMs);
  for (const [node, search] of due.slice(0, NAME_SEARCHES_MAX - running))
    ask(context, node, search);
}

/** `holder` has answered at the address of `node`. It is a member, or this node itself. */
export function loseAddressTo(context: GossipContext, node: NodeIndex, holder: NodeIndex): void {
  for (const one of [node, holder]) noteFormerAddress(context, context.topology.addressOf(one));
  loseAddress(context, node);
}

function isMissing(context: GossipContext, node: NodeIndex): boolean {
  return context.isMember(node) && node !== context.topology.self && isGone(context, node);
}

function isWanted(context: GossipContext, node: NodeIndex): boolean {
  return isMissing(context, node) && (hasName(context, node) || nextFormer(context, node) !== null);
}

/** The former address that has not been tried for the longest time; null if none is left. */
function nextFormer(context: GossipContext, node: NodeIndex): NodeAddress | null {
  const { topology, options, nowMs } = context;
  const isInDoubt = nowMs - topology.pingSentMs(node) > SILENT_TIMEOUTS * options.nodeTimeoutMs;
  if (!isInDoubt && !topology.hasStatus(node, StatusBit.noAddress)) return null;
  let next: NodeAddress | null = null;
  let earliestMs = Number.POSITIVE_INFINITY;
  for (const address of topology.formerAddresses) {
    const triedMs = context.nameSearches.get(node)?.triedMs.get(address) ?? 0;
    if (triedMs < earliestMs) [next, earliestMs] = [address, triedMs];
  }
  return next;
}

function hasName({ topology }: GossipContext, node: NodeIndex): boolean {
  return HOST_NAME.test(topology.labelsOf(node).hostname) && topology.addressOf(node).busPort !== 0;
}

/** Closes a link that has had no answer for half a node timeout. */
function isRunning(context: GossipContext, { link }: NameSearch): boolean {
  const { links, options, nowMs } = context;
  if (links.has(link) && nowMs - links.createdMs(link) > options.nodeTimeoutMs / 2) {
    context.dropLink(link);
  }
  return links.has(link);
}

function ask(context: GossipContext, node: NodeIndex, search: NameSearch): void {
  const { topology, links, options, nowMs } = context;
  search.link = links.addOutbound(NO_NODE, nowMs);
  search.dueMs = nowMs + options.nodeTimeoutMs / RELOCATION_DIVISOR;
  search.former = search.former && hasName(context, node) ? null : nextFormer(context, node);
  if (search.former !== null) search.triedMs.set(search.former, nowMs);
  const address = search.former ?? {
    ...topology.addressOf(node),
    host: topology.labelsOf(node).hostname,
  };
  context.push({ kind: 'connect', link: search.link, address });
}

/** The member that is searched for on this link; NO_NODE for all other links. */
export function searchedOn({ nameSearches }: GossipContext, link: LinkId): NodeIndex {
  for (const [node, search] of nameSearches) if (search.link === link) return node;
  return NO_NODE;
}

/** Handles the first message on the link of a search, and closes the link. */
export function onSearchAnswer(context: GossipContext, node: NodeIndex, message: BusMessage): void {
  const { topology, links, nameSearches, nowMs } = context;
  const search = nameSearches.get(node) as NameSearch;
  const isMember = message.kind === 'pong' && message.header.sender === topology.idOf(node);
  const address = isMember ? announcedAddress(context, search.link, message.header) : null;
  context.dropLink(search.link);
  if (search.former !== null) {
    search.triedMs.set(search.former, Number.POSITIVE_INFINITY);
    if (address !== null && address.host !== '') noteClaim(context, node, address);
    else search.dueMs = nowMs;
    return;
  }
  const { wasFound } = search;
  search.wasFound = address !== null;
  if (address === null) return;
  if (wasFound && address.host !== '' && !samePlace(address, topology.addressOf(node))) {
    noteClaim(context, node, address);
  } else if (!wasFound) {
    // An attempt to connect may be waiting to repeat a lost packet.
    if (!links.isUp(topology.outboundLink(node))) context.dropOutboundLink(node);
    context.reconnectNow.add(node);
    search.dueMs = nowMs + RECONNECT_PAUSE_MS_MAX / 2;
  }
}
