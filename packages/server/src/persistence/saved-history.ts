// The replication history that a data file belongs to, from its auxiliary fields.

import type { SavedHistory } from '@slotmesh/replication';
import { formatPosition, parsePosition, positionAt } from '@slotmesh/replication/internal';

const ID = /^[0-9a-f]{40}$/;
const POSITION = 'slotmesh-position';

/** The name and the value of an auxiliary field. */
export type AuxField = readonly [name: string, value: string];

export function fieldsOf(history: SavedHistory): AuxField[] {
  const { id, offset, streamDb } = history;
  return [
    ['repl-stream-db', String(streamDb)],
    ['repl-id', id],
    ['repl-offset', String(offset)],
    [POSITION, formatPosition({ ...positionAt(id, offset), ...history })],
  ];
}

/** The database that the replication stream had selected; 0 if the file does not say it. */
export function streamDbOf(aux: ReadonlyMap<string, string>): number {
  const db = Number(aux.get('repl-stream-db') ?? 0);
  return Number.isSafeInteger(db) && db > 0 ? db : 0;
}

/** Null if the file names no history, or a damaged one. */
export function historyOf(aux: ReadonlyMap<string, string>): SavedHistory | null {
  const id = aux.get('repl-id') ?? '';
  const offset = Number(aux.get('repl-offset') ?? -1);
  if (!ID.test(id) || !Number.isSafeInteger(offset) || offset < 0) return null;
  const position = parsePosition(aux.get(POSITION));
  const isSame = position?.id === id && position.offset === offset;
  return { ...(isSame && position), id, offset, streamDb: streamDbOf(aux) };
}
