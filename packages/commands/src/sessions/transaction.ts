// What a client has between WATCH and EXEC: watched keys and queued commands.

import type { Command } from '@slotmesh/command-table';
import type { Arguments } from '@slotmesh/resp';
import { ArgumentQueue, type QueueReader } from '../bytes/argument-queue.ts';

/** One key that one client watches. */
export interface Watch {
  readonly database: number;
  /** The key's bytes as latin1. */
  readonly key: string;
  readonly slot: number;
  /** The key existed when WATCH named it. If it is gone now, it was deleted or has expired. */
  readonly existed: boolean;
  /** When WATCH named it, in Unix milliseconds. */
  readonly sinceMs?: number;
}

/** What a client, the primary or a file has queued since MULTI. */
export class Transaction {
  /** Flags of all queued commands, combined: {@link CommandFlag} bits. */
  flags = 0;
  /** Flags that at least one of them lacks. */
  missingFlags = 0;
  /** A command was refused: EXEC will refuse them all. */
  isBroken = false;
  /** In the stream of the primary: how many commands had run when one failed. */
  doneCount = 0;
  /** The database in which the next queued command will run; null while the queue is empty. */
  selected: number | null = null;
  /** Bytes of the queued arguments, for CLIENT LIST. */
  bytes = 0;
  #queue = new ArgumentQueue();
  /** The different commands in the queue. The kind of a record is an index here. */
  readonly #commands: Command[] = [];

  /** The number of queued commands. */
  get length(): number {
    return this.#queue.length;
  }

  /** The memory of the queue. */
  get heldBytes(): number {
    return this.#queue.heldBytes;
  }

  add(command: Command, args: Arguments): void {
    const known = this.#commands.indexOf(command);
    this.bytes += this.#queue.add(args, known < 0 ? this.#commands.push(command) - 1 : known);
    this.flags |= command.flags;
    this.missingFlags |= ~command.flags;
  }

  /** Stores the commands in this queue, which is emptied. To be called before the first command. @internal */
  reuse(queue: ArgumentQueue): void {
    queue.clear();
    this.#queue = queue;
  }

  /** A reader that stands before the first queued command. */
  read(): QueuedCommands {
    return new QueuedCommands(this.#queue.read(), this.#commands);
  }

  /** Whether one of the queued commands passes a test. `args` are valid during the call. */
  some(test: (command: Command, args: Arguments) => boolean): boolean {
    const queued = this.read();
    while (queued.next()) if (test(queued.command, queued.args)) return true;
    return false;
  }

  /** A client's command was refused. None of the others will run, so their memory is freed. */
  discardQueue(): void {
    this.isBroken = true;
    this.#queue = new ArgumentQueue();
    this.bytes = 0;
  }
}

/** One queued command at a time. */
export class QueuedCommands {
  readonly args: QueueReader;
  readonly #commands: readonly Command[];

  constructor(args: QueueReader, commands: readonly Command[]) {
    this.args = args;
    this.#commands = commands;
  }

  get command(): Command {
    return this.#commands[this.args.kind];
  }

  /** Moves to the next command; false if there is none. */
  next(): boolean {
    return this.args.next();
  }
}

export const EXEC_ABORT = 'EXECABORT Transaction discarded because of';
