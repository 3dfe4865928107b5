// Hot path: per member and tick. Two nodes that know the same members take turns with their PINGs. A PING and its answer show each of
// them that the other is alive, and tell each the other's header. So half of the messages do the work.
//
// Only answers to its own PINGs extend a primary's lease. With turns it has recent answers of half of the voters. If that is no
// majority, it asks as many more as it lacks.

import type { Millis } from '@slotmesh/machine';
import { type NodeIndex, StatusBit } from '@slotmesh/topology';
import { Agreement } from '../state/agreements.ts';
import type { GossipContext } from '../state/context.ts';
import { pingIntervalMs } from '../state/limits.ts';
import { sendPing } from './ping.ts';

/** A primary exchanges messages with each voter this often in a node timeout, and wants answers of a majority that are as recent. */
const ROUNDS_PER_TIMEOUT = 3;
/** Among many voters one always asks a failed node soon, and warns the others. So their rounds can be longer. */
const ROUNDS_AMONG_MANY = 2.5;
const FEW_VOTERS_MAX = 32;
/** The node whose turn it is waits for this share of the interval. The rest covers its tick and the delay of its PING. */
const OWN_TURN_SHARE = 0.85;

/** A failed node gets PINGs as in Redis, because only an answer ends the failure. */
export function takesTurns({ topology, agreements }: GossipContext, node: NodeIndex): boolean {
  return agreements.with(node) !== Agreement.none && !topology.isFail(node);
}

/** Notes a member's PING. It saves this node a PING, as a third node's gossip about an answer does. */
export function noteQuestion(context: GossipContext, node: NodeIndex): void {
  const { topology, agreements, nowMs } = context;
  agreements.noteExchange(node, true, nowMs);
  if (topology.pingSentMs(node) === 0 && takesTurns(context, node)) {
    topology.setPongReceived(node, nowMs);
  }
}

/** A failed member without slots has sent a message. Its answer would end the failure, so its PING does not wait. */
export function askIfBack(context: GossipContext, node: NodeIndex): void {
  const { topology, agreements } = context;
  if (!topology.isFail(node) || topology.isVoter(node) || !agreements.readsDigests(node)) return;
  if (topology.pingSentMs(node) !== 0 || topology.hasStatus(node, StatusBit.steppedDown)) return;
  sendPing(context, topology.outboundLink(node), 'ping');
}

/** How long a member may be silent before the PING of this node is due. The shortest such time. */
export function turnMsMin(context: GossipContext): number {
  return OWN_TURN_SHARE * pingIntervalMs(context.options);
}

/** Decides for one tick which of the members that take turns get a PING. */
export class Turns {
  #needsLease = false;
  #roundMs = 0;
  #silentMsMax = 0;
  /** The recent answers that the lease lacks. */
  #missing = 0;

  begin(context: GossipContext, needsLease: boolean): void {
    this.#needsLease = needsLease;
    const areFew = context.topology.census.voters <= FEW_VOTERS_MAX;
    this.#roundMs =
      context.options.nodeTimeoutMs / (areFew ? ROUNDS_PER_TIMEOUT : ROUNDS_AMONG_MANY);
    this.#silentMsMax = pingIntervalMs(context.options);
    this.#missing = needsLease ? missingAnswers(context, context.nowMs - this.#roundMs) : 0;
  }

  /** `isForLease`: the member's answer extends this node's lease. If the result is true, the caller sends the PING. */
  isDue(context: GossipContext, node: NodeIndex, isForLease: boolean): boolean {
    const { topology, agreements, nowMs } = context;
    const share = agreements.isOwnTurn(node) ? OWN_TURN_SHARE : 1;
    const isSilent = nowMs - topology.pongReceivedMs(node) > share * this.#silentMsMax;
    // A primary without slots becomes a voter with its first one. The lease must not lack its answer then.
    const mayVoteSoon = this.#needsLease && topology.isPrimary(node);
    if (!isForLease && !mayVoteSoon) return isSilent;
    const roundMs = this.#roundMs;
    const answerAgeMs = nowMs - topology.pingAnsweredMs(node);
    const isTurn = nowMs - agreements.exchangedMs(node) >= share * roundMs;
    // A voter that pings more often than its turn would never leave one to this node.
    const isOverdue = answerAgeMs >= 2 * roundMs;
    if (!isForLease) return isSilent || isOverdue;
    const isMissed = answerAgeMs >= roundMs && this.#missing > 0;
    if (isMissed) this.#missing--;
    return isSilent || isTurn || isOverdue || isMissed;
  }
}

function missingAnswers({ topology }: GossipContext, sinceMs: Millis): number {
  const { self } = topology;
  let missing = topology.census.majority - (topology.isVoter(self) ? 1 : 0);
  for (let i = 0; i < topology.indexLimit && missing > 0; i++) {
    const node = i as NodeIndex;
    if (topology.pingAnsweredMs(node) <= sinceMs || node === self) continue;
    if (topology.has(node) && topology.isVoter(node)) missing--;
  }
  return missing;
}
