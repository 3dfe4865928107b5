// A primary keeps its slots when a node claims them without knowing that they are the primary's
// (valkey#974):
//
// 1. A is cut off. A majority elects D in its place.
// 2. On A's side of the cut an operator gives A a new config epoch, or makes a replica of A take
//    over.
// 3. The cut ends. A's epoch is the greater one, so A would get the slots, and everything that D
//    has acknowledged would be lost.
//
// So D takes a config epoch that is greater still, if all of this holds:
//
// - A majority has elected D, or has been reachable for a while. A node that was itself cut off has
//   neither.
// - A majority has just answered D's PINGs in a way that extends its lease. So no other node was
//   elected in its place.
// - The claimant has not shown yet that it knows D's slots. If it knows them and claims them
//   anyway, an operator ordered it.
//
// A slot that D has just imported needs the same, because SETSLOT carries no epoch:
//
// 1. A gets a slot and a new config epoch. Its claim is in flight to D.
// 2. An operator moves the slot from A to D. D takes an epoch that it believes to be the greatest.
// 3. A's claim arrives. D would delete the keys, and A does not want the slot any more.
//
// For a node timeout after the import, only the second condition is needed, once for each claimant.
// Until it holds, D ignores the claim. D's own long work does not count, because D cannot announce
// the import meanwhile. A cut can delay the claim for longer. So the same holds later for a claimant
// that has not shown yet that it knows D's slots, unless a node of D's shard may have replaced D.

import type { BusHeader, UpdateMessage } from '@slotmesh/cluster-bus';
import { SlotSet } from '@slotmesh/crc16-slots';
import type { Millis } from '@slotmesh/machine';
import { type NodeIndex, StatusBit } from '@slotmesh/topology';
import { majorityAnsweredMs } from '../lease/majority.ts';
import { isOfSameShard } from '../membership/open-slots.ts';
import type { GossipContext } from '../state/context.ts';
import { takeEpoch } from './config-epoch.ts';

/**
 * With fewer voters there is no majority without one of them, so no node can have been elected in
 * its place, except by the keepers of durable writes.
 */
const VOTERS_MIN = 3;

/**
 * Before the claimant hears of a defence, a collision with a third node may give it an even greater epoch. So one defence is not
 * enough. But two nodes must not outdo each other forever.
 */
const DEFENCES_MAX = 5;

/** This node has taken a slot that it imported. No other node knows that yet. */
export function noteImport(context: GossipContext, nowMs: Millis, slot: number): void {
  const { topology, options, recentImports: former } = context;
  const earlier = former !== null && nowMs <= former.untilMs ? former.slots : SlotSet.EMPTY;
  const slots = earlier.union(SlotSet.of(slot));
  context.recentImports = { slots, untilMs: nowMs + options.nodeTimeoutMs, outbid: new Set() };
  for (const other of topology.nodes()) {
    if (other !== topology.self) topology.setStatus(other, StatusBit.acceptsSlots, false);
  }
}

/** Notes whether a member knows that this node's slots are this node's. */
export function noteAcceptsSlots(
  context: GossipContext,
  sender: NodeIndex,
  header: BusHeader,
): void {
  const { topology } = context;
  if (topology.hasStatus(sender, StatusBit.acceptsSlots)) return;
  const { self } = topology;
  const isOwnReplica = topology.primaryOf(sender) === self;
  if (!isOwnReplica && header.slots.intersects(topology.slotsOf(self))) return;
  noteInformed(context, sender);
}

function noteInformed({ topology, defences }: GossipContext, node: NodeIndex): void {
  topology.setStatus(node, StatusBit.acceptsSlots, true);
  defences.delete(node);
}

/**
 * Keeps this node's slots when a member claims them with a greater config epoch: takes a greater
 * one, if the conditions above hold. Returns true if the slots stay.
 */
export function defendSlots(
  context: GossipContext,
  claimant: NodeIndex,
  contested: readonly number[],
): boolean {
  const { topology, options, dirty } = context;
  if (!options.lease || context.hasSteppedDown) return false;
  const isImport = areJustImported(context, claimant, contested);
  if (!hasMajority(context)) return isImport;
  if (!isImport && !isUninformed(context, claimant)) return false;
  if (!takeEpoch(context, 1)) return false;
  dirty.broadcast = true;
  const count = (context.defences.get(claimant) ?? 0) + 1;
  context.defences.set(claimant, count);
  if (count === DEFENCES_MAX) noteInformed(context, claimant);
  context.recentImports?.outbid.add(claimant);
  const configEpoch = topology.configEpochOf(topology.self);
  context.notice({ kind: 'slotsDefended', id: topology.idOf(claimant), configEpoch });
  return true;
}

/**
 * Keeps this node's slots when an UPDATE gives them to a node that this node does not know. That may be a lost successor, which an
 * operator has forgotten. Its replicas cannot forget it, and follow it until they see a greater config epoch. Only the leader of a
 * durable shard does this, while all members follow it, because only a member can replace it.
 */
export function defendAgainstUnknown(context: GossipContext, update: UpdateMessage): void {
  const { topology, dirty } = context;
  const facts: GossipContext['facts'] & { leadsAllMembers?(): boolean } = context.facts;
  if (context.hasSteppedDown || !facts.leadsAllMembers?.()) return;
  if (!update.slots.intersects(topology.slotsOf(topology.self))) return;
  const isOutdone = update.configEpoch < topology.configEpochOf(topology.self);
  // The next epoch would not outdo a claim beyond the current one, so each repeated UPDATE would cost another.
  if (isOutdone || update.configEpoch > topology.currentEpoch || !takeEpoch(context, 1)) return;
  dirty.broadcast = true;
  const configEpoch = topology.configEpochOf(topology.self);
  context.notice({ kind: 'slotsDefended', id: update.node, configEpoch });
}

function areJustImported(
  context: GossipContext,
  claimant: NodeIndex,
  slots: readonly number[],
): boolean {
  const { topology, recentImports: recent } = context;
  if (recent === null || !mayPredateImport(context, claimant)) return false;
  if (recent.outbid.has(claimant)) return false;
  if (isOfSameShard(topology, topology.self, claimant)) return false;
  // A slot may be moving on already. Then only the shard of its target is meant to take it.
  const movesToClaimant = (slot: number): boolean => {
    const target = topology.migratingSlots.get(slot);
    return target !== undefined && isOfSameShard(topology, target, claimant);
  };
  return slots.every((slot) => recent.slots.has(slot) && !movesToClaimant(slot));
}

/** Whether a claim of this member may be older than this node's last import. */
export function mayPredateImport(context: GossipContext, claimant: NodeIndex): boolean {
  const { topology, options, recentImports, nowMs } = context;
  if (recentImports === null) return false;
  if (nowMs <= recentImports.untilMs) return true;
  if (topology.hasStatus(claimant, StatusBit.acceptsSlots)) return false;
  const { self } = topology;
  const follows = (node: NodeIndex): boolean =>
    topology.primaryOf(node) === self &&
    !topology.isPfail(node) &&
    nowMs - topology.pongReceivedMs(node) < options.nodeTimeoutMs;
  return [...topology.nodes()].every(
    (node) => node === self || !isOfSameShard(topology, self, node) || follows(node),
  );
}

/** Whether the claimant may have missed what a majority knows of this node. */
function isUninformed(context: GossipContext, claimant: NodeIndex): boolean {
  const { topology } = context;
  // After a failover the slots of the claimant's shard may have no owner here, until this claim is taken over.
  const voters = topology.census.voters + (topology.isVoter(claimant) ? 0 : 1);
  if (voters < VOTERS_MIN && !context.facts.hasDurableWrites?.()) return false;
  if (topology.hasStatus(claimant, StatusBit.acceptsSlots)) return false;
  return isEstablished(context);
}

/**
 * Whether a majority has elected this node, or has been reachable for a node timeout. {@link
 * watchMajority} runs once a second.
 */
function isEstablished({ topology, options, nowMs, withoutMajorityMs }: GossipContext): boolean {
  const wasElected = topology.hasStatus(topology.self, StatusBit.acceptsSlots);
  return wasElected || nowMs - withoutMajorityMs > options.nodeTimeoutMs + 1000;
}

/**
 * Notes the time at which this node is no primary or has no majority. A node that knows no other one
 * is its own majority, which says nothing about the cluster that it joins. So is the only primary of a cluster: with durable
 * writes, only its term shows that it has not been replaced.
 */
export function watchMajority(context: GossipContext): void {
  const { topology, nowMs } = context;
  const facts: GossipContext['facts'] & { lacksTerm?(): boolean } = context.facts;
  const isInOffice = topology.isVoter(topology.self) && !facts.lacksTerm?.();
  if (topology.size > 1 && isInOffice && hasMajority(context)) return;
  context.withoutMajorityMs = nowMs;
}

function hasMajority({ topology, options, nowMs }: GossipContext): boolean {
  return majorityAnsweredMs(topology) > nowMs - options.nodeTimeoutMs;
}
