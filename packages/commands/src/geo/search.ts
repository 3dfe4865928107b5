// GEOSEARCH, GEOSEARCHSTORE, and the commands that they have replaced.

import type { SortedSets } from '@slotmesh/collections';
import { copyBytes } from '@slotmesh/keyspace';
import type { Arguments, ReplyWriter } from '@slotmesh/resp';
import type { CommandHandler } from '../engine/command-handler.ts';
import type { CommandContext } from '../engine/context.ts';
import { openForRead } from '../sorted-sets/lookup.ts';
import { beginResult, propagateResult, storeNothing, storeResult } from '../sorted-sets/results.ts';
import { writeDistance, writePosition } from './arguments.ts';
import { exactDistanceBetween } from './distance.ts';
import { type Cell, type Position, positionOf, scoreOf, scoresPerCell } from './geohash.ts';
import { cellsOf, distanceWithin, type SearchArea } from './search-area.ts';
import { type SearchForm, SearchOptions } from './search-options.ts';

interface FoundMember {
  readonly member: Uint8Array;
  readonly score: number;
  readonly position: Position;
  /** Meters from the center. */
  readonly distance: number;
}

export function searchCommand(form: SearchForm): CommandHandler {
  return (context, args, reply) => {
    const sets = openForRead(context, args, form.source);
    if (sets === null) return;
    const options = new SearchOptions(context, args, form, sets);
    if (!options.read()) return;
    const { center, destination } = options;
    const found = sets === false || center === null ? null : search(sets, center, options);
    if (destination === 0) replyWith(reply, found ?? [], options);
    else if (found === null) storeNothing(context, args, destination, reply);
    else store(context, args, reply, found, options);
    if (options.shape === 'polygon') propagateResult(context, args, destination);
  };
}

function search(sets: SortedSets, center: Position, options: SearchOptions): FoundMember[] {
  const { limit, unit, shape, isAny } = options;
  const area: SearchArea = {
    center,
    radius: shape === 'circle' ? options.radius * unit : null,
    width: options.width * unit,
    height: options.height * unit,
    vertices: options.vertices,
  };
  const enough = isAny ? limit : Number.POSITIVE_INFINITY;
  const found: FoundMember[] = [];
  let previous: Cell | null = null;
  for (const [i, cell] of cellsOf(area).entries()) {
    // A large area may have the same cell on both sides of the center.
    if (previous !== null && previous.x === cell.x && previous.y === cell.y) continue;
    if (found.length >= enough) break;
    searchCell(sets, area, cell, enough, found);
    if (i > 0) previous = cell;
  }
  // The nearest members are wanted if there is a limit.
  const order = options.order ?? (limit > 0 && !isAny ? 'nearest' : null);
  if (order === 'nearest') found.sort((a, b) => a.distance - b.distance);
  else if (order === 'farthest') found.sort((a, b) => b.distance - a.distance);
  return limit > 0 ? found.slice(0, limit) : found;
}

/** Appends the members of a cell that are in the area, until there are `enough`. */
function searchCell(
  sets: SortedSets,
  area: SearchArea,
  cell: Cell,
  enough: number,
  found: FoundMember[],
): void {
  const first = scoreOf(cell);
  const end = first + scoresPerCell(cell.steps);
  for (let more = sets.seek(sets.countBelow(first, false)); more; more = sets.next()) {
    const { score } = sets;
    if (score >= end) return;
    const position = positionOf(score);
    const distance = distanceWithin(area, position);
    if (distance === null) continue;
    const member = copyBytes(sets.memberBytes, sets.memberStart, sets.memberEnd);
    found.push({ member, score, position, distance });
    if (found.length >= enough) return;
  }
}

function replyWith(
  reply: ReplyWriter,
  found: readonly FoundMember[],
  { withDistance, withHash, withPosition, unit }: SearchOptions,
): void {
  const details = [withDistance, withHash, withPosition].filter(Boolean).length;
  reply.array(found.length);
  for (const { member, score, position, distance } of found) {
    if (details > 0) reply.array(1 + details);
    reply.bulk(member);
    if (withDistance) writeDistance(reply, distance / unit);
    if (withHash) reply.integer(hashOf(score));
    if (withPosition) writePosition(reply, position);
  }
}

function store(
  context: CommandContext,
  args: Arguments,
  reply: ReplyWriter,
  found: readonly FoundMember[],
  { destination, storesDistance, unit, center }: SearchOptions,
): void {
  const result = beginResult(context);
  for (const { member, score, position } of found) {
    result.find(member, 0, member.length);
    const isDistance = storesDistance && center !== null;
    result.set(isDistance ? exactDistanceBetween(center, position) / unit : score);
  }
  const event = destination === 1 ? 'geosearchstore' : 'georadiusstore';
  storeResult(context, args, destination, event, reply);
}

/** Any sorted set can be searched, so the score need not be a geohash. It is cut as C casts a double to 64 bits on x86. */
function hashOf(score: number): bigint {
  return Math.abs(score) < 2 ** 63 ? BigInt(Math.trunc(score)) : -(2n ** 63n);
}
