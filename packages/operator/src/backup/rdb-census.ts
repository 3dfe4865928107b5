// Checks an RDB file while its bytes pass, and counts what a restore will meet. Keeps no values.

import { keySlotOfRange, SLOT_COUNT, type SlotSet } from '@slotmesh/crc16-slots';
import { NO_EXPIRY, type RdbEntryHead, RdbReader } from '@slotmesh/rdb';
import { requirementsOf, searchDataOf } from '@slotmesh/rdb/internal';
import { type MeasuringVisitor, measuringVisitor } from './key-measure.ts';
import { isToolKey } from './staging.ts';

/** Push the chunks of a file, and call `end`. */
export class RdbCensus {
  /** The keys in the slots that count. */
  keys = 0;
  /** Those of them that are the tools' own. */
  toolKeys = 0;
  /** By slot: the least memory that the other keys take. */
  readonly slotBytes: Float64Array = new Float64Array(SLOT_COUNT);
  /** Unix time at which the first of them expires. Infinite if all stay. */
  firstGoneAtMs: number = Number.POSITIVE_INFINITY;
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
  readonly #visitor: MeasuringVisitor;
  /** That of the present key. */
  #slot = 0;

  constructor(slots: SlotSet) {
    this.#slots = slots;
    const measuring = measuringVisitor({
      begin: (head) => this.#count(head),
      end: (goneAtMs, bytes) => {
        this.slotBytes[this.#slot] += bytes;
        this.firstGoneAtMs = Math.min(this.firstGoneAtMs, goneAtMs);
      },
    });
    const collections: MeasuringVisitor = {
      ...measuring,
      field: (field, value, expireAtMs) => {
        this.hasExpiringFields ||= expireAtMs !== NO_EXPIRY;
        return measuring.field(field, value, expireAtMs);
      },
    };
    this.#visitor = collections;
    this.#reader = new RdbReader({ collections, readsNewer: true });
  }

  /** @throws RdbError */
  push(chunk: Uint8Array): void {
    const reader = this.#reader;
    reader.push(chunk);
    for (let event = reader.next(); event !== null; event = reader.next()) {
      if (event.kind === 'entry') this.#visitor.entry(event);
      if (event.kind === 'entry' && this.#slots.has(this.#slot) && event.value.type === 'module') {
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

  /** Returns whether the key counts, and is data. */
  #count({ database, keyBytes, keyStart, keyEnd }: RdbEntryHead): boolean {
    this.#slot = keySlotOfRange(keyBytes, keyStart, keyEnd);
    if (!this.#slots.has(this.#slot)) return false;
    this.keys++;
    this.databaseMax = Math.max(this.databaseMax, database);
    if (!isToolKey(keyBytes, keyStart, keyEnd)) return true;
    this.toolKeys++;
    return false;
  }
}
