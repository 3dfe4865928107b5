// CLUSTER FAILOVER, on both sides:
//
// 1. The replica asks its primary to stop.
// 2. The primary pauses its clients. One tick later all its headers say that its offset is final. The replica sends PINGs until an
//    answer says so.
// 3. The replica applies the stream up to that offset, and asks for votes.
//
// Either side gives up when the time is over.

import type { EffectSink, Millis } from '@slotmesh/machine';
import { NO_NODE, type NodeIndex, StatusBit, type Topology } from '@slotmesh/topology';
import type { CompleteFacts, FailoverEffect, FailoverOptions } from './contract.ts';
import { PAUSE_MULTIPLIER } from './limits.ts';

export class ManualFailover {
  readonly #topology: Topology;
  readonly #facts: CompleteFacts;
  /** When the manual failover is given up; 0 = there is none. */
  endMs: Millis = 0;
  /** On a replica: it may ask for votes. */
  canStart = false;
  /** On a primary: its headers say that the offset is final. */
  isPaused = false;
  /** On a replica: the final offset of its primary; -1 = unknown. */
  #primaryOffset = -1;
  /** On a primary: the replica that takes over. */
  #successor: NodeIndex = NO_NODE;

  constructor(topology: Topology, facts: CompleteFacts) {
    this.#topology = topology;
    this.#facts = facts;
  }

  get isUnderWay(): boolean {
    return this.endMs !== 0;
  }

  get hasSuccessor(): boolean {
    return this.#successor !== NO_NODE;
  }

  /** Ends the manual failover. Clients of a primary continue. */
  reset(effects: EffectSink<FailoverEffect>): void {
    if (this.#successor !== NO_NODE) effects.push({ kind: 'resumeWrites' });
    this.endMs = 0;
    this.canStart = false;
    this.isPaused = false;
    this.#primaryOffset = -1;
    this.#successor = NO_NODE;
  }

  /** On a replica: starts a manual failover. With FORCE the primary is not asked. */
  begin(
    nowMs: Millis,
    options: FailoverOptions,
    isForced: boolean,
    effects: EffectSink<FailoverEffect>,
  ): void {
    this.reset(effects);
    this.endMs = nowMs + options.manualFailoverTimeoutMs;
    if (isForced) {
      this.canStart = true;
      return;
    }
    effects.push({ kind: 'askForPause' });
  }

  /**
   * On a primary: handles the request of a replica. If two replicas ask, the later one takes over.
   */
  onRequest(
    nowMs: Millis,
    options: FailoverOptions,
    sender: NodeIndex,
    effects: EffectSink<FailoverEffect>,
  ): void {
    const topology = this.#topology;
    if (topology.isReplica(topology.self) || topology.primaryOf(sender) !== topology.self) return;
    // A replica without data would have everything that this primary has: nothing.
    if (topology.hasStatus(topology.self, StatusBit.steppedDown)) return;
    this.reset(effects);
    this.endMs = nowMs + options.manualFailoverTimeoutMs;
    this.#successor = sender;
    const untilMs = nowMs + options.manualFailoverTimeoutMs * PAUSE_MULTIPLIER;
    effects.push({ kind: 'pauseWrites', untilMs });
    const id = topology.idOf(sender);
    effects.push({ kind: 'notice', notice: { kind: 'manualFailoverRequested', id } });
  }

  /** On a replica: the primary has stopped. */
  onPrimaryPaused(offset: number, effects: EffectSink<FailoverEffect>): void {
    if (!this.isUnderWay || this.canStart || this.#primaryOffset !== -1) return;
    this.#primaryOffset = offset;
    effects.push({ kind: 'notice', notice: { kind: 'manualFailoverOffsetReceived', offset } });
  }

  /** On a replica: checks whether everything that the primary accepted has arrived. */
  checkOffset(effects: EffectSink<FailoverEffect>): void {
    if (!this.isUnderWay || this.canStart || this.#primaryOffset === -1) return;
    if (this.#facts.replicationOffset() !== this.#primaryOffset) return;
    // A primary that has counted no bytes yet may have data all the same, and this replica may not have them.
    if (this.#primaryOffset === 0 && !this.#facts.primaryLinkUp()) return;
    // The primary has promised that its writes survive a crash, and will discard them if this replica comes back without them.
    if (!this.#facts.isDurable()) return;
    this.canStart = true;
    effects.push({ kind: 'notice', notice: { kind: 'manualFailoverReady' } });
  }

  tick(nowMs: Millis, effects: EffectSink<FailoverEffect>): void {
    if (!this.isUnderWay) return;
    if (nowMs > this.endMs) {
      effects.push({ kind: 'notice', notice: { kind: 'manualFailoverTimedOut' } });
      this.reset(effects);
      return;
    }
    if (this.#successor === NO_NODE) {
      if (!this.canStart && this.#primaryOffset === -1) effects.push({ kind: 'pingPrimary' });
      return;
    }
    if (this.#facts.isWriting()) return;
    // One tick after the request no write is in progress, so the offset is final. It is sent
    // repeatedly, because messages may be lost.
    this.isPaused = true;
    effects.push({ kind: 'announce' });
  }
}
