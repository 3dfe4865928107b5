// Idempotent producers of Redis 8.6: XADD with IDMP or IDMPAUTO, XCFGSET and XIDMPRECORD.
//
// The ids of their messages have no place in the RDB files that we write, nor in a replica of Redis 7.0 or Valkey. A restart, a failover or a
// slot migration would silently let duplicates in. So clients are refused. A primary has removed the duplicates itself, so its commands
// are taken, and the ids are dropped.

import type { Arguments, ReplyWriter } from '@slotmesh/resp';
import type { DataContext } from '../../data/context.ts';

/** Whether a command with an idempotent producer may run. If not, the client has got the error. */
export function takesProducers(context: DataContext): boolean {
  if (context.isFromPrimary) return true;
  context.error('ERR idempotent producers (IDMP, IDMPAUTO) are not supported by this server');
  return false;
}

/** XCFGSET and XIDMPRECORD. */
export function producerCommand(context: DataContext, _args: Arguments, reply: ReplyWriter): void {
  if (takesProducers(context)) reply.simple('OK');
}
