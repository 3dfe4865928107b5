// A seal is a comment line that vouches for the bytes before it. Redis and Valkey skip it. The README has its format.
// It names its own position and the random seed of its file, and ends with a checksum of the line. So it can be recognized
// anywhere in a damaged file, and no value that a client has stored passes for one. Readers ignore fields that they do not know.

import { latin1, writeBytes, writeLatin1 } from '@slotmesh/resp';
import { latin1Bytes, writeLongCount } from '@slotmesh/resp/internal';
import { crc32, shortCrc32 } from './crc32.ts';

export const SEAL_PREFIX = '#SEAL:';
/** A comment with the id and the line of a history. It is too long for a seal, and the next seal covers it. */
export const HISTORY_PREFIX = '#HISTORY:';
/** See last-changes.ts. */
export const STREAM_PREFIX = '#STREAM:';
export const UNCHANGED_PREFIX = '#UNCHANGED:';
/** With its line end. */
export const SEAL_BYTES_MAX = 320;
/** ` l=`, eight digits, CR and LF. */
const LINE_CHECKSUM_BYTES = 13;

/** The place in a replication stream that corresponds to the data. */
export interface AofHistory {
  /** The replication id: 40 hexadecimal digits. */
  readonly id: string;
  readonly offset: number;
  /** The database that the stream has selected there. */
  readonly streamDb: number;
  /** The stream has no write after this offset. Default: `offset`. @internal */
  readonly lastWrite?: number;
  /** The earlier histories, as one word. @internal */
  readonly line?: string;
}

/** The fields of a seal, each with its letter in the line. */
export interface Seal {
  /** `k`: the same in all seals of a file. Checksums start from it. */
  readonly seed: number;
  /** `p`: where the line begins in the file. */
  readonly position: number;
  /** `n` and `c`: how many bytes before the line it covers, and their CRC-32. */
  readonly coveredBytes: number;
  readonly checksum: number;
  /** `s`: this many bytes of the file had been synced when the line was written. */
  readonly syncedBytes: number;
  /** `t`: Unix time. No command before the line is later. */
  readonly timeMs: number;
  /** `m`: a server has begun to append to the file, or has stopped in good order. */
  readonly mark?: 'open' | 'close' | undefined;
  /** `a`: in the first seal of a file that continues another one without a gap, the size of that file. */
  readonly previousBytes?: number | undefined;
  /** `f`: in the first seal of a base, the sequence number of the incremental file that continues it. */
  readonly nextSequence?: number | undefined;
  /** `o`, `d` and `i`: see {@link AofHistory}. The id is left out while it stays the same. */
  readonly offset?: number | undefined;
  readonly streamDb?: number | undefined;
  readonly historyId?: string | undefined;
  /** `q`: this many bytes of the stream before `offset` have no write. @internal */
  readonly quietBytes?: number | undefined;
}

const FIRST_FIELD = latin1Bytes(`${SEAL_PREFIX}k=`);
const [SPACE, EQUALS, CR, LF] = latin1Bytes(' =\r\n');

/** Hot path: per turn with writes, so it builds no text. Writes the line with its end, and returns the position behind it. */
export function writeSeal(to: Uint8Array, start: number, seal: Seal): number {
  let at = writeHex(to, writeBytes(to, start, FIRST_FIELD, 0, FIRST_FIELD.length), seal.seed);
  at = writeField(to, at, 'p', seal.position);
  at = writeField(to, at, 'n', seal.coveredBytes);
  at = writeHex(to, writeName(to, at, 'c'), seal.checksum);
  at = writeField(to, at, 's', seal.syncedBytes);
  at = writeField(to, at, 't', seal.timeMs);
  if (seal.mark !== undefined) at = writeField(to, at, 'm', seal.mark);
  if (seal.previousBytes !== undefined) at = writeField(to, at, 'a', seal.previousBytes);
  if (seal.nextSequence !== undefined) at = writeField(to, at, 'f', seal.nextSequence);
  if (seal.offset !== undefined) {
    at = writeField(to, at, 'o', seal.offset);
    at = writeField(to, at, 'd', seal.streamDb ?? 0);
    if (seal.quietBytes) at = writeField(to, at, 'q', seal.quietBytes);
  }
  if (seal.historyId !== undefined) at = writeField(to, at, 'i', seal.historyId);
  at = writeHex(to, writeName(to, at, 'l'), shortCrc32(seal.seed, to, start, at));
  to[at] = CR;
  to[at + 1] = LF;
  return at + 2;
}

function writeName(to: Uint8Array, at: number, letter: string): number {
  to[at] = SPACE;
  to[at + 1] = letter.charCodeAt(0);
  to[at + 2] = EQUALS;
  return at + 3;
}

function writeField(to: Uint8Array, start: number, letter: string, value: number | string): number {
  const at = writeName(to, start, letter);
  if (typeof value === 'number' && value >= 0) return writeLongCount(to, at, value);
  const text = String(value);
  writeLatin1(to, at, text);
  return at + text.length;
}

function writeHex(to: Uint8Array, at: number, value: number): number {
  for (let i = 0; i < 8; i++)
    to[at + i] = '0123456789abcdef'.charCodeAt((value >>> (28 - 4 * i)) & 0xf);
  return at + 8;
}

const LINE =
  /^#SEAL:k=([0-9a-f]{8}) p=(\d+) n=(\d+) c=([0-9a-f]{8}) s=(\d+) t=(-?\d+)((?: \w=\w+)*?) l=([0-9a-f]{8})\r\n$/;

/** Reads a line with its end. Null unless it is an undamaged seal, and belongs at `position` if that is given. */
export function parseSeal(line: Uint8Array, position?: number): Seal | null {
  const match = line.length > SEAL_BYTES_MAX ? null : LINE.exec(latin1(line, 0, line.length));
  if (match === null || (position !== undefined && Number(match[2]) !== position)) return null;
  const seed = Number.parseInt(match[1], 16);
  const checked = line.subarray(0, line.length - LINE_CHECKSUM_BYTES);
  if (crc32(seed, checked) !== Number.parseInt(match[8], 16)) return null;
  const fields = new Map(match[7].split(' ').map((field) => [field[0], field.slice(2)]));
  const number = (letter: string) => (fields.has(letter) ? Number(fields.get(letter)) : undefined);
  const mark = fields.get('m');
  return {
    seed,
    position: Number(match[2]),
    coveredBytes: Number(match[3]),
    checksum: Number.parseInt(match[4], 16),
    syncedBytes: Number(match[5]),
    timeMs: Number(match[6]),
    mark: mark === 'open' || mark === 'close' ? mark : undefined,
    previousBytes: number('a'),
    nextSequence: number('f'),
    offset: number('o'),
    streamDb: number('d'),
    historyId: fields.get('i'),
    ...(fields.has('q') && { quietBytes: number('q') }),
  };
}
