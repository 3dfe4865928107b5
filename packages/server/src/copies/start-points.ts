// Where the data of a primary stood at its latest starts. A start from older files leaves writes behind that an absent replica may have.
// Once the primary has taken other writes, its files no longer show that. So nodes.conf keeps these points over further restarts, as the
// pair `slotmesh-starts`: `<history id or none>/<offset>/<wallMs>/<sinceMs>/<ownEpoch or nothing>`, joined by `;`.

import type { SavedHistory } from '@slotmesh/replication';
import { beganBefore } from './history-stamp.ts';
import { LoadedCopy } from './loaded-copy.ts';
import type { Offer } from './offers.ts';

/** Keeps nodes.conf small. Starts from the same files count once. */
const POINTS_MAX = 16;
const POINT = /^(?:([0-9a-f]{40})|none)\/(\d{1,16})\/(\d{1,16})(?:\/(\d{1,16})\/(\d{1,16})?)?$/;

export interface StartPoint {
  /** Null if the files named none. */
  readonly history: SavedHistory | null;
  readonly wallMs: number;
  /** The time of the first of the starts that have loaded this position in a row. */
  readonly sinceMs: number;
  /** See {@link LoadedCopy}. */
  readonly ownEpoch: number | null;
}

export function parseStartPoints(text = ''): StartPoint[] {
  return text.split(';').flatMap((word) => {
    const match = POINT.exec(word);
    if (match === null) return [];
    const [, id, offset, wallMs, sinceMs = wallMs, epoch] = match;
    const history = id === undefined ? null : { id, offset: Number(offset), streamDb: 0 };
    const ownEpoch = epoch === undefined ? null : Number(epoch);
    return [{ history, wallMs: Number(wallMs), sinceMs: Number(sinceMs), ownEpoch }];
  });
}

export function formatStartPoints(points: readonly StartPoint[]): string {
  const format = ({ history, wallMs, sinceMs, ownEpoch }: StartPoint): string =>
    `${positionOf(history)}/${Math.floor(wallMs)}/${Math.floor(sinceMs)}/${ownEpoch ?? ''}`;
  return points.map(format).join(';');
}

export function withStartPoint(
  points: readonly StartPoint[],
  latest: Omit<StartPoint, 'sinceMs'>,
): StartPoint[] {
  const isOther = ({ history }: StartPoint): boolean =>
    positionOf(history) !== positionOf(latest.history);
  const last = points.at(-1);
  const point =
    last === undefined || isOther(last)
      ? { ...latest, sinceMs: latest.wallMs }
      : { ...latest, sinceMs: last.sinceMs, ownEpoch: last.ownEpoch ?? latest.ownEpoch };
  return [...points.filter(isOther), point].slice(-POINTS_MAX);
}

/** Whether a copy may have writes that this start did not load. A history that began after the start continues the loaded data. */
export function wasLeftBehind(offer: Offer, point: StartPoint, shardId: string): boolean {
  const { history, wallMs, sinceMs, ownEpoch } = point;
  const loaded = new LoadedCopy(history, ownEpoch);
  if (!loaded.mayBeBehind(offer, shardId)) return false;
  const startMs = offer.offset === loaded.offset ? sinceMs : wallMs;
  return offer.historyId === history?.id || beganBefore(offer.historyId, startMs);
}

function positionOf(history: SavedHistory | null): string {
  return `${history?.id ?? 'none'}/${history?.offset ?? 0}`;
}
