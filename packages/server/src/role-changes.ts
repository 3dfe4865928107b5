// What the server does with its data, its replication and its clients when the cluster's rules change its role or its slots.

import type { RoleEffect } from '@slotmesh/cluster-core';
import { SlotSet } from '@slotmesh/crc16-slots';
import { unreachable } from '@slotmesh/machine';
import type { NodeAddress } from '@slotmesh/topology';
import type { Log } from './runtime/host.ts';
import type { DataWatcher } from './runtime/instruments.ts';
import { replicationPort } from './security/node-ports.ts';
import type { ServerParts } from './server-parts.ts';
import type { KeyUpkeep } from './upkeep/key-upkeep.ts';

export interface RoleChangesParts {
  readonly server: ServerParts;
  readonly upkeep: KeyUpkeep;
  readonly log: Log;
  readonly watcher: DataWatcher | undefined;
}

interface Primary {
  readonly id: string;
  readonly address: NodeAddress;
}

export class RoleChanges {
  readonly #parts: RoleChangesParts;
  #primary: Primary | null = null;

  constructor(parts: RoleChangesParts) {
    this.#parts = parts;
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
    const { server, upkeep, log, watcher } = this.#parts;
    server.processor.dropShardSubscriptions(SlotSet.from(slots));
    server.exports.slotsLost();
    // A deletion during the first load would reach no file. The rules look for the keys of others when it has finished.
    if (!deleteKeys || (server.state === 'starting' && server.persistence.isLoading)) return;
    const leaving = slots.filter((slot) => !server.cluster?.durable?.moves.keepsSlot(slot));
    watcher?.deleting(leaving);
    const countIn = (slot: number): number =>
      server.keyspace.databases.reduce((sum, database) => sum + database.countInSlot(slot), 0);
    const filled = leaving.filter((slot) => countIn(slot) > 0);
    if (filled.length === 0) return;
    const count = filled.reduce((sum, slot) => sum + countIn(slot), 0);
    const more = filled.length > 1 ? ` and ${filled.length - 1} more` : '';
    log.notice(
      `Deleting keys in dirty slot ${filled[0]}${more}: ${count} keys are served elsewhere now`,
    );
    server.processor.moves.leave(filled);
    upkeep.run();
  }

  carryOut(effect: RoleEffect): void {
    const { replication, processor, clocks, config } = this.#parts.server;
    switch (effect.kind) {
      case 'follow':
        this.#follow(effect);
        break;
      case 'promote':
        this.#primary = null;
        replication.followNobody();
        break;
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
        this.#parts.watcher?.deleting('all');
        processor.dataset.discard();
        // Replicas with the old data must not continue from here.
        replication.changeId();
        break;
      default:
        unreachable(effect);
    }
  }
}
