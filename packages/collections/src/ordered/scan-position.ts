import type { KeyProbe } from '@slotmesh/arena';

/**
 * Trees of hashes are ordered by signed words. A scan counts the same order from 0 on, so that its cursor is 0 at the beginning only:
 * it subtracts this.
 */
export const HASH_MIN: number = -(2 ** 31);

/** The `scanPosition` that a field or a member has in a large collection. */
export function scanPositionOf(
  probe: KeyProbe,
  bytes: Uint8Array,
  start: number,
  end: number,
): number {
  probe.read(bytes, start, end);
  return (probe.hash | 0) - HASH_MIN;
}
