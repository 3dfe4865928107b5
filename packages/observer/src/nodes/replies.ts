// Reads replies in RESP2. A reply of another shape than expected counts as empty.

import { type ClusterReply, type NodeAddress, NoReply } from '@slotmesh/migration';
import { type Reply, ReplyError } from '@slotmesh/resp';

const decoder = new TextDecoder();

/** The fields of INFO and CLUSTER INFO. */
export type Info = ReadonlyMap<string, string>;

/** Why a command has failed. Null if it has not. */
export function failureOf(reply: ClusterReply): string | null {
  if (reply instanceof NoReply) return reply.reason;
  return reply instanceof ReplyError ? reply.message : null;
}

export function textOf(reply: ClusterReply | undefined): string {
  if (reply instanceof Uint8Array) return decoder.decode(reply);
  return typeof reply === 'string' || typeof reply === 'number' ? String(reply) : '';
}

/** Always finite, because JSON has no other numbers. */
export function numberOf(reply: ClusterReply | undefined): number {
  const value = typeof reply === 'number' ? reply : Number(textOf(reply));
  return Number.isFinite(value) ? value : 0;
}

export function listOf(reply: ClusterReply | undefined): readonly Reply[] {
  return Array.isArray(reply) ? reply : [];
}

/** An array of names and values in turn. */
export function fieldsOf(reply: ClusterReply | undefined): ReadonlyMap<string, Reply> {
  const items = listOf(reply);
  const fields = new Map<string, Reply>();
  for (let i = 1; i < items.length; i += 2) fields.set(textOf(items[i - 1]), items[i]);
  return fields;
}

export function infoOf(text: string): Info {
  return new Map(Array.from(text.matchAll(/^(\w+):(.*)$/gm), ([, name, value]) => [name, value]));
}

/** Port 0 stands for a unix socket. */
export function addressText({ host, port }: NodeAddress): string {
  if (port === 0) return host;
  return `${host.includes(':') ? `[${host}]` : host}:${port}`;
}
