// Sends the commands of append-only files as one stream. The same files always give the same stream, so each shard continues at the offset
// in its record.

import { encodeCommands } from '@slotmesh/resp';
import type { ImportRecord } from '@slotmesh/slot-migration/internal';
import { all } from '../errors.ts';
import type { Job } from '../job.ts';
import { importCommand, type Shard } from '../target.ts';
import type { StopSignal, Task } from '../tasks.ts';
import type { FileSource } from './file-source.ts';

/** A node runs a piece in one turn. */
const PIECE_BYTES = 256 * 1024;

export type ImportingShard = Shard & { readonly record: ImportRecord };

/** How much of the stream the shard has run. */
export function offsetOf({ record }: ImportingShard): number {
  return record.parts[0].position?.offset ?? 0;
}

/** Returns the length of the stream. `ran` gets each new offset. @throws Disruption, ImportError */
export function* sendCommands(
  { target }: Job,
  signal: StopSignal,
  shards: readonly ImportingShard[],
  source: FileSource,
  ran: (offset: number) => void,
): Task<number> {
  let end = 0;
  for (const piece of piecesOf(streamOf(source))) {
    signal.check();
    const start = end;
    end += piece.length;
    const send = (shard: ImportingShard) => {
      const from = Math.max(start, offsetOf(shard));
      const bytes = piece.subarray(from - start);
      const command = importCommand('STREAM', shard.record.id, 0, 'file', from, 'QUIET', bytes);
      return target.channel.call(shard, [command]);
    };
    const replies = yield* all(shards.filter((shard) => offsetOf(shard) < end).map(send));
    if (replies.length > 0) ran(end);
  }
  return end;
}

/** A server loads each file in a new session, which begins in database 0. */
function* streamOf(source: FileSource): Generator<Uint8Array> {
  for (const report of source.reports.filter(({ commandCount }) => commandCount > 0)) {
    yield encodeCommands([['SELECT', '0']]);
    for (const one of source.commands(report)) yield one.bytes(one.entryStart, one.entryEnd);
  }
}

function* piecesOf(stream: Iterable<Uint8Array>): Generator<Uint8Array> {
  let piece = new Uint8Array(PIECE_BYTES);
  let length = 0;
  for (let bytes of stream) {
    while (length + bytes.length > PIECE_BYTES) {
      piece.set(bytes.subarray(0, PIECE_BYTES - length), length);
      bytes = bytes.subarray(PIECE_BYTES - length);
      yield piece;
      piece = new Uint8Array(PIECE_BYTES);
      length = 0;
    }
    piece.set(bytes, length);
    length += bytes.length;
  }
  if (length > 0) yield piece.subarray(0, length);
}
