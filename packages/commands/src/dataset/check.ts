// Reads an RDB file without storing anything, to learn whether this server can load it before the old data are deleted.

import { Collections } from '@slotmesh/collections';
import {
  type RdbEntry,
  type RdbEntryHead,
  type RdbEntryVisitor,
  RdbReader,
  SKIP_COLLECTIONS,
} from '@slotmesh/rdb';
import type { DataTypes } from '../data/registry/data-type.ts';
import { CollectionLoader } from './collection-loader.ts';
import { keyRefusal, refuseModuleData } from './errors.ts';
import { DATASET_LIMITS } from './limits.ts';
import { isImportMark } from './unfinished-import.ts';

/**
 * Finds damage, unknown versions and types, values of modules that no type here takes, and databases that the server does not have. Duplicates, functions that
 * do not compile and a lack of memory show only when the file is loaded.
 */
export class DatasetCheck {
  readonly #types: DataTypes;
  readonly #databaseCount: number;
  readonly #reader: RdbReader;
  #scratch: Collections | null = null;
  #values: CollectionLoader | null = null;
  /** The load of a module's value that has paused. */
  #trial: Generator<void, void> | null = null;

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
      readsNewer: true,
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
    return this.#trial !== null || this.#reader.isPaused;
  }

  resume(): void {
    while (this.#trial?.next().done !== false) {
      this.#trial = null;
      const event = this.#reader.next();
      if (event === null) return;
      if (event.kind === 'moduleAux' && !isImportMark(event)) refuseModuleData(event);
      if (event.kind === 'entry') this.#trial = this.#tryLoad(event);
    }
  }

  /** Only its type can judge the value of a module. It is loaded into memory of this check, and dropped. */
  *#tryLoad(entry: RdbEntry): Generator<void, void> {
    const { value } = entry;
    this.#scratch ??= new Collections({ low: 0, high: 0 });
    this.#values ??= new CollectionLoader(this.#types, this.#scratch);
    if (value.type !== 'module' || !(yield* this.#values.moduleInSlices(value))) {
      throw keyRefusal('UNSUPPORTED_VALUE', entry, value.type, this.#values.lack);
    }
    this.#checkDatabase(entry, value.name);
    this.#values.discard();
    this.#scratch.blocks.reclaim(Number.POSITIVE_INFINITY);
  }

  /** The input is over. @throws RdbError if the file is not */
  end(): void {
    this.#reader.end();
  }

  #checkDatabase(head: RdbEntryHead, type: string): void {
    if (head.database >= this.#databaseCount) throw keyRefusal('NO_SUCH_DATABASE', head, type);
  }
}
