// The note by which a primary writes the time into its replication stream. docs/internals/rewind.md has the format.

import type { Arguments } from '@slotmesh/resp';
import { foldedNameOf, fourBytesAt, latin1Bytes } from '@slotmesh/resp/internal';

/** The message of its ECHO begins with this word and a space. An RDB file has the last note in a field of this name. */
export const TIME_NOTE_HEAD = 'slotmesh-at';

const ECHO = fourBytesAt(latin1Bytes('echo'), 0);
const HEAD = latin1Bytes(`${TIME_NOTE_HEAD} `);
const [HEAD_0, HEAD_4, HEAD_8] = [0, 4, 8].map((at) => fourBytesAt(HEAD, at));

/** Hot path. Whether a command of the replication stream or of an append-only file is such a note. */
export function isTimeNote(args: Arguments): boolean {
  if (args.count !== 2 || foldedNameOf(args) !== ECHO) return false;
  const { buffer, starts, ends } = args;
  const at = starts[1];
  return (
    ends[1] - at > HEAD.length &&
    fourBytesAt(buffer, at + 8) === HEAD_8 &&
    fourBytesAt(buffer, at) === HEAD_0 &&
    fourBytesAt(buffer, at + 4) === HEAD_4
  );
}
