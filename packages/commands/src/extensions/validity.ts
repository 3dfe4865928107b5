// Hot path: asks a type whether a value is valid; bench in apps/node/bench/bloom.bench.ts.
//
// A node must be able to load what it saves, so a write that leaves an invalid value is undone. But a check may read the whole value, and
// a small edit must stay cheap. So the check of an edited value may read only a few chunks. A save checks the whole value, and fails.

import type { ValueType } from '@slotmesh/extension';
import { type BlobValue, CHUNK_BYTES } from './blob-value.ts';

/** Enough for a header, an index and the end of a value. */
const CHUNKS_AFTER_EDIT = 4;

/** Whether handlers get the value only after the type has upgraded it. */
export function needsUpgrade(type: ValueType, version: number): boolean {
  return type.upgrade !== undefined && version < (type.version ?? 0);
}

/** A value of an earlier layout is checked after its upgrade. `isEdited`: it was valid, and only a part has changed. */
export function isValid(
  type: ValueType,
  value: BlobValue,
  version: number,
  isEdited = false,
): boolean {
  if (type.isValid === undefined || needsUpgrade(type, version)) return true;
  const { owner } = value;
  value.owner = null;
  if (isEdited && value.length > CHUNK_BYTES) value.chunksLeft = CHUNKS_AFTER_EDIT + 1;
  try {
    return (type.isValid(value) ?? true) || value.chunksLeft === 0;
  } catch {
    return value.chunksLeft === 0;
  } finally {
    value.owner = owner;
    value.chunksLeft = -1;
  }
}

export function invalidText({ name }: ValueType): string {
  return `isValid of the type ${name} refuses the value`;
}
