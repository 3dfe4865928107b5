/**
 * Up to which size a collection is stored compactly. The fields are Redis's directives: `hash-max-listpack-entries` and so on. A change concerns
 * collections that are changed afterwards.
 */
export interface CollectionLimits {
  hashMaxListpackEntries: number;
  hashMaxListpackValue: number;
  setMaxIntsetEntries: number;
  setMaxListpackEntries?: number;
  setMaxListpackValue?: number;
  zsetMaxListpackEntries: number;
  zsetMaxListpackValue: number;
  /** Elements per leaf of a list; negative: -1 to -5 mean 4 to 64 KiB. */
  listMaxListpackSize: number;
  streamNodeMaxBytes: number;
  streamNodeMaxEntries: number;
  /** A HyperLogLog with more bytes is dense. */
  hllSparseMaxBytes: number;
}

/** The defaults of Valkey 9. */
export const DEFAULT_COLLECTION_LIMITS: Readonly<Required<CollectionLimits>> = {
  hashMaxListpackEntries: 512,
  hashMaxListpackValue: 64,
  setMaxIntsetEntries: 512,
  setMaxListpackEntries: 128,
  setMaxListpackValue: 64,
  zsetMaxListpackEntries: 128,
  zsetMaxListpackValue: 64,
  listMaxListpackSize: -2,
  streamNodeMaxBytes: 4096,
  streamNodeMaxEntries: 100,
  hllSparseMaxBytes: 3000,
};
