// Hot path: per packet. Chooses the nodes that a PING, PONG or MEET gossips about.
//
// As in Redis: a tenth of the known nodes, at least three, picked at random, and all nodes that are
// pfail. So the time until a failure is known everywhere hardly depends on the size of the cluster.
// Unlike Redis, pfail nodes without an address are included, or they would never become failed.
//
// A member that has sent the digest of its table gets less. If it knows the same members, it gets a few random nodes, and a limited
// number of those that are pfail. If it also agrees about their health, it gets only a few failing ones, to renew the reports.

import { type GossipEntry, NodeFlag } from '@slotmesh/cluster-bus';
import { type NodeIndex, StatusBit } from '@slotmesh/topology';
import { Agreement } from '../state/agreements.ts';
import type { GossipContext } from '../state/context.ts';
import { FEW_ENTRIES, SUSPECTS_PER_MESSAGE_MAX } from '../state/limits.ts';
import { addSightings } from './sightings.ts';

export function gossipSection(context: GossipContext, receiver: NodeIndex): GossipEntry[] {
  const { topology, options, random, targets, rowBuffer } = context;
  const { size, indexLimit } = topology;
  // All nodes but this one and the receiver.
  const most = size - 2;
  const share = Math.floor((size * (options.gossipPercent ?? 10)) / 100);
  const agreement = context.agreements.with(receiver);
  const limit = RANDOM_ENTRIES_MAX[agreement];
  const wanted = Math.min(Math.max(3, share), most, limit);
  targets.begin(indexLimit);
  for (let tries = wanted * 3; tries > 0 && targets.count < wanted; ) {
    // As many as may be needed, so that their rows can be loaded together.
    const draws = Math.min(tries, wanted - targets.count);
    const rows = rowBuffer.begin(draws);
    for (let i = 0; i < draws; i++) rows[i] = random.below(indexLimit);
    topology.prefetch(rows, draws);
    for (let i = 0; i < draws; i++) {
      const node = rows[i] as NodeIndex;
      if (node !== receiver && mayGossipAbout(context, node)) targets.add(node);
    }
    tries -= draws;
  }
  if (targets.count === 0 && wanted > 0) addFirst(context, receiver);
  if (agreement === Agreement.none) {
    if (topology.pfailCount > 0) addFailing(context, receiver);
    if (context.agreements.readsDigests(receiver)) addNewcomers(context, receiver);
  } else if (topology.pfailCount > 0 || topology.census.reachableVoters < topology.census.voters) {
    const count = agreement === Agreement.full ? FEW_ENTRIES : SUSPECTS_PER_MESSAGE_MAX;
    addSomeFailing(context, receiver, count);
  }
  return entriesOfTargets(context, receiver);
}

const NEWCOMERS_MAX = 3;

/** By {@link Agreement}. */
const RANDOM_ENTRIES_MAX: readonly number[] = [Number.POSITIVE_INFINITY, FEW_ENTRIES, 0];

/** All nodes that are pfail, and no others. */
export function suspectsSection(context: GossipContext, receiver: NodeIndex): GossipEntry[] {
  context.targets.begin(context.topology.indexLimit);
  addFailing(context, receiver);
  return entriesOfTargets(context, receiver);
}

function entriesOfTargets(context: GossipContext, receiver: NodeIndex): GossipEntry[] {
  const { topology, targets } = context;
  context.entryCache.begin(topology.nameRevision);
  context.entryCache.prefetch(targets.rows, targets.count);
  const entries: GossipEntry[] = [];
  for (let i = 0; i < targets.count; i++) entries.push(gossipEntry(context, targets.at(i)));
  if (context.sightings.size > 0) addSightings(context, receiver, entries);
  return entries;
}

/**
 * Keeps the section from being empty by chance. An empty section says that this node knows no
 * other, and a MEET with it is treated as one of a node that was reset.
 */
function addFirst(context: GossipContext, receiver: NodeIndex): void {
  for (let i = 0; i < context.topology.indexLimit; i++) {
    const node = i as NodeIndex;
    if (node === receiver || !mayGossipAbout(context, node)) continue;
    context.targets.add(node);
    return;
  }
}

/** Adds the latest members, because the receiver most likely lacks one of them. They usually have the last rows. */
function addNewcomers(context: GossipContext, receiver: NodeIndex): void {
  const { topology, options, targets, nowMs } = context;
  for (let i = topology.indexLimit - 1, count = 0; i >= 0 && count < NEWCOMERS_MAX; i--) {
    const node = i as NodeIndex;
    const isNew = nowMs - topology.createdMs(node) < options.nodeTimeoutMs;
    if (!isNew || node === receiver || !mayGossipAbout(context, node)) continue;
    targets.add(node);
    count++;
  }
}

/** Adds all nodes that are pfail, also those without an address. */
function addFailing(context: GossipContext, receiver: NodeIndex): void {
  const { topology, targets } = context;
  for (let i = 0; i < topology.indexLimit; i++) {
    const node = i as NodeIndex;
    if (topology.isPfail(node) && node !== receiver && context.isMember(node)) targets.add(node);
  }
}

/** Adds nodes that are pfail, and failed ones that still have slots. It begins at a random row, so that each gets its turn. */
function addSomeFailing(context: GossipContext, receiver: NodeIndex, countMax: number): void {
  const { topology, targets, random } = context;
  const { indexLimit } = topology;
  const first = random.below(indexLimit);
  for (let step = 0, count = 0; step < indexLimit && count < countMax; step++) {
    const node = ((first + step) % indexLimit) as NodeIndex;
    const isFailing = topology.isPfail(node) || (topology.isFail(node) && topology.isVoter(node));
    if (!isFailing || node === receiver || !context.isMember(node)) continue;
    targets.add(node);
    count++;
  }
}

/** Nodes with one of these are not gossiped about: their id or their address is unknown. */
const NOT_GOSSIPED: number = StatusBit.handshake | StatusBit.noAddress;

function isReachableMember({ topology }: GossipContext, node: NodeIndex): boolean {
  const status = topology.statusOf(node) & (StatusBit.used | NOT_GOSSIPED);
  return status === StatusBit.used && node !== topology.self;
}

/**
 * Whether the section may contain a node. A node that is known only from gossip is left out until
 * this node has heard it, unless it has slots.
 * Redis includes it as soon as it starts to connect. Then one wrong id in one message spreads to
 * all nodes before the node at that address can correct it.
 */
export function mayGossipAbout(context: GossipContext, node: NodeIndex): boolean {
  const { topology } = context;
  if (!isReachableMember(context, node)) return false;
  const isHeard = topology.isLinked(node) && topology.dataReceivedMs(node) !== 0;
  return isHeard || topology.slotsOf(node).count > 0;
}

/**
 * The entry about a node. If the node was not heard since the start, the entry has no time of a
 * PONG: the address in this node's file may be outdated. (Redis treats the start as a PONG.)
 */
function gossipEntry(context: GossipContext, node: NodeIndex): GossipEntry {
  const { topology, entryCache } = context;
  const isHeard = topology.dataReceivedMs(node) !== 0;
  const pingSentS = Math.floor(topology.pingSentMs(node) / 1000);
  const pongReceivedS = isHeard ? Math.floor(topology.pongReceivedMs(node) / 1000) : 0;
  const flags = FLAGS_BY_STATUS[topology.statusOf(node) & GOSSIPED_MASK];
  const former = entryCache.find(node, pingSentS, pongReceivedS, flags);
  if (former !== undefined) return former;
  const { host, port, altPort, busPort } = topology.addressOf(node);
  const id = topology.idOf(node);
  const entry = { node: id, flags, pingSentS, pongReceivedS, host, port, altPort, busPort };
  return entryCache.set(node, entry);
}

/** Status bits with a flag in gossip entries. */
const GOSSIPED_STATUS: readonly (readonly [bit: number, flag: number])[] = [
  [StatusBit.pfail, NodeFlag.pfail],
  [StatusBit.fail, NodeFlag.fail],
  [StatusBit.noAddress, NodeFlag.noAddress],
  [StatusBit.noFailover, NodeFlag.noFailover],
  [StatusBit.migrateTo, NodeFlag.migrateTo],
  [StatusBit.extensionsSupported, NodeFlag.extensionsSupported],
];

/** Covers these bits, and that of the role. */
const GOSSIPED_MASK: number = 2 * StatusBit.extensionsSupported - 1;

/** The flags of an entry by status. A table, because every entry needs them. */
const FLAGS_BY_STATUS: Uint16Array = Uint16Array.from(
  { length: GOSSIPED_MASK + 1 },
  (_, status) => {
    let flags: number = status & StatusBit.replica ? NodeFlag.replica : NodeFlag.primary;
    for (const [bit, flag] of GOSSIPED_STATUS) if (status & bit) flags |= flag;
    return flags;
  },
);
