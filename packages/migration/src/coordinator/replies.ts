// Replies of nodes as text and as fields.

import { type Reply, ReplyError, VerbatimText } from '@slotmesh/resp';
import { type ClusterReply, NoReply } from './task.ts';

const decoder = new TextDecoder();

export function isFailure(reply: ClusterReply): reply is NoReply | ReplyError {
  return reply instanceof NoReply || reply instanceof ReplyError;
}

export function textOf(reply: ClusterReply | undefined): string {
  if (reply instanceof Uint8Array) return decoder.decode(reply);
  return reply instanceof VerbatimText ? reply.text : String(reply ?? '');
}

/** A map of RESP3, or an array of names and values in turn. */
export function fieldsOf(reply: Reply): Map<string, Reply> {
  const items = reply instanceof Map ? [...reply].flat() : Array.isArray(reply) ? reply : [];
  const fields = new Map<string, Reply>();
  for (let i = 0; i + 1 < items.length; i += 2) fields.set(textOf(items[i]), items[i + 1]);
  return fields;
}

/** The fields of INFO or CLUSTER INFO. */
export type Info = ReadonlyMap<string, string>;

/** A reply that is an error has no fields. */
export function infoOf(...replies: readonly ClusterReply[]): Info {
  const fields = new Map<string, string>();
  for (const reply of replies) {
    if (isFailure(reply)) continue;
    for (const [, name, value] of textOf(reply).matchAll(/^(\w+):(.*)$/gm)) fields.set(name, value);
  }
  return fields;
}

/** The number of keys in each database that has some. */
export function databasesOf(info: Info): Map<number, number> {
  const databases = new Map<number, number>();
  for (const [name, value] of info) {
    const keys = /^db\d+$/.test(name) ? Number(/keys=(\d+)/.exec(value)?.[1]) : 0;
    if (keys > 0) databases.set(Number(name.slice(2)), keys);
  }
  return databases;
}

/** The number of keys in all databases, from the fields of INFO. */
export function keyCountOf(info: Info): number {
  return [...databasesOf(info).values()].reduce((sum, keys) => sum + keys, 0);
}
