// Which commands the console may send. All viewers share the dashboard's login, so a command is refused unless a rule here allows it.

import { disclosureOf } from '@slotmesh/command-table/internal';
import type { commandOf } from '@slotmesh/prompt';

export type KnownCommand = NonNullable<ReturnType<typeof commandOf>>;

/** `read` needs `--allow-data`, and `write` also `--allow-actions`. Null: the console never sends it. */
export function rightOf({ fullName, facts }: KnownCommand): 'read' | 'write' | null {
  const disclosure = disclosureOf(fullName);
  if (disclosure === 'nothing' || disclosure === 'status') return 'read';
  const flags = facts.flags?.split(' ') ?? [];
  // MIGRATE would send keys to any address.
  if (flags.includes('admin') || facts.group === 'cluster' || fullName === 'migrate') return null;
  // A script that only reads can still stall a node.
  if (facts.group === 'scripting') return fullName === 'script|debug' ? null : 'write';
  if (flags.includes('write') || /^s?publish$/.test(fullName)) return 'write';
  return flags.includes('readonly') ? 'read' : null;
}
