// What a client has between WATCH and EXEC: watched keys and queued commands.

import type { Command } from '@slotmesh/command-table';
import type { Arguments } from '@slotmesh/resp';
import { KeptArguments } from '../bytes/kept-arguments.ts';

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

export interface QueuedCommand {
  readonly command: Command;
  readonly args: KeptArguments;
}

/** What a client has queued since MULTI. */
export class Transaction {
  readonly queue: QueuedCommand[] = [];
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

  add(command: Command, args: Arguments): void {
    const kept = new KeptArguments(args);
    this.queue.push({ command, args: kept });
    this.flags |= command.flags;
    this.missingFlags |= ~command.flags;
    this.bytes += kept.buffer.length;
  }

  /** A client's command was refused. None of the others will run, so their memory is freed. */
  discardQueue(): void {
    this.isBroken = true;
    this.queue.length = 0;
    this.bytes = 0;
  }
}
