// The events of a reader, in the order of the file. Bytes in events are views, valid until the next call of the reader's
// `next` or `push`.

import type { RdbValue } from './value.ts';
import type { RdbEntryHead } from './visitor.ts';

/** What a reader finds in an RDB file. */
export type RdbEvent =
  | RdbHeader
  | RdbAux
  | RdbDatabase
  | RdbSizes
  | RdbSlotInfo
  | RdbSlotImport
  | RdbFunctionLibrary
  | RdbModuleAux
  | RdbEntry
  | RdbEnd;

/** The first event. */
export interface RdbHeader {
  readonly kind: 'header';
  readonly version: number;
}

/** Information about the server that wrote the file, such as `redis-ver`. */
export interface RdbAux {
  readonly kind: 'aux';
  readonly name: Uint8Array;
  readonly value: Uint8Array;
}

/** The following entries belong to this database. Before the first such event, they belong to database 0. */
export interface RdbDatabase {
  readonly kind: 'database';
  readonly database: number;
}

/** Number of keys in the database, and of those with an expiry. A hint, which may be wrong. */
export interface RdbSizes {
  readonly kind: 'sizes';
  readonly keyCount: number;
  readonly expiringCount: number;
}

/** Like {@link RdbSizes}, for a slot whose keys follow. */
export interface RdbSlotInfo {
  readonly kind: 'slotInfo';
  readonly slot: number;
  readonly keyCount: number;
  readonly expiringCount: number;
}

/** Valkey 9 was importing these slots. Their keys in the file are incomplete, and belong to another shard. */
export interface RdbSlotImport {
  readonly kind: 'slotImport';
  /** The name of the migration. */
  readonly name: Uint8Array;
  /** First and last slot. */
  readonly ranges: readonly { readonly start: number; readonly end: number }[];
}

/** The source code of a library of functions. */
export interface RdbFunctionLibrary {
  readonly kind: 'functionLibrary';
  readonly code: Uint8Array;
}

/** Data that a module stores in addition to keys. The bytes include the end mark. */
export interface RdbModuleAux {
  readonly kind: 'moduleAux';
  readonly id: bigint;
  readonly name: string;
  readonly encodingVersion: number;
  /** 1 = before the keys, 2 = after them. */
  readonly when: number;
  readonly bytes: Uint8Array;
}

/** A key with its value. */
export interface RdbEntry extends RdbEntryHead {
  readonly kind: 'entry';
  readonly value: RdbValue;
}

/** The last event. The reader ignores everything behind it. */
export interface RdbEnd {
  readonly kind: 'end';
  /** `disabled`: the writer was configured to write no checksum. `absent`: the version has no checksums. */
  readonly checksum: 'verified' | 'disabled' | 'absent';
}
