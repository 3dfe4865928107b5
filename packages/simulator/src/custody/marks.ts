// A traced write leaves a unique number in its key: its mark. So the content of a copy names the writes that it has.

import { keySlot } from '@slotmesh/crc16-slots';
import { latin1 } from '@slotmesh/resp';
import type { Server } from '@slotmesh/server';
import { bytesOf } from '../applications/line.ts';
import { digestOfFound, findKey } from '../world/element-reader.ts';

const NONE: ReadonlySet<number> = new Set();

export class MarkedKey {
  readonly name: string;
  readonly slot: number;
  readonly #database: number;
  readonly #bytes: Uint8Array;

  constructor(name: string, database = 0) {
    this.name = name;
    this.#database = database;
    this.#bytes = bytesOf(name);
    this.slot = keySlot(this.#bytes);
  }

  /** The numbers in a string, or those of the elements of a collection. */
  marksAt({ keyspace, cluster }: Server): ReadonlySet<number> {
    const database = keyspace.databases[this.#database];
    if (!findKey(database, cluster ? this.slot : 0, this.#bytes)) return NONE;
    if (database.foundType === 'string') {
      const text = latin1(database.foundBytes, database.foundStart, database.foundEnd);
      return new Set(text.match(/\d+/g)?.map(Number));
    }
    const marks = new Set<number>();
    digestOfFound(keyspace.collections, database, marks);
    return marks;
  }
}
