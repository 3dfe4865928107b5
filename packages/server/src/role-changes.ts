// What the server does with its data, its replication and its clients when the cluster's rules change its role or its slots.

import type { RoleEffect } from '@slotmesh/cluster-core';
import { SlotSet } from '@slotmesh/crc16-slots';
import { unreachable } from '@slotmesh/machine';
import type { NodeAddress } from '@slotmesh/topology';
import { LostSlots, type LostSlotsParts } from './lost-slots.ts';
import { replicationPort } from './security/node-ports.ts';

interface Primary {
  readonly id: string;
  readonly address: NodeAddress;
}

export class RoleChanges {
  readonly lostSlots: LostSlots;
  readonly #parts: LostSlotsParts;
  /** Other nodes had all its writes when this node was last promoted, which a reset begins with. */
  #wasRedundant = false;
  #primary: Primary | null = null;

  constructor(parts: LostSlotsParts) {
    this.#parts = parts;
    this.lostSlots = new LostSlots(parts);
    parts.server.config.onChange(['tls-replication'], () => {
      if (this.#primary !== null) this.#follow(this.#primary);
      return null;
    });
  }

  #follow(primary: Primary): void {
    const { replication, config } = this.#parts.server;
    this.#primary = primary;
    const { id, address } = primary;
    replication.follow(address.host, replicationPort(config, address), { nodeId: id });
  }

  slotsLost(slots: readonly number[], deleteKeys: boolean): void {
    const lost = SlotSet.from(slots);
    this.#parts.server.processor.dropShardSubscriptions(lost);
    this.lostSlots.watch(lost, deleteKeys ? 'shard' : 'released');
  }

  /** Deletes all keys, and begins a history that no other copy shares. */
  emptyData(): void {
    const { replication, processor } = this.#parts.server;
    this.#parts.watcher?.deleting('all');
    processor.dataset.discard();
    // Replicas with the old data must not continue from here.
    replication.position.emptied();
  }

  /** A script has ended during the pause of a manual failover. Its reply needs a mark, which only the start of a pause appends. */
  #markScript(): void {
    const { replication } = this.#parts.server;
    if (!replication.machine.isPaused) return;
    replication.pause(false);
    replication.pause(true);
  }

  carryOut(effect: RoleEffect): void {
    const { replication, processor, clocks, config, keyspace } = this.#parts.server;
    switch (effect.kind) {
      case 'follow':
        this.#follow(effect);
        break;
      case 'promote':
        this.#primary = null;
        this.#wasRedundant = replication.rescue.fateIn('reset') === 'delete';
        this.lostSlots.promote();
        break;
      case 'pauseWrites': {
        // The rules count by the cluster's clock, commands by the wall clock.
        const untilMs = clocks.wallMs() + effect.untilMs - clocks.clusterNow();
        if (config.isOn('cluster-write-lease')) processor.pauseKeys(untilMs);
        else processor.pauseWrites('failover', untilMs);
        replication.pause(true);
        if (this.#parts.server.slowScripts.outlastsPauses)
          processor.whenIdle(() => this.#markScript());
        break;
      }
      case 'resumeWrites':
        replication.pause(false);
        processor.resumeWrites('failover');
        break;
      case 'emptyData':
        // This may be the last copy, even if the link was up: the primary may just have crashed.
        // The snapshot outlives the keys, so the operator's command need not wait.
        if (!this.#wasRedundant && keyspace.databases.some(({ size }) => size > 0)) {
          this.lostSlots.save(SlotSet.ALL, (isKept) => {
            if (!isKept) this.#parts.server.lostWrites.dropped('A reset');
          });
        }
        this.emptyData();
        break;
      default:
        unreachable(effect);
    }
  }
}
