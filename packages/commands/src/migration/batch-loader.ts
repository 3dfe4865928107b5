// The keys in a batch from the source of an atomic migration: puts them into the databases, and tells the replicas.

import { type Command, FoundKeys, findKeys } from '@slotmesh/command-table';
import { keySlotOfRange, type SlotSet } from '@slotmesh/crc16-slots';
import { NO_EXPIRY } from '@slotmesh/keyspace';
import type { TextSet } from '@slotmesh/machine/internal';
import { RdbError, type RdbRange } from '@slotmesh/rdb';
import type { Arguments } from '@slotmesh/resp';
import { KeyBatchError, KeyBatchReader, type KeyBatchVisitor } from '@slotmesh/slot-migration';
import { latin1, latin1Of, printedOf } from '../bytes/bytes.ts';
import { CommandBuffer } from '../bytes/command-buffer.ts';
import { isPortable, type Payloads } from '../dataset/payloads.ts';
import type { Services } from '../services/services.ts';
import { keyName, slotOfName } from '../sessions/sessions-by-name.ts';
import type { LeavingSlots } from './leaving-slots.ts';

export interface KeyPlace {
  readonly database: number;
  readonly slot: number;
}

/** Runs a command as a replica runs those of its primary. Returns its error, or null. */
export type RepeatCommand = (command: Command, args: Arguments, place: KeyPlace) => string | null;

/** The server's parts that a batch changes. */
export type LoadingServer = Services & { readonly payloads: Payloads };

/** The keys of a migration, as far as they have come. */
export interface ArrivingKeys {
  slots: SlotSet;
  keysDone: number;
  /** Keys that the source changes by commands, each as its {@link keyName}. */
  readonly followed: TextSet;
}

const NO_BYTES: Uint8Array = new Uint8Array(0);

export class BatchLoader implements KeyBatchVisitor {
  readonly #server: LoadingServer;
  readonly #leavingSlots: LeavingSlots;
  /** The migration and the batch that are being loaded. */
  #migration!: ArrivingKeys;
  #bytes: Uint8Array = NO_BYTES;
  #repeat!: RepeatCommand;
  #database = 0;
  readonly #reader = new KeyBatchReader();
  readonly #command = new CommandBuffer();
  readonly #found = new FoundKeys();

  constructor(server: LoadingServer, leavingSlots: LeavingSlots) {
    this.#server = server;
    this.#leavingSlots = leavingSlots;
  }

  /** Loads the batch in `bytes[start, end)`. @throws KeyBatchError */
  load(
    migration: ArrivingKeys,
    bytes: Uint8Array,
    start: number,
    end: number,
    repeat: RepeatCommand,
  ): void {
    this.#migration = migration;
    this.#bytes = bytes;
    this.#repeat = repeat;
    this.#database = 0;
    this.#reader.read(bytes, start, end, this);
    this.#bytes = NO_BYTES;
  }

  select(database: number): void {
    const { length } = this.#server.databases;
    if (database >= length) {
      throw new KeyBatchError(
        `a key is in database ${database}, and the target has cluster-databases ${length}`,
      );
    }
    this.#database = database;
  }

  removeSlot(slot: number): void {
    const { slots, followed } = this.#migration;
    if (!slots.has(slot)) return;
    this.#leavingSlots.deleteSlot(slot);
    for (const name of followed) if (slotOfName(name) === slot) followed.delete(name);
  }

  removeKey(start: number, end: number): void {
    const { databases, nowMs } = this.#server;
    const slot = this.#slotOf(start, end);
    if (slot < 0 || !databases[this.#database].delete(slot, this.#bytes, start, end, nowMs)) return;
    if (!this.#server.feed.isActive) return;
    this.#server.propagation.add(
      this.#database,
      this.#command.begin('DEL').bytes(this.#bytes, start, end),
      false,
    );
  }

  addString(
    keyStart: number,
    keyEnd: number,
    valueStart: number,
    valueEnd: number,
    expireAtMs: number | bigint,
  ): void {
    const bytes = this.#bytes;
    const slot = this.#slotOf(keyStart, keyEnd);
    if (slot < 0) return;
    this.#migration.keysDone++;
    const database = this.#server.databases[this.#database];
    database.setString(slot, bytes, keyStart, keyEnd, valueStart, valueEnd, expireAtMs);
    if (!this.#server.feed.isActive) return;
    const command = this.#command.begin('SET').bytes(bytes, keyStart, keyEnd);
    command.bytes(bytes, valueStart, valueEnd);
    if (expireAtMs !== NO_EXPIRY) command.word('PXAT').word(String(expireAtMs));
    this.#server.propagation.add(this.#database, command, false);
  }

  addCollection(
    keyStart: number,
    keyEnd: number,
    payloadStart: number,
    payloadEnd: number,
    expireAtMs: number | bigint,
  ): void {
    const bytes = this.#bytes;
    const slot = this.#slotOf(keyStart, keyEnd);
    if (slot < 0) return;
    const { payloads, databases, feed } = this.#server;
    const key = { bytes, start: keyStart, end: keyEnd };
    const payload = { bytes, start: payloadStart, end: payloadEnd };
    this.#load(payload);
    this.#migration.keysDone++;
    payloads.store(databases[this.#database], slot, key, expireAtMs);
    if (feed.isActive) {
      if (isPortable(payload)) this.#propagateRestore(key, payload, expireAtMs);
      else this.#propagateConverted(key, expireAtMs);
    }
    payloads.release();
  }

  #propagateRestore(key: RdbRange, payload: RdbRange, expireAtMs: number | bigint): void {
    const command = this.#command.begin('RESTORE').bytes(key.bytes, key.start, key.end);
    command.word(String(expireAtMs === NO_EXPIRY ? 0 : expireAtMs));
    command.bytes(payload.bytes, payload.start, payload.end).word('ABSTTL').word('REPLACE');
    this.#server.propagation.add(this.#database, command, false);
  }

  /** The key gets a transaction of its own. A replica that does not know HPEXPIREAT would discard the whole batch otherwise. */
  #propagateConverted(key: RdbRange, expireAtMs: number | bigint): void {
    const { feed, propagation, payloads } = this.#server;
    const bytes = payloads.portable();
    feed.splitUnitForReplicas();
    this.#propagateRestore(key, { bytes, start: 0, end: bytes.length }, expireAtMs);
    for (const command of payloads.timeCommands(key)) {
      propagation.add(this.#database, command, false);
    }
    feed.splitUnitForReplicas();
  }

  followKey(start: number, end: number): void {
    if (this.#slotOf(start, end) < 0) return;
    this.#migration.followed.add(keyName(this.#database, latin1(this.#bytes, start, end)));
  }

  runCommand(args: Arguments): void {
    const command = this.#server.names.forStreams.resolve(args);
    const found = this.#found;
    if (
      command === null ||
      !command.accepts(args.count) ||
      !findKeys(command, args, found) ||
      found.count === 0
    ) {
      // The words of a patch name its extension.
      const words = Array.from({ length: Math.min(args.count, 4) }, (_, i) =>
        printedOf(args, i, 64),
      );
      throw new KeyBatchError(`a command is not known here: ${words.join(' ')}`);
    }
    const { starts, ends } = args;
    const { count, positions } = found;
    if (this.#areFollowed(args)) {
      const slot = keySlotOfRange(this.#bytes, starts[positions[0]], ends[positions[0]]);
      const error = this.#repeat(command, args, { database: this.#database, slot });
      if (error !== null) throw new KeyBatchError(`a command has failed: ${error}`);
      return;
    }
    // The slot was emptied at the source after the command. What the command would do is not known, so its keys go.
    for (let i = 0; i < count; i++) this.removeKey(starts[positions[i]], ends[positions[i]]);
  }

  /** Whether the source changes all keys that were found by commands. */
  #areFollowed(args: Arguments): boolean {
    const { count, positions } = this.#found;
    for (let i = 0; i < count; i++) {
      const name = keyName(this.#database, latin1Of(args, positions[i]));
      if (!this.#migration.followed.has(name)) return false;
    }
    return true;
  }

  #load(payload: RdbRange): void {
    const { payloads, replication } = this.#server;
    let reason: string | null;
    try {
      reason = payloads.load(payload)
        ? payloads.refusalBy(replication)
        : (payloads.lack ?? 'its type refuses it');
      if (reason === null) return;
    } catch (thrown) {
      if (!(thrown instanceof RdbError)) throw thrown;
      reason = thrown.message;
    }
    throw new KeyBatchError(`a collection cannot be read: ${reason}`);
  }

  /** The slot of a key that the source sends as it is now. -1: the key is in none of the slots, and is left out. */
  #slotOf(start: number, end: number): number {
    const { slots, followed } = this.#migration;
    if (followed.size > 0)
      followed.delete(keyName(this.#database, latin1(this.#bytes, start, end)));
    const slot = keySlotOfRange(this.#bytes, start, end);
    return slots.has(slot) ? slot : -1;
  }
}
