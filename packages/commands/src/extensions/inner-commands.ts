// Hot path: `call.execute`; bench in apps/node/bench/leaderboard.bench.ts.
//
// As those of a script, these commands pass the gate, run by the same `call` as all others in a session of their own, and are replicated
// as one transaction. Unlike a script, a handler is limited to its declared keys, and the undo log takes everything back if it fails.

import { type Command, CommandFlag, FoundKeys, findKeys } from '@slotmesh/command-table';
import { sortPatternsOf } from '@slotmesh/command-table/internal';
import { keySlotOfRange } from '@slotmesh/crc16-slots';
import { CommandError, type Reply } from '@slotmesh/extension';
import { TextSet } from '@slotmesh/machine/internal';
import { formatDouble, latin1 } from '@slotmesh/resp';
import { latin1Of, printedOf } from '../bytes/bytes.ts';
import { CommandBuffer } from '../bytes/command-buffer.ts';
import { HalfChangedError } from '../data/errors.ts';
import { requireWorkingMemory } from '../data/results/working-memory.ts';
import { PendingCommand } from '../engine/batch.ts';
import type { CommandContext } from '../engine/context.ts';
import { unknownCommandText } from '../engine/unknown-command.ts';
import { targetDatabase } from '../services/named-databases.ts';
import { innerSession } from '../sessions/inner-session.ts';
import type { ArgumentCursor } from './argument-parser.ts';
import { isBytes } from './blob-value.ts';
import type { CallScope } from './call-scope.ts';
import { InnerReplies } from './inner-replies.ts';
import { OpenKey } from './open-key.ts';
import { requireStack } from './stack-reserve.ts';
import { addText } from './utf8.ts';

/** Handlers may run each other's commands. This ends an endless recursion. */
const DEPTH_MAX = 16;
const NAME_BYTES_MAX = 128;
const CHANGES = CommandFlag.write | CommandFlag.mayReplicate;
const REFUSED = CommandFlag.noScript | CommandFlag.script | CommandFlag.admin;

/** A context belongs to one server and one depth of calls. */
const BY_CONTEXT = new WeakMap<CommandContext, InnerCommands>();

export class InnerCommands {
  readonly #context: CommandContext;
  /** Clients that parse MONITOR know no other name for a session without an address. */
  readonly #session = innerSession('lua');
  readonly #words = new CommandBuffer();
  /** It has the class of the commands of clients, because their handlers are fastest if they meet only one. */
  readonly #args = new PendingCommand();
  readonly #found = new FoundKeys();
  readonly #replies: InnerReplies;

  static of(context: CommandContext): InnerCommands {
    return BY_CONTEXT.get(context) ?? new InnerCommands(context);
  }

  private constructor(context: CommandContext) {
    BY_CONTEXT.set(context, this);
    this.#context = context;
    this.#session.reply.protocol = 3;
    this.#replies = new InnerReplies((bytes) =>
      requireWorkingMemory(context, bytes, 'a reply inside'),
    );
  }

  /** Throws a `CommandError` for an error reply, and a `TypeError` for a command that the handler may never run. */
  run(cursor: ArgumentCursor, words: readonly unknown[], isBinary: boolean): Reply {
    const { scope } = cursor;
    if (scope.isClosed) throw new TypeError('execute belongs to a call that has ended');
    if (scope.fatalError !== null) throw scope.fatalError;
    requireStack(scope.editCount++);
    scope.isRepeatable = false;
    const { reply } = this.#session;
    try {
      this.#encode(scope, words);
      const command = this.#admit();
      if ((command.flags & CommandFlag.pubsub) === 0) this.#lendKeys(cursor, command);
      else scope.openUndoLevel();
      if (sortPatternsOf(command.fullName, this.#args).length > 0) this.#sort(cursor, command);
      else this.#call(command);
      this.#replies.isBinary = isBinary;
      const result = reply.read(this.#replies.read);
      if (result instanceof CommandError) throw result;
      return result;
    } catch (error) {
      if (error instanceof HalfChangedError) scope.fatalError = error;
      throw error;
    } finally {
      scope.foundArgument = 0;
      this.#session.caller = null;
      this.#args.buffer = this.#words.clear().buffer;
      reply.truncate(0);
      reply.shrink();
    }
  }

  #encode(scope: CallScope, words: readonly unknown[]): void {
    const out = this.#words;
    if (words.length === 0) throw new TypeError('execute needs the name of a command');
    for (const word of words) {
      if (typeof word === 'string') addText(out, word);
      else if (word instanceof OpenKey && word.belongsTo(scope))
        out.argument(scope.args, word.argument);
      else if (typeof word === 'bigint' || Number.isSafeInteger(word)) out.integer(word as number);
      else if (typeof word === 'number') out.word(formatDouble(word));
      else if (isBytes(word)) out.bytes(word, 0, word.length);
      else
        throw new TypeError(
          `argument ${out.count} of execute is no key of this call, string, number or Uint8Array`,
        );
      if (out.length - out.starts[out.count - 1] > this.#context.stringBytesMax) {
        throw new CommandError(
          'ERR an argument would exceed the maximum size (proto-max-bulk-len)',
        );
      }
    }
    const args = this.#args;
    args.count = out.count;
    args.buffer = out.buffer;
    args.starts = out.starts;
    args.ends = out.ends;
  }

  #admit(): Command {
    const { server, session, gate } = this.#context;
    const args = this.#args;
    const command = server.table.resolve(args);
    if (command === null)
      throw new TypeError(unknownCommandText(server.table, args).slice('ERR '.length));
    const obstacle = this.#obstacle(command);
    if (obstacle !== null)
      throw new TypeError(`the handler cannot run ${command.fullName}: ${obstacle}`);
    const refusal = gate.inHandler(session, command, args);
    if (refusal === null) return command;
    server.stats.rejected[command.id]++;
    throw new CommandError(refusal);
  }

  #obstacle(command: Command): string | null {
    const context = this.#context;
    const { flags, fullName } = command;
    const { database } = context.session;
    const { databases, callDepth } = context.server;
    const args = this.#args;
    if (!command.accepts(args.count)) return 'the number of arguments is wrong';
    if (callDepth >= DEPTH_MAX)
      return `more than ${DEPTH_MAX} commands would run inside one another`;
    if ((flags & REFUSED) !== 0 || fullName === 'migrate') return 'it cannot be undone';
    const isKeyless = command.keys.length === 0 || fullName === 'clusterscan';
    if (isKeyless && fullName !== 'publish') return 'it names no key';
    if ((flags & CHANGES) === 0) return null;
    if ((context.command.flags & CommandFlag.write) === 0)
      return 'no key is declared with arg.writableKey()';
    if (targetDatabase(command, args, database, databases.length) !== database)
      return 'it names another database';
    const isElsewhere =
      fullName === 'spublish' &&
      !context.mayCrossSlots &&
      keySlotOfRange(args.buffer, args.starts[1], args.ends[1]) !== context.slot;
    return isElsewhere ? 'its channel is not in the slot of the keys' : null;
  }

  #lendKeys(cursor: ArgumentCursor, command: Command): void {
    const mayChange = (command.flags & CHANGES) !== 0;
    if (command.onlyKey > 0) {
      this.#lendKey(cursor, command, command.onlyKey, mayChange);
      return;
    }
    const found = this.#found;
    findKeys(command, this.#args, found);
    for (let i = 0; i < found.count; i++) {
      this.#lendKey(
        cursor,
        command,
        found.positions[i],
        mayChange && !found.flagsAt(i).startsWith('RO'),
      );
    }
  }

  #lendKey(cursor: ArgumentCursor, command: Command, i: number, mayChange: boolean): void {
    const key = cursor.keyNamed(this.#args, i);
    if (key === undefined || (mayChange && !key.isWritable)) {
      const name = printedOf(this.#args, i, NAME_BYTES_MAX);
      throw new TypeError(
        `the key ${name} is not declared with arg.${mayChange ? 'writableKey' : 'key'}()`,
      );
    }
    // XREADGROUP changes its groups, although its keys have the flag RO, as in Redis.
    key.lendToCommand(command, this.#args, mayChange || command.fullName === 'xreadgroup');
  }

  /** The patterns of SORT show their keys only while it runs. An undeclared one is not read, and fails the handler afterwards. */
  #sort({ keys, scope }: ArgumentCursor, command: Command): void {
    const { server } = this.#context;
    const names = new TextSet(keys.map(({ argument }) => latin1Of(scope.args, argument)));
    for (const key of keys) key.lendToCommand(command, this.#args, false);
    let isDeclared = true;
    server.mayFollowPattern = (key, length) => {
      isDeclared &&= names.has(latin1(key, 0, length));
      return isDeclared;
    };
    try {
      this.#call(command);
    } finally {
      server.mayFollowPattern = null;
    }
    if (!isDeclared) throw new TypeError('a pattern of SORT leads to keys that are not declared');
  }

  #call(command: Command): void {
    const context = this.#context;
    const outer = context.session;
    const session = this.#session;
    session.caller = outer.caller ?? outer;
    session.database = outer.database;
    session.rights = outer.rights;
    session.noTouch = outer.noTouch;
    const hasOwnSlot = (command.flags & CommandFlag.pubsub) !== 0;
    context.call(session, command, this.#args, hasOwnSlot ? -1 : context.slot);
  }
}
