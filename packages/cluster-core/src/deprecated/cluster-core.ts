// The rules of a node, with optional facts and the older order of a first batch.

import { factsWithoutData } from '@slotmesh/failover';
import { withDefaultFacts } from '@slotmesh/failover/internal';
import type { EffectSink, Millis, WithDefaults } from '@slotmesh/machine';
import { ClusterCore, type ClusterCoreParts } from '../cluster-core.ts';
import type { ClusterEffect, ClusterInput, LocalFacts } from '../contract.ts';
import { recoveryWaitMsMax } from '../loaded-data.ts';

/** @deprecated Use `recoveryWaitMsMax`. */
export function recoverySilenceMsMax(nodeTimeoutMs: number): Millis {
  return recoveryWaitMsMax(nodeTimeoutMs);
}

/** The machines whose current batch has a tick. */
const ticked = new WeakSet<ClusterCore>();

/**
 * The rules of a cluster node. A batch is any number of `step`s and `execute`s, followed by one `settle`. Then the caller carries out the
 * effects of the batch, durable saves first.
 */
export class PublicClusterCore extends ClusterCore {
  /** Takes all facts, or none for a service that replicates nothing. */
  constructor(parts: WithDefaults<ClusterCoreParts> & { readonly facts?: Required<LocalFacts> });
  /** @deprecated Pass `Required<LocalFacts>`. A missing fact turns its rule off. */
  constructor(parts: WithDefaults<ClusterCoreParts>);
  constructor(parts: WithDefaults<ClusterCoreParts>) {
    const { options = {}, facts = factsWithoutData } = parts;
    super({ ...parts, options, facts: withDefaultLocalFacts(facts) });
  }

  /** `ClusterNode.core` is an instance of the base class. It has this type as long as this class adds no member. */
  static override [Symbol.hasInstance](value: unknown): boolean {
    // biome-ignore lint/complexity/noThisInStatic: `this` may be a program's subclass, which keeps the usual test
    if (this !== PublicClusterCore) return super[Symbol.hasInstance](value);
    return value instanceof ClusterCore;
  }

  override step(nowMs: Millis, input: ClusterInput, effects: EffectSink<ClusterEffect>): void {
    if (input.kind === 'tick') ticked.add(this);
    super.step(nowMs, input, effects);
  }

  /** A node that is alone, and changes its state at a tick, reports that after its save: programs for fbea207 expect this order. */
  override settle(nowMs: Millis, effects: EffectSink<ClusterEffect>): void {
    const reportsLast = ticked.delete(this) && this.topology.size === 1;
    if (!reportsLast) {
      super.settle(nowMs, effects);
      return;
    }
    const batch: ClusterEffect[] = [];
    super.settle(nowMs, batch);
    for (const effect of batch) if (!isStateChange(effect)) effects.push(effect);
    for (const effect of batch) if (isStateChange(effect)) effects.push(effect);
  }
}

function withDefaultLocalFacts(facts: LocalFacts): Required<LocalFacts> {
  return {
    ...withDefaultFacts(facts),
    hasDurableWrites: () => facts.hasDurableWrites?.() ?? false,
    probesClosedLinks: () => facts.probesClosedLinks?.() ?? false,
    awaitsOffsetOf: (node) => facts.awaitsOffsetOf?.(node) ?? null,
    yieldsTo: (replica) => facts.yieldsTo?.(replica) ?? true,
  };
}

function isStateChange(effect: ClusterEffect): boolean {
  return effect.kind === 'notice' && effect.notice.kind === 'stateChanged';
}
