// The RDB format has no numbers for further types. They are stored as Redis stores the values of modules: the name of the type, the
// version of its format, and a sequence of parts. Any reader can skip or copy such a value, and one without the type refuses it by name.

import type { Collections, ValueCell } from '@slotmesh/collections';
import { RdbType } from '@slotmesh/rdb';
import { ModulePart, type ModuleValue, moduleId, moduleParts } from '@slotmesh/rdb/internal';
import type { DataType } from './data-type.ts';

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
    *save(value, out, collections) {
      const { encoder } = out;
      encoder.uint64(id);
      for (const part of format.save(value, collections)) {
        if (typeof part === 'bigint') {
          encoder.length(ModulePart.uint);
          encoder.uint64(part);
        } else if (typeof part === 'number') {
          encoder.length(ModulePart.double);
          encoder.double(part);
        } else {
          encoder.length(ModulePart.string);
          yield* out.string(part, 0, part.length) ?? [];
        }
        if (out.endsSlice()) yield;
      }
      encoder.length(ModulePart.end);
    },
    load: (collections) => ({
      module: (stored, value) =>
        stored.encodingVersion <= format.version &&
        format.load(moduleParts(stored), value, collections, stored.encodingVersion),
    }),
  };
}
