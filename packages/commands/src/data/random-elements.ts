// The replies of SRANDMEMBER and HRANDFIELD. Every choice of elements has the same probability.

import type { ReplyWriter } from '@slotmesh/resp';
import type { DataContext } from './context.ts';
import { OUT_OF_RANGE } from './errors.ts';
import { forEachRandomPosition, randomBelow } from './random-choice.ts';

/** Number of elements that an array of a reply can have. */
const REPLIES_MAX = 2 ** 31 - 1;
/** The reply for an empty string. */
const REPLY_BYTES_MIN = 6;
/** A shorter reply is never refused. */
const FREE_REPLY_BYTES = 64 * 1024;

interface Seekable {
  readonly count: number;
  seek(index: number): boolean;
  next(): boolean;
}

/** Writes an array of random elements of the open collection, or an empty one if there is no collection. With a negative count, elements may repeat. */
export function writeRandomElements<Collection extends Seekable>(
  context: DataContext,
  reply: ReplyWriter,
  collection: Collection | false,
  {
    count,
    write,
    repliesPerElement = 1,
  }: {
    readonly count: number;
    readonly write: (collection: Collection, reply: ReplyWriter) => void;
    readonly repliesPerElement?: number;
  },
): void {
  const { random } = context;
  if (collection === false || count === 0) reply.array(0);
  else if (count >= collection.count) {
    reply.array(collection.count * repliesPerElement);
    for (let more = collection.seek(0); more; more = collection.next()) write(collection, reply);
  } else if (count > 0) {
    reply.array(count * repliesPerElement);
    forEachRandomPosition(random, { limit: collection.count, count }, (position) => {
      collection.seek(position);
      write(collection, reply);
    });
  } else if (-count * repliesPerElement > REPLIES_MAX) context.error(OUT_OF_RANGE);
  else {
    writeRepeated(context, reply, -count, repliesPerElement, () => {
      collection.seek(randomBelow(random, collection.count));
      write(collection, reply);
    });
  }
}

/** Such a reply can be much larger than the data, so it has to fit into the budget. A lower limit for the client's output applies first. */
function writeRepeated(
  context: DataContext,
  reply: ReplyWriter,
  count: number,
  repliesPerElement: number,
  writeOne: () => void,
): void {
  const { budget } = context;
  const bytesMax = Math.max(budget.leftBytes, FREE_REPLY_BYTES);
  const before = reply.length;
  const replies = count * repliesPerElement;
  let fits = replies * REPLY_BYTES_MIN <= bytesMax || reply.lengthMax < bytesMax;
  reply.array(replies);
  for (let i = 0; i < count && fits && !reply.isOverLimit; i++) {
    fits = reply.length - before <= bytesMax;
    if (fits) writeOne();
  }
  if (fits) return;
  reply.truncate(before);
  context.error(budget.refuse('this reply').message);
}
