// HSCAN, SSCAN and ZSCAN. A cursor is a position in the order of hashes, so an element that exists during the whole scan is returned, whatever
// is added and removed meanwhile. Small collections are returned at once.

import type { GlobPattern } from '@slotmesh/keyspace';
import { type Arguments, ReplyWriter } from '@slotmesh/resp';
import { unsignedOf } from '../bytes/bytes.ts';
import { scanOptions } from '../keys/scan.ts';
import type { CommandHandler } from './command-handler.ts';
import type { CommandContext } from './context.ts';

const POSITION_MAX = 2 ** 32 - 1;
const NO_POSITION = -1;

interface Scannable {
  seekScanPosition(position: number): boolean;
  readonly scanPosition: number;
  next(): boolean;
}

export interface ScanParts<Collection extends Scannable> {
  /** Opens the collection of argument 1. False if the key does not exist, null if the client has got an error. */
  readonly open: (context: CommandContext, args: Arguments) => Collection | false | null;
  readonly matches: (collection: Collection, pattern: GlobPattern) => boolean;
  /** Writes the current field or member. */
  readonly writeName: (collection: Collection, reply: ReplyWriter) => void;
  /** Writes its value or score. */
  readonly writeValue?: (collection: Collection, reply: ReplyWriter) => void;
}

export function collectionScanCommand<Collection extends Scannable>(
  parts: ScanParts<Collection>,
): CommandHandler {
  return (context, args, reply) => {
    const cursor = unsignedOf(args, 2);
    if (cursor === null) {
      context.error('ERR invalid cursor');
      return;
    }
    const collection = parts.open(context, args);
    if (collection === null) return;
    const elements = new ReplyWriter(reply.protocol);
    let count = 0;
    let next = 0;
    if (collection !== false) {
      const options = scanOptions(context, args, 3);
      if (options === null) return;
      const { pattern, isNamesOnly, count: limit } = options;
      const writeValue = isNamesOnly ? undefined : parts.writeValue;
      let more = collection.seekScanPosition(Math.min(Number(cursor), POSITION_MAX));
      let last = NO_POSITION;
      for (let visited = 0; more; visited++, more = collection.next()) {
        const position = collection.scanPosition;
        // Elements with the same position are returned together: the next scan could not tell them apart.
        if (visited >= limit && position !== last) {
          next = position;
          break;
        }
        last = position;
        if (pattern !== null && !parts.matches(collection, pattern)) continue;
        parts.writeName(collection, elements);
        writeValue?.(collection, elements);
        count += writeValue === undefined ? 1 : 2;
      }
    }
    reply.array(2);
    reply.text(String(next));
    reply.array(count);
    appendReplies(elements, reply);
  };
}

/** Appends replies that were written elsewhere because their number had to be known first. */
export function appendReplies(from: ReplyWriter, to: ReplyWriter): void {
  while (from.length > 0) to.shared(from.take());
}
