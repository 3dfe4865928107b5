// Sends an RDB file to all shards with a sliding window. A durable primary answers a piece only when its replicas have loaded it too,
// so it needs further pieces to work on meanwhile.

import type { ClusterReply } from '@slotmesh/slot-migration';
import type { ImportRecord } from '@slotmesh/slot-migration/internal';
import { Connection, type Server } from './connection.ts';
import { all, errorOf } from './errors.ts';
import type { ImportAccess } from './ports.ts';
import { nameOf, REPLY_MS_MAX } from './servers.ts';
import { importCommand } from './target.ts';
import { type Running, type StopSignal, scheduler, type Task } from './tasks.ts';

/** Of all parts together: twice what a node reads in one turn. With many more, its replicas would miss `cluster-durable-timeout`. */
const PIECES_IN_FLIGHT = 16;
const PART_PIECES_MIN = 2;

export interface SnapshotTransfer {
  readonly access: ImportAccess;
  readonly shards: readonly Server[];
  readonly record: ImportRecord;
  readonly part: number;
  readonly signal: StopSignal;
  /** All shards have loaded this many bytes. */
  loaded(bytes: number): void;
}

/** `next` gives null at the end. A piece has to stay valid only until the next one is asked for. @throws Disruption, ImportError */
export function* sendSnapshot(
  { access, shards, record, part, signal, loaded }: SnapshotTransfer,
  next: () => Task<Uint8Array | null>,
): Task<void> {
  const links = shards.map(() => new Connection(access));
  const close = (): void => {
    for (const link of links) link.close();
  };
  const requireAll = (replies: readonly ClusterReply[]): void => {
    for (const [i, reply] of replies.entries()) {
      const error = errorOf(reply, nameOf(shards[i]), 'CLUSTER');
      if (error !== null) throw error;
    }
  };
  const confirm = function* (former: Running<void> | undefined, end: number): Task<void> {
    if (former !== undefined) yield* former.result();
    requireAll(yield* all(links.map((link) => link.receive(REPLY_MS_MAX))));
    loaded(end);
  };
  const { start } = yield* scheduler();
  const forget = signal.onStop(close);
  try {
    requireAll(yield* all(links.map((link, i) => link.reach(shards[i], REPLY_MS_MAX))));
    const window = Math.max(PART_PIECES_MIN, Math.ceil(PIECES_IN_FLIGHT / record.parts.length));
    const inFlight: Running<void>[] = [];
    let offset = 0;
    for (let piece = yield* next(); piece !== null; piece = yield* next()) {
      signal.check();
      const command = importCommand('SNAPSHOT', record.id, part, offset, piece);
      for (const link of links) link.send([command]);
      offset += piece.length;
      inFlight.push(start(confirm(inFlight.at(-1), offset)));
      while (inFlight.length === window || inFlight[0]?.hasEnded) yield* inFlight.shift()!.result();
    }
    for (const running of inFlight) yield* running.result();
  } finally {
    forget();
    close();
  }
}
