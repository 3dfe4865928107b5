// Hot path (per write): whether a write may begin, given the fixed number of segments in an arena.
//
// An allocation that fails in the middle of a change leaves it half done. So writes stop while segments are still free, at two levels:
//
//   less than 1/8 free    new work that needs memory is refused
//   less than 1/16 free   work that has begun, such as a script that has written, is refused too
//
// The last sixteenth, 2 GiB, is for what a single write needs beyond its arguments.

import { type Arena, type ArenaCapacity, BLOCK_UNITS_MAX, UNIT_BYTES } from '@slotmesh/arena';

/** Elements of this size are the worst case: each takes a whole segment. */
const SEGMENT_BYTES_MIN: number = BLOCK_UNITS_MAX * UNIT_BYTES;
const NEW_WORK_SHARE = 7 / 8;
const BEGUN_WORK_SHARE = 15 / 16;
/** Deletions leave gaps and may free no segment. Below this share of real data, new work may fill the gaps. */
const SPARSE_SHARE = 3 / 4;

/** True: no arena has ever come near its limit, so none has to be looked at. */
export function isFarFromLimit(capacity: ArenaCapacity, bytes: number): boolean {
  return capacity.segmentsPeak + bytes / SEGMENT_BYTES_MIN <= capacity.segmentsMax * NEW_WORK_SHARE;
}

export function hasHeadroom(
  arena: Arena,
  { segmentsMax }: ArenaCapacity,
  bytes: number,
  hasBegun: boolean,
): boolean {
  const needed = bytes / SEGMENT_BYTES_MIN;
  const open = arena.openSegments + needed;
  if (open > segmentsMax * BEGUN_WORK_SHARE) return false;
  if (hasBegun || open <= segmentsMax * NEW_WORK_SHARE) return true;
  return arena.filledSegments + needed <= segmentsMax * SPARSE_SHARE;
}
