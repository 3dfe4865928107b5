// The data types of this server. A new type adds its registration here.

import { type DataType, DataTypes } from '../data/registry/data-type.ts';
import { HASH_TYPE } from './hashes/hash-type.ts';
import { LIST_TYPE } from './lists/list-type.ts';
import { SET_TYPE } from './sets/set-type.ts';
import { SORTED_SET_TYPE } from './sorted-sets/sorted-set-type.ts';
import { STREAM_TYPE } from './streams/stream-type.ts';
import { STRING_TYPE } from './strings/string-type.ts';

/** All types but strings. */
export const COLLECTION_TYPES: readonly DataType[] = [
  LIST_TYPE,
  SET_TYPE,
  SORTED_SET_TYPE,
  HASH_TYPE,
  STREAM_TYPE,
];

export const DATA_TYPES: DataTypes = new DataTypes(STRING_TYPE, COLLECTION_TYPES);
