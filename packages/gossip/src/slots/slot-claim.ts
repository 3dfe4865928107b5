// Slot ownership ("Hash slots configuration propagation" in the cluster specification). Each
// primary announces its slots with its config epoch. If two primaries announce the same slot, the
// greater config epoch wins. A node that receives an outdated claim answers with an UPDATE.

import type { BusHeader, UpdateMessage } from '@slotmesh/cluster-bus';
import { SlotSet } from '@slotmesh/crc16-slots';
import { NO_LINK, NO_NODE, type NodeIndex, type Topology } from '@slotmesh/topology';
import {
  closeImportsOfPrimary,
  isOfSameShard,
  replaceInOpenSlots,
} from '../membership/open-slots.ts';
import { becomePrimary } from '../membership/role.ts';
import { buildHeader, isSaneEpoch } from '../messages/header.ts';
import type { GossipContext } from '../state/context.ts';
import { addDispute, isFirstContactPending } from './disputed-slots.ts';
import { isReleased } from './released-imports.ts';
import { defendAgainstUnknown, defendSlots, mayPredateImport } from './slot-defence.ts';

/**
 * Handles the slots in a message: takes them over if they are newer than the table, and answers
 * with an UPDATE if they are older.
 */
export function processSlotClaim(
  context: GossipContext,
  sender: NodeIndex,
  header: BusHeader,
): void {
  const { topology } = context;
  const isPrimary = topology.isPrimary(sender);
  const primary = isPrimary ? sender : topology.primaryOf(sender);
  if (primary === NO_NODE) return;
  if (context.lastSlot !== null && isPrimary) followLastSlot(context, sender, header);
  if (topology.importingSlots.size > 0) closeImportsOfPrimary(context, sender, header.slots);
  if (context.unclaimedImports.count > 0 && sender === topology.primaryOf(topology.self))
    context.unclaimedImports = context.unclaimedImports.difference(header.slots);
  const owned = topology.slotsOf(primary);
  // Nearly every message ends here. Equal sets are usually the same object, so one comparison is
  // enough.
  if (owned === header.slots || owned.equals(header.slots)) {
    if (isPrimary) {
      if (owned !== header.slots) topology.shareSlots(sender, header.slots);
      unmarkRelinquished(context, header.slots);
    }
    return;
  }
  if (isPrimary) takeClaim(context, sender, header);
  else updateOrphan(context, sender, header);
  answerStaleClaim(context, sender, header);
}

/**
 * Makes this replica follow the new owner of its primary's last slot. The table has that owner
 * already, from the replication stream, so the claim takes nothing away and {@link reportLoss} does
 * not run.
 */
function followLastSlot(context: GossipContext, claimant: NodeIndex, header: BusHeader): void {
  const { topology, options, lastSlot } = context;
  if (lastSlot === null || !header.slots.has(lastSlot.slot)) return;
  if (topology.ownerOf(lastSlot.slot) !== claimant) return;
  context.lastSlot = null;
  const { primary } = lastSlot;
  if (topology.primaryOf(topology.self) !== primary || topology.slotsOf(primary).count > 0) return;
  if (options.allowReplicaMigration) context.news.push({ kind: 'replaced', node: claimant });
}

/**
 * Tells a replica of slots that its primary took just before it failed. If they are the primary's
 * only slots, the replica would not even stand for election.
 */
function updateOrphan(context: GossipContext, replica: NodeIndex, header: BusHeader): void {
  const { topology } = context;
  const primary = topology.primaryOf(replica);
  if (!topology.isFail(primary) && !topology.isPfail(primary)) return;
  // With outdated slots in its header the replica gets an UPDATE from answerStaleClaim.
  if (header.slots.count > 0 || topology.configEpochOf(primary) <= header.configEpoch) return;
  sendUpdate(context, replica, primary);
}

/** Handles a primary's claim that differs from the table. */
function takeClaim(context: GossipContext, claimant: NodeIndex, header: BusHeader): void {
  if (isSettled(context, claimant, header)) return;
  const { topology, settledClaims } = context;
  const { slots, configEpoch } = header;
  const { revision } = topology;
  applyClaim(context, claimant, configEpoch, slots);
  if (topology.revision !== revision) return;
  // A claim on a recent import may only have been put off: see slot-defence.ts.
  if (mayPredateImport(context, claimant)) return;
  const { relinquishedSlots: relinquished } = topology;
  settledClaims.set(claimant, { slots, configEpoch, revision, relinquished });
}

/**
 * Whether the same claim changed nothing with the same table before. Disputed slots, and slots that
 * an owner gave up, are in every message of the claimant until an operator decides about them.
 */
function isSettled(context: GossipContext, claimant: NodeIndex, header: BusHeader): boolean {
  const { topology } = context;
  const known = context.settledClaims.get(claimant);
  return (
    known !== undefined &&
    known.slots === header.slots &&
    known.configEpoch === header.configEpoch &&
    known.revision === topology.revision &&
    known.relinquished === topology.relinquishedSlots
  );
}

/** The owner announces these slots again. */
function unmarkRelinquished(context: GossipContext, slots: SlotSet): void {
  const { topology } = context;
  const marked = topology.relinquishedSlots;
  if (marked.count > 0) topology.setRelinquishedSlots(marked.difference(slots));
}

/** Gives a primary the slots that it claims, except those of owners with a greater config epoch. */
export function applyClaim(
  context: GossipContext,
  claimant: NodeIndex,
  configEpoch: number,
  claim: SlotSet,
): void {
  const { topology, dirty } = context;
  const owned = topology.slotsOf(claimant);
  // Slots that their owner no longer announces stay with it, so that they are not uncovered. But
  // any primary may claim them, and they are left out of UPDATEs.
  const dropped = owned.difference(claim);
  const marked = topology.relinquishedSlots.difference(owned.intersection(claim)).union(dropped);
  topology.setRelinquishedSlots(marked);

  let taken: number[] = [];
  for (const slot of claim.difference(owned)) {
    if (isKeptForImport(topology, slot, claimant)) continue;
    const owner = topology.ownerOf(slot);
    const isFree = owner === NO_NODE || marked.has(slot);
    if (isFree || topology.configEpochOf(owner) < configEpoch) taken.push(slot);
  }
  // A slot that this node migrates to the claimant is meant to be taken.
  const isContested = (slot: number): boolean =>
    topology.ownerOf(slot) === topology.self &&
    topology.migratingSlots.get(slot) !== claimant &&
    !context.handover.has(slot);
  const contested = taken.filter(isContested);
  if (contested.length > 0 && defendSlots(context, claimant, contested))
    taken = taken.filter((slot) => !isContested(slot));
  if (taken.length === 0) return;
  // Usually the whole claim is taken, and its set can be reused.
  const slots = taken.length === claim.count ? claim : SlotSet.from(taken);
  const lost = [...slots.intersection(topology.slotsOf(topology.self))];
  const lostByShard = lost.length > 0 ? lost : ownShardSlots(context, slots);
  topology.assignSlots(slots, claimant, claim);
  replaceInOpenSlots(topology, claimant);
  // A replica follows the open slots of its primary. The primary has these now, and may be migrating them.
  if (topology.primaryOf(topology.self) === claimant)
    for (const slot of taken) if (topology.importingSlots.has(slot)) topology.closeSlot(slot);
  dirty.save = true;
  dirty.durable = true;
  dirty.state = true;
  reportLoss(context, claimant, lost, lostByShard, claim.count);
}

/**
 * Whether a slot keeps its owner because this primary imports it: only SETSLOT ends that. The source
 * and its successor may still take it, and any primary may once the source has given it up.
 */
function isKeptForImport(topology: Topology, slot: number, claimant: NodeIndex): boolean {
  const source = topology.importingSlots.get(slot);
  if (source === undefined || topology.isReplica(topology.self)) return false;
  if (topology.ownerOf(slot) === NO_NODE || isReleased(topology, slot)) return false;
  return !isOfSameShard(topology, source, claimant);
}

/** The slots of this replica's primary among `slots`; none at a primary. */
function ownShardSlots(context: GossipContext, slots: SlotSet): number[] {
  const { topology } = context;
  const primary = topology.primaryOf(topology.self);
  return primary === NO_NODE ? [] : [...slots.intersection(topology.slotsOf(primary))];
}

/**
 * Reports the slots that this node, or its shard, has lost. Their keys are deleted, because the new
 * owner has the current ones. Exception: if it was the last slot, the whole shard follows the new
 * owner. The keys stay then, because the new owner may have the same ones, and a partial
 * synchronization is enough.
 */
function reportLoss(
  context: GossipContext,
  claimant: NodeIndex,
  lost: readonly number[],
  lostByShard: readonly number[],
  claimed: number,
): void {
  const { topology, facts } = context;
  if (lostByShard.length === 0) return;
  // A replica may have been told too early that its primary owns a slot which this node imports. The replica goes on importing the slot.
  for (const slot of lostByShard) if (topology.migratingSlots.has(slot)) topology.closeSlot(slot);
  const successor = successorOf(context, claimant, lostByShard.length, claimed);
  const isOver = successor !== NO_NODE;
  const deleteKeys = !isOver && lost.some((slot) => facts.keyCountInSlot(slot) > 0);
  context.push({ kind: 'slotsLost', slots: lostByShard, deleteKeys });
  const by = topology.idOf(claimant);
  context.notice({ kind: 'slotsTaken', by, slots: lostByShard });
  if (isOver) context.news.push({ kind: 'replaced', node: successor });
}

/**
 * The primary that this node follows because its shard has no slots left, or {@link NO_NODE}.
 * A former replica of this shard comes first. It need not be the claimant of the last slot: it may
 * have given that slot away while this node was down. Any other claimant needs `allowReplicaMigration`.
 * Redis 7.0 does not send its shard id. If the claimant or the primary has none, the claimant counts
 * as a former replica if it claims nothing but the slots that it took here.
 */
function successorOf(
  { topology, options }: GossipContext,
  claimant: NodeIndex,
  taken: number,
  claimed: number,
): NodeIndex {
  const { self } = topology;
  const primary = topology.isPrimary(self) ? self : topology.primaryOf(self);
  if (topology.slotsOf(primary).count > 0) return NO_NODE;
  const shardId = topology.shardIdOf(self);
  const promoted = [claimant, ...topology.nodes()].find(
    (node) => shardId !== '' && topology.isVoter(node) && topology.shardIdOf(node) === shardId,
  );
  if (promoted !== undefined) return promoted;
  const isShardUnknown = topology.shardIdOf(claimant) === '' || topology.shardIdOf(primary) === '';
  return options.allowReplicaMigration || (isShardUnknown && taken === claimed)
    ? claimant
    : NO_NODE;
}

/**
 * Answers an outdated claim with an UPDATE.
 *
 * 1. A is away for a long time, and B wins its slots.
 * 2. A returns and claims them. B may not be able to reach A, so any node that knows better tells
 *    A.
 *
 * A gets one UPDATE, about the first owner with a greater config epoch. Its next message brings the
 * next one. Returns that owner, or {@link NO_NODE} if the claim is not outdated.
 */
function answerStaleClaim(context: GossipContext, sender: NodeIndex, header: BusHeader): NodeIndex {
  const { topology } = context;
  const marked = topology.relinquishedSlots;
  let asked: NodeIndex = NO_NODE;
  for (const slot of header.slots.difference(topology.slotsOf(sender))) {
    const owner = topology.ownerOf(slot);
    if (owner === NO_NODE || owner === asked || marked.has(slot)) continue;
    asked = owner;
    if (topology.configEpochOf(owner) <= header.configEpoch && !isLostTie(topology, owner, header))
      continue;
    // A claim of this node that is not on disk yet must not be told.
    if (owner === topology.self && context.savedClaim.toRepeat !== null) continue;
    sendUpdate(context, sender, owner);
    return owner;
  }
  return NO_NODE;
}

/** Two primaries with one config epoch resolve that when they hear each other. If the owner has failed, the other one has to be told. */
function isLostTie(topology: Topology, owner: NodeIndex, header: BusHeader): boolean {
  const isTie = header.replicaOf === null && topology.configEpochOf(owner) === header.configEpoch;
  return isTie && (topology.isPfail(owner) || topology.isFail(owner));
}

/** A candidate whose claim is outdated gets no vote. Its primary may be dead, so no other node would tell it why. */
export function correctCandidate(
  context: GossipContext,
  candidate: NodeIndex,
  header: BusHeader,
): void {
  const { topology } = context;
  const owner = answerStaleClaim(context, candidate, header);
  if (owner === NO_NODE) return;
  const ownerId = topology.idOf(owner);
  context.notice({ kind: 'candidateCorrected', id: topology.idOf(candidate), ownerId });
}

export function sendUpdate(context: GossipContext, receiver: NodeIndex, owner: NodeIndex): void {
  const { topology } = context;
  const link = topology.outboundLink(receiver);
  if (link === NO_LINK) return;
  context.send(link, {
    kind: 'update',
    header: buildHeader(context),
    node: topology.idOf(owner),
    configEpoch: topology.configEpochOf(owner),
    slots: topology.slotsOf(owner).difference(topology.relinquishedSlots),
  });
}

/**
 * Handles an UPDATE: the newer configuration of a third node.
 *
 * This node does not give up its own slots for an owner that it has not heard yet
 * (disputed-slots.ts). Redis does, and slots can get lost:
 *
 * 1. An operator moves slots from A to B. C was away and does not know it.
 * 2. B has just met A. C tells B that the slots are A's.
 * 3. B gives them up. A does not claim them, so no node owns them.
 *
 * If the UPDATE is true, its sender repeats it. If A is not heard within a node timeout, the UPDATE
 * is the latest information there is.
 */
export function onUpdate(context: GossipContext, message: UpdateMessage): void {
  const { topology, dirty } = context;
  const node = topology.find(message.node);
  if (node === NO_NODE) {
    context.ignore('unknownNode');
    defendAgainstUnknown(context, message);
    return;
  }
  if (node === topology.self || topology.configEpochOf(node) >= message.configEpoch) {
    context.ignore('staleUpdate');
    return;
  }
  if (!isSaneEpoch(context, message.configEpoch)) {
    context.ignore('epochJump');
    return;
  }
  if (takesOwnSlots(context, message) && isFirstContactPending(context, node)) {
    context.ignore('unconfirmedUpdate');
    addDispute(context, node);
    return;
  }
  if (topology.isReplica(node)) becomePrimary(context, node);
  topology.setConfigEpoch(node, message.configEpoch);
  dirty.save = true;
  dirty.durable = true;
  applyClaim(context, node, message.configEpoch, message.slots);
}

function takesOwnSlots(
  { topology }: GossipContext,
  { configEpoch, slots }: UpdateMessage,
): boolean {
  const { self } = topology;
  if (configEpoch <= topology.configEpochOf(self)) return false;
  return slots.intersection(topology.slotsOf(self)).count > 0;
}
