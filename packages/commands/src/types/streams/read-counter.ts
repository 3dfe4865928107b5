// How many entries a consumer group has read, and how many are left: entries-read and lag of XINFO. Redis counts entries as they are read,
// and estimates where entries were deleted. The rules are those of Redis 8.8. Valkey 9.1 differs in one case: it counts entries that were
// trimmed before the group read them as lag, until the group reads again.

import { type Int64, plus, type StreamId, type Streams, UNKNOWN_READ } from '@slotmesh/collections';

/** Counts the entry with an id, which the group reads next. */
export function countRead(streams: Streams, id: StreamId): void {
  const { groups } = streams;
  const isTrimmedPast = groups.lastId.compare(streams.firstId) < 0;
  if (!isTrimmedPast && isCounterValid(streams)) groups.entriesRead = plus(groups.entriesRead, 1);
  else if (streams.entriesAdded !== 0) groups.entriesRead = positionOf(streams, id);
  // A counter that was set to its maximum overflows. Replicas would refuse a negative one.
  if (groups.entriesRead < 0) groups.entriesRead = UNKNOWN_READ;
}

/** How many entries the group has not read yet. Null if that is unknown. */
export function lagOf(streams: Streams): Int64 | null {
  const { groups, entriesAdded, length, firstId, maxDeletedId } = streams;
  if (entriesAdded === 0 || length === 0) return 0;
  if (groups.lastId.compare(firstId) < 0 && maxDeletedId.compare(firstId) < 0) return length;
  const read = isCounterValid(streams) ? groups.entriesRead : positionOf(streams, groups.lastId);
  return read === UNKNOWN_READ ? null : plus(entriesAdded, -read);
}

/** Whether the group knows how many entries it has read, and no entry was deleted from its last one on. */
function isCounterValid({ groups, maxDeletedId }: Streams): boolean {
  if (groups.entriesRead === UNKNOWN_READ) return false;
  return maxDeletedId.isZero || groups.lastId.compare(maxDeletedId) > 0;
}

/** How many entries were ever added up to an id; {@link UNKNOWN_READ} if that cannot be told. */
export function positionOf(streams: Streams, id: StreamId): Int64 {
  const { entriesAdded, length, lastId, firstId, maxDeletedId } = streams;
  if (entriesAdded === 0) return 0;
  const order = id.compare(lastId);
  if (order === 0 || (order < 0 && length === 0)) return entriesAdded;
  if (order > 0 || (!id.isZero && id.compare(maxDeletedId) < 0)) return UNKNOWN_READ;
  if (!maxDeletedId.isZero && maxDeletedId.compare(firstId) >= 0) return UNKNOWN_READ;
  const orderOfFirst = id.compare(firstId);
  if (orderOfFirst > 0) return UNKNOWN_READ;
  return plus(entriesAdded, (orderOfFirst === 0 ? 1 : 0) - length);
}
