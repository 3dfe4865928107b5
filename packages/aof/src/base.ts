// A base is an RDB file, a file of commands, or an RDB file that commands follow. Its first bytes decide, not its name.

import { latin1 } from '@slotmesh/resp';

/** Auxiliary fields of an RDB base. A base of commands has the same facts in its first seal. */
export const BASE_FIELDS = {
  /** The Unix time of the data, in milliseconds. */
  timeMs: 'slotmesh-aof-time',
  /** The sequence number of the incremental file that continues the base. Missing if there is none. */
  nextSequence: 'slotmesh-aof-next',
} as const;

/** Whether a file begins with an RDB part, by its first six bytes. */
export function beginsWithRdb(head: Uint8Array): boolean {
  return /^(REDIS|VALKEY)/.test(latin1(head, 0, Math.min(head.length, 6)));
}
