// GEOSEARCH, GEOSEARCHSTORE, and the commands that they have replaced.

import type { SortedSets } from '@slotmesh/collections';
import { indexes, indexesByKey } from '@slotmesh/collections/internal';
import type { Arguments, ReplyWriter } from '@slotmesh/resp';
import type { DataContext, DataHandler } from '../../../data/context.ts';
import { NumberList } from '../../../data/results/number-list.ts';
import { quicksortOrder } from '../../../data/results/ties.ts';
import { openForRead } from '../lookup.ts';
import { beginResult, propagateResult, storeNothing, storeResult } from '../results.ts';
import { writeDistance, writePosition } from './arguments.ts';
import { exactDistanceBetween } from './distance.ts';
import { type Cell, type Position, positionOf, scoreOf, scoresPerCell } from './geohash.ts';
import { cellsOf, distanceWithin, type SearchArea } from './search-area.ts';
import { type SearchForm, SearchOptions } from './search-options.ts';

/** The members in an area, in the order in which they were found. */
interface Matches {
  /** Their positions in the sorted set. */
  readonly ranks: NumberList;
  /** Meters from the center. */
  readonly distances: NumberList;
}

interface Found extends Matches {
  readonly sets: SortedSets;
  /** Which of the matches are wanted, in their order. */
  readonly order: Int32Array;
}

/** These lists serve all commands. */
const MATCHES: Matches = { ranks: new NumberList(), distances: new NumberList() };

function clearMatches(): void {
  MATCHES.ranks.clear();
  MATCHES.distances.clear();
}

export function searchCommand(form: SearchForm): DataHandler {
  return (context, args, reply) => {
    const sets = openForRead(context, args, form.source);
    if (sets === null) return;
    const options = new SearchOptions(context, args, form, sets);
    if (!options.read()) return;
    const { center, destination } = options;
    const found = sets === false || center === null ? null : search(context, sets, center, options);
    if (found === null && destination === 0) reply.array(0);
    else if (found === null) storeNothing(context, args, destination, reply);
    else if (destination === 0) replyWith(reply, found, options);
    else store(context, args, reply, found, options);
    // Of members at one distance, a replica may choose others.
    const isCut = found !== null && found.order.length < found.ranks.length;
    clearMatches();
    if (isCut || options.shape === 'polygon') propagateResult(context, args, destination);
  };
}

function search(
  context: DataContext,
  sets: SortedSets,
  center: Position,
  options: SearchOptions,
): Found {
  const { limit, unit, shape, isAny } = options;
  const area: SearchArea = {
    center,
    radius: shape === 'circle' ? options.radius * unit : null,
    width: options.width * unit,
    height: options.height * unit,
    vertices: options.vertices,
  };
  const enough = isAny ? limit : Number.POSITIVE_INFINITY;
  const found = MATCHES;
  clearMatches();
  let previous: Cell | null = null;
  for (const [i, cell] of cellsOf(area).entries()) {
    // A large area may have the same cell on both sides of the center.
    if (previous !== null && previous.x === cell.x && previous.y === cell.y) continue;
    if (found.ranks.length >= enough) break;
    searchCell(sets, area, cell, enough, found);
    if (i > 0) previous = cell;
  }
  // The nearest members are wanted if there is a limit.
  const wanted = options.order ?? (limit > 0 && !isAny ? 'nearest' : null);
  const { ranks, distances } = found;
  const { length, numbers } = distances;
  const count = limit > 0 ? Math.min(limit, length) : length;
  const keys =
    wanted === null || wanted === 'nearest'
      ? numbers
      : numbers.slice(0, length).map((meters) => -meters);
  let order: Int32Array;
  if (wanted === null) order = indexes(count);
  else if (count < length && context.isFromOtherMake) {
    order = quicksortOrder(length, (i, j) => keys[i] - keys[j], 0, count);
  } else order = indexesByKey(keys, length, undefined, count);
  return { ranks, distances, sets, order: count < order.length ? order.slice(0, count) : order };
}

/** Appends the members of a cell that are in the area, until there are `enough`. */
function searchCell(
  sets: SortedSets,
  area: SearchArea,
  cell: Cell,
  enough: number,
  found: Matches,
): void {
  const first = scoreOf(cell);
  const end = first + scoresPerCell(cell.steps);
  let rank = sets.countBelow(first, false);
  for (let more = sets.seek(rank); more; rank++, more = sets.next()) {
    const { score } = sets;
    if (score >= end) return;
    const distance = distanceWithin(area, positionOf(score));
    if (distance === null) continue;
    found.ranks.push(rank);
    found.distances.push(distance);
    if (found.ranks.length >= enough) return;
  }
}

function replyWith(
  reply: ReplyWriter,
  { sets, order, ranks, distances }: Found,
  { withDistance, withHash, withPosition, unit }: SearchOptions,
): void {
  const details = +withDistance + +withHash + +withPosition;
  reply.array(order.length);
  for (const i of order) {
    sets.seek(ranks.at(i));
    if (details > 0) reply.array(1 + details);
    reply.bulk(sets.memberBytes, sets.memberStart, sets.memberEnd);
    if (withDistance) writeDistance(reply, distances.at(i) / unit);
    if (withHash) reply.integer(hashOf(sets.score));
    if (withPosition) writePosition(reply, positionOf(sets.score));
  }
}

function store(
  context: DataContext,
  args: Arguments,
  reply: ReplyWriter,
  { sets, order, ranks }: Found,
  { destination, storesDistance, unit, center }: SearchOptions,
): void {
  const result = beginResult(context);
  for (const i of order) {
    sets.seek(ranks.at(i));
    const { score } = sets;
    const isDistance = storesDistance && center !== null;
    result.add(sets, isDistance ? exactDistanceBetween(center, positionOf(score)) / unit : score);
  }
  const event = destination === 1 ? 'geosearchstore' : 'georadiusstore';
  storeResult(context, args, destination, event, reply);
}

/** Any sorted set can be searched, so the score need not be a geohash. It is cut as C casts a double to 64 bits on x86. */
function hashOf(score: number): bigint {
  return Math.abs(score) < 2 ** 63 ? BigInt(Math.trunc(score)) : -(2n ** 63n);
}
