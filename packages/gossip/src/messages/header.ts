// Hot path: per packet. The header of every message: what this node says about itself, and what it
// takes from other nodes' headers before anything else ("Current epoch" and "Configuration epoch"
// in the cluster specification).

import { type BusHeader, MessageFlag, NodeFlag } from '@slotmesh/cluster-bus';
import { NO_NODE, type NodeIndex, StatusBit } from '@slotmesh/topology';
import type { GossipContext } from '../state/context.ts';
import { EPOCHS_PER_SECOND_MAX } from '../state/limits.ts';

/**
 * The header of a message that is sent now. `moreFlags` are added to its message flags.
 * A replica tells its primary's slots and config epoch. A claim that is not on disk yet is not told
 * (saved-claim.ts). All headers are created here, so that they have one object shape.
 */
export function buildHeader(context: GossipContext, moreFlags = 0): BusHeader {
  const { topology, options, facts } = context;
  const { self } = topology;
  const claim = context.savedClaim.toRepeat;
  const address = topology.addressOf(self);
  const primary = topology.primaryOf(self);
  const speaksOf = primary === NO_NODE ? self : primary;
  const header: BusHeader = {
    sender: topology.idOf(self),
    currentEpoch: topology.currentEpoch,
    configEpoch: claim === null ? topology.configEpochOf(speaksOf) : claim.configEpoch,
    // Replicas compare themselves with the loaded data. The offset moves on when keys expire.
    offset: context.hasSteppedDown ? context.loadedOffset : facts.replicationOffset(),
    slots: claim === null ? topology.slotsOf(speaksOf) : claim.slots,
    replicaOf:
      claim !== null ? claim.replicaOf : primary === NO_NODE ? null : topology.idOf(primary),
    host: options.announce.host,
    port: address.port,
    altPort: address.altPort,
    busPort: address.busPort,
    flags: ownFlags(context, claim === null ? primary !== NO_NODE : claim.replicaOf !== null),
    clusterState: topology.clusterState,
    // Set from the first message on, because this is how peers learn that this node reads
    // extensions.
    messageFlags:
      moreFlags |
      MessageFlag.extensionData |
      MessageFlag.linkProofs |
      (options.lease ? MessageFlag.leaseAware : 0) |
      (context.hasSteppedDown ? MessageFlag.steppedDown : 0) |
      (facts.hasDurableWrites?.() ? MessageFlag.durableWrites : 0) |
      (options.shortMessages ? MessageFlag.shortFrames : 0) |
      (context.isPaused ? MessageFlag.paused : 0),
  };
  // Each link keeps its last header. Equal ones are one object, which saves memory and the comparison.
  const last = context.lastHeader;
  if (last !== null && areEqual(last, header)) return last;
  context.lastHeader = header;
  return header;
}

function areEqual(a: BusHeader, b: BusHeader): boolean {
  return (
    a.offset === b.offset &&
    a.messageFlags === b.messageFlags &&
    a.flags === b.flags &&
    a.currentEpoch === b.currentEpoch &&
    a.clusterState === b.clusterState &&
    haveSameClaim(a, b) &&
    a.sender === b.sender &&
    a.host === b.host &&
    a.port === b.port &&
    a.altPort === b.altPort &&
    a.busPort === b.busPort
  );
}

export function haveSameClaim(a: BusHeader, b: BusHeader): boolean {
  if (a.configEpoch !== b.configEpoch || a.replicaOf !== b.replicaOf) return false;
  return a.slots === b.slots || a.slots.equals(b.slots);
}

function ownFlags(context: GossipContext, isReplica: boolean): number {
  const { topology, options } = context;
  let flags: number = NodeFlag.myself;
  flags |= isReplica ? NodeFlag.replica : NodeFlag.primary;
  if (topology.hasStatus(topology.self, StatusBit.migrateTo)) flags |= NodeFlag.migrateTo;
  if (options.replicaNoFailover) flags |= NodeFlag.noFailover;
  if (options.shortMessages) flags |= NodeFlag.lightPublish;
  const primary = topology.primaryOf(topology.self);
  if (primary !== NO_NODE && topology.isFail(primary)) flags |= NodeFlag.myPrimaryFail;
  return flags;
}

/**
 * Whether an epoch from the bus is plausible. Epochs grow one by one, but the wire format allows
 * 2^53 - 1, which would leave the cluster no epoch to continue with. The limit is per second,
 * because a limit per message could be bypassed with many messages.
 */
export function isSaneEpoch(
  { topology, epochWindow, nowMs }: GossipContext,
  epoch: number,
): boolean {
  if (epoch <= topology.currentEpoch) return true;
  if (nowMs - epochWindow.sinceMs >= 1000) {
    epochWindow.sinceMs = nowMs;
    epochWindow.epoch = topology.currentEpoch;
  }
  return epoch <= epochWindow.epoch + EPOCHS_PER_SECOND_MAX;
}

/** Takes over what the header of any message of a member says. */
export function observeHeader(context: GossipContext, sender: NodeIndex, header: BusHeader): void {
  const { topology, nowMs } = context;
  if (header.currentEpoch > topology.currentEpoch) topology.currentEpoch = header.currentEpoch;
  context.voteWatch.note(topology.currentEpoch, nowMs);
  topology.setOffset(sender, header.offset);
  const { flags, messageFlags } = header;
  if ((messageFlags & MessageFlag.extensionData) !== 0) {
    topology.setStatus(sender, StatusBit.extensionsSupported, true);
  }
  // Only slotmesh proves links, and Redis has no light headers.
  const isLikeValkey =
    (messageFlags & MessageFlag.linkProofs) !== 0 || (flags & NodeFlag.lightPublish) !== 0;
  topology.setStatus(sender, StatusBit.valkeyExtensions, isLikeValkey);
  topology.setStatus(sender, StatusBit.leaseAware, (messageFlags & MessageFlag.leaseAware) !== 0);
  topology.setStatus(sender, StatusBit.steppedDown, (messageFlags & MessageFlag.steppedDown) !== 0);
  const hasDurableWrites = (messageFlags & MessageFlag.durableWrites) !== 0;
  topology.setStatus(sender, StatusBit.durableWrites, hasDurableWrites);
}

/**
 * Takes over a member's config epoch. Only for messages whose slots are taken over as well, because
 * the two belong together. Redis does it for every message, and slots can get lost:
 *
 * 1. A loses slots to B and takes a new config epoch.
 * 2. C gets an UPDATE from A. C ignores the slots in its header, and lists A's old slots under A's
 *    new epoch.
 * 3. C tells B that the slots are A's. B gives them up, and no node owns them.
 */
export function takeConfigEpoch(
  { topology, dirty }: GossipContext,
  sender: NodeIndex,
  { configEpoch }: BusHeader,
): void {
  if (configEpoch <= topology.configEpochOf(sender)) return;
  topology.setConfigEpoch(sender, configEpoch);
  dirty.save = true;
  dirty.durable = true;
}
