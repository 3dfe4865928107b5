// What a full synchronization would cost a node. It decides that alone, from its own position and that of the snapshot.

import type { StreamLog } from '../stream-log.ts';
import {
  type CopyPosition,
  compareCopies,
  type Fork,
  historiesOf,
  historyOfLastWrite,
} from './position.ts';

/** Writes that the snapshot lacks. */
export interface GivenUp {
  /** The last of them. */
  readonly historyId: string;
  readonly offset: number;
  /** They follow this offset. Null: the snapshot shares no history with this node. */
  readonly forkOffset: number | null;
  /** The histories before that of the last write, the oldest first. */
  readonly earlier: readonly { readonly id: string; readonly endOffset: number }[];
  /** The stream after the fork, which begins in `database`. Null if the backlog lacks a part. */
  readonly stream: { readonly database: number; readonly chunks: readonly Uint8Array[] } | null;
}

/** Saves such writes. It is asked at each tick for as long as it answers `saving`, and the snapshot waits. */
export type WriteSaver = (writes: GivenUp) => 'saving' | 'saved' | 'failed';

/** Null if the snapshot has every write of `own`. */
export function givenUpFor(
  snapshot: CopyPosition,
  own: CopyPosition,
  log: StreamLog | null,
): GivenUp | null {
  const { relation, fork } = compareCopies(own, snapshot);
  if (relation === 'same' || relation === 'behind') return null;
  return {
    historyId: historyOfLastWrite(own),
    offset: own.lastWrite,
    forkOffset: fork?.offset ?? null,
    earlier: historiesOf(own)
      .filter(({ offset }) => offset < own.lastWrite)
      .map(({ id, offset }) => ({ id, endOffset: offset }))
      .reverse(),
    stream: fork === null || log === null ? null : streamAfter(fork, log),
  };
}

function streamAfter({ offset, db }: Fork, log: StreamLog): GivenUp['stream'] {
  if (db === null || log.first > offset + 1) return null;
  const chunks: Uint8Array[] = [];
  for (let at = offset + 1; at <= log.end; ) {
    const chunk = log.read(at, log.length);
    if (chunk.length === 0) return null;
    chunks.push(chunk);
    at += chunk.length;
  }
  return { database: db, chunks };
}
