// Reads an RDB file without storing anything, to learn whether this server can load it before the old data are deleted.

import { type RdbEntryHead, type RdbEntryVisitor, RdbReader } from '@slotmesh/rdb';
import { keyRefusal, moduleRefusal } from './errors.ts';
import { DATASET_LIMITS } from './limits.ts';

const ignore = (): void => undefined;
const accept = (): boolean => true;

/**
 * Finds damage, unknown versions and types, data of modules, and databases that the server does not have. Duplicate keys, functions that
 * do not compile and a lack of memory show only when the file is loaded.
 */
export class DatasetCheck {
  readonly #databaseCount: number;
  readonly #reader: RdbReader;

  constructor(databaseCount: number) {
    this.#databaseCount = databaseCount;
    const entries: RdbEntryVisitor = {
      takesPacked: true,
      key: (head) => this.#checkDatabase(head, 'collection'),
      string: (head) => this.#checkDatabase(head, 'string'),
      begin: ignore,
      listpack: ignore,
      intset: ignore,
      element: accept,
      member: accept,
      field: accept,
      streamNode: ignore,
      streamEntry: ignore,
      streamFacts: ignore,
      end: accept,
    };
    this.#reader = new RdbReader({ limits: DATASET_LIMITS, collections: entries });
  }

  /** @throws RdbError or DatasetError, as the loader would */
  push(chunk: Uint8Array): void {
    const reader = this.#reader;
    reader.push(chunk);
    for (let event = reader.next(); event !== null; event = reader.next()) {
      if (event.kind === 'moduleAux') throw moduleRefusal(event.name);
      if (event.kind === 'entry') throw keyRefusal('UNSUPPORTED_VALUE', event, event.value.type);
    }
  }

  /** The input is over. @throws RdbError if the file is not */
  end(): void {
    this.#reader.end();
  }

  #checkDatabase(head: RdbEntryHead, type: string): void {
    if (head.database >= this.#databaseCount) throw keyRefusal('NO_SUCH_DATABASE', head, type);
  }
}
