// What a data type tells the engine about itself. The engine stores, copies, expires and evicts values as bytes. For everything that
// depends on their content it asks the registration of their type. docs/internals/adding-a-type.md has an example.

import { type Collections, treeMemory, type ValueCell } from '@slotmesh/collections';
import type { CommandFacts } from '@slotmesh/command-table';
import type { ValueType } from '@slotmesh/extension';
import type { Database, ValueKind } from '@slotmesh/keyspace';
import type { RdbCollectionVisitor, RdbModule } from '@slotmesh/rdb';
import type { Arguments } from '@slotmesh/resp';
import type { DataHandler, ElementExpiry } from '../context.ts';
import type { Digest } from './digest.ts';
import type { Rebuilder } from './rebuilder.ts';
import type { Slicer } from './slices.ts';

/**
 * The registration of a type. `save`, `load` and `rebuild` may pause while commands run, so the readers in their `collections` belong to
 * that job alone. The value does not change meanwhile.
 */
export interface DataType {
  /** What TYPE replies, and the name by which files and payloads know the type. */
  readonly name: string;
  /** The extension that has added the type. */
  readonly extension?: string;
  /** The type as that extension has declared it. */
  readonly declared?: ValueType;
  /** The version of the declared type that a node needs for a value. */
  versionOf?(value: ValueCell): number;
  /** Marks the type's entries in the keyspace. Never stored in a file. */
  readonly kind: ValueKind;
  /** The handlers, by the full names of their commands. */
  readonly commands: Readonly<Record<string, DataHandler>>;
  /** The rows of those commands that `@slotmesh/command-table` does not have. */
  readonly rows?: readonly CommandFacts[];
  /** What OBJECT ENCODING replies. */
  encoding(value: ValueCell, key: { readonly length: number; readonly expires: boolean }): string;
  /** The bytes of the value `bytes[start, end)` and of the blocks that it refers to. Decides whether it is saved and moved in slices. */
  size(bytes: Uint8Array, start: number, end: number): number;
  /** Adds the value to DEBUG DIGEST. Equal values must have equal digests, however they are stored. */
  digest(value: ValueCell, digest: Digest, collections: Collections): void;
  /** The `RdbType` in which {@link save} writes the value. */
  rdbType(value: ValueCell, format: SaveFormat): number;
  /** Writes the value to a file or a payload. Returns the slices that the caller still has to run, or null. */
  save(value: ValueCell, out: Slicer, collections: Collections): Iterable<void> | null;
  /** Returns what builds values from a file or a payload, one after the other. */
  load(collections: Collections): ElementLoader | ModuleLoader;
  /** The commands that create the value under a key that does not exist. Each is short, and valid until the next one is asked for. */
  rebuild(value: ValueCell, out: Rebuilder, collections: Collections): Iterable<Arguments>;
  /** Only for a type whose elements can expire. */
  readonly expiringElements?: ExpiringElements;
  /** Without it, a large value is shared before a change that may be undone. The change then copies a path through its trees. */
  readonly elementUndo?: ElementUndo;
}

/** Strings are the bytes themselves, so files and migrations load and rebuild them without help. */
export type StringType = Omit<DataType, 'load' | 'rebuild'>;

/** Who will read a value. Every make reads `redis7`, which leaves out when elements expire. */
export type SaveFormat = 'redis' | 'valkey9' | 'redis7';

type ElementMethods = Omit<
  RdbCollectionVisitor,
  'takesPacked' | 'begin' | 'listpack' | 'intset' | 'end'
>;

/** Loads one of the collections that the RDB format knows. Has the methods that `@slotmesh/rdb` calls for that collection. */
export interface ElementLoader extends Partial<ElementMethods> {
  /** Is given the value before the first element: a new one, or one with the packed elements that were kept. */
  readonly reader: { create(value: ValueCell): void; open(value: ValueCell): void };
  /** Whether a listpack or an intset is a whole value in the form that this server would give it. */
  keepsPacked?(elements: number, sizeBytes: number, isIntset: boolean): boolean;
  /** Adds the elements of a listpack or an intset that is not kept. `packed` has the form of a small value. */
  unpack?(packed: ValueCell): void;
  /** The value is complete, or is given up. */
  end?(): void;
}

/** Loads a value in the format of modules, which all other types have: see `module-format.ts`. */
export interface ModuleLoader {
  /** Fills the empty `value`. */
  module(stored: RdbModule, value: ValueCell): ModuleLoad;
}

/** Yields where the load may pause. Returns false if the content is not valid. */
export type ModuleLoad = Generator<void, boolean>;

/** A command that only reads such a value may delete its expired elements. */
export interface ExpiringElements {
  /** The keyspace's timer for a key is due. Deletes at most `limit` elements, if the key has this type. Returns how many. */
  deleteExpired(
    expiry: ElementExpiry,
    database: Database,
    due: { slot: number; key: Uint8Array; nowMs: number; limit: number },
  ): number;
  /** Whether an element has expired between the two times. */
  haveExpired(value: ValueCell, sinceMs: number, nowMs: number, collections: Collections): boolean;
  /** The commands that set the times of a value that was sent in the format `redis7`. */
  timeCommands(value: ValueCell, out: Rebuilder, collections: Collections): Iterable<Arguments>;
}

/** Saves single elements of a large value, for commands that change only the elements which they name. */
export interface ElementUndo {
  /** Where these commands have their elements: the last one is `fromEnd` arguments before the end, and the others are `step` apart. */
  readonly commands: ReadonlyMap<string, { readonly fromEnd: number; readonly step: number }>;
  /** Opens a value, and returns the number of its elements. 0 if they cannot be saved one by one. */
  open(value: ValueCell, collections: Collections): number;
  /** The state of an element of the open value; null if it is missing. */
  save(collections: Collections, bytes: Uint8Array, start: number, end: number): ElementState;
  restore(collections: Collections, name: Uint8Array, state: ElementState): void;
}

export type ElementState = Uint8Array | number | null;

/** The {@link DataType.size} of a value that begins with its `Form`. */
export function collectionSize(bytes: Uint8Array, start: number, end: number): number {
  return end - start + treeMemory(bytes, start);
}

/** The kind for a further type: `index` is from 0 to 7, because the header of an entry has four bits for all kinds. */
export function spareKind(index: 0 | 1 | 2 | 3 | 4 | 5 | 6 | 7): ValueKind {
  return (8 + index) as ValueKind;
}

/** The types of one server. */
export class DataTypes {
  readonly all: readonly StringType[];
  /** By kind. */
  readonly names: string[] = [];
  readonly #byKind: StringType[] = [];
  readonly #byName: ReadonlyMap<string, DataType>;

  constructor(strings: StringType, collections: readonly DataType[]) {
    this.all = [strings, ...collections];
    this.#byName = new Map(collections.map((type) => [type.name, type]));
    for (const type of this.all) {
      const { name, kind } = type;
      const other = this.#byKind.find((one) => one?.kind === kind || one?.name === name);
      if (other)
        throw new Error(`the types ${other.name} and ${name} need different kinds and names`);
      this.#byKind[kind] = type;
      this.names[kind] = name;
    }
  }

  of(kind: ValueKind): StringType {
    return this.#byKind[kind];
  }

  /** For a kind other than that of strings. */
  collectionOf(kind: ValueKind): DataType {
    return this.#byKind[kind] as DataType;
  }

  /** The type that loads what a file has under this name. */
  named(name: string): DataType | undefined {
    return this.#byName.get(name);
  }
}
