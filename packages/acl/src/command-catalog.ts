// What rules and checks need to know of the commands of one table, computed once.

import {
  ACL_CATEGORIES,
  type Command,
  type CommandTable,
  categoriesOf,
} from '@slotmesh/command-table';
import { latin1Bytes } from '@slotmesh/resp/internal';

/** What a key pattern grants, and what a command needs: bits. */
export const READ = 1;
export const WRITE = 2;

/** The arguments of a command that are channels. Unsubscribing needs no permission. */
export type ChannelArguments = 'none' | 'first' | 'all' | 'patterns';

const CHANNELS: ReadonlyMap<string, ChannelArguments> = new Map([
  ['publish', 'first'],
  ['spublish', 'first'],
  ['subscribe', 'all'],
  ['ssubscribe', 'all'],
  ['psubscribe', 'patterns'],
]);

/**
 * The key flags of these understate them: XREADGROUP changes its group, and the others return entries. Redis and Valkey follow the flags,
 * so there a user that may only read can consume messages, and one that may only write can read them.
 */
const READ_AND_WRITE: ReadonlySet<string> = new Set(['xreadgroup', 'xclaim', 'xautoclaim']);

/**
 * Our own commands that read, change or delete keys without naming them. They need permission to read and write all keys of all databases.
 * Rules that were written for Redis, or before such a command existed, cannot have excluded it by name.
 */
export const ON_ALL_KEYS: readonly string[] = ['cluster|history', 'cluster|import', 'lostwrites'];

/** What a command touches. */
export interface CommandNeeds {
  /** Shard channels are routed like keys, but are not keys. */
  readonly hasKeys: boolean;
  /** The access to `Command.onlyKey`; -1 where the keys or their access depend on the arguments. */
  readonly onlyKeyAccess: number;
  /** The access to each key, besides what the key's flags demand. */
  readonly extraAccess: number;
  readonly channels: ChannelArguments;
  /** It reads or changes the selected database. */
  readonly usesDatabase: boolean;
}

const accessByFlags = new Map<string, number>();

/** The access that the flags of a key demand. 0: the command reads only metadata, so either permission is enough. */
export function accessOf(keyFlags: string): number {
  let access = accessByFlags.get(keyFlags);
  if (access === undefined) {
    access =
      (/access/.test(keyFlags) ? READ : 0) | (/insert|update|delete/.test(keyFlags) ? WRITE : 0);
    accessByFlags.set(keyFlags, access);
  }
  return access;
}

export class CommandCatalog {
  /** By the `id` of a command. */
  readonly needs: readonly CommandNeeds[];
  readonly #table: CommandTable;
  readonly #members = new Map(ACL_CATEGORIES.map((category) => [category, [] as Command[]]));

  constructor(table: CommandTable) {
    this.#table = table;
    this.needs = table.all.map((command) => {
      const categories = categoriesOf(command.facts);
      for (const category of categories) {
        if (!this.#members.has(category)) this.#members.set(category, []);
        this.#members.get(category)?.push(command);
      }
      return needsOf(command, categories);
    });
  }

  /** The command of a full name such as `get` or `client|list`. */
  find(fullName: string): Command | null {
    return this.#table.findFullName(latin1Bytes(fullName), 0, fullName.length);
  }

  /** The commands that a rule names without its sign, `@category` or a full name; null if there is no such name. */
  named(name: string): readonly Command[] | null {
    if (name.startsWith('@')) return this.#members.get(name.slice(1)) ?? null;
    const command = this.find(name);
    return command === null ? null : [command];
  }
}

const catalogs = new WeakMap<CommandTable, CommandCatalog>();

/** The servers of one process share their table, and so its catalog. */
export function catalogOf(table: CommandTable): CommandCatalog {
  const catalog = catalogs.get(table) ?? new CommandCatalog(table);
  catalogs.set(table, catalog);
  return catalog;
}

function needsOf(command: Command, categories: readonly string[]): CommandNeeds {
  const { keys, onlyKey, findByOptions, fullName } = command;
  const hasKeys = keys.some(({ flags }) => !flags.includes('not_key'));
  const extraAccess = READ_AND_WRITE.has(fullName) ? READ | WRITE : 0;
  return {
    hasKeys,
    extraAccess,
    onlyKeyAccess:
      onlyKey > 0 && findByOptions === null ? accessOf(keys[0].flags) | extraAccess : -1,
    channels: CHANNELS.get(fullName) ?? 'none',
    usesDatabase: hasKeys || ['keyspace', 'read', 'write'].some((one) => categories.includes(one)),
  };
}
