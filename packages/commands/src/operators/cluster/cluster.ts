// CLUSTER's orders. Arguments are read here; what an order means, and whether it may be carried out, is cluster-core's.

import type { FailoverMode, OperatorCommand } from '@slotmesh/cluster-core';
import type { Arguments, ReplyWriter } from '@slotmesh/resp';
import { StatusBit } from '@slotmesh/topology';
import { BUS_PORT_OFFSET } from '@slotmesh/topology/internal';
import { integerOf, isWord, latin1Of, printedOf } from '../../bytes/bytes.ts';
import { slotAt } from '../../data/argument-readers.ts';
import { CLUSTER_DISABLED, NOT_AN_INTEGER, SYNTAX_ERROR } from '../../data/errors.ts';
import type { CommandHandler } from '../../engine/command-handler.ts';
import type { CommandContext } from '../../engine/context.ts';
import { replyWithHelp } from '../../engine/help.ts';
import type { ClusterPort } from '../../ports/cluster-port.ts';
import { inCluster } from './cluster-views.ts';

const PORT_MAX = 65_535;
/** An operator may set epochs up to here, which leaves the cluster as many again to count up. */
const EPOCH_MAX: number = 2 ** 52;

export function askingCommand(context: CommandContext, _args: Arguments, reply: ReplyWriter): void {
  if (context.server.ports.cluster === null) {
    context.error(CLUSTER_DISABLED);
    return;
  }
  context.session.asking = true;
  context.session.knowsCluster = true;
  reply.simple('OK');
}

export function readonlyCommand(
  context: CommandContext,
  _args: Arguments,
  reply: ReplyWriter,
): void {
  setReadonly(context, reply, true);
}

export function readwriteCommand(
  context: CommandContext,
  _args: Arguments,
  reply: ReplyWriter,
): void {
  setReadonly(context, reply, false);
}

/** Outside of a cluster it matters to clients that follow a REDIRECT. */
function setReadonly(context: CommandContext, reply: ReplyWriter, on: boolean): void {
  context.session.readonly = on;
  context.session.knowsCluster = true;
  reply.simple('OK');
}

export const clusterHelpCommand: CommandHandler = inCluster((_cluster, context, args, reply) => {
  replyWithHelp(context, args, reply);
});

/** Has the rules of the cluster carry an operator's command out. */
export function order(
  cluster: ClusterPort,
  context: CommandContext,
  reply: ReplyWriter,
  command: OperatorCommand,
): void {
  const refusal = cluster.automation?.refusal(context.session, command);
  if (refusal) {
    context.error(refusal);
    return;
  }
  const outcome = context.ordering(() => cluster.execute(command));
  if (!outcome.ok) {
    context.error(outcome.text);
    return;
  }
  context.session.awaitsSave = 'changed';
  reply.simple(outcome.text);
}

export const clusterMeetCommand: CommandHandler = inCluster((cluster, context, args, reply) => {
  if (args.count > 5) {
    context.subcommandError(latin1Of(args, 1));
    return;
  }
  const port = integerOf(args, 3);
  if (port === null) {
    context.error(`ERR Invalid base port specified: ${printedOf(args, 3)}`);
    return;
  }
  if (!isPort(port)) {
    context.error('ERR Port number is out of range');
    return;
  }
  const busPort = args.count === 5 ? integerOf(args, 4) : Number(port) + BUS_PORT_OFFSET;
  if (busPort === null) {
    context.error(`ERR Invalid bus port specified: ${printedOf(args, 4)}`);
    return;
  }
  if (!isPort(busPort)) {
    context.error('ERR Cluster bus port number is out of range');
    return;
  }
  order(cluster, context, reply, {
    kind: 'meet',
    host: latin1Of(args, 2),
    port: Number(port),
    busPort: Number(busPort),
  });
});

function isPort(value: number | bigint): boolean {
  return value > 0 && value <= PORT_MAX;
}

export const clusterForgetCommand: CommandHandler = inCluster((cluster, context, args, reply) => {
  order(cluster, context, reply, { kind: 'forget', id: printedOf(args, 2) });
});

export const clusterAddslotsCommand: CommandHandler = inCluster((cluster, context, args, reply) => {
  changeSlots(cluster, context, args, reply, 'addSlots');
});

export const clusterDelslotsCommand: CommandHandler = inCluster((cluster, context, args, reply) => {
  changeSlots(cluster, context, args, reply, 'delSlots');
});

function changeSlots(
  cluster: ClusterPort,
  context: CommandContext,
  args: Arguments,
  reply: ReplyWriter,
  kind: 'addSlots' | 'delSlots',
): void {
  const slots: number[] = [];
  for (let i = 2; i < args.count; i++) {
    const slot = slotAt(args, i);
    if (slot < 0) {
      context.error('ERR Invalid or out of range slot');
      return;
    }
    slots.push(slot);
  }
  order(cluster, context, reply, { kind, slots });
}

export const clusterAddslotsrangeCommand: CommandHandler = inCluster(
  (cluster, context, args, reply) => {
    changeSlotRanges(cluster, context, args, reply, 'addSlots');
  },
);

export const clusterDelslotsrangeCommand: CommandHandler = inCluster(
  (cluster, context, args, reply) => {
    changeSlotRanges(cluster, context, args, reply, 'delSlots');
  },
);

/** All ranges are read before any slot is looked at, so the work is bounded by the number of slots per range. */
function changeSlotRanges(
  cluster: ClusterPort,
  context: CommandContext,
  args: Arguments,
  reply: ReplyWriter,
  kind: 'addSlots' | 'delSlots',
): void {
  if (args.count % 2 === 1) {
    context.arityError();
    return;
  }
  const slots: number[] = [];
  const seen = new Set<number>();
  let repeated = false;
  for (let i = 2; i < args.count && !repeated; i += 2) {
    const start = slotAt(args, i);
    const end = start < 0 ? -1 : slotAt(args, i + 1);
    if (start < 0 || end < 0) {
      context.error('ERR Invalid or out of range slot');
      return;
    }
    if (start > end) {
      context.error(`ERR start slot number ${start} is greater than end slot number ${end}`);
      return;
    }
    for (let slot = start; slot <= end && !repeated; slot++) {
      slots.push(slot);
      // One repetition is enough for a refusal; what lies behind it cannot change that.
      repeated = seen.has(slot);
      seen.add(slot);
    }
  }
  order(cluster, context, reply, { kind, slots });
}

export const clusterFlushslotsCommand: CommandHandler = inCluster((cluster, context, _a, reply) => {
  order(cluster, context, reply, { kind: 'flushSlots' });
});

export const clusterBumpepochCommand: CommandHandler = inCluster((cluster, context, _a, reply) => {
  order(cluster, context, reply, { kind: 'bumpEpoch' });
});

export const clusterSaveconfigCommand: CommandHandler = inCluster((cluster, context, _a, reply) => {
  order(cluster, context, reply, { kind: 'saveConfig' });
});

export const clusterSetConfigEpochCommand: CommandHandler = inCluster(
  (cluster, context, args, reply) => {
    const epoch = integerOf(args, 2);
    if (epoch === null) context.error(NOT_AN_INTEGER);
    else if (epoch < 0 || epoch > EPOCH_MAX) {
      context.error(`ERR Invalid config epoch specified: ${epoch}`);
    } else order(cluster, context, reply, { kind: 'setConfigEpoch', epoch: Number(epoch) });
  },
);

export const clusterResetCommand: CommandHandler = inCluster((cluster, context, args, reply) => {
  if (args.count > 3) {
    context.subcommandError(latin1Of(args, 1));
    return;
  }
  const hard = args.count === 3 && isWord(args, 2, 'HARD');
  if (args.count === 3 && !hard && !isWord(args, 2, 'SOFT')) context.error(SYNTAX_ERROR);
  else order(cluster, context, reply, { kind: 'reset', hard });
});

export const clusterReplicateCommand: CommandHandler = inCluster(
  (cluster, context, args, reply) => {
    if (args.count === 3) {
      order(cluster, context, reply, { kind: 'replicate', id: printedOf(args, 2) });
    } else if (args.count === 4 && isWord(args, 2, 'NO') && isWord(args, 3, 'ONE')) {
      order(cluster, context, reply, { kind: 'detach' });
    } else context.subcommandError(latin1Of(args, 1));
  },
);

/** REPLICAID is for the replication stream: a Valkey primary that shuts down names its successor there. */
export const clusterFailoverCommand: CommandHandler = inCluster((cluster, context, args, reply) => {
  const { topology } = cluster;
  const isFromPrimary = context.session.isPrimaryLink;
  let mode: FailoverMode = 'graceful';
  let isForOther = false;
  for (let i = 2; i < args.count; i++) {
    if (isWord(args, i, 'TAKEOVER')) mode = 'takeover';
    else if (isWord(args, i, 'FORCE')) mode = mode === 'takeover' ? mode : 'force';
    else if (isFromPrimary && isWord(args, i, 'REPLICAID') && i + 1 < args.count) {
      isForOther = latin1Of(args, ++i) !== topology.idOf(topology.self);
    } else {
      context.error(SYNTAX_ERROR);
      return;
    }
  }
  if (!isFromPrimary) {
    order(cluster, context, reply, { kind: 'failover', mode });
    return;
  }
  // slotmesh gives no such order, so one in its stream is an old one that it passes on.
  const isOld = topology.hasStatus(topology.primaryOf(topology.self), StatusBit.leaseAware);
  // A refusal changes no data, so it must not stall the replica.
  if (!isForOther && !isOld)
    context.ordering(() => cluster.execute({ kind: 'failover', mode, isFromPrimary }));
  reply.simple('OK');
});
