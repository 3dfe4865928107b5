// Hot path: a key during one call of a handler; bench in apps/node/bench/bloom.bench.ts.
//
// Edits of the stored value happen in place, and the edit log can undo them. Everything else waits here until the handler has succeeded:
// a new value, a deletion, an expiry.

import { releaseTrees } from '@slotmesh/collections';
import { CommandError, type ValueType, type WritableKey } from '@slotmesh/extension';
import { copyBytes, type ExpiryTime, NO_EXPIRY, ValueKind } from '@slotmesh/keyspace';
import { copyOf } from '../bytes/bytes.ts';
import type { CommandBuffer } from '../bytes/command-buffer.ts';
import { KeyEventClass } from '../data/context.ts';
import { WRONG_TYPE } from '../data/errors.ts';
import { deleteKey, findForRead, findForWrite } from '../data/lookup.ts';
import type { DataType } from '../data/registry/data-type.ts';
import { Rebuilder } from '../data/registry/rebuilder.ts';
import { BlobValue, isBytes, type ValueOwner } from './blob-value.ts';
import type { CallScope } from './call-scope.ts';
import { beginPatch, patchesOf } from './patch.ts';
import { requireStack } from './stack-reserve.ts';
import { findAgain, StoredCell } from './stored-cell.ts';

/** What an edit adds to a command, beside its bytes. */
const BYTES_PER_ARGUMENT = 8;

export class OpenKey implements WritableKey, ValueOwner {
  readonly argument: number;
  isWritable: boolean;
  /** The value in the database, once the handler has opened it. */
  stored: BlobValue | null = null;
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
  /** The edits of the stored value, for replicas. Null: they get the command, or the whole value. */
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
    this.#lookUp();
    return this.#expireAtMs === NO_EXPIRY ? null : Number(this.#expireAtMs);
  }

  read(type: ValueType): BlobValue | null {
    if (!this.#holds(this.#registered(type).kind)) return null;
    if (this.#newValue !== null) return this.#newValue;
    const scope = this.#scope;
    this.stored ??= new BlobValue(scope.context.collections, new StoredCell(scope, this.argument));
    if (this.stored.isPartial) throw new CommandError('ERR the value has not arrived completely');
    return this.stored;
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
    // A replica that has loaded the value from an `rdb` format may have other bytes, to which these edits would not apply.
    if (!this.#scope.isRepeatable && type.rdb === undefined && this.#scope.context.isPropagated) {
      this.#patch = beginPatch(new Rebuilder(this.name), this.#registered(type));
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
    if (this.#lookUp() === null || time === this.#expireAtMs) return;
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
    if (value !== this.stored) return;
    this.#isEdited = true;
    scope.edits.add(this.argument, value, start, end, length);
  }

  afterChange(value: BlobValue, start: number, end: number, length: number): void {
    const patch = this.#patch;
    if (patch === null || value !== this.stored) return;
    if (patch.length + patch.count * BYTES_PER_ARGUMENT + length > value.length) this.#patch = null;
    else {
      const bytes = value.slice(start, start + length);
      patch.integer(start).integer(end).bytes(bytes, 0, length);
    }
  }

  // ---- after the handler -----------------------------------------------------------------------------------------

  get isTorn(): boolean {
    return this.stored?.isTorn === true || this.#newValue?.isTorn === true;
  }

  /** The extension whose value the handler has written to this key, if any. */
  get writtenExtension(): string | undefined {
    if (!this.#isEdited && this.#newValue === null) return undefined;
    return this.#scope.context.server.types.of(this.#kind!).extension;
  }

  /** Forgets what the handler has written, and closes its values. The edit log keeps the edits of the stored value. */
  dropValue(): void {
    const value = this.#newValue;
    if (value !== null) {
      releaseTrees(this.#scope.context.collections.blocks, value.cell.bytes, value.cell.start);
      value.close();
    }
    this.stored?.close();
    this.#newValue = null;
    this.#newString = null;
    this.#patch = null;
    this.#isEdited = false;
  }

  /** Sends commands with the effects of the handler. To be called before {@link commit}, which may move the stored value. */
  propagateEffects(): void {
    if (!this.#isChanged) return;
    const { context } = this.#scope;
    const out = new Rebuilder(this.name, context.replacement);
    const value = this.#newValue ?? (this.#isEdited ? this.stored : null);
    const string = this.#newString;
    if (this.#isDeleted) context.propagate(out.begin('DEL'));
    if (string !== null) {
      context.propagate(out.begin('SET').bytes(string, 0, string.length).word('KEEPTTL'));
    } else if (value !== null) {
      const type = context.server.types.of(this.#kind!);
      const patches = this.#patch === null ? patchesOf(value, out, type) : [this.#patch];
      for (const patch of patches) context.propagate(patch);
    }
    if (!this.#isExpiryChanged) return;
    if (this.#expireAtMs === NO_EXPIRY) context.propagate(out.begin('PERSIST'));
    else context.propagate(out.begin('PEXPIREAT').integer(this.#expireAtMs));
  }

  /** Stores and announces the changes. */
  commit(event: string | null): void {
    if (!this.#isChanged) return;
    const { context, args } = this.#scope;
    if (!this.#existed) context.creating(args, this.argument);
    this.#store();
    if (event === null) context.touched(args, this.argument);
    else context.changed(args, this.argument, KeyEventClass.module, event);
  }

  get #isChanged(): boolean {
    const isReplaced = this.#newValue !== null || this.#newString !== null;
    return this.#isEdited || isReplaced || this.#isDeleted || this.#isExpiryChanged;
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
