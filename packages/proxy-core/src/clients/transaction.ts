// The commands between MULTI and EXEC. They are collected here and sent together, because then they need no connection of their own,
// and because they can be sent again if their slot has moved.

import { type Command, CommandFlag } from '@slotmesh/command-table';
import { type Arguments, encodeCommand } from '@slotmesh/resp';
import { crossSlotError, isRepeatable, type RequestBatch, type Route } from '@slotmesh/router';
import { concatBytes } from '../bytes.ts';
import { encodeArguments } from '../commands/arguments.ts';
import type { CommandRule } from '../commands/rule.ts';

const MULTI: Uint8Array = encodeCommand(['MULTI']);
const EXEC: Uint8Array = encodeCommand(['EXEC']);
/** Transactions wait in the memory of the proxy. */
const BYTES_MAX = 64 * 1024 * 1024;

/** Commands that the proxy answers itself, but that nodes can execute as well. */
const ALSO_ON_NODES = new Set(['ping', 'echo', 'select']);

export class Transaction {
  /** Whether EXEC has to fail, because a command was refused. */
  isBroken = false;
  #slot = -1;
  #key: Uint8Array | undefined;
  #isRead = true;
  #sizeBytes = 0;
  readonly #commands: Uint8Array[] = [];

  get isEmpty(): boolean {
    return this.#commands.length === 0;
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
      this.#slot = slot;
      this.#key ??= args.buffer.slice(args.starts[first], args.ends[first]);
    }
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
      rule === null || rule.kind === 'blocking' || ALSO_ON_NODES.has(command.fullName);
    if (!isKnown) return `ERR ${name} is not available in a transaction through the proxy`;
    if (slot < -1 || (slot >= 0 && this.#slot >= 0 && slot !== this.#slot)) {
      return crossSlotError(args, keys, this.#key);
    }
    if (this.#sizeBytes < BYTES_MAX) return null;
    return `ERR the transaction is larger than ${BYTES_MAX} bytes`;
  }

  /** Everything from MULTI to EXEC. Without keys it goes to the node of `homeSlot`. */
  toBatch(homeSlot: number): RequestBatch {
    return {
      slot: this.#slot < 0 ? homeSlot : this.#slot,
      bytes: concatBytes([MULTI, ...this.#commands, EXEC]),
      replyCount: this.#commands.length + 2,
      isRead: this.#isRead,
    };
  }
}
