// Marks an RDB file that has the incomplete data of `slotmesh import`. Older releases, Redis and Valkey skip the auxiliary field with the
// record, and would serve those data. But all of them refuse a file with data of a module that they lack.

import type { RdbModuleAux, RdbWriter } from '@slotmesh/rdb';
import { IMPORT_MARK, ModulePart, moduleId } from '@slotmesh/rdb/internal';

const MARK_ID = moduleId(IMPORT_MARK, 0);
/** A module without any data, or with only a zero, would be skipped. */
const MARK_PARTS = Uint8Array.of(ModulePart.uint, 1, ModulePart.end);

export function writeImportMark(writer: RdbWriter): void {
  writer.moduleAux(MARK_ID, MARK_PARTS);
}

export function isImportMark({ id }: RdbModuleAux): boolean {
  return id === MARK_ID;
}
