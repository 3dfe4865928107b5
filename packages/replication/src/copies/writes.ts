// Hot path: per command of the stream. Which commands are writes. An unknown one is, so a mistake costs a needless file and no data.

import { isReceiptNote, isTimeNote } from '@slotmesh/command-table/internal';
import type { Arguments } from '@slotmesh/resp';
import { foldedNameOf, fourBytesAt, isWord, latin1Bytes } from '@slotmesh/resp/internal';

const PING = fourBytesAt(latin1Bytes('ping'), 0);
const EXEC = fourBytesAt(latin1Bytes('exec'), 0);

/** Whether a command of the stream may change data. */
export function isWrite(args: Arguments): boolean {
  switch (args.ends[0] - args.starts[0]) {
    case 4: {
      const name = foldedNameOf(args);
      return name !== PING && name !== EXEC && !isReceiptNote(args) && !isTimeNote(args);
    }
    case 5:
      return !isWord(args, 0, 'MULTI');
    case 6:
      return !isWord(args, 0, 'SELECT');
    case 7:
      return !isWord(args, 0, 'PUBLISH') && !isNoteOfSlots(args);
    case 8:
      return !isWord(args, 0, 'REPLCONF') && !isWord(args, 0, 'SPUBLISH');
    default:
      return true;
  }
}

/** For a command that is no write: whether it changes what a replica knows about moving slots. */
export function isNoteOfSlots(args: Arguments): boolean {
  if (args.count < 2 || !isWord(args, 0, 'CLUSTER')) return false;
  return isWord(args, 1, 'SETSLOT') || isWord(args, 1, 'SYNCSLOTS');
}

/** Like {@link isWrite}, without the writes that hold no data: notes in an ECHO, and the cache of scripts. */
export function changesData(args: Arguments): boolean {
  return isWrite(args) && !isWord(args, 0, 'ECHO') && !isWord(args, 0, 'SCRIPT');
}
