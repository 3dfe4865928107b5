// Failures, numbers and addresses of nodes, as the view shows them.

import { ReplyError } from '@slotmesh/resp';
import { textOf } from '@slotmesh/resp/internal';
import { type ClusterReply, type NodeAddress, NoReply } from '@slotmesh/slot-migration';

/** Why a command has failed. Null if it has not. */
export function failureOf(reply: ClusterReply): string | null {
  if (reply instanceof NoReply) return reply.reason;
  return reply instanceof ReplyError ? reply.message : null;
}

/** Always finite, because JSON has no other numbers. */
export function numberOf(reply: ClusterReply | undefined): number {
  const value = typeof reply === 'number' ? reply : Number(textOf(reply));
  return Number.isFinite(value) ? value : 0;
}

/** Port 0 stands for a unix socket. */
export function addressText({ host, port }: NodeAddress): string {
  if (port === 0) return host;
  return `${host.includes(':') ? `[${host}]` : host}:${port}`;
}
