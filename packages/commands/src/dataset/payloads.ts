// Values as the payloads of DUMP and RESTORE, which MIGRATE and atomic migrations send too.
//
// Replicas get a RESTORE in a form that any make can apply. Redis and Valkey skip a command whose payload they cannot read, and
// acknowledge it nevertheless. All makes read the formats of Redis 7.0. They have no format in common for elements that expire, so
// further commands set those times.

import type { Collections, ValueCell } from '@slotmesh/collections';
import { type Database, type ExpiryTime, ValueKind } from '@slotmesh/keyspace';
import {
  DEFAULT_RDB_VERSION,
  DumpWriter,
  type RdbRange,
  RdbType,
  visitDumpPayload,
} from '@slotmesh/rdb';
import type { Arguments } from '@slotmesh/resp';
import type { DataTypes, SaveFormat } from '../data/registry/data-type.ts';
import { Rebuilder } from '../data/registry/rebuilder.ts';
import { Slicer } from '../data/registry/slices.ts';
import { CollectionLoader } from './collection-loader.ts';
import { rdbVersionOf } from './data-format.ts';
import { DATASET_LIMITS } from './limits.ts';

/** A payload ends with its version, in two bytes, and its checksum. */
const FOOTER_BYTES = 10;
const CHECKSUM_BYTES = 8;
const REDIS_7_VERSION_MAX = 12;
/** The last type of Redis 7.0. */
const COMMON_TYPE_MAX = RdbType.streamListpacks2;

/** Writes payloads, and loads one at a time. A loaded value has to be stored and released, or discarded. */
export class Payloads extends CollectionLoader {
  readonly #settings: { readonly compressesDumps: boolean };

  constructor(
    types: DataTypes,
    collections: Collections,
    settings: { readonly compressesDumps: boolean },
  ) {
    super(types, collections);
    this.#settings = settings;
  }

  dump(kind: ValueKind, value: ValueCell, format: SaveFormat = 'redis'): Uint8Array {
    // For the replicas' link, compression would cost more time than it saves.
    const compression = format !== 'redis7' && this.#settings.compressesDumps;
    const writer = new DumpWriter({ version: rdbVersionOf(format), compression });
    const type = this.types.of(kind);
    const rdbType = type.rdbType(value, format);
    const out = new Slicer(writer.begin(rdbType), rdbType, true);
    for (const _slice of type.save(value, out, this.collections) ?? []);
    return writer.finish();
  }

  /** The payload of the value that the database has found last. */
  dumpFound({ foundKind, foundCell }: Database, format?: SaveFormat): Uint8Array {
    return this.dump(foundKind, foundCell, format);
  }

  /** Returns false if no type takes the value. A string stays in the payload. @throws RdbError if the payload is damaged */
  load({ bytes, start, end }: RdbRange, isChecksumOptional = false): boolean {
    let isLoaded = false;
    try {
      const options = { limits: DATASET_LIMITS, isChecksumOptional };
      const whole = visitDumpPayload(bytes, start, end, this, options);
      if (whole?.type === 'string') {
        this.kind = ValueKind.string;
        this.value.show(whole.bytes, whole.start, whole.end);
      }
      isLoaded = whole?.type !== 'module' || this.module(whole);
      return isLoaded;
    } finally {
      if (!isLoaded) this.discard();
    }
  }

  /** Gives the loaded value to a key. */
  store(database: Database, slot: number, key: RdbRange, expireAtMs: ExpiryTime): void {
    const {
      kind,
      value: { bytes, start, end },
    } = this;
    const place = [slot, key.bytes, key.start, key.end] as const;
    if (kind === ValueKind.string) database.setValue(...place, bytes, start, end, expireAtMs);
    else database.setCollection(...place, kind, bytes, start, end, expireAtMs);
  }

  /** The loaded value in a payload that every make reads. {@link timeCommands} have to follow it. */
  portable(): Uint8Array {
    return this.dump(this.kind, this.value, 'redis7');
  }

  /** The commands that set the times of the loaded value's elements. Each is valid until the next one is asked for. */
  timeCommands({ bytes, start, end }: RdbRange): Iterable<Arguments> {
    const { expiringElements } = this.types.of(this.kind);
    const out = new Rebuilder(bytes.subarray(start, end));
    return expiringElements?.timeCommands(this.value, out, this.collections) ?? [];
  }
}

function versionOf(bytes: Uint8Array, end: number): number {
  return bytes[end - FOOTER_BYTES] | (bytes[end - FOOTER_BYTES + 1] << 8);
}

/** Whether a payload has a later version than those of Redis 7 and Valkey 9.1. */
export function isOfNewerServer({ bytes, end }: RdbRange): boolean {
  const version = versionOf(bytes, end);
  return version > REDIS_7_VERSION_MAX && version !== rdbVersionOf('valkey9');
}

/** Whether every make accepts the version and the checksum of the valid payload that ends at `end`. */
export function hasPortableFooter(bytes: Uint8Array, end: number): boolean {
  if (versionOf(bytes, end) > DEFAULT_RDB_VERSION) return false;
  for (let i = end - CHECKSUM_BYTES; i < end; i++) if (bytes[i] !== 0) return true;
  return false;
}

/** Whether every make reads the valid payload. */
export function isPortable({ bytes, start, end }: RdbRange): boolean {
  return bytes[start] <= COMMON_TYPE_MAX && hasPortableFooter(bytes, end);
}
