// CLUSTER SETSLOT. Replicas hear of it before it takes effect: a replica that is elected while a slot moves then knows that some of
// the slot's keys are at another node.

import type { SetSlot } from '@slotmesh/cluster-core';
import type { Arguments } from '@slotmesh/resp';
import { NO_NODE } from '@slotmesh/topology';
import { integerOf, isWord, printedOf } from '../../bytes/bytes.ts';
import { slotAt } from '../../data/argument-readers.ts';
import { NO_REPLICAS } from '../../data/errors.ts';
import type { CommandHandler } from '../../engine/command-handler.ts';
import type { CommandContext } from '../../engine/context.ts';
import type { ClusterPort } from '../../ports/cluster-port.ts';
import { order } from './cluster.ts';
import { inCluster } from './cluster-views.ts';
import { DURING_IMPORT } from './slot-migrations.ts';

const UNKNOWN_ACTION =
  'ERR Invalid CLUSTER SETSLOT action or number of arguments. Try CLUSTER HELP';
const IMPORT_ENDED = 'ERR The import of the slot has ended while the command waited for replicas';
const REPLICATION_TIMEOUT_MS = 2000;

export const clusterSetslotCommand: CommandHandler = inCluster((cluster, context, args, reply) => {
  const { session, server, nowMs } = context;
  const change = changeOf(context, args, session.isPrimaryLink ? 'follow' : 'do');
  if (change === null) return;
  const timeoutMs = timeoutOf(context, args);
  if (timeoutMs === null) return;
  // The new owner's claim of the last slot has made this node a replica while the command waited.
  if (context.isRepeated && server.availability.isReplica && isDone(cluster, change)) {
    reply.simple('OK');
    return;
  }
  if (session.isPrimaryLink) server.moves.openSlots.noteInStream(change.slot, change.state);
  const refusal = session.isPrimaryLink ? null : atomicObstacle(context, change);
  if (refusal !== null) {
    context.error(refusal);
    return;
  }
  const replicas = server.replication?.slotFollowerCount ?? 0;
  // A replica that still receives its snapshot is sent the open slots when it is online.
  const isAwaited = replicas > 0 && server.replication?.replicasAt(0) !== 0;
  if (!isAwaited || context.isRepeated || context.isInner || session.isPrimaryLink) {
    order(cluster, context, reply, change);
    // A transaction or a script cannot wait for replicas, so they get its result.
    if (isAwaited && context.isInner && !session.isPrimaryLink)
      server.availability.whenIdle(() => server.moves.openSlots.sendSlot(change.slot));
    return;
  }
  const trial = cluster.execute({ ...change, mode: 'try' });
  if (!trial.ok) context.error(trial.text);
  else {
    const deadlineMs = timeoutMs === 0 ? Number.POSITIVE_INFINITY : nowMs + timeoutMs;
    const ended = (): void => server.moves.openSlots.sendSlot(change.slot);
    const obstacle = watchImport(cluster, change);
    context.replicateFirst(args, replicas, { deadlineMs, refusal: NO_REPLICAS, ended, obstacle });
  }
});

/**
 * A tool that loses patience sends SETSLOT NODE again. The slot may have moved on when the first command has finished waiting, and
 * this node would serve it without its keys.
 */
function watchImport(cluster: ClusterPort, change: SetSlot): () => string | null {
  const isImporting = (): boolean => cluster.topology.importingSlots.has(change.slot);
  const endsImport = change.state === 'node' && isImporting();
  return () => (endsImport && !isImporting() && !isDone(cluster, change) ? IMPORT_ENDED : null);
}

/** Two migrations of one slot would each take a part of its keys. Valkey refuses every SETSLOT then; here a slot can still be closed. */
function atomicObstacle({ server }: CommandContext, { state }: SetSlot): string | null {
  if (state !== 'importing' && state !== 'migrating') return null;
  if (server.importState.isActive) return `ERR ${DURING_IMPORT}`;
  if (!server.moves.slotImports.isEmpty) return 'ERR Slot import in progress.';
  return (server.ports.exports?.slots.count ?? 0) > 0 ? 'ERR Slot export in progress.' : null;
}

function isDone({ topology }: ClusterPort, { slot, state, id }: SetSlot): boolean {
  const owner = topology.ownerOf(slot);
  return state === 'node' && owner !== NO_NODE && topology.idOf(owner) === id;
}

function changeOf(context: CommandContext, args: Arguments, mode: SetSlot['mode']): SetSlot | null {
  const slot = slotAt(args, 2);
  if (slot < 0) {
    context.error('ERR Invalid or out of range slot');
    return null;
  }
  if (args.count > 4 && isWord(args, args.count - 1, 'TIMEOUT')) {
    context.error('ERR Missing timeout value');
    return null;
  }
  const isTimed = args.count > 5 && isWord(args, args.count - 2, 'TIMEOUT');
  const count = isTimed ? args.count - 2 : args.count;
  if (count === 4 && isWord(args, 3, 'STABLE'))
    return { kind: 'setSlot', slot, mode, state: 'stable', id: '' };
  const state = (['migrating', 'importing', 'node'] as const).find((word) =>
    isWord(args, 3, word.toUpperCase()),
  );
  if (state !== undefined && count === 5)
    return { kind: 'setSlot', slot, mode, state, id: printedOf(args, 4) };
  context.error(UNKNOWN_ACTION);
  return null;
}

/** How long replicas have to acknowledge the command; 0 = without limit. */
function timeoutOf(context: CommandContext, args: Arguments): number | null {
  if (args.count < 6) return REPLICATION_TIMEOUT_MS;
  const timeoutMs = integerOf(args, args.count - 1);
  if (timeoutMs !== null && timeoutMs >= 0) return Number(timeoutMs);
  context.error(
    `ERR timeout is ${timeoutMs === null ? 'not an integer or out of range' : 'negative'}`,
  );
  return null;
}
