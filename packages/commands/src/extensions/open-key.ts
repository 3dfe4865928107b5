// Hot path: a key during one call of a handler; bench in apps/node/bench/bloom.bench.ts.
//
// Edits of the stored value happen in place, and the edit log can undo them. Everything else waits here until the handler has succeeded:
// a new value, a deletion, an expiry. Before the handler runs a command on the key, all of that is stored, and the undo log takes over.

import { releaseTrees } from '@slotmesh/collections';
import type { Command } from '@slotmesh/command-table';
import { CommandError, type ValueType, type WritableKey } from '@slotmesh/extension';
import { copyBytes, type ExpiryTime, NO_EXPIRY, ValueKind } from '@slotmesh/keyspace';
import type { Arguments } from '@slotmesh/resp';
import { copyOf } from '../bytes/bytes.ts';
import type { CommandBuffer } from '../bytes/command-buffer.ts';
import { KeyEventClass } from '../data/context.ts';
import { HalfChangedError, WRONG_TYPE } from '../data/errors.ts';
import { deleteKey, findForRead, findForWrite } from '../data/lookup.ts';
import type { DataType } from '../data/registry/data-type.ts';
import { replicaRefusal } from '../data/registry/module-format.ts';
import { Rebuilder } from '../data/registry/rebuilder.ts';
import { BlobValue, isBytes, LOADER, type ValueOwner } from './blob-value.ts';
import type { CallScope } from './call-scope.ts';
import { EDITS } from './edit-log.ts';
import { beginPatch, patchesOf } from './patch.ts';
import { saveElements } from './saved-elements.ts';
import { requireStack } from './stack-reserve.ts';
import { findAgain, StoredCell } from './stored-cell.ts';
import { invalidText, isValid, needsUpgrade } from './validity.ts';

/** What an edit adds to a command, beside its bytes. */
const BYTES_PER_ARGUMENT = 8;

export class OpenKey implements WritableKey, ValueOwner {
  readonly argument: number;
  isWritable: boolean;
  /** The value in the database, once the handler has opened it. */
  #stored: BlobValue | null = null;
  /** The same in the present layout, if its type has upgraded it. */
  #upgraded: BlobValue | null = null;
  /** The undo log can restore the key, so the edit log need not. */
  #isSaved = false;
  /** Such a value has no elements that expire, so a read cannot change it. */
  #hasSavedElements = false;
  readonly #scope: CallScope;
  /** As the handler sees the key. Null: it does not exist. Undefined: it has not been looked up. */
  #kind: ValueKind | null | undefined = undefined;
  #expireAtMs: ExpiryTime = NO_EXPIRY;
  #existed = false;
  #isDeleted = false;
  #isEdited = false;
  #isExpiryChanged = false;
  #newValue: BlobValue | null = null;
  #newString: Uint8Array | null = null;
  /** The edits of the stored value, for replicas. Null: they get the whole value, unless they get the command. */
  #patch: CommandBuffer | null = null;

  constructor(scope: CallScope, argument: number, isWritable: boolean) {
    this.#scope = scope;
    this.argument = argument;
    this.isWritable = isWritable;
  }

  // ---- for the handler -------------------------------------------------------------------------------------------

  get name(): Uint8Array {
    this.#requireOpen();
    return copyOf(this.#scope.args, this.argument);
  }

  get type(): string | null {
    const kind = this.#lookUp();
    return kind === null ? null : this.#scope.context.server.types.names[kind];
  }

  get expireAtMs(): number | null {
    return this.#lookUp() === null || this.#expireAtMs === NO_EXPIRY
      ? null
      : Number(this.#expireAtMs);
  }

  read(type: ValueType): BlobValue | null {
    const { kind, declared } = this.#registered(type);
    if (!this.#holds(kind)) return null;
    if (this.#newValue !== null) return this.#newValue;
    const stored = this.openStored();
    if (stored.isPartial) throw new CommandError('ERR the value has not arrived completely');
    if (!needsUpgrade(declared!, stored.version)) return stored;
    this.#upgraded ??= this.#upgrade(declared!, stored);
    return this.#upgraded;
  }

  /** A read stores nothing, because a replica's bytes have to stay those of its primary. */
  #upgrade(type: ValueType, old: BlobValue): BlobValue {
    const value = new BlobValue(this.#scope.context.collections, this.#scope.newCell(), LOADER);
    try {
      type.upgrade!(old, value, old.version);
      value.owner = null;
      if (isValid(type, value, type.version!)) return value;
      throw new TypeError(`${invalidText(type)} that upgrade has made from version ${old.version}`);
    } catch (error) {
      this.#discard(value);
      throw error;
    }
  }

  getString(): Uint8Array | null {
    if (!this.#holds(ValueKind.string)) return null;
    if (this.#newString !== null) return this.#newString.slice();
    findAgain(this.#scope, this.argument);
    const { foundBytes, foundStart, foundEnd } = this.#scope.context.database;
    return copyBytes(foundBytes, foundStart, foundEnd);
  }

  edit(type: ValueType): BlobValue | null {
    this.#requireWritable();
    const value = this.read(type);
    if (value === null || value.owner !== null) return value;
    value.owner = this;
    if (value === this.#upgraded) {
      this.#newValue = value;
      this.#upgraded = null;
    } else if (this.#scope.context.isPropagated) {
      const registered = this.#registered(type);
      const { rdb, version = 0 } = registered.declared!;
      // A replica that has loaded the value from an `rdb` format may have other bytes, to which these edits would not apply.
      if (rdb === undefined)
        this.#patch = beginPatch(new Rebuilder(this.name), registered, version);
    }
    return value;
  }

  create(type: ValueType, length = 0): BlobValue {
    this.#requireWritable();
    const { kind } = this.#registered(type);
    this.#holds(kind);
    const value = new BlobValue(this.#scope.context.collections, this.#scope.newCell(), this);
    value.resize(length);
    this.dropValue();
    this.#kind = kind;
    this.#newValue = value;
    return value;
  }

  setString(value: Uint8Array | string): void {
    this.#requireWritable();
    this.#holds(ValueKind.string);
    if (typeof value !== 'string' && !isBytes(value)) {
      throw new TypeError('setString takes a Uint8Array or a string');
    }
    const bytes = isBytes(value)
      ? copyBytes(value, 0, value.length)
      : new TextEncoder().encode(value);
    this.#scope.resize(this.#newString?.length ?? 0, bytes.length);
    this.#kind = ValueKind.string;
    this.#newString = bytes;
  }

  expireAt(timeMs: number | null): void {
    this.#requireWritable();
    const time = timeMs === null ? NO_EXPIRY : Math.max(1, Math.ceil(timeMs));
    if (!Number.isSafeInteger(time)) throw new CommandError('ERR invalid expire time');
    this.#lookUp();
    if (time === this.#expireAtMs) return;
    this.#expireAtMs = time;
    this.#isExpiryChanged = true;
  }

  delete(): boolean {
    this.#requireWritable();
    if (this.#lookUp() === null) return false;
    this.dropValue();
    this.#kind = null;
    this.#expireAtMs = NO_EXPIRY;
    this.#isExpiryChanged = false;
    this.#isDeleted = this.#existed;
    return true;
  }

  #lookUp(): ValueKind | null {
    this.#requireOpen();
    if (this.#kind !== undefined) return this.#kind;
    const { context, args } = this.#scope;
    const { database } = context;
    this.#existed = this.isWritable
      ? findForWrite(context, args, this.argument)
      : findForRead(context, args, this.argument);
    this.#scope.foundArgument = this.argument;
    if (this.#existed) this.#expireAtMs = database.foundExpireAtMs;
    this.#kind = this.#existed ? database.foundKind : null;
    return this.#kind;
  }

  /** False if the key does not exist. Throws if it has another kind. */
  #holds(kind: ValueKind): boolean {
    const found = this.#lookUp();
    if (found !== null && found !== kind) throw new CommandError(WRONG_TYPE);
    return found !== null;
  }

  #registered({ name }: ValueType): DataType {
    const type = this.#scope.context.server.types.named(name);
    if (type?.extension === undefined) throw new TypeError(`no extension lists the type ${name}`);
    return type;
  }

  #requireOpen(): void {
    if (this.#scope.isClosed) throw new TypeError('the key belongs to a call that has ended');
  }

  #requireWritable(): void {
    if (!this.isWritable) throw new TypeError('the key is not declared with arg.writableKey()');
  }

  // ---- edits -----------------------------------------------------------------------------------------------------

  beforeChange(value: BlobValue, start: number, end: number, length: number): void {
    const scope = this.#scope;
    requireStack(scope.editCount++);
    if (length !== end - start) scope.resize(value.length, value.length + length - (end - start));
    if (value !== this.#stored) return;
    this.#isEdited = true;
    if (!this.#isSaved) EDITS.add(this.argument, value, start, end, length);
  }

  afterChange(value: BlobValue, start: number, end: number, length: number): void {
    const patch = this.#patch;
    if (patch === null || value !== this.#stored) return;
    if (patch.length + patch.count * BYTES_PER_ARGUMENT + length > value.length) this.#patch = null;
    else {
      const bytes = value.slice(start, start + length);
      patch.integer(start).integer(end).bytes(bytes, 0, length);
    }
  }

  // ---- commands of the handler -----------------------------------------------------------------------------------

  /** A command is about to use the key. It has to see the handler's changes, and the handler has to see those of the command. */
  lendToCommand(command: Command, args: Arguments, mayChange: boolean): void {
    const scope = this.#scope;
    const isChanged = this.#isChanged;
    if (isChanged) this.admit();
    if (mayChange || isChanged) scope.openUndoLevel();
    if (scope.hasUndoLevel && !this.#isSaved) {
      if (isChanged) this.#save(true);
      else if (mayChange && saveElements(scope, this.argument, command, args))
        this.#hasSavedElements = true;
      else if (mayChange || !this.#hasSavedElements) this.#save(mayChange);
      scope.foundArgument = 0;
    }
    if (this.#kind === undefined) return;
    if (mayChange && this.#isExpiryChanged && !this.hasNewExpiry) {
      throw new TypeError('call expireAt after the command that creates the key');
    }
    if (!mayChange && !isChanged && (this.#stored !== null || this.#kind === null)) return;
    try {
      if (scope.context.isPropagated) this.propagateEffects();
      this.commit();
    } catch (thrown) {
      throw new HalfChangedError(scope.context.command.fullName, thrown);
    }
    this.dropValue();
    this.#stored = null;
    this.#kind = undefined;
    this.#expireAtMs = NO_EXPIRY;
    this.#isDeleted = false;
    this.#isExpiryChanged = false;
  }

  #save(mayChange: boolean): void {
    const { context, args } = this.#scope;
    const i = this.argument;
    const key = {
      slot: context.slotOf(args, i),
      bytes: args.buffer,
      start: args.starts[i],
      end: args.ends[i],
    };
    context.server.undo.save(context.session.database, key, mayChange, context.nowMs);
    this.#isSaved = mayChange;
  }

  belongsTo(scope: CallScope): boolean {
    return this.#scope === scope;
  }

  // ---- after the handler -----------------------------------------------------------------------------------------

  get isTorn(): boolean {
    return this.#stored?.isTorn === true || this.#newValue?.isTorn === true;
  }

  /** The key has to hold a value of an extension. */
  openStored(): BlobValue {
    const scope = this.#scope;
    this.#stored ??= new BlobValue(scope.context.collections, new StoredCell(scope, this.argument));
    return this.#stored;
  }

  /** The undo log has put the saved value back, in another place. */
  forgetRestored(): void {
    if (!this.#isSaved) return;
    this.#stored?.close();
    this.#stored = null;
  }

  get hasNewExpiry(): boolean {
    return this.#isExpiryChanged && this.#kind !== null;
  }

  get #writtenValue(): BlobValue | null {
    return this.#newValue ?? (this.#isEdited ? this.#stored : null);
  }

  /** The type of the extension's value that the handler has written to this key, if any. */
  get writtenType(): ValueType | undefined {
    if (this.#writtenValue === null) return undefined;
    return this.#scope.context.server.types.of(this.#kind!).declared;
  }

  /** Throws if the written value is invalid, or if a replica could not take it. */
  admit(): void {
    const value = this.#writtenValue;
    if (value === null) return;
    const { context, isRepeatable } = this.#scope;
    const { types, replication, availability } = context.server;
    const type = types.of(this.#kind!);
    const declared = type.declared!;
    const { version = 0 } = declared;
    // A file may have a value that a later command makes valid again.
    const isOfFile = availability.replaySession !== null;
    if (!isOfFile && !isValid(declared, value, version, value === this.#stored)) {
      throw new TypeError(`${invalidText(declared)} that the handler has written`);
    }
    const refusal = replicaRefusal(replication, type, version, !isRepeatable);
    if (refusal !== null) throw new CommandError(refusal);
  }

  /** The written value, with the version of its type. */
  #stampedValue(): BlobValue | null {
    const value = this.#writtenValue;
    if (value !== null) value.version = this.writtenType?.version ?? 0;
    return value;
  }

  /** Forgets what the handler has written, and closes its values. The edit log keeps the edits of the stored value. */
  dropValue(): void {
    if (this.#newValue !== null) this.#discard(this.#newValue);
    if (this.#upgraded !== null) this.#discard(this.#upgraded);
    this.#upgraded = null;
    this.#stored?.close();
    this.#newValue = null;
    this.#newString = null;
    this.#patch = null;
    this.#isEdited = false;
  }

  #discard(value: BlobValue): void {
    releaseTrees(this.#scope.context.collections.blocks, value.cell.bytes, value.cell.start);
    value.close();
  }

  /** Sends commands with the effects of the handler. To be called before {@link commit}, which may move the stored value. */
  propagateEffects(): void {
    if (!this.#isChanged) return;
    const { context } = this.#scope;
    const out = new Rebuilder(this.name, context.replacement);
    const value = this.#stampedValue();
    const string = this.#newString;
    if (this.#isDeleted) context.propagate(out.begin('DEL'));
    if (string !== null) {
      context.propagate(out.begin('SET').bytes(string, 0, string.length).word('KEEPTTL'));
    } else if (value !== null) {
      const type = context.server.types.of(this.#kind!);
      const patches = this.#patch === null ? patchesOf(value, out, type) : [this.#patch];
      for (const patch of patches) context.propagate(patch);
    }
    this.propagateExpiry();
  }

  propagateExpiry(): void {
    if (!this.hasNewExpiry) return;
    const { context } = this.#scope;
    const out = new Rebuilder(this.name, context.replacement);
    if (this.#expireAtMs === NO_EXPIRY) context.propagate(out.begin('PERSIST'));
    else context.propagate(out.begin('PEXPIREAT').integer(this.#expireAtMs));
  }

  /** Stores and announces the changes. */
  commit(): void {
    if (!this.#isChanged) return;
    const { context, args, event } = this.#scope;
    this.#stampedValue();
    if (!this.#existed) context.creating(args, this.argument);
    this.#store();
    this.#scope.foundArgument = 0;
    if (event === null) context.touched(args, this.argument);
    else context.changed(args, this.argument, KeyEventClass.module, event);
  }

  get #isChanged(): boolean {
    const isReplaced = this.#newValue !== null || this.#newString !== null;
    return this.#isEdited || isReplaced || this.#isDeleted || this.hasNewExpiry;
  }

  #store(): void {
    const { context, args } = this.#scope;
    const { database } = context;
    const slot = context.slotOf(args, this.argument);
    const { buffer } = args;
    const from = args.starts[this.argument];
    const to = args.ends[this.argument];
    const string = this.#newString;
    const time = this.#expireAtMs;
    if (this.#newValue !== null) {
      const { bytes, start, end } = this.#newValue.cell;
      database.setCollection(slot, buffer, from, to, this.#kind!, bytes, start, end, time);
      this.#newValue.close();
      this.#newValue = null;
    } else if (string !== null) {
      database.setValue(slot, buffer, from, to, string, 0, string.length, time);
    } else if (this.#isDeleted) deleteKey(context, args, this.argument);
    else if (this.#isExpiryChanged) database.setExpiry(slot, buffer, from, to, time, context.nowMs);
  }
}
