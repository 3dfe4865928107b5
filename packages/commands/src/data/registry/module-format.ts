// The RDB format has no numbers for further types. They are stored as Redis stores the values of modules: the name of the type, the
// version of its format, and a sequence of parts. Any reader can skip or copy such a value, and one without the type refuses it by name.

import type { Collections, ValueCell } from '@slotmesh/collections';
import type { LongString } from '@slotmesh/extension';
import { type RdbModule, RdbType } from '@slotmesh/rdb';
import {
  extensionNameOf,
  ModulePart,
  type ModuleValue,
  moduleId,
  moduleParts,
  PARTIAL_VERSION,
  versionedName,
} from '@slotmesh/rdb/internal';
import type { ReplicationPort } from '../../ports/replication-port.ts';
import type { DataType } from './data-type.ts';
import type { Slicer } from './slices.ts';

export interface ModuleFormat {
  /** From 0 to 1023. Files outlive releases, so `load` has to read all earlier versions. Later ones are refused. */
  readonly version: number;
  /** The parts of a value: bytes, doubles, and unsigned 64-bit integers as bigints. */
  save(value: ValueCell, collections: Collections): Iterable<ModuleValue>;
  /** Fills the empty `value`. The parts may come from a client: returns false unless they are valid. */
  load(
    parts: Iterable<ModuleValue>,
    value: ValueCell,
    collections: Collections,
    version: number,
  ): boolean;
}

/** The parts of a registration that save and load. `name` is that of the type: nine letters, digits, `-` or `_`. */
export function moduleFormat(
  name: string,
  format: ModuleFormat,
): Pick<DataType, 'name' | 'rdbType' | 'save' | 'load'> {
  const id = moduleId(name, format.version);
  return {
    name,
    rdbType: () => RdbType.module2,
    save: (value, out, collections) => saveParts(id, format.save(value, collections), out),
    load: (collections) => ({
      *module(stored, value) {
        if (stored.encodingVersion > format.version) return false;
        // The format loads in one step, so that begins a slice.
        yield;
        return format.load(moduleParts(stored), value, collections, stored.encodingVersion);
      },
    }),
  };
}

/** Writes a value in slices. A part that is null only ends a slice. */
export function* saveParts(
  id: bigint,
  parts: Iterable<ModuleValue | LongString | null>,
  out: Slicer,
): Generator<void> {
  const { encoder } = out;
  encoder.uint64(id);
  for (const part of parts) {
    if (typeof part === 'bigint') {
      encoder.length(ModulePart.uint);
      encoder.uint64(part);
    } else if (typeof part === 'number') {
      encoder.length(ModulePart.double);
      encoder.double(part);
    } else if (part !== null) {
      encoder.length(ModulePart.string);
      if ('chunks' in part && out.isLong(part.length)) yield* saveChunks(part, out);
      else yield* out.string(joined(part), 0, part.length) ?? [];
    }
    if (part === null || out.endsSlice()) yield;
  }
  encoder.length(ModulePart.end);
}

/** Without compression, which may have to read the string twice. */
function* saveChunks(string: LongString, { encoder }: Slicer): Generator<void> {
  encoder.length(string.length);
  for (const chunk of checkedChunks(string)) {
    encoder.raw(chunk);
    yield;
  }
}

/** A string in one piece. */
export function joined(string: Uint8Array | LongString): Uint8Array {
  if (!('chunks' in string)) return string;
  const bytes = new Uint8Array(string.length);
  let at = 0;
  for (const chunk of checkedChunks(string)) {
    bytes.set(chunk, at);
    at += chunk.length;
  }
  return bytes;
}

/** A wrong length must fail the save, because the file would not load. */
function* checkedChunks({ length, chunks }: LongString): Generator<Uint8Array> {
  let left = length;
  for (const chunk of chunks) {
    left -= chunk.length;
    if (left < 0) break;
    yield chunk;
  }
  if (left !== 0) throw new RangeError(`the chunks of a string do not have its ${length} bytes`);
}

/** What the server lacks for a value: its type, or that version of it. Null if it has both. */
export function lackOf(stored: RdbModule, type: DataType | undefined): string | null {
  const { name, encodingVersion: version } = stored;
  if (type !== undefined) {
    const hasOwnVersion = type.declared?.rdb !== undefined || version === PARTIAL_VERSION;
    return hasOwnVersion ? null : lackOfVersion(type, version);
  }
  const extension = extensionNameOf(stored);
  return `this server lacks the type ${name}${extension ? ` of the extension ${extension}` : ''}`;
}

export function lackOfVersion(
  { name, extension, declared }: DataType,
  version: number,
): string | null {
  if (declared === undefined || version <= (declared.version ?? 0)) return null;
  return `this server lacks the type ${name} in version ${version}: upgrade the extension ${extension}`;
}

/** To be called before a value is written. Returns the error reply if a replica lacks its extension, or that version of its type. */
export function replicaRefusal(
  replication: ReplicationPort | null,
  { name, extension }: Pick<DataType, 'name' | 'extension'>,
  version: number,
  isPatch: boolean,
): string | null {
  if (extension === undefined || replication?.admitExtension === undefined) return null;
  const refusal = replication.admitExtension(extension, isPatch);
  if (refusal !== null || version === 0) return refusal;
  return replication.admitExtension(versionedName(name, version), isPatch);
}
