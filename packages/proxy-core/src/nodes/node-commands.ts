// What the nodes can do beyond our own table: the commands of extensions, of modules and of newer servers.
//
// One primary lists all its commands at the start. Later a node may be restarted with another extension, so the proxy asks about each
// unknown command by its name. Only a name that a node has confirmed is stored, so clients cannot make the table grow.

import { COMMANDS, type Command } from '@slotmesh/command-table';
import { keySlotOfRange } from '@slotmesh/crc16-slots';
import { type Arguments, encodeCommand, type Reply, ReplyError } from '@slotmesh/resp';
import { fieldsOf, listOf, textOf } from '@slotmesh/resp/internal';
import { textAt } from '../protocol/arguments.ts';
import { decodeTextReply } from '../protocol/merge-replies.ts';
import type { Task } from '../runtime/task.ts';
import { callSlot, type Routing } from './call-slot.ts';

/** The replies to these describe a node. */
export const ABOUT_NODE: readonly string[][] = [['INFO', 'server'], ['HELLO']];

/** No node is asked about a longer name. */
const NAME_BYTES_MAX = 256;
/** An error repeats at most so much of what the client sent. */
const ECHO_BYTES_MAX = 128;
const BUILT_IN: ReadonlySet<string> = new Set(COMMANDS.map(({ name }) => name));

export class NodeCommands {
  /** The entries of HELLO, by the module's name. */
  readonly modules: Map<string, ReadonlyMap<string, Reply>> = new Map();
  readonly #cluster: Routing;
  /** The rows of COMMAND, by name. */
  readonly #rows: Map<string, { readonly row: Reply; readonly isOfExtension: boolean }> = new Map();

  constructor(cluster: Routing) {
    this.#cluster = cluster;
  }

  /** Whether the command belongs to an extension of slotmesh. Unlike that of a module, it can reach only the keys that it declares. */
  isOfExtension(command: Command): boolean {
    return this.#rows.get((command.parent ?? command).fullName)?.isOfExtension ?? false;
  }

  /** Adds rows of a node's COMMAND. The second argument has its replies to {@link ABOUT_NODE}. */
  learn(rows: Reply, [info, hello]: readonly Reply[]): void {
    const isSlotmesh = /^slotmesh_version:/m.test(String(info));
    for (const row of listOf(rows)) {
      const [name, ...subcommands] = namesOf(row);
      if (BUILT_IN.has(name) && subcommands.length === 0) continue;
      const isOfExtension = isSlotmesh && listOf(listOf(row)[2]).includes('module');
      this.#rows.set(name, { row, isOfExtension });
    }
    this.#cluster.finder.learn(Array.from(this.#rows.values(), ({ row }) => row));
    for (const fields of listOf(fieldsOf(hello).get('modules')).map(fieldsOf)) {
      this.modules.set(textOf(fields.get('name')), fields);
    }
  }

  /**
   * Asks about an unknown command: at the owner of its first argument, which is often a key, and at the node that would get it otherwise.
   * Returns the error of a question that has failed.
   */
  *lookUp(args: Arguments, homeSlot: number): Task<string | null> {
    const { finder, table } = this.#cluster;
    const { buffer, starts, ends } = args;
    const name = nameAt(args, 0);
    if (name === '' || BUILT_IN.has(name)) return null;
    const isKnown = () => Boolean(finder.learned?.resolve(args));
    const keySlot = args.count > 1 ? keySlotOfRange(buffer, starts[1], ends[1]) : homeSlot;
    const shard = table.shardOf(keySlot);
    const isElsewhere = shard?.primary.isReachable && shard !== table.shardOf(homeSlot);
    let error: string | null = null;
    for (const slot of isElsewhere ? [keySlot, homeSlot] : [homeSlot]) {
      if (isKnown()) return null;
      const reply = yield* this.#ask(slot, ['COMMAND', 'INFO', name]);
      if (reply instanceof ReplyError) error = reply.message;
      const [row = null] = listOf(reply);
      const names = namesOf(row);
      const isSubcommand = names.length > 1 && args.count > 1;
      if (!names.includes(isSubcommand ? `${name}|${nameAt(args, 1)}` : name)) continue;
      const about: Reply[] = [];
      for (const question of ABOUT_NODE) about.push(yield* this.#ask(slot, question));
      if (!isKnown()) this.learn([row], about);
    }
    return error;
  }

  *#ask(slot: number, question: readonly string[]): Task<Reply> {
    return decodeTextReply(yield* callSlot(this.#cluster, slot, encodeCommand(question)));
  }
}

/** What a node says about a command that it lacks. */
export function unknownCommandError(args: Arguments): string {
  const word = (i: number, bytesMax = ECHO_BYTES_MAX): string => {
    const end = Math.min(args.ends[i], args.starts[i] + bytesMax);
    return String.fromCharCode(...args.buffer.subarray(args.starts[i], end)).replace(
      /[\r\n]/g,
      ' ',
    );
  };
  if (args.count > 1 && BUILT_IN.has(nameAt(args, 0))) {
    return `ERR unknown subcommand '${word(1)}'. Try ${word(0).toUpperCase()} HELP.`;
  }
  let rest = '';
  for (let i = 1; i < args.count && rest.length < ECHO_BYTES_MAX; i++) {
    rest += `'${word(i, ECHO_BYTES_MAX - rest.length)}' `;
  }
  return `ERR unknown command '${word(0)}', with args beginning with: ${rest}`;
}

/** The name in a row of COMMAND, and the full names of its subcommands. */
function namesOf(row: Reply): string[] {
  return [row, ...listOf(listOf(row)[9])].map((one) => textOf(listOf(one)[0]).toLowerCase());
}

/** In lower case. Empty if the argument cannot be a name. */
function nameAt(args: Arguments, i: number): string {
  const text = args.ends[i] - args.starts[i] > NAME_BYTES_MAX ? '' : textAt(args, i);
  return /[^!-~]|\|/.test(text) ? '' : text.toLowerCase();
}
