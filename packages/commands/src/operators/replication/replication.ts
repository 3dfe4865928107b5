// Replication as operators see it, in the words of Valkey 9.1. What replicas send to attach themselves is for the
// port to answer.

import type { Arguments, ReplyWriter } from '@slotmesh/resp';
import { integerOf, isWord, latin1Of } from '../../bytes/bytes.ts';
import type { CommandContext } from '../../engine/context.ts';
import { refuseAsNode } from '../../engine/node-commands.ts';
import { isFailingOver } from './failover.ts';

const PORT_MAX = 65_535;
const NOT_SUPPORTED = 'ERR this server was started without replication';

// ---- REPLICAOF, ROLE -----------------------------------------------------------------------------------------------

const PENDING_OUTPUT = 'ERR SYNC and PSYNC are invalid with pending output';

export function replicaofCommand(
  context: CommandContext,
  args: Arguments,
  reply: ReplyWriter,
): void {
  const { session } = context;
  const { replication, ports } = context.server;
  if (ports.cluster !== null) {
    context.error('ERR REPLICAOF not allowed in cluster mode.');
    return;
  }
  if (isFailingOver(context.server)) {
    context.error('ERR REPLICAOF not allowed while failing over.');
    return;
  }
  if (isWord(args, 1, 'NO') && isWord(args, 2, 'ONE')) {
    if (context.server.availability.isReplica) context.ordering(() => replication?.followNobody());
    reply.simple('OK');
    return;
  }
  if (session.isReplica) {
    context.error('ERR Command is not valid when client is a replica.');
    return;
  }
  const port = integerOf(args, 2);
  if (port === null || port < 0 || port > PORT_MAX) {
    context.error('ERR Invalid master port');
  } else if (replication === null) {
    context.error(NOT_SUPPORTED);
  } else if (
    context.ordering(() => replication.follow(latin1Of(args, 1), Number(port))) === 'already'
  ) {
    reply.simple('OK Already connected to specified master');
  } else {
    reply.simple('OK');
  }
}

/** The older name. */
export const slaveofCommand: typeof replicaofCommand = replicaofCommand;

export function roleCommand(context: CommandContext, _args: Arguments, reply: ReplyWriter): void {
  const facts = context.server.availability.replicationFacts;
  const { primaryLink } = facts;
  if (primaryLink !== null) {
    reply.array(5);
    reply.text('slave');
    reply.text(primaryLink.host);
    reply.integer(primaryLink.port);
    reply.text(primaryLink.state);
    reply.integer(primaryLink.state === 'connected' ? primaryLink.offset : -1);
    return;
  }
  const online = facts.replicas.filter(({ state }) => state === 'online');
  reply.array(3);
  reply.text('master');
  reply.integer(facts.offset);
  reply.array(online.length);
  for (const replica of online) {
    reply.array(3);
    reply.text(replica.address);
    reply.text(String(replica.port));
    reply.text(String(replica.offset));
  }
}

// ---- PSYNC, SYNC, REPLCONF -----------------------------------------------------------------------------------------

/** SYNC and PSYNC. Ignored on connections that are already replicas or monitors. */
export function psyncCommand(context: CommandContext, args: Arguments): void {
  const { session } = context;
  if (session.isReplica || session.isMonitor || refuseAsNode(context)) return;
  if (context.server.ports.cluster !== null && args.count > 3 && isWord(args, 3, 'FAILOVER')) {
    // The replica would take writes although the cluster has not elected it.
    context.error('ERR PSYNC FAILOVER not allowed in cluster mode.');
  } else if (isFailingOver(context.server)) {
    context.error("NOMASTERLINK Can't SYNC while failing over");
  } else if (session.reply.length > 0 || session.transport.outputBytes > 0) {
    context.error(PENDING_OUTPUT);
  } else handOver(context, args);
}

export const syncCommand: typeof psyncCommand = psyncCommand;

/** The link to our primary asks by GETACK how far we are. All else is what a replica tells of itself. */
export function replconfCommand(context: CommandContext, args: Arguments): void {
  if (!context.session.isPrimaryLink) handOver(context, args);
  else if (args.count > 1 && isWord(args, 1, 'GETACK')) {
    const mayWait = context.server.ports.cluster?.durable?.noteMark?.(args) ?? false;
    if (!mayWait) context.server.replication?.acknowledge();
  }
}

function handOver(context: CommandContext, args: Arguments): void {
  const { session } = context;
  const { replication } = context.server;
  if (replication === null) context.error(NOT_SUPPORTED);
  else context.ordering(() => replication.replicaCommand(session, args));
  context.server.clients.noteRole(session);
}
