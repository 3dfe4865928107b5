// Hot path: per command. The slot of a command, found in its bytes.

import {
  COMMANDS,
  type Command,
  type CommandFacts,
  CommandTable,
  FoundKeys,
  findKeys,
} from '@slotmesh/command-table';
import { keySlot, keySlotOfRange } from '@slotmesh/crc16-slots';
import { type Arguments, encodeCommand, type Reply, ReplyError } from '@slotmesh/resp';
import { RouterError } from '../errors.ts';
import { listOf } from '../reply-fields.ts';
import { readCommands } from './learned-commands.ts';

/** The command has no keys, or its arguments are malformed. Any node can answer it. */
export const NO_KEYS = -1;
/** The command has keys in several slots. */
export const SEVERAL_SLOTS = -2;
/** Only the server can find the keys, see {@link encodeGetKeys}. */
export const ASK_SERVER = -3;

/** Where a command belongs. */
export interface Route {
  /** From 0 to 16383, or {@link NO_KEYS}, {@link SEVERAL_SLOTS} or {@link ASK_SERVER}. */
  readonly slot: number;
  /** Null if the command is unknown. */
  readonly command: Command | null;
  /** The arguments that are keys. */
  readonly keys: FoundKeys;
}

/** Finds the slots of commands. The fields describe the last command, so that nothing is allocated. */
export class SlotFinder implements Route {
  slot: number = NO_KEYS;
  command: Command | null = null;
  readonly keys: FoundKeys = new FoundKeys();
  readonly #known: CommandTable;
  #learned: CommandTable | null = null;

  /** `own` are commands that no node has, such as those of a proxy about itself. */
  constructor(own: readonly CommandFacts[] = []) {
    this.#known = new CommandTable([...COMMANDS, ...own]);
  }

  /**
   * Learns the commands of modules and of newer servers from the reply to COMMAND.
   * @throws RouterError `ERROR_REPLY`, `UNEXPECTED_REPLY`
   */
  learn(reply: Reply): void {
    this.#learned = readCommands(reply);
  }

  /** The commands of the last call of {@link learn}, or null. */
  get learned(): CommandTable | null {
    return this.#learned;
  }

  /** Finds the command, its keys and its slot. Returns {@link slot}. */
  find(args: Arguments): number {
    const command = this.#known.resolve(args) ?? this.#learned?.resolve(args) ?? null;
    this.command = command;
    this.keys.count = 0;
    if (command !== null) this.slot = this.#slotOf(command, args);
    else this.slot = this.#learned === null && args.count > 1 ? ASK_SERVER : NO_KEYS;
    return this.slot;
  }

  #slotOf(command: Command, args: Arguments): number {
    const { keys } = this;
    const { buffer, starts, ends } = args;
    const { onlyKey } = command;
    if (onlyKey > 0) {
      if (onlyKey >= args.count) return NO_KEYS;
      keys.add(onlyKey, command.keys[0].flags);
      return keySlotOfRange(buffer, starts[onlyKey], ends[onlyKey]);
    }
    if (command.keys.length === 0) return NO_KEYS;
    findKeys(command, args, keys);
    if (keys.count === 0) return isFoundByServer(command) ? ASK_SERVER : NO_KEYS;
    const first = keys.positions[0];
    const slot = keySlotOfRange(buffer, starts[first], ends[first]);
    for (let i = 1; i < keys.count; i++) {
      const at = keys.positions[i];
      if (keySlotOfRange(buffer, starts[at], ends[at]) !== slot) return SEVERAL_SLOTS;
    }
    return slot;
  }
}

function isFoundByServer({ keys, findByOptions }: Command): boolean {
  return findByOptions === null && keys[0].kind === 'unspecified';
}

/** COMMAND GETKEYS for a command whose slot is {@link ASK_SERVER}. Any node can answer it. */
export function encodeGetKeys({ buffer, starts, ends, count }: Arguments): Uint8Array {
  const args = Array.from({ length: count }, (_, i) => buffer.subarray(starts[i], ends[i]));
  return encodeCommand(['COMMAND', 'GETKEYS', ...args]);
}

/**
 * The slot of a command by the reply to COMMAND GETKEYS, decoded as bytes: a slot, {@link NO_KEYS} or {@link SEVERAL_SLOTS}.
 * @throws RouterError `UNEXPECTED_REPLY`
 */
export function readKeysSlot(reply: Reply): number {
  // The server has no such command, or finds no keys.
  if (reply instanceof ReplyError) return NO_KEYS;
  let slot = NO_KEYS;
  for (const key of listOf(reply)) {
    if (typeof key !== 'string' && !ArrayBuffer.isView(key)) {
      throw new RouterError('UNEXPECTED_REPLY', `expected a key, not ${typeof key}`);
    }
    const next = keySlot(key);
    if (slot !== NO_KEYS && next !== slot) return SEVERAL_SLOTS;
    slot = next;
  }
  return slot;
}
