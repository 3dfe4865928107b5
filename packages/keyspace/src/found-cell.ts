import type { Blocks, ValueCell } from '@slotmesh/collections';
import type { Database } from './keyspace.ts';

/** The value that a database has found, for the types of collections. */
export class FoundCell implements ValueCell {
  readonly #database: Database;
  readonly #blocks: Blocks;

  constructor(database: Database, blocks: Blocks) {
    this.#database = database;
    this.#blocks = blocks;
  }

  get bytes(): Uint8Array {
    return this.#database.foundBytes;
  }

  get start(): number {
    return this.#database.foundStart;
  }

  get end(): number {
    return this.#database.foundEnd;
  }

  resize(length: number): void {
    this.#database.reshapeFound(length);
  }

  treesGrew(bytes: number): void {
    this.#blocks.keyedBytes += bytes;
  }
}
