// Collections as objects on the JavaScript heap. The keyspace stores collections in blocks of `@slotmesh/collections`, and cannot hold these.

import type { ValueKind } from '../value-kind.ts';

/** @deprecated Use `@slotmesh/collections`, whose blocks are counted by the keyspace. */
export interface StructureHost {
  memoryChanged(bytes: number): void;
}

/** @deprecated Use `Database.createCollection` and `Database.foundCell`. */
export interface Structure {
  readonly kind: ValueKind;
  readonly encoding: string;
  readonly size: number;
  readonly memoryBytes: number;
  host: StructureHost | null;
  freeze(): StructureImage;
  clone(): Structure;
  release(limit: number): number;
}

/** @deprecated Use `shareTrees` of `@slotmesh/collections` on the bytes of a `SnapshotEntry`. */
export interface StructureImage {
  readonly size: number;
  step(count: number, visit: PartVisitor): boolean;
  close(): void;
}

/** @deprecated Use the visitors of `@slotmesh/collections`. */
export type PartVisitor = (bytes: Uint8Array, start: number, end: number) => void;

/** @deprecated Use the types of `Keyspace.collections`. */
export interface StructureType<S extends Structure = Structure> {
  readonly kind: ValueKind;
  unpack(bytes: Uint8Array, start: number, end: number): S;
  pack(structure: S): Uint8Array | null;
}
