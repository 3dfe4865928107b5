// What is true of a command on every server: what COMMAND INFO and COMMAND DOCS print, in the words of the wire.

import type { ArgumentSpec } from './arguments.ts';
import type { KeySpec } from './key-spec.ts';

/** The group of a command in COMMAND DOCS. */
export type CommandGroup =
  | 'string'
  | 'bitmap'
  | 'list'
  | 'hash'
  | 'set'
  | 'sorted-set'
  | 'stream'
  | 'geo'
  | 'hyperloglog'
  | 'generic'
  | 'transactions'
  | 'pubsub'
  | 'connection'
  | 'server'
  | 'cluster'
  | 'scripting';

/** What is true of a command on every server. */
export interface CommandFacts {
  /** Lower case; of a subcommand its own word only. */
  readonly name: string;
  /** Number of arguments with the name; negative: at least so many. */
  readonly arity: number;
  /** Words such as `write`, `fast`, `no_auth`, in the order of the wire. */
  readonly flags?: string;
  /** ACL categories that do not follow from the flags. */
  readonly categories?: string;
  /** Hints for clients, such as `request_policy:all_shards`. */
  readonly tips?: string;
  /** None: the command has no keys. */
  readonly keys?: readonly KeySpec[];
  readonly since: string;
  readonly group: CommandGroup;
  /** The extension that has added the command. COMMAND DOCS then prints the group `module`. */
  readonly module?: string;
  /** @deprecated No row has it: the server of this project runs every command of the table. */
  readonly isPlanned?: boolean;
  readonly summary?: string;
  readonly complexity?: string;
  readonly docFlags?: string;
  readonly deprecatedSince?: string;
  readonly replacedBy?: string;
  readonly arguments?: readonly ArgumentSpec[];
  /** Of a container such as CLIENT. */
  readonly subcommands?: readonly CommandFacts[];
}
