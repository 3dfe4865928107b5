// The owner of the data as a whole: it empties them, decides when keys expire and are evicted, and reports those that do.

import type { Collections } from '@slotmesh/collections';
import type { Database, RemovalCause } from '@slotmesh/keyspace';
import { CommandBuffer } from '../bytes/command-buffer.ts';
import type { ElementExpiry } from '../data/context.ts';
import type { DataTypes } from '../data/registry/data-type.ts';
import type { SlotMoves } from '../migration/slot-moves.ts';
import { type ImportState, importRecordNote } from '../services/import-state.ts';
import { LocalExpiries } from '../services/local-expiries.ts';
import { KeyEventClass } from '../services/notifications/key-events.ts';
import { Sink } from '../services/propagation/change-feed.ts';
import type { StreamTime } from '../services/propagation/stream-time.ts';
import type { ReceiptTable } from '../services/receipts/receipt-table.ts';
import type { Services } from '../services/services.ts';
import type { ScriptHost } from './script-host.ts';

interface DatasetParts extends Services {
  readonly types: DataTypes;
  readonly moves: SlotMoves;
  readonly scripts: ScriptHost;
  stopScript(error: string): void;
}

export class Dataset implements ElementExpiry {
  readonly collections: Collections;
  readonly localExpiries: LocalExpiries;
  /** `maxmemory` is set. */
  limitsMemory = false;
  /** Eviction found no room for the last command that was admitted. */
  wasOutOfMemory = false;
  /** DEBUG SET-ACTIVE-EXPIRE. */
  activeExpire = true;
  /** See `CommandContext.walkingKeys`. */
  isWalkingKeys = false;
  /** DEBUG SET-SKIP-CHECKSUM-VALIDATION. */
  isChecksumOptional = false;
  readonly #server: DatasetParts;

  constructor(server: DatasetParts) {
    const { keyspace, types } = server;
    this.#server = server;
    this.collections = keyspace.collections;
    this.localExpiries = new LocalExpiries(server);
    keyspace.onRemoval = (cause, database, _slot, bytes, start, end) =>
      this.#keyRemoved(cause, keyspace.databases[database], bytes, start, end);
    const expiring = types.all.flatMap((type) => type.expiringElements ?? []);
    keyspace.onFieldsDue = (number, slot, key, nowMs, limit) => {
      const [database, due] = [keyspace.databases[number], { slot, key, nowMs, limit }];
      return expiring.reduce((sum, type) => sum + type.deleteExpired(this, database, due), 0);
    };
    Object.assign(keyspace.typeNames ?? [], types.names);
  }

  /** By their numbers: SWAPDB swaps those. */
  get databases(): readonly Database[] {
    return this.#server.databases;
  }

  /** Adds empty databases until there are `count`. */
  growDatabases(count: number): void {
    const { keyspace, databases } = this.#server;
    keyspace.growDatabases?.(count);
    databases.push(...keyspace.databases.slice(databases.length));
  }

  get types(): DataTypes {
    return this.#server.types;
  }

  /** The scripts and libraries of functions, which files hold beside the keys. */
  get code(): ScriptHost {
    return this.#server.scripts;
  }

  /** Files hold its record beside the keys too. */
  get importState(): ImportState {
    return this.#server.importState;
  }

  /** Files hold its text beside the keys too. @internal */
  get streamTime(): StreamTime {
    return this.#server.streamTime;
  }

  /** Files hold them beside the keys too. */
  get receipts(): ReceiptTable {
    return this.#server.receipts.table;
  }

  /** This node has led the record `era` to its end. @internal */
  releaseReceipts(era: string): void {
    this.#server.receipts.release(era);
  }

  /** A replica continues without a snapshot. @internal */
  repeatReceiptLinks(): void {
    this.#server.receipts.replicaContinued();
  }

  readSettings(): void {
    const { keyspace, settings } = this.#server;
    const keepsKeys = settings.memory.keepsKeys || this.#server.importState.isActive;
    keyspace.memoryLimit = { ...settings.memory, keepsKeys };
    Object.assign(this.collections.limits, settings.collections);
    this.limitsMemory = settings.memory.maxMemoryBytes > 0;
  }

  /** Deletes all keys, because other data are to take their place. Neither replicas nor the append-only file learn of it. */
  empty(): void {
    const { keyspace, keyEvents, moves, tracking } = this.#server;
    this.#server.stopScript('ERR the script was ended, because all data are replaced');
    this.importState.closeTransfers();
    this.importState.set('');
    this.streamTime.set('');
    this.receipts.replace([]);
    for (const database of keyspace.databases) database.clear();
    keyEvents.flushed(-1);
    moves.shardImports.replace([]);
    tracking.flush();
  }

  /** As {@link empty}, but no other data follow, so the append-only file gets FLUSHALL. */
  discard(): void {
    const { feed, propagation, moves, callDepth } = this.#server;
    const hadImport = this.importState.text !== '';
    const endedLinks = this.receipts.endNotes();
    moves.shardImports.abandon();
    this.empty();
    if (!feed.isActive) return;
    propagation.add(0, new CommandBuffer().begin('FLUSHALL'), false, Sink.file);
    if (hadImport) propagation.add(0, importRecordNote(''), false, Sink.file);
    for (const note of endedLinks) propagation.add(0, note, false, Sink.file);
    if (callDepth === 0) propagation.end();
  }

  /** This replica has loaded a snapshot of its primary. */
  snapshotLoaded(): void {
    this.#server.keyEvents.loaded();
  }

  /** This replica has gone back to `offset` of the stream, over bytes that have changed no key. */
  streamRewound(offset: number): void {
    this.receipts.rewind(offset);
    this.#server.messages.streamRewound(offset);
  }

  // ---- expiry and eviction ---------------------------------------------------------------------------------------

  /** Evicts keys if data take more than `maxmemory`, without a command that needs room; true if there is more to do. */
  evictKeys(): boolean {
    const { availability, keyspace, ports } = this.#server;
    if (!this.limitsMemory || !availability.mayEvict) return false;
    const evicted = keyspace.evictedCount;
    keyspace.ensureRoom(ports.clock.wallMs());
    return keyspace.evictedCount !== evicted;
  }

  /**
   * Whether the host's expire cycle is to run: not on a replica, while clients are paused or a script is, or after DEBUG
   * SET-ACTIVE-EXPIRE 0. Commands never find an expired key, whether the cycle runs or not.
   */
  get expiresKeys(): boolean {
    const { standingExpiry, isBusy } = this.#server.availability;
    // A primary that may have been replaced keeps its copy as it is, so that it can follow without a snapshot.
    if (this.#server.durableReplies?.keepsKeys) return false;
    return this.activeExpire && standingExpiry === 'delete' && !isBusy;
  }

  get deletesElements(): boolean {
    return this.#server.keyspace.expiredKeys === 'delete' && this.activeExpire;
  }

  elementsExpired(
    database: Database,
    key: Uint8Array,
    expired: Parameters<ElementExpiry['elementsExpired']>[2],
  ): void {
    const { stats, databases, feed, propagation, keyEvents, callDepth } = this.#server;
    if (callDepth === 0 && keyEvents.needsOwnUnit(KeyEventClass.expired | KeyEventClass.generic)) {
      keyEvents.runAlone(() => this.elementsExpired(database, key, expired));
      return;
    }
    const { count, removal, event, isEmpty } = expired;
    const number = databases.indexOf(database);
    stats.expiredFields += count;
    if (feed.isActive) propagation.without(number, removal, callDepth === 0);
    keyEvents.publish(number, key, 0, key.length, KeyEventClass.expired, event);
    if (isEmpty) keyEvents.publish(number, key, 0, key.length, KeyEventClass.generic, 'del');
    keyEvents.touched(number, key, 0, key.length, null);
  }

  /** A key is about to be deleted because it has expired or because memory is short. */
  #keyRemoved(
    cause: RemovalCause,
    database: Database,
    bytes: Uint8Array,
    start: number,
    end: number,
  ): void {
    const { keyEvents, feed, undo } = this.#server;
    if (undo.isOpen && !undo.has(this.#server.databases.indexOf(database), bytes, start, end)) {
      undo.bypass(() => this.#keyRemoved(cause, database, bytes, start, end));
      return;
    }
    const isAlone = cause === 'evicted' || this.#server.callDepth === 0 || this.isWalkingKeys;
    if (isAlone && keyEvents.needsOwnUnit(KeyEventClass[cause])) {
      keyEvents.runAlone(() => this.#keyRemoved(cause, database, bytes, start, end));
      return;
    }
    if (cause === 'evicted') this.#server.moves.keysInTransit.evicted(bytes, start, end);
    if (!keyEvents.isObserved && !feed.isActive) return;
    const number = this.#server.databases.indexOf(database);
    if (feed.isActive) {
      const { unlinksExpired, unlinksEvicted } = this.#server.settings;
      const word = (cause === 'expired' ? unlinksExpired : unlinksEvicted) ? 'UNLINK' : 'DEL';
      this.#server.propagation.removed(word, number, bytes, start, end, isAlone);
    }
    keyEvents.publish(number, bytes, start, end, KeyEventClass[cause], cause);
    keyEvents.touched(number, bytes, start, end, null, cause === 'expired');
  }
}
