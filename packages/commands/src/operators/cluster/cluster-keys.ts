// CLUSTER's commands on the keys of slots. Counts and lists are those of the client's database. FLUSHSLOT empties all databases.

import type { Database } from '@slotmesh/keyspace';
import { integerOf, isWord } from '../../bytes/bytes.ts';
import { slotAt } from '../../data/argument-readers.ts';
import { NOT_AN_INTEGER, SYNTAX_ERROR } from '../../data/errors.ts';
import { CollectedReplies } from '../../data/results/collected-replies.ts';
import type { CommandHandler } from '../../engine/command-handler.ts';
import type { ServerState } from '../../engine/server-state.ts';
import { KeyEventClass } from '../../services/notifications/key-events.ts';
import { inCluster } from './cluster-views.ts';

/** Keys that are looked up at a time. */
const KEYS_PER_STEP = 1024;

export const clusterCountkeysinslotCommand: CommandHandler = inCluster(
  (_cluster, context, args, reply) => {
    const slot = slotAt(args, 2);
    if (integerOf(args, 2) === null) context.error(NOT_AN_INTEGER);
    else if (slot < 0) context.error('ERR Invalid slot');
    else reply.integer(context.database.countInSlot(slot));
  },
);

export const clusterGetkeysinslotCommand: CommandHandler = inCluster(
  (_cluster, context, args, reply) => {
    const slot = slotAt(args, 2);
    const limit = integerOf(args, 3);
    if (integerOf(args, 2) === null || limit === null) {
      context.error(NOT_AN_INTEGER);
      return;
    }
    if (slot < 0 || limit < 0) {
      context.error('ERR Invalid slot or number of keys');
      return;
    }
    const { database, nowMs } = context;
    const keys = new CollectedReplies(reply);
    keys.count = visitKeys(database, { slot, limit: Number(limit), nowMs }, (bytes, start, end) =>
      keys.writer.bulk(bytes, start, end),
    );
    keys.end();
  },
);

/** Visits the first `limit` keys of a slot, and returns how many there were. */
function visitKeys(
  database: Database,
  { slot, limit, nowMs }: { readonly slot: number; readonly limit: number; readonly nowMs: number },
  visit: (bytes: Uint8Array, start: number, end: number) => void,
): number {
  let count = 0;
  let cursor = 0n;
  while (count < limit) {
    cursor = database.scan(cursor, Math.min(KEYS_PER_STEP, limit - count), slot, nowMs, {
      read(bytes, start, end) {
        // Keys with the same hash are visited together, so there may be too many.
        if (count === limit) return;
        count++;
        visit(bytes, start, end);
      },
    });
    if (cursor === 0n) break;
  }
  return count;
}

/** Valkey 9's: removes the keys, not the ownership. */
export const clusterFlushslotCommand: CommandHandler = inCluster(
  (_cluster, context, args, reply) => {
    const slot = slotAt(args, 2);
    if (slot < 0) {
      context.error('ERR Invalid or out of range slot');
      return;
    }
    if (
      args.count > 4 ||
      (args.count === 4 && !isWord(args, 3, 'SYNC') && !isWord(args, 3, 'ASYNC'))
    ) {
      context.error(SYNTAX_ERROR);
      return;
    }
    const { server } = context;
    // The source would not send the keys again.
    if (server.moves.slotImports.slots.has(slot)) {
      context.error('ERR The slot is on its way to this node');
      return;
    }
    publishDeletions(server, slot);
    server.moves.leavingSlots.deleteSlot(slot);
    reply.simple('OK');
  },
);

/** The keys of a slot that has moved still exist, and cause no event. Those of FLUSHSLOT are gone. */
function publishDeletions({ databases, keyEvents, nowMs }: ServerState, slot: number): void {
  if ((keyEvents.classes & KeyEventClass.generic) === 0) return;
  for (const [number, database] of databases.entries()) {
    visitKeys(database, { slot, limit: Number.POSITIVE_INFINITY, nowMs }, (bytes, start, end) =>
      keyEvents.publish(number, bytes, start, end, KeyEventClass.generic, 'del'),
    );
  }
}
