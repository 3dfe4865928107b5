// The gossip machine, with its older members.

import type { BareMessage } from '@slotmesh/cluster-bus';
import type { EffectSink, Millis } from '@slotmesh/machine';
import { type NodeIndex, CLOCK_RATE_SAFETY as SAFETY } from '@slotmesh/topology';
import { Gossip } from '../gossip.ts';
import type { GossipEffect } from '../state/contract.ts';

/** @deprecated Import it from `@slotmesh/topology`. */
export const CLOCK_RATE_SAFETY: number = SAFETY;

/** The rules of membership, failure detection and slot ownership. */
export class PublicGossip extends Gossip {
  /** The end of a step-down that begins with the next `settle`; 0 = none. */
  #silentUntilMs: Millis = 0;

  /** @deprecated Use `stepDown`. */
  keepSilent(untilMs: Millis): void {
    this.#silentUntilMs = untilMs;
  }

  /** @deprecated Use `hasSteppedDown`. */
  isSilent(nowMs: Millis): boolean {
    return nowMs < this.#silentUntilMs || this.hasSteppedDown;
  }

  override mayServe(nowMs: Millis): boolean {
    return nowMs >= this.#silentUntilMs && super.mayServe(nowMs);
  }

  override settle(nowMs: Millis, effects: EffectSink<GossipEffect>): void {
    if (nowMs < this.#silentUntilMs) this.stepDown(nowMs, this.#silentUntilMs, effects);
    this.#silentUntilMs = 0;
    super.settle(nowMs, effects);
  }

  /** Sends a message that consists of a header only. `'everybody'` is a deprecated name of `'allMembers'`. */
  override tell(
    nowMs: Millis,
    to: NodeIndex | 'allMembers' | 'everybody',
    kind: BareMessage['kind'],
    messageFlags: number,
    effects: EffectSink<GossipEffect>,
    currentEpoch?: number,
  ): void {
    const receiver = to === 'everybody' ? 'allMembers' : to;
    super.tell(nowMs, receiver, kind, messageFlags, effects, currentEpoch);
  }
}
