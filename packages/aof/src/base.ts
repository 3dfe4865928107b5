// A base is an RDB file, a file of commands, or an RDB file that commands follow. Its first bytes decide, not its name.

import { latin1 } from '@slotmesh/resp';

/** Auxiliary fields of an RDB base. A base of commands has the same facts in its first seal. */
export const BASE_FIELDS = {
  /** The Unix time of the data, in milliseconds. */
  timeMs: 'slotmesh-aof-time',
  /** The sequence number of the incremental file that continues the base. Missing if there is none. */
  nextSequence: 'slotmesh-aof-next',
} as const;

/** The last two are LZ4 and Zstandard, with which Valkey 9.2 compresses a whole base. A reader of RDB files refuses them by name. */
const MAGICS = ['REDIS', 'VALKEY', '\x04\x22\x4d\x18', '\x28\xb5\x2f\xfd'];

/** Whether a file begins with an RDB part, by its first six bytes. */
export function beginsWithRdb(head: Uint8Array): boolean {
  const text = latin1(head, 0, Math.min(head.length, 6));
  return MAGICS.some((magic) => text.startsWith(magic));
}
