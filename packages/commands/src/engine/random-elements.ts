// The replies of SRANDMEMBER and HRANDFIELD. Every choice of elements has the same probability.

import type { ReplyWriter } from '@slotmesh/resp';
import type { CommandContext } from './context.ts';
import { OUT_OF_RANGE } from './errors.ts';
import { randomBelow, randomPositions } from './random-choice.ts';

/** Number of elements that an array of a reply can have. */
const REPLIES_MAX = 2 ** 31 - 1;

interface Seekable {
  readonly count: number;
  seek(index: number): boolean;
  next(): boolean;
}

/** Writes an array of random elements of the open collection, or an empty one if there is no collection. With a negative count, elements may repeat. */
export function writeRandomElements<Collection extends Seekable>(
  context: CommandContext,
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
  const { random } = context.server.ports;
  if (collection === false || count === 0) reply.array(0);
  else if (count >= collection.count) {
    reply.array(collection.count * repliesPerElement);
    for (let more = collection.seek(0); more; more = collection.next()) write(collection, reply);
  } else if (count > 0) {
    reply.array(count * repliesPerElement);
    for (const position of randomPositions(random, collection.count, count)) {
      collection.seek(position);
      write(collection, reply);
    }
  } else if (-count * repliesPerElement > REPLIES_MAX) context.error(OUT_OF_RANGE);
  else {
    reply.array(-count * repliesPerElement);
    // A client may ask for more than it will read.
    for (let i = count; i < 0 && !reply.isOverLimit; i++) {
      collection.seek(randomBelow(random, collection.count));
      write(collection, reply);
    }
  }
}
