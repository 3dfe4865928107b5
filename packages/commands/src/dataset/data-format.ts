import { DEFAULT_RDB_VERSION, VALKEY_RDB_VERSION } from '@slotmesh/rdb';
import type { SaveFormat } from '../data/registry/data-type.ts';

/** Who will read a file or a payload: Redis 7.0 and its successors, or Valkey 9, which has fields that expire in another form. */
export type DataFormat = 'redis' | 'valkey9';

export function rdbVersionOf(format: SaveFormat): number {
  return format === 'valkey9' ? VALKEY_RDB_VERSION : DEFAULT_RDB_VERSION;
}

/** The name of the auxiliary fields that hold scripts. Redis and Valkey skip fields that they do not know. */
export const SCRIPT_AUX = 'slotmesh-script';
