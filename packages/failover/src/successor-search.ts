// A primary that is about to shut down finds a replica to take its place (SHUTDOWN FAILOVER):
//
// 1. It pings its replicas until one shows the offset that the primary had at the order.
// 2. It invites that replica, by the message with which a replica asks for a manual failover.
// 3. The replica starts an ordinary manual failover (manual-failover.ts).
//
// Valkey puts CLUSTER FAILOVER FORCE into the replication stream and exits. A replica that reads this late, or a second time,
// would replace a primary that has taken writes since. A late invitation loses nothing.

import type { EffectSink, Millis } from '@slotmesh/machine';
import { type NodeIndex, StatusBit, type Topology } from '@slotmesh/topology';
import type { FailoverEffect, FailoverFacts, FailoverOptions } from './contract.ts';

interface Search {
  /** When the current step began. Each step may take as long as a manual failover. */
  sinceMs: Millis;
  readonly offset: number;
  hasInvited: boolean;
}

export class SuccessorSearch {
  readonly #topology: Topology;
  readonly #facts: FailoverFacts;
  #search: Search | null = null;

  constructor(topology: Topology, facts: FailoverFacts) {
    this.#topology = topology;
    this.#facts = facts;
  }

  get isUnderWay(): boolean {
    return this.#search !== null && this.#topology.isVoter(this.#topology.self);
  }

  begin(nowMs: Millis, effects: EffectSink<FailoverEffect>): void {
    this.#search = { sinceMs: nowMs, offset: this.#facts.replicationOffset(), hasInvited: false };
    effects.push({ kind: 'pingReplicas' });
  }

  end(): void {
    this.#search = null;
  }

  /** Not to be called during a manual failover, which has its own time limit. */
  tick(nowMs: Millis, options: FailoverOptions, effects: EffectSink<FailoverEffect>): void {
    if (!this.isUnderWay) this.end();
    const search = this.#search;
    if (search === null) return;
    const candidates = this.#candidates(options);
    if (candidates.length === 0 || nowMs - search.sinceMs > options.manualFailoverTimeoutMs) {
      this.end();
      effects.push({ kind: 'notice', notice: { kind: 'noSuccessor' } });
      return;
    }
    if (search.hasInvited) return;
    const topology = this.#topology;
    const ready = candidates.filter(
      (node) =>
        topology.dataReceivedMs(node) >= search.sinceMs && topology.offsetOf(node) >= search.offset,
    );
    if (ready.length === 0) {
      effects.push({ kind: 'pingReplicas' });
      return;
    }
    const to = ready.find((node) => !topology.hasStatus(node, StatusBit.noFailover)) ?? ready[0];
    search.sinceMs = nowMs;
    search.hasInvited = true;
    effects.push({ kind: 'tell', to, message: 'manualFailoverStart', messageFlags: 0 });
    effects.push({ kind: 'notice', notice: { kind: 'successorInvited', id: topology.idOf(to) } });
  }

  /** Redis and Valkey ignore an invitation. Where the lease is in use, its flag tells them from slotmesh. */
  #candidates({ lease }: FailoverOptions): NodeIndex[] {
    const topology = this.#topology;
    return topology.replicasOf(topology.self).filter((node) => {
      const understands = !lease || topology.hasStatus(node, StatusBit.leaseAware);
      return understands && !topology.isFail(node);
    });
  }
}
