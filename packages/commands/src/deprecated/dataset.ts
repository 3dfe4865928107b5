// The readers and writers of data sets with their released constructors, which take no types. The older ones take no collections either.

import { Collections } from '@slotmesh/collections';
import type { Database } from '@slotmesh/keyspace';
import { DatasetCheck } from '../dataset/check.ts';
import { DatasetCommands, type DatasetCommandsOptions } from '../dataset/dataset-commands.ts';
import { DatasetLoader, type DatasetLoaderOptions } from '../dataset/loader.ts';
import { DatasetWriter, type DatasetWriterOptions } from '../dataset/writer.ts';
import { DATA_TYPES } from '../types/index.ts';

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
    super(DATA_TYPES, databases, collections, options);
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
    super(
      DATA_TYPES,
      databases,
      isCurrent ? second : collectionsOf(databases),
      isCurrent ? third : second,
    );
  }
}

/** Turns databases into the commands that rebuild them: call `step` until it returns false. */
export class PublicDatasetCommands extends DatasetCommands {
  /** Takes the present state of `databases`, given by their numbers. `collections` are those of their keyspace. */
  constructor(databases: Databases, collections: Collections, options?: DatasetCommandsOptions) {
    super(DATA_TYPES, databases, collections, options);
  }
}

/** Reads an RDB file without storing anything, to learn whether a server can load it. */
export class PublicDatasetCheck extends DatasetCheck {
  constructor(databaseCount: number) {
    super(DATA_TYPES, databaseCount);
  }
}

/** The databases of a `MemoryKeyspace` know its collections. */
function collectionsOf([first]: Databases): Collections {
  if (first === undefined) return new Collections({ low: 0, high: 0 });
  if ('collections' in first) return first.collections as Collections;
  throw new TypeError('pass keyspace.collections as the second argument');
}
