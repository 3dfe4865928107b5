// What a primary does with the keys of slots that belong to another shard. After a migration the owner has them, so they are deleted.
// In any other case they may hold acknowledged writes that the owner lacks. They stay, hidden, until they are saved as lost writes.

import { SlotSet } from '@slotmesh/crc16-slots';
import { historyOfLastWrite, isOfShard } from '@slotmesh/replication/internal';
import type { NodeIndex } from '@slotmesh/topology';
import { NO_NODE } from '@slotmesh/topology';
import { sumOver } from './runtime/database-sums.ts';
import type { Host, Log } from './runtime/host.ts';
import { newId } from './runtime/random.ts';
import type { ServerParts } from './server-parts.ts';
import type { KeyUpkeep } from './upkeep/key-upkeep.ts';

const RETRY_MS = 5000;

export interface LostSlotsParts {
  readonly server: ServerParts;
  readonly upkeep: KeyUpkeep;
  readonly host: Host;
  readonly log: Log;
}

export class LostSlots {
  readonly #parts: LostSlotsParts;
  #released = SlotSet.EMPTY;

  constructor(parts: LostSlotsParts) {
    this.#parts = parts;
  }

  deleteKeys(slots: readonly number[]): void {
    const { server, upkeep, log } = this.#parts;
    const { exports, processor } = server;
    const { leavingSlots, shardImports } = processor.moves;
    // The source of an unfinished import still has its keys.
    const copied = exports.handedOver.union(shardImports.slots);
    exports.handedOver = exports.handedOver.difference(SlotSet.from(slots));
    const filled = slots.filter((slot) => this.#countIn(slot) > 0 && !leavingSlots.slots.has(slot));
    if (filled.length === 0) return;
    const count = filled.reduce((sum, slot) => sum + this.#countIn(slot), 0);
    const more = filled.length > 1 ? ` and ${filled.length - 1} more` : '';
    log.notice(
      `Deleting keys in dirty slot ${filled[0]}${more}: ${count} keys are served elsewhere now`,
    );
    processor.moves.leave(filled.filter((slot) => copied.has(slot)));
    const lost = SlotSet.from(filled).difference(copied);
    if (lost.count > 0) {
      processor.availability.whenIdle(() => {
        if (processor.availability.isReplica) return;
        leavingSlots.hold(lost);
        this.#saveAndRelease(lost);
      });
    }
    upkeep.run();
  }

  /** The foreign slots with keys that no migration accounts for. A move key by key that was given up leaves their only copy here. */
  leftoversIn(slots: SlotSet): number[] {
    const { cluster, processor } = this.#parts.server;
    if (cluster === null || processor.availability.isReplica) return [];
    const { topology, durable } = cluster;
    const { leavingSlots, shardImports, slotImports } = processor.moves;
    const moving = leavingSlots.slots.union(shardImports.slots).union(slotImports.slots);
    return [...slots.difference(moving).difference(topology.slotsOf(topology.self))].filter(
      (slot) =>
        this.#countIn(slot) > 0 &&
        !topology.importingSlots.has(slot) &&
        !durable?.moves.keepsSlot(slot),
    );
  }

  /** Whether this primary joins another shard, and has only keys that migrations have copied or that are saved already. */
  hasHandedAllTo(primary: NodeIndex): boolean {
    const { replication, cluster } = this.#parts.server;
    if (cluster === null || isOfShard(replication.historyId, cluster.topology.shardIdOf(primary)))
      return false;
    return !this.hasOwnKeys();
  }

  /** Whether this primary has a key that no migration has copied, and that is not saved. */
  hasOwnKeys(): boolean {
    const { exports, processor, keyspace } = this.#parts.server;
    exports.slotsLost();
    const { slots, held } = processor.moves.leavingSlots;
    let count = sumOver(keyspace, ({ size }) => size);
    for (const slot of exports.handedOver.union(slots).difference(held))
      count -= this.#countIn(slot);
    return count > 0;
  }

  #saveAndRelease(lost: SlotSet): void {
    const { server, upkeep } = this.#parts;
    const { leavingSlots } = server.processor.moves;
    const slots = lost.intersection(leavingSlots.held);
    if (slots.count === 0) return;
    this.save(slots, (isKept) => {
      if (isKept) {
        leavingSlots.release(slots);
        upkeep.run();
        return;
      }
      this.#retry(() => this.#saveAndRelease(slots));
    });
  }

  /** DELSLOTS leaves the keys, as in Redis, where tools can fetch them. They are saved as well once another node serves their slot. */
  watchReleased(slots: readonly number[]): void {
    const { cluster, heartbeat } = this.#parts.server;
    if (cluster === null || cluster.durable?.moves.isInMode) return;
    const released = slots.filter((slot) => cluster.topology.ownerOf(slot) === NO_NODE);
    if (released.length === 0) return;
    this.#released = this.#released.union(SlotSet.from(released));
    if (!heartbeat.has(this.#watch)) heartbeat.add('looking after released slots', this.#watch);
  }

  readonly #watch = (): void => {
    const { cluster, heartbeat } = this.#parts.server;
    const isOwned = (slot: number): boolean => cluster?.topology.ownerOf(slot) !== NO_NODE;
    const filled = [...this.#released].filter((slot) => this.#countIn(slot) > 0);
    this.#released = SlotSet.from(filled.filter((slot) => !isOwned(slot)));
    if (this.#released.count === 0) heartbeat.remove(this.#watch);
    this.#saveTaken(filled.filter(isOwned));
  };

  #saveTaken(slots: readonly number[]): void {
    const topology = this.#parts.server.cluster?.topology;
    if (!topology?.isPrimary(topology.self)) return;
    const taken = slots.filter((slot) => topology.ownerOf(slot) !== topology.self);
    if (!taken.some((slot) => this.#countIn(slot) > 0)) return;
    this.save(SlotSet.from(taken), (isKept) => {
      if (!isKept) this.#retry(() => this.#saveTaken(taken));
    });
  }

  /** The process that has taken a primary's id serves its slots, without its writes. A copy's original lacks only the copy's own ones. */
  saveDisplaced(isCopy: boolean): void {
    const { cluster, replication, lostWrites, persistence } = this.#parts.server;
    if (!cluster?.duplicate?.standsAside || replication.role !== 'primary') return;
    const retry = (): void => this.#retry(() => this.saveDisplaced(isCopy));
    if (persistence.isLoading) {
      retry();
      return;
    }
    const position = replication.position.current;
    const historyId = historyOfLastWrite(position);
    if (position.lastWrite < 0 || (isCopy && historyId !== position.id)) return;
    const given = { historyId, offset: position.lastWrite, forkOffset: null, stream: null };
    lostWrites.keep({ ...given, slots: SlotSet.ALL }, (isKept) => {
      if (!isKept) retry();
    });
  }

  #countIn(slot: number): number {
    return sumOver(this.#parts.server.keyspace, (database) => database.countInSlot(slot));
  }

  /** By the heartbeat, which ends with the server. */
  #retry(task: () => void): void {
    const { server, host } = this.#parts;
    const dueMs = host.time.monotonicMs() + RETRY_MS;
    const look = (): void => {
      if (host.time.monotonicMs() < dueMs) return;
      server.heartbeat.remove(look);
      task();
    };
    server.heartbeat.add('saving the keys of lost slots', look);
  }

  /** Saves the keys of these slots as they are now. They are no state of a replication history, so the file gets an id of its own. */
  save(slots: SlotSet, done: (isKept: boolean) => void): void {
    const { server, host } = this.#parts;
    const position = { historyId: newId(host), offset: 0, forkOffset: null };
    server.lostWrites.keep({ ...position, stream: null, slots }, done);
  }
}
