// What the first bytes of an RDB base say about its data.

import { BASE_FIELDS, beginsWithRdb } from '@slotmesh/aof';
import { TIME_NOTE_HEAD } from '@slotmesh/command-table/internal';
import { RdbError, RdbReader, SKIP_COLLECTIONS } from '@slotmesh/rdb';
import { latin1 } from '@slotmesh/resp';
import { parseImportRecord } from '@slotmesh/slot-migration/internal';

/** A shard with every slot in a range of its own has shorter fields. */
export const HEAD_BYTES: number = 256 * 1024;
export const IMPORT_FIELD = 'slotmesh-import';

export interface BaseHead {
  /** When it was written. Infinite if it does not say. */
  readonly timeMs: number;
  /** The last note of the time, and the record of an import. Empty if it has none. */
  readonly note: string;
  readonly importRecord: string;
}

/** Whether the data are those of an import or a rewind that had not finished. */
export function isAmidImport({ importRecord }: BaseHead): boolean {
  return importRecord !== '' && parseImportRecord(importRecord)?.state !== 'done';
}

/** Null for a base of commands. */
export function readBaseHead(chunks: Iterable<Uint8Array>): BaseHead | null {
  const reader = new RdbReader({
    collections: { ...SKIP_COLLECTIONS, key: () => undefined },
    readsNewer: true,
  });
  const fields = new Map<string, string>();
  let isRdb = false;
  try {
    for (const chunk of chunks) {
      isRdb ||= beginsWithRdb(chunk);
      if (!isRdb) return null;
      reader.push(chunk);
      for (let event = reader.next(); event !== null; event = reader.next()) {
        if (event.kind === 'aux') fields.set(latin1(event.name), latin1(event.value));
      }
    }
  } catch (error) {
    // The check of the whole file finds the damage, if the file is needed.
    if (!(error instanceof RdbError)) throw error;
  }
  return {
    timeMs: Number(fields.get(BASE_FIELDS.timeMs) ?? Number.POSITIVE_INFINITY),
    note: fields.get(TIME_NOTE_HEAD) ?? '',
    importRecord: fields.get(IMPORT_FIELD) ?? '',
  };
}
