// The keys of slots that move to another node, as batches. First every key is copied, slot by slot and database by database. A key that changes after it was
// copied is noted and sent again, as it is then: many changes of one key are one entry. Large values come last, in parts, and their
// changes one by one (followed-keys.ts).

import { BufferCell } from '@slotmesh/collections';
import { keySlot, keySlotOfRange, type SlotSet } from '@slotmesh/crc16-slots';
import { type Database, ValueKind } from '@slotmesh/keyspace';
import { TextSet } from '@slotmesh/machine/internal';
import { KeyBatchWriter, type SlotSource } from '@slotmesh/slot-migration';
import { latin1, latin1Bytes } from '../bytes/bytes.ts';
import type { KeyObserver } from '../services/notifications/key-events.ts';
import { keyName, splitKeyName } from '../sessions/sessions-by-name.ts';
import type { LoadingServer } from './batch-loader.ts';
import { ChangedKeys } from './changed-keys.ts';
import { COMMANDS_BYTES, FollowedKeys } from './followed-keys.ts';
import type { KeysInTransit } from './keys-in-transit.ts';
import { isLargeValue } from './large-strings.ts';

/** Keys that are looked up at a time. */
const KEYS_PER_STEP = 64;
/** Storing a key takes the target as long as this many bytes of a value. */
const KEY_BYTES = 128;
/** The length of an entry that selects a database. */
const SELECT_BYTES = 5;
/** The target stores the elements of these types with the same code, whether they come in commands or in a payload. */
const DIVISIBLE_KINDS: ReadonlySet<ValueKind> = new Set([
  ValueKind.list,
  ValueKind.hash,
  ValueKind.set,
  ValueKind.zset,
]);

/** Reads the keys of slots that move to another node, and what changes in them meanwhile. */
export class SlotReader implements SlotSource, KeyObserver {
  /** FLUSHDB or FLUSHALL has run. The batches do not say so, so the migration has to end. */
  isFlushed = false;
  /** Bytes of the last batch that are sent because of writes. */
  causedBytes = 0;
  readonly #server: LoadingServer;
  readonly #keysInTransit: KeysInTransit;
  readonly #slots: SlotSet;
  /** In ascending order. Those before {@link #position} are copied. */
  readonly #order: readonly number[];
  #position = 0;
  #batch: KeyBatchWriter | null = null;
  /** The memory of the values in the batch, and its limit. Compression can hide much work in a short batch. */
  #readBytes = 0;
  #readBytesMax = 0;
  /** The collection that is being copied. */
  readonly #value: BufferCell = new BufferCell();
  /** Where the copy of the current slot goes on. At its beginning both are 0. */
  #database = 0;
  #cursor = 0n;
  #keysSent = 0;
  /** How many of the keys that the slots had at the start are not copied yet; null before the start. Further keys are due to writes. */
  #originalKeysLeft: number | null = null;
  /** Keys that the copy has passed when their batch had no room for them, each as its {@link keyName}. */
  #postponed: string[] = [];
  /** Keys that have changed since they were sent, by the same names. */
  readonly #changed = new ChangedKeys();
  /** Slots that were emptied since then. */
  readonly #emptied = new Set<number>();
  /** Large values that were not sent yet, by the same names. */
  readonly #large = new TextSet();
  /** Kept between calls, because a new iterator would pass all deleted entries again. */
  #nextLarge: Iterator<string, undefined> | null = null;
  readonly #followed: FollowedKeys;

  constructor(server: LoadingServer, keysInTransit: KeysInTransit, slots: SlotSet) {
    this.#server = server;
    this.#keysInTransit = keysInTransit;
    this.#slots = slots;
    this.#order = [...slots];
    this.#followed = new FollowedKeys(server, (name) => this.#changed.add(name));
    server.keyEvents.observe(this, true);
  }

  /** Changes are noted no more, and clients go on. */
  close(): void {
    this.#server.keyEvents.observe(this, false);
    this.#followed.clear();
    this.#changed.clear();
    this.releaseWrites();
  }

  // ---- what is left ------------------------------------------------------------------------------------------------

  get isBusy(): boolean {
    return this.#server.availability.isBusy;
  }

  get isCopied(): boolean {
    const { isUpToDate, waiting } = this.#followed;
    return this.#areSlotsRead && this.#large.size === 0 && waiting.size === 0 && isUpToDate;
  }

  get #areSlotsRead(): boolean {
    return this.#position === this.#order.length && this.#postponed.length === 0;
  }

  get keysSent(): number {
    return this.#keysSent + this.#followed.keysCopied;
  }

  get keysLeft(): number {
    let count = this.#changed.size + this.#large.size + this.#followed.keysLeft;
    if (this.#areSlotsRead) return count;
    count += this.#postponed.length;
    const slots = this.#order.slice(this.#position);
    for (const database of this.#server.databases) {
      if (database.size > 0) for (const slot of slots) count += database.countInSlot(slot);
    }
    return count;
  }

  get databaseCount(): number {
    const last = this.#server.databases.findLastIndex(
      (database) => database.size > 0 && this.#order.some((slot) => database.countInSlot(slot) > 0),
    );
    return Math.max(0, last) + 1;
  }

  /** Bytes of changes that wait to be sent. */
  get changesBytes(): number {
    return this.#followed.changesBytes + this.#changed.spilledBytes;
  }

  next(bytesMax: number): Uint8Array | null {
    this.#batch ??= new KeyBatchWriter(bytesMax);
    const batch = this.#batch;
    for (const slot of this.#emptied) batch.removeSlot(slot);
    this.#emptied.clear();
    this.#originalKeysLeft ??= this.keysLeft;
    this.#readBytes = 0;
    this.#readBytesMax = bytesMax;
    this.causedBytes = 0;
    const followed = this.#followed;
    const commandsMax = Math.min(bytesMax, COMMANDS_BYTES);
    while (!this.#isFull(batch) && (batch.length < commandsMax || followed.keysLeft === 0)) {
      if (followed.isInLongCommand) return this.#nextOfLongCommand(batch);
      const { length } = batch;
      const added = this.#addNext(batch);
      if (added === null) break;
      if (added === 'change') this.causedBytes += batch.length - length;
    }
    const bytes = batch.take();
    // The entry that returns to database 0 belongs to the entries before it.
    if (bytes !== null && bytes.length - this.causedBytes <= SELECT_BYTES) {
      this.causedBytes = bytes.length;
    }
    return bytes;
  }

  #nextOfLongCommand(batch: KeyBatchWriter): Uint8Array | null {
    const { isInFirstCopy } = this.#followed;
    const bytes = this.#followed.nextOfLongCommand(batch).take();
    if (!isInFirstCopy) this.causedBytes = bytes?.length ?? 0;
    return bytes;
  }

  #isFull(batch: KeyBatchWriter): boolean {
    return Math.max(batch.length, this.#readBytes) >= this.#readBytesMax;
  }

  /** The first batches are small, because the target may not have compiled its code yet. A whole collection would stall it. */
  #exceedsBatch(kind: ValueKind, sizeBytes: number): boolean {
    return sizeBytes > this.#readBytesMax && DIVISIBLE_KINDS.has(kind);
  }

  /** Returns why the next entries are sent, or null if the target has been sent everything. */
  #addNext(batch: KeyBatchWriter): 'firstCopy' | 'change' | null {
    const followed = this.#followed;
    const { isInFirstCopy } = followed;
    // Commands that wait were executed before the other keys became what they are now.
    if (followed.next(batch)) return isInFirstCopy ? 'firstCopy' : 'change';
    // Many changed keys do not wait for the end of the copy, so that their names do not pile up.
    if (!this.#areSlotsRead && this.#changed.spilledBytes === 0) {
      const name = this.#postponed.pop();
      if (name === undefined) this.#copy(batch);
      else this.#add(batch, name, 'firstCopy');
      return (this.#originalKeysLeft ?? 0) >= 0 ? 'firstCopy' : 'change';
    }
    if (followed.waiting.size > 0) {
      for (const name of followed.waiting) {
        followed.waiting.delete(name);
        this.#add(batch, name, 'follow');
        if (this.#isFull(batch)) break;
      }
      return 'change';
    }
    if (this.#large.size > 0 && this.#changed.spilledBytes === 0) {
      this.#nextLarge ??= this.#large[Symbol.iterator]();
      this.#add(batch, this.#nextLarge.next().value as string, 'firstCopy');
      return 'firstCopy';
    }
    const name = this.#changed.shift();
    if (name === null) return null;
    if (!followed.has(name) && !this.#large.has(name)) this.#add(batch, name, 'change');
    return 'change';
  }

  #copy(batch: KeyBatchWriter): void {
    const { databases } = this.#server;
    const slot = this.#order[this.#position];
    if (databases[this.#database].countInSlot(slot) > 0) this.#copyPart(batch, slot);
    else this.#cursor = 0n;
    if (this.#cursor !== 0n) return;
    this.#database = (this.#database + 1) % databases.length;
    if (this.#database === 0) this.#position++;
  }

  #copyPart(batch: KeyBatchWriter, slot: number): void {
    const database = this.#server.databases[this.#database];
    batch.select(this.#database);
    // At time 0 no key has expired. The target gets such keys and then their deletion, as a replica does.
    this.#cursor = database.scanSlot(slot, this.#cursor, KEYS_PER_STEP, 0, (entry) => {
      const { keyBytes, keyStart, keyEnd, valueBytes, valueStart, valueEnd, expireAtMs } = entry;
      this.#originalKeysLeft!--;
      const sizeBytes = this.#server.payloads.types
        .of(entry.kind)
        .size(valueBytes, valueStart, valueEnd);
      const isLarge = isLargeValue(entry.kind, sizeBytes);
      if (isLarge || this.#isFull(batch) || this.#exceedsBatch(entry.kind, sizeBytes)) {
        const name = keyName(this.#database, latin1(keyBytes, keyStart, keyEnd));
        if (isLarge) this.#large.add(name);
        else this.#postponed.push(name);
        return;
      }
      this.#readBytes += KEY_BYTES;
      if (entry.kind === ValueKind.string) {
        batch.addString(keyBytes, keyStart, keyEnd, valueBytes, valueStart, valueEnd, expireAtMs);
      } else {
        this.#readBytes += sizeBytes;
        this.#value.show(valueBytes, valueStart, valueEnd);
        const payload = this.#server.payloads.dump(entry.kind, this.#value);
        batch.addCollection(keyBytes, keyStart, keyEnd, payload, expireAtMs);
      }
      this.#keysSent++;
    });
  }

  /** Adds a key as it is now. After `follow`, commands change it whatever its size. */
  #add(batch: KeyBatchWriter, name: string, purpose: 'firstCopy' | 'change' | 'follow'): void {
    this.#changed.delete(name);
    this.#large.delete(name);
    const { database: number, key: text } = splitKeyName(name);
    const database = this.#server.databases[number];
    const key = latin1Bytes(text);
    batch.select(number);
    const { length } = key;
    const isFound = this.#peek(database, key);
    const { foundKind, foundBytes, foundStart, foundEnd, foundExpireAtMs } = database;
    const { payloads } = this.#server;
    const sizeBytes = isFound
      ? payloads.types.of(foundKind).size(foundBytes, foundStart, foundEnd)
      : 0;
    if (isLargeValue(foundKind, sizeBytes)) {
      // No key is followed while the slots are read. The copy could pass it later, and end that at the target.
      if (this.#areSlotsRead) this.#followed.copy(batch, number, key, purpose === 'firstCopy');
      else this.#large.add(name);
      return;
    }
    if (purpose === 'firstCopy' && this.#exceedsBatch(foundKind, sizeBytes)) {
      this.#followed.copyOnce(batch, number, key);
      return;
    }
    this.#keysSent++;
    this.#readBytes += KEY_BYTES;
    if (!isFound) batch.removeKey(key, 0, length);
    else if (foundKind === ValueKind.string) {
      batch.addString(key, 0, length, foundBytes, foundStart, foundEnd, foundExpireAtMs);
    } else {
      this.#readBytes += sizeBytes;
      batch.addCollection(key, 0, length, payloads.dumpFound(database), foundExpireAtMs);
    }
    if (purpose === 'follow') this.#followed.follow(batch, number, key);
  }

  /** Looks a key up without touching it. Like the scan of a slot, it finds an expired key and does not delete it. */
  #peek(database: Database, key: Uint8Array): boolean {
    const { keyspace, ports } = this.#server;
    const { expiredKeys } = keyspace;
    const { touchOnFind } = database;
    keyspace.expiredKeys = 'keep';
    database.touchOnFind = false;
    const isFound = database.find(keySlot(key), key, 0, key.length, ports.clock.wallMs());
    keyspace.expiredKeys = expiredKeys;
    database.touchOnFind = touchOnFind;
    return isFound;
  }

  startOver(): void {
    this.#position = 0;
    this.#database = 0;
    this.#cursor = 0n;
    this.#originalKeysLeft = null;
    this.#postponed = [];
    this.#changed.clear();
    this.#emptied.clear();
    this.#large.clear();
    this.#followed.clear();
  }

  // ---- changes -----------------------------------------------------------------------------------------------------

  /** Whether any key of the slot may have been sent. The copy is in ascending order. */
  #isSent(slot: number): boolean {
    if (!this.#slots.has(slot)) return false;
    const current = this.#order[this.#position] ?? Number.POSITIVE_INFINITY;
    return slot < current || (slot === current && (this.#database > 0 || this.#cursor !== 0n));
  }

  keyChanged(bytes: Uint8Array, start: number, end: number, database = 0): void {
    const slot = keySlotOfRange(bytes, start, end);
    if (!this.#isSent(slot)) return;
    const name = keyName(database, latin1(bytes, start, end));
    if (!this.#followed.has(name) && !this.#large.has(name)) this.#changed.add(name);
  }

  slotEmptied(slot: number): void {
    if (!this.#isSent(slot)) return;
    this.#emptied.add(slot);
    this.#followed.slotEmptied(slot);
  }

  allEmptied(): void {
    this.isFlushed = true;
    this.#followed.clear();
  }

  // ---- clients -----------------------------------------------------------------------------------------------------

  holdWrites(): void {
    this.#keysInTransit.holdSlots(this.#slots);
  }

  /** The target may take the slots from now on. Reads wait as well, until {@link releaseWrites}. */
  holdReads(): void {
    this.#keysInTransit.grantSlots(this.#slots);
  }

  releaseWrites(): void {
    const { waiting } = this.#server;
    const keysInTransit = this.#keysInTransit;
    if (keysInTransit.releaseSlots(this.#slots)) waiting.release('transit');
  }
}
