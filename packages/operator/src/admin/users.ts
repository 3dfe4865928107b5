// The users of a node, as the tools hold them. Names and patterns are bytes, so they are read with `losslessTextOf`.

import { losslessTextOf } from '@slotmesh/resp/internal';
import type { ClusterReply } from '@slotmesh/slot-migration';

/** The rules of each user by its name. */
export type UserRules = ReadonlyMap<string, string>;

export const LIST_USERS: readonly string[] = ['ACL', 'LIST'];

/** For people: in double quotes, with `\xff` for a byte that is not UTF-8, as `slotmesh cli` takes it. */
export function quotedName(name: string): string {
  return JSON.stringify(name).replace(/\\(?:udc([89a-f].)|.)/g, (all, hex) =>
    hex === undefined ? all : `\\x${hex}`,
  );
}

/** Reads the lines of ACL LIST: `user NAME RULES`. Null if the node has refused it. */
export function usersOf(reply: ClusterReply): UserRules | null {
  if (!Array.isArray(reply)) return null;
  const lines = reply.map((line) => losslessTextOf(line).split(' '));
  return new Map(lines.map(([, name, ...rules]) => [name, rules.join(' ')]));
}
