// Hot path (per key of an import); bench in apps/cluster/bench/import.bench.ts. Loads the RDB file of a source into a primary that is running.
// Replicas and the append-only file get the keys of each chunk as a small RDB file. It stands alone, so they may begin a copy of their own at any time.

import { BufferCell } from '@slotmesh/collections';
import { keySlotOfRange, type SlotSet } from '@slotmesh/crc16-slots';
import { ValueKind } from '@slotmesh/keyspace';
import { type RdbEntryHead, RdbError, type RdbEvent, RdbReader } from '@slotmesh/rdb';
import { RdbExcerpts, searchDataOf } from '@slotmesh/rdb/internal';
import { latin1 } from '../../../bytes/bytes.ts';
import { CommandBuffer } from '../../../bytes/command-buffer.ts';
import { DATABASE_FULL } from '../../../data/errors.ts';
import { DatasetError, keyRefusal, refuseModuleData } from '../../../dataset/errors.ts';
import { DATASET_LIMITS } from '../../../dataset/limits.ts';
import { FileEntries } from '../../../dataset/loader.ts';
import { isArenaFull } from '../../../engine/capacity.ts';
import type { ServerState } from '../../../engine/server-state.ts';
import type { ImportTransfer } from '../../../services/import-state.ts';
import { ANY_DATABASE } from '../../../services/propagation/change-feed.ts';
import { failure } from './errors.ts';

export class SnapshotImport implements ImportTransfer {
  receivedBytes = 0;
  /** The database in which the stream behind the file begins. */
  streamDatabase = 0;
  readonly #server: ServerState;
  readonly #slots: SlotSet;
  readonly #entries: FileEntries;
  readonly #reader: RdbReader;
  readonly #excerpts: RdbExcerpts | null;
  #latestSlot = 0;
  /** The reader's count at the last entry. */
  #newerItems = 0;

  /** Keys of other slots are left out. `propagates` is false for an excerpt, whose own command is propagated. */
  constructor(server: ServerState, slots: SlotSet, { propagates }: { propagates: boolean }) {
    this.#excerpts = propagates ? new RdbExcerpts() : null;
    this.#server = server;
    this.#slots = slots;
    this.#entries = new FileEntries(
      server.types,
      server.keyspace.collections,
      (head, kind, bytes, start, end) => this.#store(head, kind, bytes, start, end),
    );
    this.#reader = new RdbReader({
      limits: DATASET_LIMITS,
      collections: this.#entries,
      isSliced: true,
      readsNewer: true,
    });
  }

  get isDone(): boolean {
    return this.#reader.isDone;
  }

  /** @throws ImportRefusal */
  push(chunk: Uint8Array): void {
    const reader = this.#reader;
    this.receivedBytes += chunk.length;
    this.#excerpts?.push(chunk);
    try {
      reader.push(chunk);
      do {
        for (let event = reader.next(); event !== null; event = reader.next()) this.#take(event);
      } while (reader.isPaused);
    } catch (error) {
      if (isArenaFull(error)) throw failure(DATABASE_FULL);
      throw error instanceof RdbError || error instanceof DatasetError
        ? failure(error.message)
        : error;
    } finally {
      this.#propagate();
    }
  }

  close(): void {
    this.#entries.discard();
  }

  /** The tool copies the function libraries, because a cluster may keep them equal on all nodes. */
  #take(event: RdbEvent): void {
    if (event.kind === 'aux' && latin1(event.name) === 'repl-stream-db') {
      this.streamDatabase = Number(/^\d{1,9}$/.exec(latin1(event.value))?.[0] ?? 0);
    }
    if (event.kind === 'moduleAux') {
      if (searchDataOf(event) === null) refuseModuleData(event);
      this.#excerpts?.skip(this.#reader.entryEnd);
    }
    if (event.kind === 'slotImport') throw failure('slots were moving to the source');
    if (event.kind !== 'entry') return;
    const { value } = event;
    const entries = this.#entries;
    if (value.type !== 'module' || !entries.module(value)) {
      throw keyRefusal('UNSUPPORTED_VALUE', event, value.type, entries.lack);
    }
    const refusal = entries.refusalBy(this.#server.replication);
    if (refusal) throw failure(refusal);
    entries.key(event);
    entries.end();
  }

  /** Expired keys are stored too, because the stream may renew them. */
  #store(
    head: RdbEntryHead,
    kind: ValueKind,
    bytes: Uint8Array,
    start: number,
    end: number,
  ): boolean {
    const { keyBytes, keyStart, keyEnd, expireAtMs } = head;
    const { databases, types, feed, moves, availability } = this.#server;
    const slot = keySlotOfRange(keyBytes, keyStart, keyEnd);
    const isNewer = this.#newerItems !== this.#reader.newerItems;
    this.#newerItems = this.#reader.newerItems;
    if (!this.#slots.has(slot)) {
      this.#excerpts?.skip(this.#reader.entryEnd);
      return false;
    }
    // A replica may still be deleting what it had in this slot before.
    if (moves.leavingSlots.isActive && availability.replaySession === null) {
      moves.leavingSlots.arrive(slot);
    }
    const database = databases[head.database];
    if (database === undefined) throw keyRefusal('NO_SUCH_DATABASE', head, types.names[kind]);
    if (database.countInSlot(slot) === 0) {
      database.presizeSlot?.(slot, database.countInSlot(this.#latestSlot));
    }
    this.#latestSlot = slot;
    const payload = isNewer && feed.isActive ? this.#dump(kind, bytes, start, end) : null;
    if (kind === ValueKind.string) {
      database.setValue(slot, keyBytes, keyStart, keyEnd, bytes, start, end, expireAtMs);
    } else {
      database.setCollection(slot, keyBytes, keyStart, keyEnd, kind, bytes, start, end, expireAtMs);
      this.#entries.release();
    }
    if (payload !== null) this.#excerpts?.replace(this.#reader.entryEnd, head, payload);
    else if (feed.isActive) this.#excerpts?.keep(this.#reader.entryEnd, head.database);
    else this.#excerpts?.skip(this.#reader.entryEnd);
    return true;
  }

  #dump(kind: ValueKind, bytes: Uint8Array, start: number, end: number): Uint8Array {
    const value = new BufferCell();
    value.show(bytes, start, end);
    return this.#server.payloads.dump(kind, value);
  }

  #propagate(): void {
    const file = this.#excerpts?.take() ?? null;
    if (file === null) return;
    const command = new CommandBuffer().begin('CLUSTER').word('IMPORT').word('KEYS');
    this.#server.propagation.add(ANY_DATABASE, command.bytes(file, 0, file.length), false);
  }
}
