// Builds collections from an RDB file or from a payload of DUMP, outside of the keyspace. What is packed as this server stores it is copied as it
// is. The loader of the value's type adds everything else element by element.

import { writeBytes } from '@slotmesh/arena';
import { BufferCell, type Collections, Form, releaseTrees } from '@slotmesh/collections';
import { ValueKind } from '@slotmesh/keyspace';
import type {
  RdbCollectionVisitor,
  RdbGroupVisitor,
  RdbModule,
  RdbRange,
  RdbStreamFacts,
  RdbStreamId,
} from '@slotmesh/rdb';
import type {
  DataTypes,
  ElementLoader,
  ModuleLoad,
  ModuleLoader,
} from '../data/registry/data-type.ts';
import { lackOf, replicaRefusal } from '../data/registry/module-format.ts';
import type { ReplicationPort } from '../ports/replication-port.ts';

const INTSET_COUNT_AT = 4;

export class CollectionLoader implements RdbCollectionVisitor {
  readonly takesPacked = true;
  /** The value that was loaded last, for `setCollection`. Then the key owns its blocks. */
  readonly value: BufferCell = new BufferCell();
  kind: ValueKind = ValueKind.string;
  /** After {@link module} has refused a value: what the server lacks. Null if it has the type. */
  lack: string | null = null;

  readonly types: DataTypes;
  protected readonly collections: Collections;
  /** By kind. */
  readonly #loaders: (ElementLoader | ModuleLoader)[] = [];
  /** Packed elements that are read one by one. */
  readonly #packed: BufferCell = new BufferCell();
  /** The value has been created, and is open in the reader of its type. */
  #isOpen = false;

  constructor(types: DataTypes, collections: Collections) {
    this.types = types;
    this.collections = collections.withOwnReaders();
  }

  /** The blocks of the value belong to a key now. */
  release(): void {
    this.value.clear();
  }

  /** Gives up the value that was begun last. */
  discard(): void {
    // A value that was given up in the middle may have blocks to which it does not refer yet.
    if (this.#close() && this.kind !== ValueKind.string) {
      releaseTrees(this.collections.blocks, this.value.bytes, this.value.start);
    }
    this.value.clear();
  }

  /** Loads a value in the format of modules. Returns false if the server lacks its type, or if that refuses it. */
  module(stored: RdbModule): boolean {
    for (const load = this.moduleInSlices(stored); ; ) {
      const slice = load.next();
      if (slice.done) return slice.value;
    }
  }

  *moduleInSlices(stored: RdbModule): ModuleLoad {
    this.lack = lackOf(stored, this.types.named(stored.name));
    if (this.lack !== null) return false;
    this.begin(stored.name);
    const loader = this.#loaders[this.kind] as ModuleLoader;
    return (yield* loader.module(stored, this.value)) && !this.#isEmpty;
  }

  /** If a replica lacks the extension of the loaded value: discards the value, and returns the error. */
  refusalBy(replication: ReplicationPort | null): string | null {
    const type = this.types.of(this.kind);
    const refusal = replicaRefusal(replication, type, type.versionOf?.(this.value) ?? 0, false);
    if (refusal !== null) this.discard();
    return refusal;
  }

  begin(name: string): void {
    const type = this.types.named(name)!;
    this.kind = type.kind;
    this.#loaders[type.kind] ??= type.load(this.collections);
    this.value.clear();
  }

  end(): boolean {
    return this.#close();
  }

  // ---- the format decides which of these are called, and the loader of the collection has those --------------------

  listpack(bytes: Uint8Array, start: number, end: number, elements: number): void {
    this.#takePacked(Form.listpack, bytes, start, end, elements);
  }

  intset(bytes: Uint8Array, start: number, end: number): void {
    const at = start + INTSET_COUNT_AT;
    const count = bytes[at] | (bytes[at + 1] << 8) | (bytes[at + 2] << 16) | (bytes[at + 3] << 24);
    this.#takePacked(Form.intset, bytes, start, end, count >>> 0);
  }

  element(element: RdbRange): boolean {
    return this.#open().element!(element);
  }

  member(member: RdbRange, score: number): boolean {
    return this.#open().member!(member, score);
  }

  expectFields(count: number): void {
    this.#open().expectFields?.(count);
  }

  field(field: RdbRange, value: RdbRange, expireAtMs: number): boolean {
    return this.#open().field!(field, value, expireAtMs);
  }

  streamNode(id: RdbRange, listpack: RdbRange): void {
    this.#open().streamNode!(id, listpack);
  }

  streamEntry(id: RdbStreamId, fields: readonly Uint8Array[]): void {
    this.#open().streamEntry!(id, fields);
  }

  streamFacts(facts: RdbStreamFacts): void {
    this.#open().streamFacts!(facts);
  }

  /** Undefined unless the value is a stream, which is all that the reader needs it for. */
  get streamGroups(): RdbGroupVisitor {
    return this.#loader.streamGroups!;
  }

  get #loader(): ElementLoader {
    return this.#loaders[this.kind] as ElementLoader;
  }

  get #isEmpty(): boolean {
    return this.value.end === this.value.start;
  }

  #takePacked(form: Form, bytes: Uint8Array, start: number, end: number, elements: number): void {
    if (elements === 0) return;
    const isKept =
      this.#isEmpty && this.#loader.keepsPacked!(elements, end - start, form === Form.intset);
    const cell = isKept ? this.value : this.#packed;
    cell.reset(1 + end - start);
    cell.bytes[0] = form;
    writeBytes(cell.bytes, 1, bytes, start, end);
    if (isKept) return;
    this.#open().unpack!(cell);
    cell.clear();
  }

  /** Opens the value, which may be empty, or packed elements that came first. */
  #open(): ElementLoader {
    const loader = this.#loader;
    if (this.#isOpen) return loader;
    this.#isOpen = true;
    if (this.#isEmpty) loader.reader.create(this.value);
    else loader.reader.open(this.value);
    return loader;
  }

  /** Returns whether there is a value. */
  #close(): boolean {
    if (this.#isOpen) this.#loader.end?.();
    this.#isOpen = false;
    return !this.#isEmpty;
  }
}
