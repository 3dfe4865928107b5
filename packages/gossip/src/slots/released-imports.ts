// Slots that this node imports, and that their source has given up. No node would serve them:
//
// 1. A migrates a slot to B. D, a replica of B, knows that the slot is being imported.
// 2. An operator tells A that the slot is B's. B dies before D or any other node hears its claim. Or
//    the operator's tool dies before it has told B.
// 3. A sends clients to B. D, once it is elected, or B sends them back to A.
//
// So the importing primary takes the slot, as in Valkey. But the mark may be left from a move that
// was given up, and the slot may have gone to a third node. That node would delete its keys. So,
// unlike Valkey, this node first asks all other primaries, and takes the slot only if none claims it.

import type { Millis } from '@slotmesh/machine';
import { NO_LINK, NO_NODE, type NodeIndex, type Topology, topPrimaryOf } from '@slotmesh/topology';
import { sendPing } from '../links/ping.ts';
import { isOfSameShard } from '../membership/open-slots.ts';
import type { GossipContext } from '../state/context.ts';

const CHECK_MS = 1000;
/** If two nodes import a slot, the one that has its keys goes first. */
const WITHOUT_KEYS_MS = 2000;
const NONE: readonly number[] = [];

export class ReleasedImports {
  /** For each released slot: answers to PINGs count if these were sent at this time or later. */
  #askedMs = new Map<number, Millis>();
  #checkedMs: Millis = Number.NEGATIVE_INFINITY;

  /** To be called at each tick. Returns the released slots that no other primary claims. */
  check(context: GossipContext): readonly number[] {
    const { topology, facts, nowMs } = context;
    if (nowMs - this.#checkedMs < CHECK_MS) return NONE;
    this.#checkedMs = nowMs;
    const askedMs = new Map<number, Millis>();
    for (const slot of topology.importingSlots.keys()) {
      if (!isReleased(topology, slot)) continue;
      const delayMs = facts.keyCountInSlot(slot) > 0 ? 0 : WITHOUT_KEYS_MS;
      askedMs.set(slot, this.#askedMs.get(slot) ?? nowMs + delayMs);
    }
    this.#askedMs = askedMs;
    if (askedMs.size === 0) return NONE;
    const answeredMs = askPrimaries(context);
    return [...askedMs].filter(([, sinceMs]) => answeredMs >= sinceMs).map(([slot]) => slot);
  }
}

/** Whether the source of a slot that this node imports does not claim it any more. */
export function isReleased(topology: Topology, slot: number): boolean {
  const source = topology.importingSlots.get(slot);
  if (source === undefined) return false;
  const owner = topology.ownerOf(slot);
  if (owner !== NO_NODE) {
    if (owner !== source) return false;
    return topology.relinquishedSlots.has(slot) || hasSuccessor(topology, source);
  }
  // The source has become a replica. Its primary has to be asked, or it is of this shard.
  const primary = topPrimaryOf(topology, source);
  return (
    isOfOwnShard(topology, primary) || !(topology.isReplica(primary) || topology.isFail(primary))
  );
}

/** Pings the primaries that may claim a slot. Returns the time since which all of them have answered. */
function askPrimaries(context: GossipContext): Millis {
  const { topology, nowMs } = context;
  let answeredMs = nowMs;
  for (const node of topology.nodes()) {
    if (isOfOwnShard(topology, node) || topology.isReplica(node) || !context.isMember(node))
      continue;
    const isGone =
      topology.isFail(node) && (!topology.isVoter(node) || hasSuccessor(topology, node));
    if (isGone) continue;
    answeredMs = Math.min(answeredMs, topology.pingAnsweredMs(node));
    const link = topology.outboundLink(node);
    if (link !== NO_LINK && topology.pingSentMs(node) === 0) sendPing(context, link, 'ping');
  }
  return answeredMs;
}

function isOfOwnShard(topology: Topology, node: NodeIndex): boolean {
  const { self } = topology;
  return node === topPrimaryOf(topology, self) || isOfSameShard(topology, node, self);
}

/** Whether a primary has failed, and one of its replicas has replaced it. */
function hasSuccessor(topology: Topology, primary: NodeIndex): boolean {
  if (!topology.isFail(primary)) return false;
  for (const node of topology.nodes()) {
    const isNewer = topology.configEpochOf(node) > topology.configEpochOf(primary);
    if (isNewer && topology.isVoter(node) && isOfSameShard(topology, node, primary)) return true;
  }
  return false;
}
