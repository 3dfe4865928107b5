// A primary may have loaded less than its replicas have: it sends them a write before that write
// is on its disk, and its files may be older copies. If it led again, they would discard the rest. If it always
// stepped down, a replica that lags behind could replace it. So it compares first:
//
// 1. The primary serves nothing and refuses to synchronize its replicas. It is not failed.
// 2. It waits for the offset of each replica that may be elected, for a limited time after its load. A replica
//    that has restarted too reports 0 until it knows that its data are of the primary's history.
//    Right after a promotion, nodes.conf may not yet list the other nodes of the shard as its
//    replicas, so it waits for those as well.
// 3. If a replica is ahead, the primary steps down (step-down.ts). Otherwise it leads.

import { NO_LINK, type NodeIndex, StatusBit } from '@slotmesh/topology';
import { sendPing } from './links/ping.ts';
import type { GossipContext } from './state/context.ts';
import {
  awaitsLoad,
  type CopyFacts,
  hasElectableReplica,
  restartEndMs,
  stepDown,
} from './step-down.ts';

/** Starts the comparison. It ends at `untilMs`, unless a replica is still loading. A replica has to exceed `offset`; default: this node's. */
export function compareOffsets(context: GossipContext, untilMs: number, offset?: number): void {
  context.comparesUntilMs = untilMs;
  context.loadedOffset = offset ?? context.facts.replicationOffset();
  context.dirty.state = true;
}

/** Runs in every tick of a comparison. */
export function watchComparison(context: GossipContext): void {
  const { topology, nowMs } = context;
  const { self } = topology;
  const isVoter = topology.isVoter(self);
  const unknown = [...topology.nodes()].filter((node) => isAwaited(context, node));
  if (awaitsLoad(context, unknown)) {
    context.comparesUntilMs = Math.max(context.comparesUntilMs, restartEndMs(context));
  }
  if (isVoter && unknown.length > 0 && nowMs < context.comparesUntilMs) {
    for (const replica of unknown) {
      const link = topology.outboundLink(replica);
      if (link !== NO_LINK && topology.pingSentMs(replica) === 0) sendPing(context, link, 'ping');
    }
    return;
  }
  context.comparesUntilMs = 0;
  context.dirty.state = true;
  if (!isVoter) return;
  const isBehind = hasElectableReplica(context);
  if (isBehind) stepDown(context, restartEndMs(context));
  context.notice({ kind: 'offsetsCompared', offset: context.loadedOffset, isBehind });
}

/** Whether the offset of a replica is needed and may still arrive. Its FAIL in nodes.conf may be stale, so only its silence counts. */
function isAwaited(context: GossipContext, replica: NodeIndex): boolean {
  const { topology, options, nowMs } = context;
  const facts: GossipContext['facts'] & CopyFacts = context.facts;
  const { self } = topology;
  const isKnown = topology.primaryOf(replica) === self;
  const isOfShard = topology.shardIdOf(replica) === topology.shardIdOf(self);
  if (!isKnown && (!isOfShard || topology.isVoter(replica))) return false;
  if (topology.hasStatus(replica, StatusBit.noFailover)) return false;
  const pingSentMs = topology.pingSentMs(replica);
  const isSilent = pingSentMs !== 0 && nowMs - pingSentMs > options.nodeTimeoutMs;
  // A replica can offer its copy on the data port before its bus answers again.
  if (isSilent && (facts.compareCopy?.(replica) ?? 0) > 0) return facts.yieldsTo?.(replica) ?? true;
  const isUnknown = !isKnown || topology.offsetOf(replica) === 0;
  return !isSilent && (facts.awaitsOffsetOf?.(replica) ?? isUnknown);
}
