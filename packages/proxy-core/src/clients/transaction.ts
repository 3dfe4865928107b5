// The commands between MULTI and EXEC. They are collected here and sent together, because then they need no connection of their own,
// and because they can be sent again if their slot has moved.

import { type Command, CommandFlag } from '@slotmesh/command-table';
import { type Arguments, latin1 } from '@slotmesh/resp';
import {
  crossSlotError,
  isRepeatable,
  ReplyMerger,
  type Route,
  SEVERAL_SLOTS,
  type SplitCommand,
  splitCommand,
} from '@slotmesh/router';
import { encodeArguments, listArguments, textAt } from '../commands/arguments.ts';
import type { CommandRule } from '../commands/rule.ts';
import { problemOfSource } from '../commands/whole-keyspace.ts';
import { problemInTransaction } from '../cross-slot/databases.ts';
import { withOptionHint } from '../cross-slot/option-hint.ts';
import { problemOfPublish } from '../pubsub/key-events.ts';
import type { ProxyCoreSettings } from '../settings/settings.ts';
import type { Step } from './slot-transaction.ts';
import type { Watch } from './watch.ts';

/** Transactions wait in the memory of the proxy. */
const BYTES_MAX = 64 * 1024 * 1024;

/** Commands that the proxy answers itself, but that nodes can execute as well. */
const ALSO_ON_NODES = new Set(['ping', 'echo', 'select']);

/** Rules that leave the command to a node. */
const PASSED_ON: ReadonlySet<CommandRule['kind']> = new Set(['blocking', 'publish', 'source']);

/** What decides which commands a transaction accepts. */
export interface TransactionScope {
  readonly settings: ProxyCoreSettings;
  readonly isSharded: boolean;
  readonly database: number;
  readonly prefixDatabase: number;
  readonly watches: ReadonlyMap<number, Watch> | null;
}

export class Transaction {
  /** Whether EXEC has to fail, because a command was refused. */
  isBroken = false;
  /** The slot of its first key, or of a watched key. -1 if there is none. */
  slot = -1;
  /** Whether a command has a key in another slot. */
  isSplit = false;
  /** One for each command, or for each slot of a command such as DEL. */
  readonly steps: Step[] = [];
  readonly #scope: TransactionScope;
  /** The keys of its commands, by their bytes as text. Null if no key is watched. */
  readonly #named: Set<string> | null;
  /** Commands with several steps, by the index of the first. */
  #splitCommands: Map<number, SplitCommand> | null = null;
  #key: Uint8Array | undefined;
  #sizeBytes = 0;

  constructor(scope: TransactionScope) {
    this.#scope = scope;
    this.#named = scope.watches && new Set();
    if (scope.watches === null) return;
    const [watch] = scope.watches.values();
    this.slot = watch.slot;
    [this.#key] = watch.keys.values();
  }

  /** Adds a command. Returns the error if that is impossible, or null. */
  add(args: Arguments, command: Command, route: Route, rule: CommandRule | null): string | null {
    const { slot, keys } = route;
    const split = slot === SEVERAL_SLOTS ? this.#split(args, command, route) : null;
    const problem = this.#problemOf(args, command, rule) ?? this.#problemOfSlot(args, route, split);
    if (problem !== null) {
      this.isBroken = true;
      return problem;
    }
    if (slot >= 0 && this.#key === undefined) {
      const first = keys.positions[0];
      this.#key = args.buffer.slice(args.starts[first], args.ends[first]);
    }
    if (this.#named !== null) {
      for (const at of keys.positions.subarray(0, keys.count)) {
        this.#named.add(latin1(args.buffer, args.starts[at], args.ends[at]));
      }
    }
    if (split === null) {
      const channel = rule?.kind === 'publish' ? listArguments(args)[1].slice() : null;
      this.#addStep(encodeArguments(args), slot, command, channel);
      return null;
    }
    this.#splitCommands ??= new Map();
    this.#splitCommands.set(this.steps.length, split);
    for (const part of split.parts) {
      this.#addStep(split.bytes.subarray(part.start, part.end), part.slot, command, null);
    }
    return null;
  }

  #addStep(bytes: Uint8Array, slot: number, command: Command, channel: Uint8Array | null): void {
    if (this.slot < 0) this.slot = slot;
    else if (slot >= 0 && slot !== this.slot) this.isSplit = true;
    const isKeylessScript = slot < 0 && (command.flags & CommandFlag.script) !== 0;
    this.steps.push({ bytes, slot, isRead: isRepeatable(command), isKeylessScript, channel });
    this.#sizeBytes += bytes.length;
  }

  #split(args: Arguments, { flags }: Command, route: Route): SplitCommand | null {
    const isAllowed = this.#scope.settings.splitWrites || (flags & CommandFlag.write) === 0;
    return isAllowed ? splitCommand(route, args) : null;
  }

  #problemOf(args: Arguments, command: Command, rule: CommandRule | null): string | null {
    const { fullName } = command;
    const { isSharded, database, prefixDatabase } = this.#scope;
    if (!command.accepts(args.count)) {
      return `ERR wrong number of arguments for '${fullName}' command`;
    }
    if (command.flags & CommandFlag.noMulti) return notInTransaction(fullName);
    const isKnown = rule === null || PASSED_ON.has(rule.kind) || ALSO_ON_NODES.has(fullName);
    // Valkey would change the database of all clients that share the connection.
    const changesDatabase =
      fullName === 'select' && (prefixDatabase !== 0 || textAt(args, 1) !== String(database));
    if (!isKnown || changesDatabase) {
      const name = fullName.replace('|', ' ').toUpperCase();
      return `ERR ${name} is not available in a transaction through the proxy`;
    }
    if (this.#sizeBytes >= BYTES_MAX)
      return `ERR the transaction is larger than ${BYTES_MAX} bytes`;
    if (rule?.kind === 'publish') return problemOfPublish(args);
    if (rule?.kind === 'source' && isSharded) return problemOfSource(args);
    return problemInTransaction(prefixDatabase, fullName);
  }

  #problemOfSlot(
    args: Arguments,
    { slot, keys }: Route,
    split: SplitCommand | null,
  ): string | null {
    if (slot < -1 && split === null) return crossSlotError(args, keys);
    const fits = slot === -1 || (slot >= 0 && (this.slot < 0 || slot === this.slot));
    if (fits || this.#scope.settings.crossSlot) return null;
    return withOptionHint(crossSlotError(args, keys, this.#key));
  }

  /** The keys of a watch that no command names. */
  unnamedKeysOf({ keys }: Watch): Uint8Array[] {
    return [...keys].filter(([name]) => !this.#named?.has(name)).map(([, key]) => key);
  }

  /** The replies to the client's commands, from those to the steps. */
  merge(stepReplies: readonly Uint8Array[]): Uint8Array[] {
    const replies: Uint8Array[] = [];
    for (let at = 0; at < stepReplies.length; ) {
      const split = this.#splitCommands?.get(at);
      if (split === undefined) {
        replies.push(stepReplies[at++]);
        continue;
      }
      const merger = new ReplyMerger(split);
      for (const part of split.parts.keys()) {
        const reply = stepReplies[at++];
        merger.add(part, reply, 0, reply.length);
      }
      replies.push(merger.merge());
    }
    return replies;
  }
}

export function notInTransaction(fullName: string): string {
  return `ERR Command '${fullName}' not allowed inside a transaction`;
}
