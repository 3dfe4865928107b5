// The loader and the writer of RDB files, with their older constructors, which take no collections.

import { Collections } from '@slotmesh/collections';
import type { Database } from '@slotmesh/keyspace';
import { DatasetLoader, type DatasetLoaderOptions } from '../dataset/loader.ts';
import { DatasetWriter, type DatasetWriterOptions } from '../dataset/writer.ts';

type Databases = readonly Database[];

/** Loads an RDB file into empty databases, piece by piece. */
export class PublicDatasetLoader extends DatasetLoader {
  /** `databases` by their numbers, all empty; `collections` are those of their keyspace. Throws a `DatasetError` otherwise. */
  constructor(databases: Databases, collections: Collections, options: DatasetLoaderOptions);
  /** @deprecated Pass `keyspace.collections` as the second argument. */
  constructor(databases: Databases, options: DatasetLoaderOptions);
  constructor(
    databases: Databases,
    ...rest: [Collections, DatasetLoaderOptions] | [DatasetLoaderOptions]
  ) {
    const [collections, options] = rest.length === 2 ? rest : [collectionsOf(databases), rest[0]];
    super(databases, collections, options);
  }
}

/** Writes databases as an RDB file, piece by piece, while they go on changing. */
export class PublicDatasetWriter extends DatasetWriter {
  /** Writes the present state of `databases`, given by their numbers. `collections` are those of their keyspace. */
  constructor(databases: Databases, collections: Collections, options?: DatasetWriterOptions);
  /** @deprecated Pass `keyspace.collections` as the second argument. */
  constructor(databases: Databases, options?: DatasetWriterOptions);
  constructor(
    databases: Databases,
    second?: Collections | DatasetWriterOptions,
    third?: DatasetWriterOptions,
  ) {
    const isCurrent = second !== undefined && 'blocks' in second;
    super(databases, isCurrent ? second : collectionsOf(databases), isCurrent ? third : second);
  }
}

/** The databases of a `MemoryKeyspace` know its collections. */
function collectionsOf([first]: Databases): Collections {
  if (first === undefined) return new Collections({ low: 0, high: 0 });
  if ('collections' in first) return first.collections as Collections;
  throw new TypeError('pass keyspace.collections as the second argument');
}
