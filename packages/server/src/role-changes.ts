// What the server does with its data, its replication and its clients when the cluster's rules change its role or its slots.

import type { RoleEffect } from '@slotmesh/cluster-core';
import { SlotSet } from '@slotmesh/crc16-slots';
import { unreachable } from '@slotmesh/machine';
import type { NodeAddress } from '@slotmesh/topology';
import { hasHistoryOf } from './features/copies/shard-history.ts';
import { LostSlots, type LostSlotsParts } from './lost-slots.ts';
import type { DataWatcher } from './runtime/instruments.ts';
import { replicationPort } from './security/node-ports.ts';

export interface RoleChangesParts extends LostSlotsParts {
  readonly watcher: DataWatcher | undefined;
}

interface Primary {
  readonly id: string;
  readonly address: NodeAddress;
}

export class RoleChanges {
  readonly #parts: RoleChangesParts;
  readonly #lostSlots: LostSlots;
  /** Other nodes had all its writes when this node was last promoted, which a reset begins with. */
  #wasRedundant = false;
  #primary: Primary | null = null;

  constructor(parts: RoleChangesParts) {
    this.#parts = parts;
    this.#lostSlots = new LostSlots(parts);
    parts.server.processor.moves.givesUpLeftovers = (slots) => {
      if (this.#lostSlots.leftoversIn(slots).length === 0) return false;
      // Not inside the source's command, which it repeats.
      parts.host.time.soon(() => this.slotsLost(this.#lostSlots.leftoversIn(slots), true));
      return true;
    };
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
    const { server, watcher } = this.#parts;
    server.processor.dropShardSubscriptions(SlotSet.from(slots));
    server.exports.slotsLost();
    if (!deleteKeys) this.#lostSlots.watchReleased(slots);
    // A deletion during the first load would reach no file. The rules look for the keys of others when it has finished.
    if (!deleteKeys || (server.state === 'starting' && server.persistence.isLoading)) return;
    const leaving = slots.filter((slot) => !server.cluster?.durable?.moves.keepsSlot(slot));
    watcher?.deleting(leaving);
    this.#lostSlots.deleteKeys(leaving);
  }

  hasOwnKeys(): boolean {
    return this.#lostSlots.hasOwnKeys();
  }

  /** Another process has taken this node's id. */
  displaced(isCopy: boolean): void {
    this.#lostSlots.saveDisplaced(isCopy);
  }

  /** Deletes all keys, and begins a history that no other copy shares. */
  emptyData(): void {
    const { replication, processor } = this.#parts.server;
    this.#parts.watcher?.deleting('all');
    processor.dataset.discard();
    // Replicas with the old data must not continue from here.
    replication.position.emptied();
  }

  /** A forced failover can promote a replica that still has another shard's data. Own slots that were arriving there may be incomplete. */
  #importsOfFormerShard(): number[] {
    const { cluster, replication, processor } = this.#parts.server;
    const topology = cluster?.topology;
    if (!topology || hasHistoryOf(topology, topology.self, replication) !== false) return [];
    return [...processor.moves.shardImports.slots.intersection(topology.slotsOf(topology.self))];
  }

  carryOut(effect: RoleEffect): void {
    const { replication, processor, clocks, config, exports, keyspace } = this.#parts.server;
    switch (effect.kind) {
      case 'follow':
        if (replication.role === 'primary')
          replication.rescue.isLeavingShard = this.#lostSlots.hasHandedAllTo(effect.node);
        this.#follow(effect);
        break;
      case 'promote': {
        this.#primary = null;
        this.#wasRedundant = replication.rescue.isRedundant(replication.historyId);
        exports.handedOver = SlotSet.EMPTY;
        const unfinished = this.#importsOfFormerShard();
        replication.followNobody();
        if (unfinished.length === 0) break;
        processor.moves.shardImports.abandon();
        this.slotsLost(unfinished, true);
        break;
      }
      case 'pauseWrites': {
        // The rules count by the cluster's clock, commands by the wall clock.
        const untilMs = clocks.wallMs() + effect.untilMs - clocks.clusterNow();
        if (config.isOn('cluster-write-lease')) processor.pauseKeys(untilMs);
        else processor.pauseWrites('failover', untilMs);
        replication.pause(true);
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
          this.#lostSlots.save(SlotSet.ALL, (isKept) => {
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
