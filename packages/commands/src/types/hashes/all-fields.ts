// HGETALL, HKEYS, HVALS, HSCAN and HRANDFIELD.

import type { Hashes } from '@slotmesh/collections';
import type { Arguments, ReplyWriter } from '@slotmesh/resp';
import { isWord } from '../../bytes/bytes.ts';
import { signedCountAt } from '../../data/argument-readers.ts';
import { collectionScanCommand } from '../../data/collection-scan.ts';
import type { DataContext, DataHandler } from '../../data/context.ts';
import { OUT_OF_RANGE, SYNTAX_ERROR } from '../../data/errors.ts';
import { randomBelow } from '../../data/random-choice.ts';
import { writeRandomElements } from '../../data/random-elements.ts';
import { openHashForRead } from './open-hash.ts';

const INT64_MAX = 2 ** 63;

function writeField(hashes: Hashes, reply: ReplyWriter): void {
  reply.bulk(hashes.fieldBytes, hashes.fieldStart, hashes.fieldEnd);
}

function writeValue(hashes: Hashes, reply: ReplyWriter): void {
  reply.bulk(hashes.valueBytes, hashes.valueStart, hashes.valueEnd);
}

function writeBoth(hashes: Hashes, reply: ReplyWriter): void {
  writeField(hashes, reply);
  writeValue(hashes, reply);
}

export function hgetallCommand(context: DataContext, args: Arguments, reply: ReplyWriter): void {
  const hashes = openHashForRead(context, args);
  if (hashes === null) return;
  reply.map(hashes === false ? 0 : hashes.count);
  if (hashes !== false) writeAll(hashes, reply, writeBoth);
}

function writeAll(
  hashes: Hashes,
  reply: ReplyWriter,
  write: (hashes: Hashes, reply: ReplyWriter) => void,
): void {
  for (let more = hashes.seek(0); more; more = hashes.next()) write(hashes, reply);
}

function listCommand(write: (hashes: Hashes, reply: ReplyWriter) => void): DataHandler {
  return (context, args, reply) => {
    const hashes = openHashForRead(context, args);
    if (hashes === null) return;
    reply.array(hashes === false ? 0 : hashes.count);
    if (hashes !== false) writeAll(hashes, reply, write);
  };
}

export const hkeysCommand: DataHandler = listCommand(writeField);
export const hvalsCommand: DataHandler = listCommand(writeValue);

export const hscanCommand: DataHandler = collectionScanCommand({
  open: openHashForRead,
  withName: (hashes: Hashes, use) => use(hashes.fieldBytes, hashes.fieldStart, hashes.fieldEnd),
  writeValue,
});

export function hrandfieldCommand(context: DataContext, args: Arguments, reply: ReplyWriter): void {
  const count = args.count > 2 ? signedCountAt(context, args, 2) : 1;
  if (count === null) return;
  const withValues = args.count === 4 && isWord(args, 3, 'WITHVALUES');
  if (args.count > 3 && !withValues) {
    context.error(SYNTAX_ERROR);
    return;
  }
  if (withValues && Math.abs(count) > INT64_MAX / 2) {
    context.error(OUT_OF_RANGE);
    return;
  }
  const found = openHashForRead(context, args);
  if (found === null) return;
  // All fields may have expired.
  const hashes = found !== false && found.count > 0 && found;
  if (args.count === 2) {
    if (hashes === false) reply.null();
    else {
      hashes.seek(randomBelow(context.random, hashes.count));
      writeField(hashes, reply);
    }
  } else if (!withValues) {
    writeRandomElements(context, reply, hashes, { count, write: writeField });
  } else if (reply.protocol === 2) {
    writeRandomElements(context, reply, hashes, { count, write: writeBoth, repliesPerElement: 2 });
  } else {
    const write = (from: Hashes, to: ReplyWriter): void => {
      to.array(2);
      writeBoth(from, to);
    };
    writeRandomElements(context, reply, hashes, { count, write });
  }
}
