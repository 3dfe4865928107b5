// Where the stream of a primary ended at a clean stop, as nodes.conf keeps it.
//
// PING and GETACK raise the offset and change no data, and a shutdown sends a GETACK itself. So an RDB file that was saved after the
// last write has the data of the stop under a smaller offset. It must not be taken for a backup, or for a worse copy than a replica's.

import type { SavedHistory } from '@slotmesh/replication';

export function formatStopPoint(history: SavedHistory | null): string {
  if (history === null) return 'none';
  const { id, offset, lastWrite = offset } = history;
  return `${id}/${offset}/${Math.max(lastWrite, 0)}`;
}

/** The position of the stop, if a file with this history has the data of the stop. Otherwise undefined. */
export function historyAtStop(
  word: string,
  history: SavedHistory | null,
): SavedHistory | null | undefined {
  if (history === null) return word === 'none' ? null : undefined;
  const [, id, end, quietFrom = end] = /^(\w+)\/(\d{1,16})(?:\/(\d+))?$/.exec(word) ?? [];
  const offset = Number(end);
  const isInRange = Number(quietFrom) <= history.offset && history.offset <= offset;
  return id === history.id && isInRange ? { ...history, offset } : undefined;
}
