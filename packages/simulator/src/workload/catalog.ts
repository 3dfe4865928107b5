// The commands that simulated applications send: every command of the command table that reads or writes keys, and those of
// the bundled extensions.

import {
  COMMANDS,
  type Command,
  CommandFlag,
  type CommandGroup,
  CommandTable,
} from '@slotmesh/command-table';
import { EXTENSION_COMMANDS, type EXTENSION_TYPES } from './extension-commands.ts';
import type { Step } from './operation.ts';

const TABLE = new CommandTable(COMMANDS);
const BY_NAME: ReadonlyMap<string, Command> = new Map(
  [...TABLE.all, ...EXTENSION_COMMANDS].map((one) => [one.fullName, one]),
);

/** Commands with keys that mean something else in a cluster than on a plain server. */
const OF_OTHER_SERVERS: ReadonlySet<string> = new Set([
  'move',
  'migrate',
  'restore-asking',
  'clusterscan',
]);

export const DATA_COMMANDS: readonly Command[] = TABLE.all
  .filter((command) => {
    const { keys, flags, fullName } = command;
    const usesData = (flags & (CommandFlag.write | CommandFlag.readonly)) !== 0;
    const isSpecial = (flags & (CommandFlag.admin | CommandFlag.script)) !== 0;
    return keys.length > 0 && usesData && !isSpecial && !OF_OTHER_SERVERS.has(fullName);
  })
  .concat(EXTENSION_COMMANDS);

/** Commands and options of Redis 8.10, Redis 8.12 and Valkey 9.2. Only some runs send them, so that the other seeds keep their course. */
export function isNewer({ since = '' }: { readonly since?: string }): boolean {
  return /^(8\.1[02]|9\.2)\./.test(since);
}

export type Group = CommandGroup | (typeof EXTENSION_TYPES)[number];

export function groupOf({ facts }: Command): Group {
  return (facts.module ?? facts.group) as Group;
}

/** Groups whose commands work on keys of every type. */
export function isTypeless(group: Group): boolean {
  return group === 'generic' || group === 'server';
}

/** The groups that stand for a built-in type of value, such as `list` and `geo`. */
export const TYPES: readonly CommandGroup[] = [
  ...new Set(DATA_COMMANDS.map(({ facts }) => facts.group)),
].filter((group) => !isTypeless(group));

export function commandNamed(fullName: string): Command {
  const command = BY_NAME.get(fullName);
  if (command === undefined) throw new RangeError(`the command table has no ${fullName}`);
  return command;
}

/** By the reply of TYPE; `@` stands for the key. */
const READS: Readonly<Record<string, readonly string[]>> = {
  none: ['EXISTS @'],
  string: ['GET @'],
  list: ['LRANGE @ 0 -1'],
  hash: ['HGETALL @', 'HPEXPIRETIME @ FIELDS 4 a b c d'],
  set: ['SMEMBERS @'],
  zset: ['ZRANGE @ 0 -1 WITHSCORES'],
  stream: ['XRANGE @ - +', 'XINFO|STREAM @ FULL COUNT 0'],
  'ReJSON-RL': ['JSON.GET @'],
  'MBbloom--': ['BF.DEBUG @', 'BF.SCANDUMP @ 1'],
};

/** Commands that read everything about a key. The first one reads the value, whatever the time is. */
export function readsOf(key: string, type: string): Step[] {
  return [...READS[type], 'PEXPIRETIME @'].map((text) => {
    const [name, ...others] = text.split(' ').map((word) => (word === '@' ? key : word));
    const words = [...name.split('|'), ...others];
    return { command: commandNamed(name.toLowerCase()), words, keys: [key] };
  });
}
