import { VALUE_BYTES_MAX } from '@slotmesh/keyspace';
import type { RdbLimits } from '@slotmesh/rdb';

/**
 * Limits for files and payloads: whatever the keyspace can hold. They do not follow `proto-max-bulk-len`, because a value may have been
 * stored while that was higher, or by another server.
 */
export const DATASET_LIMITS: RdbLimits = {
  stringBytesMax: VALUE_BYTES_MAX,
  // An item is a key with a string, or a field with its value. A payload has all elements of a collection.
  valueBytesMax: 4 * VALUE_BYTES_MAX,
  elementsMax: 2 ** 32 - 1,
};
