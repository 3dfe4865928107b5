// Where the data of a primary stood at its latest starts. A start from older files leaves writes behind that an absent replica may have.
// Once the primary has taken other writes, its files no longer show that. So nodes.conf keeps these points over further restarts, as the
// pair `slotmesh-starts`: `<history id or none>/<offset>/<time in milliseconds>`, joined by `;`.

import type { SavedHistory } from '@slotmesh/replication';
import { beganBefore } from './history-stamp.ts';
import { LoadedCopy } from './loaded-copy.ts';
import type { Offer } from './offers.ts';

/** Keeps nodes.conf small. Starts from the same files count once. */
const POINTS_MAX = 16;
const POINT = /^(?:([0-9a-f]{40})|none)\/(\d{1,16})\/(\d{1,16})$/;

export interface StartPoint {
  /** Null if the files named none. */
  readonly history: SavedHistory | null;
  readonly wallMs: number;
}

export function parseStartPoints(text = ''): StartPoint[] {
  return text.split(';').flatMap((word) => {
    const match = POINT.exec(word);
    if (match === null) return [];
    const [, id, offset, wallMs] = match;
    const history = id === undefined ? null : { id, offset: Number(offset), streamDb: 0 };
    return [{ history, wallMs: Number(wallMs) }];
  });
}

export function formatStartPoints(points: readonly StartPoint[]): string {
  return points.map((point) => `${positionOf(point)}/${Math.floor(point.wallMs)}`).join(';');
}

export function withStartPoint(points: readonly StartPoint[], latest: StartPoint): StartPoint[] {
  const others = points.filter((point) => positionOf(point) !== positionOf(latest));
  return [...others, latest].slice(-POINTS_MAX);
}

/** Whether a copy has writes that this start did not load. A history that began after the start continues the loaded data. */
export function wasLeftBehind(offer: Offer, point: StartPoint, shardId: string): boolean {
  const { history, wallMs } = point;
  if (!new LoadedCopy(history).isBehind(offer, shardId)) return false;
  return offer.historyId === history?.id || beganBefore(offer.historyId, wallMs);
}

function positionOf({ history }: StartPoint): string {
  return `${history?.id ?? 'none'}/${history?.offset ?? 0}`;
}
