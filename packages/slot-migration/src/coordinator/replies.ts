// Replies of nodes as text and as fields.

import { type Reply, ReplyError } from '@slotmesh/resp';
import { fieldsOf, type Info } from '@slotmesh/resp/internal';
import { type ClusterReply, NoReply } from './task.ts';

export { fieldsOf, type Info, infoOf, textOf } from '@slotmesh/resp/internal';

/** Whether the node has refused the command, or has not answered. */
export function isFailure(reply: ClusterReply): reply is NoReply | ReplyError {
  return reply instanceof NoReply || reply instanceof ReplyError;
}

/** The fields of each item of a list. Any other reply has no items. */
export function recordsOf(reply: unknown): ReadonlyMap<string, Reply>[] {
  return Array.isArray(reply) ? reply.map(fieldsOf) : [];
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
