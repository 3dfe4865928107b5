// A primary that starts without its data steps down. Its replicas have the data, and would replace
// them by the primary's empty data set (kubeblocks#10753). So does one that has loaded less than a
// replica has (offset-comparison.ts).
//
// The primary serves nothing, refuses to synchronize its replicas, and reports itself as failed.
// All peers believe that, also Redis and Valkey, so its replicas stand for election at once.
// Otherwise it is an ordinary member. It still votes, even for its own replicas: if most primaries
// restart without their data, there is no majority without them.
//
// This ends when a replica has won. The primary waits for as long as a replica with more data is
// reachable, because no replica can win while a majority of the primaries is down.

import { type LinkId, NO_LINK, type NodeIndex, StatusBit } from '@slotmesh/topology';
import { buildHeader } from './messages/header.ts';
import type { GossipContext } from './state/context.ts';
import type { GossipFacts } from './state/contract.ts';

/** See `CompleteFacts` of failover. */
export interface CopyFacts {
  compareCopy?(node: NodeIndex): number | null;
  /** Whether a replica is loading a copy that may be better, and makes progress. */
  awaitsLoadOf?(node: NodeIndex): boolean;
}

/**
 * Steps down until a replica has won. If no replica seems to have data, the wait ends at `untilMs`.
 */
export function stepDown(context: GossipContext, untilMs: number): void {
  const { topology, dirty } = context;
  topology.setStatus(topology.self, StatusBit.steppedDown, true);
  context.steppedDownUntilMs = untilMs;
  dirty.state = true;
}

/** Ends it at once. */
export function endStepDown({ topology, dirty }: GossipContext): void {
  topology.setStatus(topology.self, StatusBit.steppedDown, false);
  dirty.state = true;
}

/**
 * Until when a primary with data waits for a replica that is ahead now. After a restart the replica
 * reports offset 0 until it has reached its primary.
 */
export function restartEndMs({ nowMs, options }: GossipContext): number {
  return nowMs + options.nodeTimeoutMs + 1000;
}

/** A wait for one of these replicas counts from the last progress of its load. */
export function awaitsLoad(context: GossipContext, replicas: readonly NodeIndex[]): boolean {
  const facts: GossipFacts & CopyFacts = context.facts;
  return replicas.some((replica) => facts.awaitsLoadOf?.(replica));
}

/** Reports this node as failed to the node at the other end of a link. */
export function tellStepDown(context: GossipContext, link: LinkId): void {
  const { topology } = context;
  const node = topology.idOf(topology.self);
  context.send(link, { kind: 'fail', header: buildHeader(context), node });
}

/**
 * Runs once a second. Peers clear the failure after some time because this node answers them, so it
 * is reported again.
 */
export function watchStepDown(context: GossipContext): void {
  const { topology, nowMs } = context;
  const { self } = topology;
  if (!topology.hasStatus(self, StatusBit.steppedDown)) return;
  if (awaitsLoad(context, topology.replicasOf(self))) {
    context.steppedDownUntilMs = Math.max(context.steppedDownUntilMs, restartEndMs(context));
  }
  if (hasElectableReplica(context)) {
    if (context.loadedOffset > 0) context.steppedDownUntilMs = restartEndMs(context);
  } else if (nowMs >= context.steppedDownUntilMs) {
    endStepDown(context);
    return;
  }
  for (const node of topology.nodes()) {
    const link = topology.outboundLink(node);
    if (link !== NO_LINK && context.isMember(node)) tellStepDown(context, link);
  }
}

/**
 * Ends it in the batch in which a replica has won. This node may be elected again a moment later, and has data then.
 */
export function endStepDownOfReplica({ topology }: GossipContext): void {
  const { self } = topology;
  if (topology.hasStatus(self, StatusBit.steppedDown) && !topology.isVoter(self)) {
    topology.setStatus(self, StatusBit.steppedDown, false);
  }
}

/**
 * A message in a replica's name has reported `offset` on a link that is not proven yet. The primary waits for the proof: a stranger can only
 * delay it that way, but giving up would delete the data of a real replica.
 */
export function awaitProof(context: GossipContext, sender: NodeIndex, offset: number): void {
  const { topology, options, nowMs, loadedOffset } = context;
  const { self } = topology;
  if (!topology.hasStatus(self, StatusBit.steppedDown) || topology.primaryOf(sender) !== self)
    return;
  if (offset <= loadedOffset || topology.hasStatus(sender, StatusBit.noFailover)) return;
  context.steppedDownUntilMs = Math.max(
    context.steppedDownUntilMs,
    nowMs + options.nodeTimeoutMs + 1,
  );
}

/** Whether a replica that may be elected was heard within the last node timeout and is ahead of this primary. */
export function hasElectableReplica(context: GossipContext): boolean {
  const { topology, options, nowMs, loadedOffset } = context;
  const facts: GossipFacts & CopyFacts = context.facts;
  return topology.replicasOf(topology.self).some((replica) => {
    const isHeard = nowMs - topology.dataReceivedMs(replica) <= options.nodeTimeoutMs;
    const mayStand = !topology.hasStatus(replica, StatusBit.noFailover);
    // A replica that cannot be elected yet reports offset 0.
    const offset = topology.offsetOf(replica);
    const isAhead = offset > 0 && (facts.compareCopy?.(replica) ?? offset - loadedOffset) > 0;
    return isHeard && mayStand && isAhead && (facts.yieldsTo?.(replica) ?? true);
  });
}
