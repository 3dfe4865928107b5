// Reads an RDB file without storing anything, to learn whether this server can load it before the old data are deleted.

import {
  type RdbEntryHead,
  type RdbEntryVisitor,
  RdbReader,
  SKIP_COLLECTIONS,
} from '@slotmesh/rdb';
import type { DataTypes } from '../data/registry/data-type.ts';
import { lackOf } from '../data/registry/module-format.ts';
import { keyRefusal, refuseModuleData } from './errors.ts';
import { DATASET_LIMITS } from './limits.ts';
import { isImportMark } from './unfinished-import.ts';

/**
 * Finds damage, unknown versions and types, data of modules that it has no type for, and databases that the server does not have. Duplicates, functions that
 * do not compile and a lack of memory show only when the file is loaded.
 */
export class DatasetCheck {
  readonly #types: DataTypes;
  readonly #databaseCount: number;
  readonly #reader: RdbReader;

  constructor(types: DataTypes, databaseCount: number) {
    this.#types = types;
    this.#databaseCount = databaseCount;
    const entries: RdbEntryVisitor = {
      ...SKIP_COLLECTIONS,
      key: (head) => this.#checkDatabase(head, 'collection'),
      string: (head) => this.#checkDatabase(head, 'string'),
    };
    this.#reader = new RdbReader({
      limits: DATASET_LIMITS,
      collections: entries,
      isSliced: true,
      slicesModules: true,
    });
  }

  /** @throws RdbError or DatasetError, as the loader would */
  push(chunk: Uint8Array): void {
    this.offer(chunk);
    while (this.isPaused) this.resume();
  }

  /** Like {@link push}, in slices: see `DatasetLoader.offer`. */
  offer(chunk: Uint8Array): void {
    this.#reader.push(chunk);
    this.resume();
  }

  get isPaused(): boolean {
    return this.#reader.isPaused;
  }

  resume(): void {
    const reader = this.#reader;
    for (let event = reader.next(); event !== null; event = reader.next()) {
      if (event.kind === 'moduleAux' && !isImportMark(event)) refuseModuleData(event);
      if (event.kind !== 'entry') continue;
      const type = event.value.type === 'module' ? this.#types.named(event.value.name) : undefined;
      if (type === undefined) {
        const lack = event.value.type === 'module' ? lackOf(event.value) : null;
        throw keyRefusal('UNSUPPORTED_VALUE', event, event.value.type, lack);
      }
      this.#checkDatabase(event, type.name);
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
