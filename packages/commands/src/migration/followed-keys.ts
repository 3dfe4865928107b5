// Large values on their way to another node. Such a key is followed: the target gets the value as it is at one moment, in commands with a
// few elements or a piece of a string each, and then every command that has changed it since, as a replica does. So no step takes longer
// for a larger value, and a change costs what its command costs.
//
// A command that names several keys can be repeated only if the target has the keys that it reads as they were before it. So if a followed key
// is changed by a command that reads others, these are followed as well, whatever their size. LMOVE and SMOVE do not need that:
// they are repeated as a removal and an addition.
//
// Commands that overwrite their keys, and MOVE and COPY to another database, are not repeated: the keys that they change are sent again.

import { BufferCell, type Collections, releaseTrees, shareTrees } from '@slotmesh/collections';
import { type Command, FoundKeys, findKeys } from '@slotmesh/command-table';
import { keySlot } from '@slotmesh/crc16-slots';
import { copyBytes, type ExpiryTime, HeldValue, NO_EXPIRY, ValueKind } from '@slotmesh/keyspace';
import { TextSet } from '@slotmesh/machine/internal';
import type { Arguments } from '@slotmesh/resp';
import { KeyBatchWriter } from '@slotmesh/slot-migration';
import { latin1, latin1Of } from '../bytes/bytes.ts';
import { CommandBuffer } from '../bytes/command-buffer.ts';
import { Rebuilder } from '../data/registry/rebuilder.ts';
import { LongCommand } from '../dataset/long-command.ts';
import { targetDatabase } from '../services/named-databases.ts';
import type { ChangeListener } from '../services/propagation/change-feed.ts';
import { keyName, slotOfName } from '../sessions/sessions-by-name.ts';
import type { LoadingServer } from './batch-loader.ts';
import { stringCommands } from './large-strings.ts';

/** Changes that wait to be sent may take this much memory, as during a pause. Above it the values are sent again. */
const CHANGES_BYTES_MAX = 128 * 1024 * 1024;
/**
 * Commands of so many bytes are sent together. The target needs up to half a millisecond for them, and serves its clients before the next
 * ones.
 */
export const COMMANDS_BYTES: number = 2 * 1024;
/** A longer command is put together in steps, as a batch of its own. */
const COMMAND_BYTES_MAX = 1024 * 1024;

/** A value of which the target does not have all parts. */
interface Copy {
  readonly database: number;
  readonly slot: number;
  readonly key: Uint8Array;
  /** The value as it was when the copy began. The blocks of a collection are shared. */
  readonly value: Uint8Array | HeldValue;
  readonly commands: Generator<Arguments>;
  /** No write has caused this copy. */
  readonly isFirst: boolean;
  /** The batch of a long command, and the steps that are left to fill it. */
  long: { readonly batch: KeyBatchWriter; readonly steps: Generator<void> } | null;
}

export class FollowedKeys implements ChangeListener {
  /** Keys that are to be followed from the same moment on. All names are those of {@link keyName}. */
  readonly waiting: TextSet = new TextSet();
  readonly #server: LoadingServer;
  readonly #dropped: (name: string) => void;
  readonly #names = new TextSet();
  /** The readers and the command of the first copy. */
  readonly #collections: Collections;
  readonly #command = new LongCommand();
  #copies: Copy[] = [];
  /** The memory of strings that only their copies need. */
  readonly #strings = { heldBytes: 0 };
  /** What has happened to the keys since they are followed, the oldest part first. Sent when no copy is left. */
  #changes: Uint8Array[] = [];
  #changesBytes = 0;
  readonly #latest = new KeyBatchWriter(COMMANDS_BYTES);
  readonly #found = new FoundKeys();
  readonly #half = new CommandBuffer();
  /** The target has had everything since the last copy began. */
  isUpToDate = true;
  /** Copies that the target has been sent completely. */
  keysCopied = 0;

  /** `dropped` is called with the name of a key that is not followed any more, so that the target is told what it is now. */
  constructor(server: LoadingServer, dropped: (name: string) => void) {
    this.#server = server;
    this.#dropped = dropped;
    this.#collections = server.keyspace.collections.withOwnReaders();
  }

  /** Whether a key is followed, or will be. */
  has(name: string): boolean {
    return this.#names.has(name) || this.waiting.has(name);
  }

  /** Keys that have something to send, where all changes count as one. */
  get keysLeft(): number {
    return this.waiting.size + this.#copies.length + (this.changesBytes > 0 ? 1 : 0);
  }

  /** Bytes of the changes that wait to be sent. */
  get changesBytes(): number {
    return this.#changesBytes + this.#latest.length;
  }

  /** Whether {@link next} continues a copy that no write has caused. */
  get isInFirstCopy(): boolean {
    return this.#copies[0]?.isFirst === true;
  }

  /** Whether {@link nextOfLongCommand} comes next, in place of {@link next}. */
  get isInLongCommand(): boolean {
    return (this.#copies[0]?.long ?? null) !== null;
  }

  // ---- sending -----------------------------------------------------------------------------------------------------

  /** Follows a key that the target has as it is now. The batch has selected its database. */
  follow(batch: KeyBatchWriter, database: number, key: Uint8Array): void {
    if (this.#names.size === 0) this.#server.feed.listen(this, true);
    this.#names.add(keyName(database, latin1(key)));
    batch.followKey(key, 0, key.length);
  }

  /** Follows a key that holds a large value: the one that its database has found last. */
  copy(batch: KeyBatchWriter, database: number, key: Uint8Array, isFirst: boolean): void {
    this.#beginCopy(batch, database, key, isFirst);
    this.follow(batch, database, key);
  }

  /** Like a first {@link copy}, but no changes follow. The caller sends the key again if it changes. */
  copyOnce(batch: KeyBatchWriter, database: number, key: Uint8Array): void {
    this.#beginCopy(batch, database, key, true);
    batch.followKey(key, 0, key.length);
  }

  #beginCopy(batch: KeyBatchWriter, database: number, key: Uint8Array, isFirst: boolean): void {
    const { foundKind, foundBytes, foundStart, foundEnd, foundExpireAtMs } =
      this.#server.databases[database];
    let value: Uint8Array | HeldValue;
    if (foundKind === ValueKind.string) {
      this.#server.keyspace.snapshotMemory?.holders.add(this.#strings);
      value = new HeldValue(foundBytes, foundEnd, this.#strings);
    } else {
      shareTrees(this.#collections.blocks, foundBytes, foundStart);
      value = copyBytes(foundBytes, foundStart, foundEnd);
    }
    const commands = this.#commandsFor(key, foundKind, value, foundExpireAtMs);
    this.#copies.push({ database, slot: keySlot(key), key, value, commands, isFirst, long: null });
    this.isUpToDate = false;
    batch.removeKey(key, 0, key.length);
  }

  *#commandsFor(
    key: Uint8Array,
    kind: ValueKind,
    value: Uint8Array | HeldValue,
    expireAtMs: ExpiryTime,
  ): Generator<Arguments> {
    const out = new Rebuilder(key, value instanceof HeldValue ? undefined : this.#command);
    if (value instanceof HeldValue) yield* stringCommands(value, out);
    else {
      const cell = new BufferCell();
      cell.show(value, 0, value.length);
      yield* this.#server.payloads.types.collectionOf(kind).rebuild(cell, out, this.#collections);
    }
    if (expireAtMs !== NO_EXPIRY) yield out.begin('PEXPIREAT').integer(expireAtMs);
  }

  /** Adds the next part to a batch. Returns false if there is nothing to send. */
  next(batch: KeyBatchWriter): boolean {
    const [copy] = this.#copies;
    if (copy !== undefined) {
      const step = copy.commands.next();
      if (step.done) {
        this.#copies.shift();
        this.#release(copy);
        this.keysCopied++;
      } else this.#addCommand(batch, copy, step.value);
      return true;
    }
    const part = this.#changes.shift();
    const changes = part ?? this.#latest.take();
    if (changes === null) {
      this.isUpToDate = true;
      return false;
    }
    if (part !== undefined) this.#changesBytes -= part.length;
    batch.addEntries(changes);
    return true;
  }

  #addCommand(batch: KeyBatchWriter, copy: Copy, command: Arguments): void {
    batch.select(copy.database);
    if (!(command instanceof LongCommand && command.isLong)) batch.addCommand(command);
    else if (command.length <= COMMAND_BYTES_MAX) batch.addCommand(command.whole());
    else {
      const own = new KeyBatchWriter(0);
      own.select(copy.database);
      copy.long = { batch: own, steps: own.addLongCommand(command.arguments) };
    }
  }

  /**
   * Does one step, and returns the batch to send: that of the long command once it is full. Until then `batch` gets an entry that
   * changes nothing, because the migration asks for more only while there is something to send.
   */
  nextOfLongCommand(batch: KeyBatchWriter): KeyBatchWriter {
    const [copy] = this.#copies;
    const long = copy.long!;
    if (batch.length === 0 && long.steps.next().done) {
      copy.long = null;
      return long.batch;
    }
    batch.select(copy.database);
    batch.followKey(copy.key, 0, copy.key.length);
    return batch;
  }

  #release(copy: Copy): void {
    if (copy.value instanceof HeldValue) copy.value.release();
    else releaseTrees(this.#collections.blocks, copy.value, 0);
  }

  // ---- changes -----------------------------------------------------------------------------------------------------

  commandFed(args: Arguments, database: number): void {
    const command = this.#server.names.forStreams.resolve(args);
    // The handler of these two has fed their halves.
    if (command === null || command.fullName === 'lmove' || command.fullName === 'rpoplpush')
      return;
    if (command.fullName !== 'smove') {
      this.#changedBy(command, args, database);
      return;
    }
    this.commandFed(this.#half.begin('SREM').argument(args, 1).argument(args, 3), database);
    this.commandFed(this.#half.begin('SADD').argument(args, 2).argument(args, 3), database);
  }

  #changedBy(command: Command, args: Arguments, database: number): void {
    const { databases } = this.#server;
    const found = this.#found;
    findKeys(command, args, found);
    const { count, positions, flags } = found;
    const target = targetDatabase(command, args, database, databases.length);
    if (target !== database) {
      this.#movedBetween(args, database, target);
      return;
    }
    let isChanged = false;
    let isRepeatable = true;
    // The command deletes or overwrites all its keys. The target need not be told of it before they are sent again.
    let isReplacing = true;
    for (let i = 0; i < count; i++) {
      const name = keyName(database, latin1Of(args, positions[i]));
      if (this.#names.has(name)) isChanged ||= !flags[i].startsWith('RO');
      else if (flags[i].includes('access')) isRepeatable = false;
      isReplacing &&= flags[i].startsWith('RM') || flags[i].startsWith('OW');
    }
    if (!isChanged) return;
    if (isRepeatable && !isReplacing) this.#latest.select(database);
    for (let i = 0; i < count; i++) {
      const name = keyName(database, latin1Of(args, positions[i]));
      if (isReplacing) {
        if (this.#names.delete(name)) this.#dropped(name);
      } else if (!isRepeatable) this.sendAgain(name);
      else if (!this.#names.has(name)) this.#replace(args, positions[i], name);
    }
    if (isRepeatable && !isReplacing) this.#add(args);
  }

  /** MOVE changes its one key in both databases. COPY changes its second key in `to`. */
  #movedBetween(args: Arguments, from: number, to: number): void {
    const { count, positions } = this.#found;
    const key = latin1Of(args, positions[count - 1]);
    for (const database of count === 1 ? [from, to] : [to]) {
      const name = keyName(database, key);
      if (this.#names.has(name)) this.sendAgain(name);
    }
  }

  /**
   * A command is about to be repeated that writes to a key that is not followed. The target may have an older value of another type there, so
   * it deletes the key, and gets it again afterwards.
   */
  #replace({ buffer, starts, ends }: Arguments, i: number, name: string): void {
    this.#latest.removeKey(buffer, starts[i], ends[i]);
    this.#latest.followKey(buffer, starts[i], ends[i]);
    this.#dropped(name);
  }

  #add(args: Arguments): void {
    const latest = this.#latest;
    latest.addCommand(args);
    if (latest.length < COMMANDS_BYTES) return;
    const part = latest.take()!.slice();
    this.#changes.push(part);
    this.#changesBytes += part.length;
    if (this.#changesBytes > CHANGES_BYTES_MAX) this.#beginAgain();
  }

  /** The target cannot be told what has happened to a key, so the key is sent again. */
  sendAgain(name: string): void {
    this.#names.delete(name);
    this.waiting.add(name);
  }

  /** More changes wait than memory allows. */
  #beginAgain(): void {
    this.#dropUnsent();
    for (const name of this.#names) this.#dropped(name);
    this.#names.clear();
  }

  #dropUnsent(): void {
    for (const copy of this.#copies) this.#release(copy);
    this.#copies = [];
    this.#changes = [];
    this.#changesBytes = 0;
    this.#latest.take();
  }

  /** All keys of a slot have been deleted. The target ignores the changes that are left when it hears of that. */
  slotEmptied(slot: number): void {
    for (const names of [this.#names, this.waiting]) {
      for (const name of names) if (slotOfName(name) === slot) names.delete(name);
    }
    for (const copy of this.#copies) if (copy.slot === slot) this.#release(copy);
    this.#copies = this.#copies.filter((copy) => copy.slot !== slot);
  }

  /** Follows no key any more. */
  clear(): void {
    this.#dropUnsent();
    this.#names.clear();
    this.waiting.clear();
    this.isUpToDate = true;
    this.#server.keyspace.snapshotMemory?.holders.delete(this.#strings);
    this.#server.feed.listen(this, false);
  }
}
