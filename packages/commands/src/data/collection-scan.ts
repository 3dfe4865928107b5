// HSCAN, SSCAN and ZSCAN. A cursor is a position in the order of hashes, so an element that exists during the whole scan is returned, whatever
// is added and removed meanwhile. Collections that OBJECT ENCODING calls small are returned at once.
//
// Each process has its own order. So a primary of a cluster puts a mark of its order above the position, and begins again at the cursor
// of another primary. A replica keeps the mark as it is, or a client that alternates between replicas would never finish.

import { Form, formOf, isLarge, scanPositionOf } from '@slotmesh/collections';
import type { Arguments, ReplyWriter } from '@slotmesh/resp';
import { unsignedOf } from '../bytes/bytes.ts';
import type { DataContext, DataHandler } from './context.ts';
import { CollectedReplies } from './results/collected-replies.ts';
import { scanOptions, writeScan } from './scan-options.ts';

const POSITION_MAX = 2 ** 32 - 1;
const NO_POSITION = -1;
const MARK_UNIT = 2 ** 32;
/** Lua and cjson print 14 digits of a number, so a cursor has no more. */
const OWN_MARK_MAX = Math.floor(10 ** 14 / MARK_UNIT) - 1;
/** Of a primary of release 0.7.0. */
const MARK_MAX = 2 ** 20 - 1;
const NO_NAME: Uint8Array = new Uint8Array(0);

type NameUser<Result> = (bytes: Uint8Array, start: number, end: number) => Result;

interface Scannable {
  seekScanPosition(position: number): boolean;
  readonly scanPosition: number;
  next(): boolean;
}

export interface ScanParts<Collection extends Scannable> {
  /** Opens the collection of argument 1. False if the key does not exist, null if the client has got an error. */
  readonly open: (context: DataContext, args: Arguments) => Collection | false | null;
  /** Calls `use` with the current field or member. */
  readonly withName: <Result>(collection: Collection, use: NameUser<Result>) => Result;
  /** Writes its value or score. */
  readonly writeValue?: (collection: Collection, reply: ReplyWriter) => void;
}

export function collectionScanCommand<Collection extends Scannable>(
  parts: ScanParts<Collection>,
): DataHandler {
  return (context, args, reply) => {
    const cursor = unsignedOf(args, 2);
    if (cursor === null) {
      context.error('ERR invalid cursor');
      return;
    }
    const collection = parts.open(context, args);
    if (collection === null) return;
    if (collection === false) {
      writeScan(reply, '0');
      return;
    }
    const options = scanOptions(context, args, 3);
    if (options === null) return;
    const { pattern, isNamesOnly, count } = options;
    const writeValue = isNamesOnly ? undefined : parts.writeValue;
    const elements = new CollectedReplies(reply);
    const addMatch: NameUser<void> = (bytes, start, end) => {
      if (pattern !== null && !pattern.matches(bytes, start, end)) return;
      elements.writer.bulk(bytes, start, end);
      writeValue?.(collection, elements.writer);
      elements.count += writeValue === undefined ? 1 : 2;
    };
    const { mark, from } = startOf(context, Number(cursor));
    const step: Step = {
      from,
      count,
      visit: () => parts.withName(collection, addMatch),
    };
    const { bytes, start } = context.database.foundCell;
    const { probe } = context.collections;
    const positionOf: NameUser<number> = (name, from, to) => scanPositionOf(probe, name, from, to);
    const isUnordered = isLarge(bytes, start) && formOf(bytes, start) !== Form.trees;
    const next = isUnordered
      ? stepUnordered(collection, step, () => parts.withName(collection, positionOf))
      : stepInOrder(collection, step);
    writeScan(reply, String(next === 0 ? 0 : mark * MARK_UNIT + next), elements);
  };
}

/** Where a step begins, and the mark of the next cursor; 0 for none. */
function startOf(
  { clusterRole, collections }: DataContext,
  cursor: number,
): { mark: number; from: number } {
  const mark = Math.floor(cursor / MARK_UNIT);
  if (clusterRole === null || mark > MARK_MAX)
    return { mark: 0, from: Math.min(cursor, POSITION_MAX) };
  const given = { mark, from: cursor % MARK_UNIT };
  if (clusterRole === 'replica' || (mark === 0 && cursor > 0)) return given;
  const own = 1 + (scanPositionOf(collections.probe, NO_NAME, 0, 0) % OWN_MARK_MAX);
  return mark === own ? given : { mark: own, from: 0 };
}

/** Visits `count` elements from a position on. Elements with the same position come together: the next step could not tell them apart. */
interface Step {
  readonly from: number;
  readonly count: number;
  readonly visit: () => void;
}

/** Returns the next cursor. */
function stepInOrder(collection: Scannable, { from, count, visit }: Step): number {
  let last = NO_POSITION;
  let more = collection.seekScanPosition(from);
  for (let visited = 0; more; visited++, more = collection.next()) {
    const position = collection.scanPosition;
    if (visited >= count && position !== last) return position;
    last = position;
    visit();
  }
  return 0;
}

/**
 * For a listpack of a few kilobytes that stands in for a hash table. Its elements get the positions that they would have in a tree, so
 * a cursor stays valid if the collection becomes one. Returns the next cursor.
 */
function stepUnordered(
  collection: Scannable,
  { from, count, visit }: Step,
  positionOfCurrent: () => number,
): number {
  const positions: number[] = [];
  for (let more = collection.seekScanPosition(0); more; more = collection.next())
    positions.push(positionOfCurrent());
  const ahead = Uint32Array.from(positions.filter((position) => position >= from)).sort();
  const last = count < ahead.length ? ahead[count - 1] : POSITION_MAX;
  for (let i = 0, more = collection.seekScanPosition(0); more; i++, more = collection.next()) {
    if (positions[i] >= from && positions[i] <= last) visit();
  }
  return ahead.find((position) => position > last) ?? 0;
}
