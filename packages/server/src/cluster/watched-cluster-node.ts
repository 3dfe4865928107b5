// A cluster node whose decisions about clients' commands and its slots are watched. Only a simulation uses it, so that these decisions cost
// nothing more in production.

import type { Route, RouteRequest } from '@slotmesh/cluster-core';
import type { SlotSet } from '@slotmesh/crc16-slots';
import type { NodeIndex } from '@slotmesh/topology';
import type { ClusterWatcher } from '../runtime/instruments.ts';
import { ClusterNode, type ClusterNodeParts } from './cluster-node.ts';

export class WatchedClusterNode extends ClusterNode {
  readonly #watcher: ClusterWatcher;

  constructor(parts: ClusterNodeParts, watcher: ClusterWatcher) {
    super(parts);
    this.#watcher = watcher;
  }

  override serves(slot: number, write: boolean): boolean {
    const isServed = super.serves(slot, write);
    if (isServed) this.#watcher.served({ slot, write, asking: false, shardedPubSub: false });
    return isServed;
  }

  override route(request: RouteRequest): Route {
    const route = super.route(request);
    if (route.kind === 'serve') this.#watcher.served(request);
    return route;
  }

  override claimSlots(slots: SlotSet): void {
    this.#watcher.reclaiming?.();
    super.claimSlots(slots);
    this.#watcher.reclaimed?.();
  }

  override yieldSlots(slots: SlotSet, owner: NodeIndex): void {
    this.#watcher.reclaiming?.();
    super.yieldSlots(slots, owner);
    this.#watcher.reclaimed?.();
  }
}
