// Checks an RDB file while its bytes pass, and counts what a restore will meet. Keeps no values.

import { keySlotOfRange, type SlotSet } from '@slotmesh/crc16-slots';
import {
  NO_EXPIRY,
  type RdbEntryHead,
  type RdbEntryVisitor,
  RdbReader,
  SKIP_COLLECTIONS,
} from '@slotmesh/rdb';
import { requirementsOf, searchDataOf } from '@slotmesh/rdb/internal';
import { isToolKey } from './staging.ts';

/** Push the chunks of a file, and call `end`. */
export class RdbCensus {
  /** The keys in the slots that count. */
  keys = 0;
  /** Those of them that are the tools' own. */
  toolKeys = 0;
  databaseMax = 0;
  hasExpiringFields = false;
  /** The extensions and versions of types that its values need, as far as the values say. */
  readonly extensions: Set<string> = new Set();
  /** The source code of the function libraries. */
  readonly libraries: Uint8Array[] = [];
  /** What an import leaves out, such as `the search index "books" and 2 more`. */
  readonly skipped: Set<string> = new Set();
  readonly #slots: SlotSet;
  readonly #reader: RdbReader;

  constructor(slots: SlotSet) {
    this.#slots = slots;
    const collections: RdbEntryVisitor = {
      ...SKIP_COLLECTIONS,
      key: (head) => this.#count(head),
      string: (head) => this.#count(head),
      field: (_field, _value, expireAtMs) => {
        this.hasExpiringFields ||= expireAtMs !== NO_EXPIRY;
        return true;
      },
    };
    this.#reader = new RdbReader({ collections, readsNewer: true });
  }

  /** @throws RdbError */
  push(chunk: Uint8Array): void {
    const reader = this.#reader;
    reader.push(chunk);
    for (let event = reader.next(); event !== null; event = reader.next()) {
      if (event.kind === 'entry' && this.#count(event) && event.value.type === 'module') {
        for (const name of requirementsOf(event.value)) this.extensions.add(name);
      }
      const searchData = event.kind === 'moduleAux' ? searchDataOf(event) : null;
      if (searchData !== null) this.skipped.add(searchData);
      if (event.kind === 'functionLibrary') this.libraries.push(Uint8Array.from(event.code));
    }
  }

  /** @throws RdbError if the file is incomplete */
  end(): void {
    this.#reader.end();
  }

  /** Returns whether the key counts. */
  #count({ database, keyBytes, keyStart, keyEnd }: RdbEntryHead): boolean {
    if (!this.#slots.has(keySlotOfRange(keyBytes, keyStart, keyEnd))) return false;
    this.keys++;
    if (isToolKey(keyBytes, keyStart, keyEnd)) this.toolKeys++;
    this.databaseMax = Math.max(this.databaseMax, database);
    return true;
  }
}
