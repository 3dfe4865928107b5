// The commands between MULTI and EXEC. They are collected here and sent together, because then they need no connection of their own,
// and because they can be sent again if their slot has moved. The proxy may add commands of its own, whose replies the client does not get.

import { type Command, CommandFlag } from '@slotmesh/command-table';
import { type Arguments, encodeCommand, latin1 } from '@slotmesh/resp';
import { crossSlotError, isRepeatable, type RequestBatch, type Route } from '@slotmesh/router';
import { concatBytes } from '../bytes.ts';
import { encodeArguments, listArguments, textAt } from '../commands/arguments.ts';
import { elementsOf, errorReply } from '../commands/merge-replies.ts';
import type { CommandRule } from '../commands/rule.ts';
import { COUNT_COMMANDS, problemOfCounts, problemOfSource } from '../commands/whole-keyspace.ts';
import { problemOfPublish } from '../pubsub/key-events.ts';

const MULTI: Uint8Array = encodeCommand(['MULTI']);
const EXEC: Uint8Array = encodeCommand(['EXEC']);
/** Transactions wait in the memory of the proxy. */
const BYTES_MAX = 64 * 1024 * 1024;

/** Commands that the proxy answers itself, but that nodes can execute as well. */
const ALSO_ON_NODES = new Set(['ping', 'echo', 'select']);

/** Rules that leave the command to a node. */
const PASSED_ON: ReadonlySet<CommandRule['kind']> = new Set(['blocking', 'publish', 'source']);

/** The keys that a client watches. */
export interface WatchedKeys {
  readonly slot: number;
  /** By their bytes as text. */
  readonly keys: Map<string, Uint8Array>;
}

export class Transaction {
  /** Whether EXEC has to fail, because a command was refused. */
  isBroken = false;
  /** The slot of its keys and of the watched keys. -1 if there are none. */
  slot: number;
  /** The channel of each PUBLISH, by the index of the command. */
  readonly channels: Map<number, Uint8Array> = new Map();
  /** The indexes of scripts without keys. */
  readonly keylessScripts: Set<number> = new Set();
  /** Whether these scripts are checked: see `whole-keyspace.ts`. */
  countsCommands = false;
  /** Watched keys that no command names. */
  readonly #unnamed: Map<string, Uint8Array> | null;
  readonly #isSharded: boolean;
  #key: Uint8Array | undefined;
  #isRead = true;
  #sizeBytes = 0;
  readonly #commands: Uint8Array[] = [];

  constructor(isSharded: boolean, watched: WatchedKeys | null = null) {
    this.#isSharded = isSharded;
    this.slot = watched?.slot ?? -1;
    this.#unnamed = watched && new Map(watched.keys);
    [this.#key] = watched?.keys.values() ?? [];
  }

  /** Whether a script without keys could miss the keys of other nodes. */
  get needsCounts(): boolean {
    return this.#isSharded && this.keylessScripts.size > 0;
  }

  /** Adds a command. Returns the error if that is impossible, or null. */
  add(args: Arguments, command: Command, route: Route, rule: CommandRule | null): string | null {
    const problem = this.#problemOf(args, command, route, rule);
    if (problem !== null) {
      this.isBroken = true;
      return problem;
    }
    const { slot, keys } = route;
    if (slot >= 0) {
      const first = keys.positions[0];
      this.slot = slot;
      this.#key ??= args.buffer.slice(args.starts[first], args.ends[first]);
      if (this.#unnamed !== null) {
        for (const at of keys.positions.subarray(0, keys.count)) {
          this.#unnamed.delete(latin1(args.buffer, args.starts[at], args.ends[at]));
        }
      }
    } else if (command.flags & CommandFlag.script) this.keylessScripts.add(this.#commands.length);
    if (rule?.kind === 'publish')
      this.channels.set(this.#commands.length, listArguments(args)[1].slice());
    this.#isRead &&= isRepeatable(command);
    const encoded = encodeArguments(args);
    this.#sizeBytes += encoded.length;
    this.#commands.push(encoded);
    return null;
  }

  #problemOf(
    args: Arguments,
    command: Command,
    { slot, keys }: Route,
    rule: CommandRule | null,
  ): string | null {
    const name = command.fullName.replace('|', ' ').toUpperCase();
    if (!command.accepts(args.count)) {
      return `ERR wrong number of arguments for '${command.fullName}' command`;
    }
    if (command.flags & CommandFlag.noMulti) return 'ERR Command not allowed inside a transaction';
    const isKnown =
      rule === null || PASSED_ON.has(rule.kind) || ALSO_ON_NODES.has(command.fullName);
    if (!isKnown) return `ERR ${name} is not available in a transaction through the proxy`;
    // Valkey would change the database of all clients that share the connection.
    if (command.fullName === 'select' && textAt(args, 1) !== '0') {
      return 'ERR SELECT is not allowed in cluster mode';
    }
    const problem =
      (rule?.kind === 'publish' ? problemOfPublish(args) : null) ??
      (rule?.kind === 'source' && this.#isSharded ? problemOfSource(args) : null);
    if (problem !== null) return problem;
    if (slot < -1 || (slot >= 0 && this.slot >= 0 && slot !== this.slot)) {
      return crossSlotError(args, keys, this.#key);
    }
    if (this.#sizeBytes < BYTES_MAX) return null;
    return `ERR the transaction is larger than ${BYTES_MAX} bytes`;
  }

  /** Everything from MULTI to EXEC. Without keys it goes to the node of `anySlot`. */
  toBatch(anySlot: number): RequestBatch {
    let commands = this.#commands;
    if (this.countsCommands) {
      commands = commands.flatMap((one, i) =>
        this.keylessScripts.has(i) ? [COUNT_COMMANDS, one, COUNT_COMMANDS] : [one],
      );
    }
    // A node does not notice changes of a watched key that is on another node by now. It refuses a command with that key.
    if (this.#unnamed?.size) {
      commands = [...commands, encodeCommand(['EXISTS', ...this.#unnamed.values()])];
    }
    return {
      slot: this.slot < 0 ? anySlot : this.slot,
      bytes: concatBytes([MULTI, ...commands, EXEC]),
      replyCount: commands.length + 2,
      isRead: this.#isRead,
    };
  }

  /** The replies to the client's commands in the array that EXEC has returned. */
  repliesIn(array: Uint8Array): Uint8Array[] {
    const elements = elementsOf(array);
    let at = 0;
    return this.#commands.map((_, i) => {
      if (!this.countsCommands || !this.keylessScripts.has(i)) return elements[at++];
      const [before, reply, after] = elements.slice(at, at + 3);
      at += 3;
      const problem = problemOfCounts(before, after);
      return problem === null ? reply : errorReply(problem);
    });
  }
}

/** Succeeds if the user may do what {@link Transaction.countsCommands} needs. */
export function countingProbe(slot: number): RequestBatch {
  const bytes = concatBytes([MULTI, COUNT_COMMANDS, EXEC]);
  return { slot, bytes, replyCount: 3, isRead: true, needsPrimary: true };
}
