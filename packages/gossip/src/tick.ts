// What depends on time. Each tick looks after the links first, then pings a random node once a
// second. Then, for every member: replace a dead link, send a ping if one is due, and mark the
// member as pfail if it does not answer.

import type { BusHeader } from '@slotmesh/cluster-bus';
import { type LinkId, NO_LINK, type NodeIndex, StatusBit } from '@slotmesh/topology';
import { addGuesses, tryCandidates } from './addresses/candidates.ts';
import { detectPfail, sweepReports } from './failure.ts';
import { Collectors } from './links/collectors.ts';
import { unprovenPauseMs } from './links/link-proof.ts';
import { hasHadItsTime } from './links/patience.ts';
import { sendPing } from './links/ping.ts';
import { Turns, takesTurns, turnMsMin } from './links/turns.ts';
import { needsWarning, warnOf } from './links/warnings.ts';
import { checkDuplicates } from './membership/duplicate-id.ts';
import { watchHandshake } from './membership/handshake.ts';
import { MeetRetries } from './membership/meet-retries.ts';
import { buildHeader, haveSameClaim } from './messages/header.ts';
import { watchComparison } from './offset-comparison.ts';
import { renewEpoch } from './slots/epoch-renewal.ts';
import { watchMajority } from './slots/slot-defence.ts';
import { type GossipContext, Source } from './state/context.ts';
import {
  CONNECTS_PER_TICK_MAX,
  pingIntervalMs,
  RANDOM_PING_MS,
  RANDOM_PING_SAMPLES,
  RECONNECT_PAUSE_MS_MAX,
  RECONNECT_PAUSE_MS_MIN,
  RECONNECT_PAUSE_MS_PER_NODE,
  stallLimitMs,
} from './state/limits.ts';
import { watchStepDown } from './step-down.ts';

/** A node to connect to: its row is in use and it has an address. */
const CONNECTED_TO: number = StatusBit.used | StatusBit.noAddress;
/** A member: its row is in use and its handshake is complete. */
const MEMBER: number = StatusBit.used | StatusBit.handshake;

/** When to try again to reach a node. */
interface Reconnect {
  pauseMs: number;
  nextMs: number;
}

/** The timers of gossip. */
export class Ticker {
  /**
   * When the last tick was, in Unix milliseconds; before the first tick, when the machine was
   * created.
   */
  lastTickMs: number;
  /**
   * Answers to PINGs that were sent before this time do not count, because the process was paused
   * since, or its manual failover has timed out.
   */
  stalledUntilMs = 0;
  /** Voters are pinged until they have answered a PING of this time or later. */
  answersNeededMs = 0;
  /** Time since the last tick in which the process is known to have run. */
  workedMs = 0;
  /**
   * When the process last resumed after a pause. Nothing could happen during the pause, so
   * deadlines start again here.
   */
  #resumedMs = 0;
  #randomPingMs = Number.NEGATIVE_INFINITY;
  #connectCursor = 0;
  readonly #reconnects = new Map<NodeIndex, Reconnect>();
  readonly #meetRetries = new MeetRetries();
  readonly #turns = new Turns();
  readonly #collectors = new Collectors();
  /** This node's header a second ago. */
  #header: BusHeader | null = null;

  constructor(nowMs: number) {
    this.lastTickMs = nowMs;
  }

  tick(context: GossipContext): void {
    const isStalled = this.#detectStall(context);
    if (context.listensSinceMs === null) beginListening(context, isStalled);
    this.#keepLinks(context);
    if (context.nowMs - this.#randomPingMs >= RANDOM_PING_MS) {
      this.#randomPingMs = context.nowMs;
      if (!context.options.noRandomPing) pingRandomNode(context);
      watchStepDown(context);
      watchMajority(context);
      context.blacklist.expire(context.nowMs);
      this.#meetRetries.sweep(context);
      this.#sweepReconnects(context);
      sweepReports(context);
      this.#repeatOwnClaim(context);
      addGuesses(context);
      if (!isStalled) tryCandidates(context, Source.former);
    }
    if (context.comparesUntilMs !== 0 && !isStalled) watchComparison(context);
    if (context.duplicates.isActive) checkDuplicates(context);
    if (context.votesAgainstUs.size > 0) renewEpoch(context);
    if (context.candidates.size > 0 && !isStalled) tryCandidates(context, Source.hearsay);
    const { topology } = context;
    const { pfailCount } = topology;
    this.#watchMembers(context, isStalled);
    if (topology.pfailCount > 0) this.#collectors.report(context, topology.pfailCount > pfailCount);
  }

  /**
   * Not every change of this node's role, slots or config epoch is broadcast, and an older message on the other link can undo a broadcast.
   * Members with short messages would learn better only at their next turn, so they are told once more.
   */
  #repeatOwnClaim(context: GossipContext): void {
    const header = buildHeader(context);
    const isSame = this.#header === null || haveSameClaim(this.#header, header);
    this.#header = header;
    if (isSame) return;
    for (const node of context.topology.nodes()) {
      if (!context.agreements.readsDigests(node)) continue;
      sendPing(context, context.topology.outboundLink(node), 'pong');
    }
  }

  /** Time since the last tick that the process cannot account for. */
  absentMs(nowMs: number): number {
    return nowMs - this.lastTickMs - this.workedMs;
  }

  /**
   * Returns true after a pause or long work. The answers that arrived in the meantime are still unread, so no
   * node is suspected in this tick.
   */
  #detectStall(context: GossipContext): boolean {
    const { nowMs, options } = context;
    const gapMs = nowMs - this.lastTickMs;
    const limitMs = stallLimitMs(options.nodeTimeoutMs);
    const wasAbsent = this.absentMs(nowMs) > limitMs;
    this.lastTickMs = nowMs;
    this.workedMs = 0;
    if (gapMs <= limitMs) return false;
    this.#resumedMs = nowMs;
    // Its replicas only seem silent. If it gave up now, they would lose their data.
    if (context.hasSteppedDown) {
      context.steppedDownUntilMs = Math.max(
        context.steppedDownUntilMs,
        nowMs + options.nodeTimeoutMs,
      );
    }
    if (options.stallGuard && wasAbsent) this.stalledUntilMs = nowMs;
    // Another process may have been started in its place during the pause.
    if (gapMs > options.nodeTimeoutMs) context.duplicates.sinceMs = nowMs;
    return true;
  }

  /** Ends handshakes that took too long, and opens missing links, a limited number at a time. */
  #keepLinks(context: GossipContext): void {
    const { topology } = context;
    if (topology.linkedCount === topology.size - 1 && context.handshakes === 0) return;
    const limit = topology.indexLimit;
    const resumedMs = this.#resumedMs;
    let connects = 0;
    for (let step = 0; step < limit; step++) {
      const node = ((this.#connectCursor + step) % limit) as NodeIndex;
      const status = topology.statusOf(node);
      if ((status & CONNECTED_TO) !== StatusBit.used || node === topology.self) continue;
      if ((status & StatusBit.handshake) !== 0 && watchHandshake(context, node, resumedMs))
        continue;
      if (topology.outboundLink(node) !== NO_LINK || topology.addressOf(node).host === '') continue;
      if (!this.#mayConnect(context, node)) continue;
      if (connects === CONNECTS_PER_TICK_MAX) {
        this.#connectCursor = node;
        return;
      }
      connects++;
      this.#connect(context, node);
    }
  }

  #mayConnect(context: GossipContext, node: NodeIndex): boolean {
    if (context.options.noReconnection) return false;
    if (context.reconnectNow.delete(node)) return true;
    const reconnect = this.#reconnects.get(node);
    return reconnect === undefined || context.nowMs >= reconnect.nextMs;
  }

  #connect(context: GossipContext, node: NodeIndex): void {
    const { topology, nowMs } = context;
    // Counts as a ping, so that an unreachable node becomes pfail.
    if (topology.pingSentMs(node) === 0) topology.setPingSent(node, nowMs);
    const former = this.#reconnects.get(node)?.pauseMs ?? RECONNECT_PAUSE_MS_MIN / 2;
    const sharedMs = this.#reconnects.size * RECONNECT_PAUSE_MS_PER_NODE;
    // A node that is back has to be found before it counts as failing.
    const crowdedMs = Math.min(sharedMs, context.options.nodeTimeoutMs / 2);
    const pauseMs = Math.min(former * 2, Math.max(RECONNECT_PAUSE_MS_MAX, crowdedMs));
    this.#reconnects.set(node, { pauseMs, nextMs: nowMs + pauseMs });
    context.connect(node, topology.addressOf(node));
  }

  /** A node that answers, or that is gone, starts with a short pause again. */
  #sweepReconnects(context: GossipContext): void {
    const { topology } = context;
    for (const [node, reconnect] of this.#reconnects) {
      const isOver = !topology.has(node) || topology.pingSentMs(node) === 0;
      if (isOver && context.nowMs >= reconnect.nextMs) this.#reconnects.delete(node);
    }
  }

  #watchMembers(context: GossipContext, isStalled: boolean): void {
    const { topology, nowMs } = context;
    const { self } = topology;
    const { lease, nodeTimeoutMs } = context.options;
    const silentMsMax = turnMsMin(context);
    // A primary without slots needs the lease as well, to receive its first keys.
    const leasePingMs = lease && topology.isPrimary(self) ? nodeTimeoutMs / 4 : 0;
    const late: NodeIndex[] = [];
    this.#turns.begin(context, leasePingMs !== 0);
    for (let i = 0; i < topology.indexLimit; i++) {
      const node = i as NodeIndex;
      const status = topology.statusOf(node);
      if ((status & MEMBER) !== StatusBit.used || node === self) continue;
      if ((status & StatusBit.meet) !== 0) this.#meetRetries.watch(context, node);
      // True for nearly all members in nearly all ticks: no answer is pending and no ping is due.
      const silentMs = nowMs - topology.pongReceivedMs(node);
      if (topology.pingSentMs(node) === 0 && silentMs <= silentMsMax && leasePingMs === 0) continue;
      // After a pause its answers may be unread.
      if (!isStalled) recycleLink(context, node);
      const isUrgent = isStalled || topology.pingAnsweredMs(node) < this.answersNeededMs;
      if (pingIfDue(context, node, leasePingMs, isUrgent, this.#turns)) continue;
      if (!isStalled) detectPfail(context, node);
      if (!isStalled && needsWarning(context, node)) late.push(node);
    }
    if (late.length > 0) warnOf(context, late);
  }
}

/** `isLate`: the node has loaded its files for a long time. The silence of members, and its majority, count from now. */
function beginListening(context: GossipContext, isLate: boolean): void {
  const { topology, nowMs } = context;
  context.listensSinceMs = isLate ? nowMs : 0;
  if (!isLate) return;
  context.withoutMajorityMs = nowMs;
  for (const node of topology.nodes()) {
    if (topology.pingSentMs(node) !== 0) topology.setPingSent(node, nowMs);
  }
}

/**
 * Replaces a link on which an answer has been pending for half a node timeout: the link may be dead
 * although the node is alive. patience.ts says how long a new link is kept.
 * Redis keeps such a link while messages arrive on the other link. But a pending PING blocks the
 * next one, and only answers on this link extend the lease.
 */
function recycleLink(context: GossipContext, node: NodeIndex): void {
  const { topology, links, options, nowMs } = context;
  // No answer is pending. Checked first, because this runs for every member in every tick.
  if (topology.pingSentMs(node) === 0) return;
  const link = topology.outboundLink(node);
  if (link === NO_LINK) return;
  const { nodeTimeoutMs } = options;
  // The link does not time a PING that cannot extend the lease.
  const sentMs = links.pingSentMs(link) || topology.pingSentMs(node);
  const isSilent = nowMs - sentMs > nodeTimeoutMs / 2;
  if (links.isUp(link) && !isSilent) return;
  if (hasHadItsTime(context, link, node, nodeTimeoutMs)) context.dropLink(link);
}

/**
 * Pings a member that has been silent for half a node timeout. A primary pings voters twice as
 * often, whatever gossip says about them, because only answers to its own pings extend its lease.
 * After a pause it does so at once. A member that takes turns needs fewer pings: see turns.ts.
 */
function pingIfDue(
  context: GossipContext,
  node: NodeIndex,
  leasePingMs: number,
  isUrgent: boolean,
  turns: Turns,
): boolean {
  const { topology, links, options, nowMs } = context;
  const link: LinkId = topology.outboundLink(node);
  if (link === NO_LINK || topology.pingSentMs(node) !== 0) return false;
  const silentMs = nowMs - topology.pongReceivedMs(node);
  // Gossip can report an answer with a time in the future.
  if (!isUrgent && Math.max(silentMs, 0) < unprovenPauseMs(context, node)) return false;
  const isForLease = leasePingMs !== 0 && topology.isVoter(node);
  const hasTurns = takesTurns(context, node);
  let isDue = hasTurns
    ? turns.isDue(context, node, isForLease)
    : silentMs > pingIntervalMs(options);
  if (!isDue && isForLease) {
    const answeredMs = topology.pingAnsweredMs(node);
    // The voters have to hear of an election soon: see succession.ts.
    const isNews = topology.succession !== null && answeredMs < topology.succession.sinceMs;
    isDue = isUrgent || isNews || (!hasTurns && nowMs - answeredMs >= leasePingMs);
  }
  if (!isDue || !links.isUp(link)) return false;
  sendPing(context, link, 'ping');
  return true;
}

/** Pings the member that was silent for longest, out of a few random ones. */
function pingRandomNode(context: GossipContext): void {
  const { topology, links, random } = context;
  let oldest: NodeIndex | null = null;
  for (let i = 0; i < RANDOM_PING_SAMPLES; i++) {
    const node = random.below(topology.indexLimit) as NodeIndex;
    if (node === topology.self || !context.isMember(node)) continue;
    const link = topology.outboundLink(node);
    if (link === NO_LINK || !links.isUp(link) || topology.pingSentMs(node) !== 0) continue;
    if (oldest === null || topology.pongReceivedMs(node) < topology.pongReceivedMs(oldest)) {
      oldest = node;
    }
  }
  if (oldest !== null) sendPing(context, topology.outboundLink(oldest), 'ping');
}
