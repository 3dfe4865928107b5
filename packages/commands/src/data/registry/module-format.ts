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
} from '@slotmesh/rdb/internal';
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

/** Why a server without its type refuses a value. */
export function lackOf(stored: RdbModule): string {
  const extension = extensionNameOf(stored);
  return `this server lacks the type ${stored.name}${extension ? ` of the extension ${extension}` : ''}`;
}
