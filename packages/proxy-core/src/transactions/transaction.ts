// The commands between MULTI and EXEC. They are collected here and sent together, because then they need no connection of their own,
// and because they can be sent again if their slot has moved.

import { type Command, CommandFlag } from '@slotmesh/command-table';
import { keySlotOfRange } from '@slotmesh/crc16-slots';
import type { Arguments } from '@slotmesh/resp';
import {
  crossSlotError,
  ReplyMerger,
  type Route,
  SEVERAL_SLOTS,
  type SplitCommand,
  splitCommand,
} from '@slotmesh/router';
import type { CommandRule } from '../commands/rule.ts';
import { problemInTransaction } from '../cross-slot/databases.ts';
import { sizeOf, textAt } from '../protocol/arguments.ts';
import { nextOf } from '../protocol/merge-replies.ts';
import { problemOfSource } from '../protocol/whole-keyspace.ts';
import { problemOfPublish } from '../pubsub/key-events.ts';
import { type ClientMemory, offHeapCost } from '../runtime/client-memory.ts';
import { withOptionHint } from '../settings/option-hint.ts';
import type { ProxyCoreSettings } from '../settings/settings.ts';
import { ONLY_SLOT } from '../single-shard/mode.ts';
import { repeatFlagsOf, STEP_BYTES, StepFlag, Steps } from './steps.ts';
import type { Watch } from './watch.ts';
import { isForPrimary, needsAdapting } from './whole-transaction.ts';

/** The default of `client-query-buffer-limit`, above which a node would close the connection. */
const BYTES_MAX = 1024 * 1024 * 1024;
/** The heap for a command that is split, and for each of its parts. */
const SPLIT_BYTES = 640;
const PART_BYTES = 64;

/** Commands that the proxy answers itself, but that nodes can execute as well. */
const ALSO_ON_NODES = new Set(['ping', 'echo', 'select', 'config|get']);

/** Rules that leave the command to a node. */
const PASSED_ON: ReadonlySet<CommandRule['kind']> = new Set(['blocking', 'publish', 'source']);

/** What decides which commands a transaction accepts. */
export interface TransactionScope {
  readonly settings: ProxyCoreSettings;
  readonly memory: ClientMemory;
  readonly isSharded: boolean;
  readonly isSingleShard: boolean;
  /** False if only the proxy checks the user's rules for databases, which it does for the selected one. */
  readonly maySelect: boolean;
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
  /** Whether it needs `runAdapted`. */
  isAdapted = false;
  /** One for each command, or for each slot of a command such as DEL. */
  steps: Steps = new Steps();
  #scope: TransactionScope;
  /** Commands with several steps, by the index of the first. */
  #splitCommands: Map<number, SplitCommand> | null = null;
  #key: Uint8Array | undefined;
  #sizeBytes = 0;
  /** What it holds of the budget. */
  #heldBytes = 0;

  constructor(scope: TransactionScope) {
    this.#scope = scope;
    if (scope.watches === null) return;
    const [watch] = scope.watches.values();
    this.slot = watch.slot;
    this.#key = watch.firstKey;
  }

  /** The cluster has become a single shard, and the watches are gone. Its commands so far must be in one slot. */
  enterSingleShard(): void {
    this.#scope = { ...this.#scope, isSingleShard: true, isSharded: false, watches: null };
    if (this.slot >= 0) this.slot = ONLY_SLOT;
  }

  /** Adds a command. Returns the error if that is impossible, or null. */
  add(args: Arguments, command: Command, route: Route, rule: CommandRule | null): string | null {
    const { slot, keys } = route;
    const split = slot === SEVERAL_SLOTS ? this.#split(args, command, route) : null;
    const problem =
      this.#problemOf(args, command, rule) ??
      this.#problemOfSlot(args, route, split) ??
      this.#takeMemory(args, split);
    if (problem !== null) {
      this.isBroken = true;
      this.release();
      this.steps = new Steps();
      this.#splitCommands = null;
      return problem;
    }
    if (slot >= 0 && this.#key === undefined) {
      const first = keys.positions[0];
      this.#key = args.buffer.slice(args.starts[first], args.ends[first]);
    }
    if (split === null) this.#useSlot(slot);
    else for (const part of split.parts) this.#useSlot(part.slot);
    // The commands of a broken transaction are never sent.
    if (this.isBroken) return null;
    if (this.#scope.watches !== null) {
      markNamed(this.#scope.watches, args, route, this.#scope.isSingleShard);
    }
    this.isAdapted ||= this.#scope.isSingleShard && needsAdapting(command);
    let flags = repeatFlagsOf(command);
    if (slot === -1 && command.flags & CommandFlag.script) flags |= StepFlag.keylessScript;
    if (rule?.kind === 'publish') flags |= StepFlag.publish;
    if (split === null) this.steps.addCommand(args, slot, flags);
    else {
      this.#splitCommands ??= new Map();
      this.#splitCommands.set(this.steps.count, split);
      for (const part of split.parts) {
        this.steps.addEncoded(split.bytes.subarray(part.start, part.end), part.slot, flags);
      }
    }
    return null;
  }

  /** Returns its part of the budget. Call it when the transaction is sent or discarded. */
  release(): void {
    this.#scope.memory.release(this.#heldBytes);
    this.#heldBytes = 0;
  }

  #takeMemory(args: Arguments, split: SplitCommand | null): string | null {
    if (this.isBroken) return null;
    const bytes =
      split === null
        ? STEP_BYTES + offHeapCost(sizeOf(args))
        : SPLIT_BYTES +
          split.parts.length * (PART_BYTES + STEP_BYTES) +
          offHeapCost(2 * split.bytes.length);
    const problem = this.#scope.memory.take(bytes, 'this transaction');
    if (problem !== null) return problem;
    this.#heldBytes += bytes;
    this.#sizeBytes += sizeOf(args);
    return null;
  }

  #useSlot(slot: number): void {
    if (this.slot < 0) this.slot = slot;
    else if (slot >= 0 && slot !== this.slot) this.isSplit = true;
  }

  #split(args: Arguments, { flags }: Command, route: Route): SplitCommand | null {
    const isAllowed = this.#scope.settings.splitWrites || (flags & CommandFlag.write) === 0;
    return isAllowed ? splitCommand(route, args) : null;
  }

  #problemOf(args: Arguments, command: Command, rule: CommandRule | null): string | null {
    const { fullName } = command;
    const { isSharded, isSingleShard, maySelect, database, prefixDatabase } = this.#scope;
    if (!command.accepts(args.count)) {
      return `ERR wrong number of arguments for '${fullName}' command`;
    }
    if (command.flags & CommandFlag.noMulti) return notInTransaction(fullName);
    const isKnown = rule === null || PASSED_ON.has(rule.kind) || ALSO_ON_NODES.has(fullName);
    // Valkey would change the database of all clients that share the connection.
    const changesDatabase =
      fullName === 'select' && (prefixDatabase !== 0 || textAt(args, 1) !== String(database));
    const isWhole = isSingleShard && isForPrimary(command) && (maySelect || !changesDatabase);
    if (!isWhole && (!isKnown || changesDatabase)) {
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

  /** The number of the client's command to which the step with this index belongs. The first has 1. */
  commandNumberOf(step: number): number {
    let number = step + 1;
    for (const [first, { parts }] of this.#splitCommands ?? []) {
      if (first < step) number -= Math.min(parts.length - 1, step - first);
    }
    return number;
  }

  /** The replies to the client's commands, from those to the steps. */
  *merge(stepReplies: Iterator<Uint8Array>): Generator<Uint8Array> {
    for (let at = 0; at < this.steps.count; ) {
      const split = this.#splitCommands?.get(at);
      at += split?.parts.length ?? 1;
      if (split === undefined) {
        yield nextOf(stepReplies);
        continue;
      }
      const merger = new ReplyMerger(split);
      for (const part of split.parts.keys()) {
        const reply = nextOf(stepReplies);
        merger.add(part, reply, 0, reply.length);
      }
      yield merger.merge();
    }
  }
}

function markNamed(
  watches: ReadonlyMap<number, Watch>,
  { buffer, starts, ends }: Arguments,
  { keys }: Route,
  isSingleShard: boolean,
): void {
  for (const at of keys.positions.subarray(0, keys.count)) {
    const slot = isSingleShard ? ONLY_SLOT : keySlotOfRange(buffer, starts[at], ends[at]);
    watches.get(slot)?.markNamed(buffer, starts[at], ends[at]);
  }
}

export function notInTransaction(fullName: string): string {
  return `ERR Command '${fullName}' not allowed inside a transaction`;
}
