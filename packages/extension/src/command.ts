import type { ArgumentValues, NamedArguments } from './arguments.ts';
import type { Execute } from './execute.ts';
import type { Reply } from './reply.ts';

/** A command. It counts as a write if one of its keys is writable. */
export interface Command<Args extends NamedArguments = NamedArguments> {
  /** Such as `limit.take`. Two words make a subcommand: `json.debug memory`. */
  readonly name: string;
  /** One sentence for COMMAND DOCS. */
  readonly summary?: string;
  /** In the order in which a client sends them. */
  readonly args: Args;
  /**
   * Equal arguments and values always give equal results, also in later versions of the extension. Replicas and the append-only file then
   * get the command itself, unless it has read the time, has run other commands, or has written a type with a `version` and without `rdb`.
   * By default they get the bytes that it has changed.
   */
  readonly isDeterministic?: boolean;
  /** The handler uses {@link Call.execute}. A proxy has to know that, because it cannot check the rights to those commands itself. */
  readonly runsCommands?: boolean;
  /** The command only removes data, so it also runs while memory is above `maxmemory`. */
  readonly freesMemory?: boolean;
  /** The command takes constant time: it is in the ACL category `fast`. */
  readonly isFast?: boolean;
  /** The keyspace notification for each changed key, or null for none. By default the command's name. */
  readonly event?: string | null;
  /**
   * Runs to its end before any other command. If it throws, or returns an error, all its changes are undone. The arguments, keys and
   * values are valid only during the call.
   */
  run(args: ArgumentValues<Args>, call: Call): Reply;
}

/** The circumstances of one call. */
export interface Call {
  /** The server's clock in Unix milliseconds. It is the same during the whole call, and follows the virtual time of tests. */
  readonly nowMs: number;
  /** The client's version of RESP. */
  readonly protocol: 2 | 3;
  /** The command comes from a primary or a file. It has been accepted before, so a limit of cost must not refuse it. */
  readonly isReplayed: boolean;
  /**
   * Runs an ordinary command on the handler's keys, with the client's rights: `execute('HSET', key, 'name', name)`. Needs `runsCommands`. An error reply is
   * thrown as a `CommandError`, and so is a string in the reply that is not UTF-8. Values that the handler has opened under these keys
   * have to be opened again.
   */
  readonly execute: Execute<string>;
  /** The same, with bytes for the strings of the reply. */
  readonly executeBinary: Execute<Uint8Array>;
  /** This call needs one of the extension's `features`. While a replica lacks it, all get the changed bytes. @internal */
  usesFeature?(name: string): void;
  /** The client expects Upstash's reply. What the handler writes must not depend on it. @internal */
  readonly isUpstash?: boolean;
}

/** Returns the command. TypeScript infers the types of the handler's arguments from `args`. */
export function defineCommand<Args extends NamedArguments>(command: Command<Args>): Command {
  return command as Command;
}
