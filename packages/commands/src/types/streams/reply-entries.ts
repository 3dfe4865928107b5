// Hot path: answers with entries of the open stream; bench in apps/node/bench/all-commands.

import type { Int64, StreamId, Streams } from '@slotmesh/collections';
import type { ReplyWriter } from '@slotmesh/resp';
import { replyWithId } from './ids.ts';
import { OpenArray } from './open-array.ts';

const ENTRIES = new OpenArray();

/** Adds the current entry to an array. */
export function addEntry(elements: OpenArray, { entry }: Streams): void {
  elements.array(2);
  replyWithId(elements, entry.id);
  elements.fields(entry);
  elements.length++;
}

/** Adds the current entry as XREADGROUP with CLAIM shows it: with the time since its last delivery, and the number of earlier ones. */
export function addClaimedEntry(
  elements: OpenArray,
  { entry }: Streams,
  idleMs: number,
  deliveryCount: Int64,
): void {
  elements.array(4);
  replyWithId(elements, entry.id);
  elements.fields(entry);
  elements.integer(idleMs);
  elements.integer(deliveryCount);
  elements.length++;
}

/** Writes the current entry alone. */
export function replyWithEntry(reply: ReplyWriter, streams: Streams): void {
  addEntry(ENTRIES.begin(reply), streams);
  ENTRIES.moveElements(reply);
}

/** Adds the entries between two ids to an array, at most `count` (0 = all). */
function addRange(
  elements: OpenArray,
  streams: Streams,
  first: StreamId,
  last: StreamId,
  count: number,
): void {
  const { id } = streams.entry;
  let more = streams.seek(first);
  while (more && id.compare(last) <= 0) {
    addEntry(elements, streams);
    more = elements.length !== count && streams.next();
  }
}

/** Writes an array of the entries between two ids, at most `count` (0 = all). */
export function replyWithRange(
  reply: ReplyWriter,
  streams: Streams,
  first: StreamId,
  last: StreamId,
  count: number,
): void {
  addRange(ENTRIES.begin(reply), streams, first, last, count);
  ENTRIES.end(reply);
}

/** As {@link replyWithRange}, the last entry first. */
export function replyWithRangeBack(
  reply: ReplyWriter,
  streams: Streams,
  first: StreamId,
  last: StreamId,
  count: number,
): void {
  const elements = ENTRIES.begin(reply);
  const { id } = streams.entry;
  let more = streams.seekBack(last);
  while (more && id.compare(first) >= 0) {
    addEntry(elements, streams);
    more = elements.length !== count && streams.previous();
  }
  ENTRIES.end(reply);
}
