// Receives the effects of failover. Gossip sends the messages, because it has the links. Everything
// else goes to the caller.

import type { FailoverEffect } from '@slotmesh/failover';
import type { Gossip } from '@slotmesh/gossip/internal';
import type { EffectSink, Millis } from '@slotmesh/machine';
import type { ClusterEffect } from './contract.ts';

const NOWHERE: EffectSink<ClusterEffect> = { push: () => undefined };

export class FailoverSink implements EffectSink<FailoverEffect> {
  readonly #gossip: Gossip;
  #nowMs: Millis = 0;
  #effects: EffectSink<ClusterEffect> = NOWHERE;
  #isPromotion = false;

  constructor(gossip: Gossip) {
    this.#gossip = gossip;
  }

  /** This sink, set up for the current step. */
  at(nowMs: Millis, effects: EffectSink<ClusterEffect>): this {
    this.#nowMs = nowMs;
    this.#effects = effects;
    return this;
  }

  /** Whether this node was promoted since the last call. */
  takePromotion(): boolean {
    const isPromotion = this.#isPromotion;
    this.#isPromotion = false;
    return isPromotion;
  }

  readonly push = (effect: FailoverEffect): void => {
    switch (effect.kind) {
      case 'tell': {
        const { to, message, messageFlags, epoch } = effect;
        this.#gossip.tell(this.#nowMs, to, message, messageFlags, this.#effects, epoch);
        break;
      }
      case 'askForPause':
        this.#gossip.askForPause(this.#nowMs, this.#effects);
        break;
      case 'pingPrimary':
        this.#gossip.pingPrimary(this.#nowMs, this.#effects);
        break;
      case 'pingReplicas':
        this.#gossip.pingReplicas(this.#nowMs, this.#effects);
        break;
      case 'announce':
        this.#gossip.announceToShard(this.#nowMs, this.#effects);
        break;
      case 'changed':
        this.#gossip.noteOwnChange(effect.durable);
        break;
      case 'promote':
        this.#isPromotion = true;
        this.#effects.push(effect);
        break;
      case 'emptyData':
        // No keys are left that the promotion would have to check.
        this.#isPromotion = false;
        this.#effects.push(effect);
        break;
      default:
        this.#effects.push(effect);
    }
  };
}
