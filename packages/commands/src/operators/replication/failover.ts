// FAILOVER: its options and refusals. The port carries it out.

import type { Arguments, ReplyWriter } from '@slotmesh/resp';
import { integerOf, isWord, latin1Of } from '../../bytes/bytes.ts';
import { NOT_AN_INTEGER, SYNTAX_ERROR } from '../../data/errors.ts';
import type { CommandContext } from '../../engine/context.ts';
import type { ServerState } from '../../engine/server-state.ts';
import type { FailoverRequest } from '../../ports/replication-port.ts';

const FOREVER_MS = Number.POSITIVE_INFINITY;

export function isFailingOver({ replication }: ServerState): boolean {
  return (replication?.failover?.state ?? 'no-failover') !== 'no-failover';
}

export function failoverCommand(
  context: CommandContext,
  args: Arguments,
  reply: ReplyWriter,
): void {
  let error: string | null;
  if (context.server.ports.cluster !== null) {
    error = 'ERR FAILOVER not allowed in cluster mode. Use CLUSTER FAILOVER command instead.';
  } else if (args.count === 2 && isWord(args, 1, 'ABORT')) error = abort(context);
  else error = start(context, args);
  if (error === null) reply.simple('OK');
  else context.error(error);
}

function abort(context: CommandContext): string | null {
  const { server } = context;
  if (!isFailingOver(server)) return 'ERR No failover in progress.';
  context.ordering(() => server.replication?.failover?.abort('Failover manually aborted'));
  return null;
}

function start(context: CommandContext, args: Arguments): string | null {
  const { server } = context;
  const failover = server.replication?.failover;
  const request = readRequest(args);
  if (typeof request === 'string') return request;
  if (isFailingOver(server)) return 'ERR FAILOVER already in progress.';
  if (server.availability.isReplica) return 'ERR FAILOVER is not valid when server is a replica.';
  if (failover === undefined || server.availability.replicationFacts.replicas.length === 0) {
    return 'ERR FAILOVER requires connected replicas.';
  }
  if (request.isForced && (request.target === null || request.timeoutMs === FOREVER_MS)) {
    return 'ERR FAILOVER with force option requires both a timeout and target HOST and IP.';
  }
  const refusal = context.ordering(() => failover.start(request));
  return refusal === null ? null : `ERR ${refusal}`;
}

/** Returns the error if an option is wrong or repeated. */
function readRequest(args: Arguments): FailoverRequest | string {
  let target: FailoverRequest['target'] = null;
  let timeoutMs = FOREVER_MS;
  let isForced = false;
  for (let i = 1; i < args.count; i++) {
    const more = args.count - 1 - i;
    if (timeoutMs === FOREVER_MS && more >= 1 && isWord(args, i, 'TIMEOUT')) {
      const timeout = integerOf(args, ++i);
      if (timeout === null) return NOT_AN_INTEGER;
      if (timeout <= 0) return 'ERR FAILOVER timeout must be greater than 0';
      timeoutMs = Number(timeout);
    } else if (target === null && more >= 2 && isWord(args, i, 'TO')) {
      const host = latin1Of(args, ++i);
      const port = integerOf(args, ++i);
      if (port === null) return NOT_AN_INTEGER;
      target = { host, port: Number(port) };
    } else if (!isForced && isWord(args, i, 'FORCE')) isForced = true;
    else return SYNTAX_ERROR;
  }
  return { target, timeoutMs, isForced };
}
