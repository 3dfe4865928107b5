// How the proxy treats the keys of its cluster: slot by slot, or all as one (docs/proxy.md#a-single-shard).

import { SLOT_COUNT } from '@slotmesh/crc16-slots';

/**
 * In a single shard every command counts as one for this slot. So nothing is split, and the order that the router keeps for each slot
 * covers all keys.
 */
export const ONLY_SLOT: number = SLOT_COUNT - 1;

/** There is one object for each mode, so `===` compares them. */
export interface Mode {
  readonly isSingleShard: boolean;
  /** Whether databases are prefixes of keys in database 0 of the nodes. */
  readonly emulatesDatabases: boolean;
}

/** No node has answered yet. Only commands that are the same in all modes are executed. */
export const UNKNOWN_MODE: Mode = { isSingleShard: false, emulatesDatabases: false };
export const BY_SLOT: Mode = { isSingleShard: false, emulatesDatabases: false };
export const WITH_PREFIXES: Mode = { isSingleShard: false, emulatesDatabases: true };
export const SINGLE_SHARD: Mode = { isSingleShard: true, emulatesDatabases: false };
